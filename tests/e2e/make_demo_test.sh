#!/usr/bin/env bash
# make_demo_test.sh: types `make demo` in this checkout, waits until its monitor reports three serving members, and stops it.
#   The demo takes port 8080, so run this in a network namespace of its own.
set -euo pipefail
cd "$(dirname "$0")/../.."
set -m # the demo gets a process group, as in a terminal
make demo </dev/null &
demo=$!
trap 'kill -INT -- "-$demo" 2>/dev/null && wait' EXIT

started=
until [[ $(bin/etcd-monitor status --all 2>/dev/null) == *'3 of 3'* ]]; do
  kill -0 "$demo" 2>/dev/null || { echo 'make_demo_test: make demo has ended' >&2; exit 1; }
  [ ! -x bin/etcd-monitor ] || : "${started:=$SECONDS}"
  [ $((SECONDS - ${started:-$SECONDS})) -lt 120 ] || { echo 'make_demo_test: the cluster is not healthy after 2 minutes' >&2; exit 1; }
  sleep 1
done
bin/etcd-monitor status
echo 'make_demo_test: ok'
