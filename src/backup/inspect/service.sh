#!/bin/sh
# Inspects a systemd service, whose name is the fourth argument.
. ./installation.sh
service=$4
property() { systemctl show --property="$1" --value "$service"; }

# A value in an EnvironmentFile continues after a backslash, and within quotes.
read_variables() {
  tr -d '\r' <"$1" | awk '
    line == "" && /^[ \t]*[#;]/ { next }
    { line = line $0 }
    sub(/\\$/, "", line) { next }
    line ~ /^[^=]*=("[^"]*|\047[^\047]*)$/ { line = line " "; next }
    { gsub(/["\047]/, "", line); gsub(/^[ \t]+|[ \t]+$/, "", line); sub(/[ \t]*=[ \t]*/, "=", line); print "env " line; line = "" }'
}

case $(property LoadState) in
  not-found) refuse "This host has no service $service. Set ETCD_SERVICE to its name, or run restore-plan with another --distribution." ;;
  masked) refuse "The service $service is masked, so it could not be started. Run: systemctl unmask $service" ;;
esac
settings=$(
  property Environment | xargs printf 'env %s\n'
  property EnvironmentFiles | sed 's/ (ignore_errors=.*//' | while IFS= read -r file; do [ ! -f "$file" ] || read_variables "$file"; done
  property ExecStart | sed 's/.* argv\[\]=//; s/ ; ignore_errors=.*//; s/^/arg /'
)
# A wrapper may change the settings, and a container has other paths.
if facts arg | grep -vE '(^|[ /])(docker|podman|nerdctl|ctr) ' | grep -qE '(^|[ /=])etcd( |$)'; then read_settings 'the unit'; fi
user=$(property User)
if [ -n "$user" ] && id "$user" >/dev/null 2>&1; then owner=$(id -u "$user"):$(id -g "$user"); fi

# The open files of the process show what it really uses, also behind a wrapper.
main=$(property MainPID)
[ "$main" != 0 ] || main=''
for pid in $main $(cat "/proc/$main/task/$main/children" 2>/dev/null); do
  files=$(find "/proc/$pid/fd" -type l -lname '/*' -printf '%l\n' 2>/dev/null)
  used=$(printf '%s\n' "$files" | sed -n 's|/member/snap/db$||p' | head -n 1)
  log=$(printf '%s\n' "$files" | sed -n 's|/[^/]*\.wal$||p' | head -n 1)
  if [ -z "$used" ] || [ -z "$log" ] || [ ! -d "$used/member" ]; then continue; fi
  [ -z "$data" ] || [ "$(readlink -f "$data") $(readlink -f "${wal:-$data/member/wal}")" = "$used $log" ] ||
    refuse "etcd runs with $used and $log, but the unit would start it with $data${wal:+ and $wal}. Correct the unit, or stop etcd if the unit is right."
  [ "$log" = "$(readlink -f "$used/member/wal")" ] || wal=$log
  data=$used origin='the process'
  owner=$(awk '/^Uid:/ { user = $3 } /^Gid:/ { print user ":" $3 }' "/proc/$pid/status")
done

choose_data
check_directories
write_record
