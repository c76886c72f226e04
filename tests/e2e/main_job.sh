#!/usr/bin/env bash
# main_job.sh PROGRAM...: does with an installed etcd-monitor what it is for, on the etcd at ETCD_URL (with_etcd.sh): a check, the monitor with its
#   API and dashboard, a command of ctl and a benchmark. PROGRAM may be several words: chroot FOLDER etcd-monitor.
set -euo pipefail
fail() {
  echo "main_job: $*" >&2
  exit 1
}
log=$(mktemp)
monitor=
trap '[ -z "$monitor" ] || kill "$monitor" 2>/dev/null || true; rm -f "$log"' EXIT

"$@" version
"$@" check --endpoints="$ETCD_URL" || fail "check: exit code $?"
"$@" ctl --endpoints="$ETCD_URL" put installed yes >/dev/null
[ "$("$@" ctl --endpoints="$ETCD_URL" get installed --print-value-only)" = yes ] || fail "ctl did not return the value"

api=http://127.0.0.1:$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
"$@" --endpoints="$ETCD_URL" --api-host=127.0.0.1 --api-port="${api##*:}" >"$log" 2>&1 &
monitor=$!
for _ in $(seq 300); do
  healthy=$(curl -fs "$api/api/v1/cluster/status" | jq .healthy) || healthy=
  [ "$healthy" != true ] || break
  sleep 0.2
done
[ "$healthy" = true ] || fail "the monitor does not report a healthy cluster: $(tail -n 3 "$log")"
[[ $(curl -fs "$api/ui/") == *'<script'* ]] || fail "no dashboard"
"$@" bench write --endpoints="$ETCD_URL" --duration=1s --warm-up=0s >/dev/null || fail "bench: exit code $?"
kill "$monitor"
wait "$monitor" || fail "the monitor did not stop cleanly: $(tail -n 3 "$log")"
monitor=
echo "main_job: ok"
