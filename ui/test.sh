#!/usr/bin/env bash
# test.sh [--gate] ETCD_MONITOR: runs the unit tests of the dashboard, and tests it in a browser with this monitor.
#   --gate: only what every change must keep
set -euo pipefail
gate=
if [ "${1:-}" = --gate ]; then
  gate=1
  shift
fi
ETCD_MONITOR=$(realpath "${1:?ETCD_MONITOR}")
export ETCD_MONITOR
cd "$(dirname "$0")"
dev/install.sh
# A browser that hangs must not outlive the tests.
vitest() { timeout --kill-after=10 "$1" npx vitest run "${@:2}"; }
timeout 300 npm run unit
if [ -n "$gate" ]; then
  export NO_SCREENSHOTS=1
  vitest 1000 tests/gate tests/manual tests/search tests/ended tests/link tests/forms tests/oidc tests/stored_backups \
    tests/current tests/input_and_caveats tests/sessions tests/alerts_and_runs tests/maintenance
  exit
fi
# In a network namespace of their own, so that links between members can be cut.
map=; [ "$(id -u)" = 0 ] || map=--map-root-user
export -f vitest
unshare --net $map bash -c 'ip link set lo up && vitest 3600 tests'
