#!/bin/sh
# Finds and checks the data of a systemd service, whose name is the fourth argument. The fifth is for require_release.
. ./installation.sh
. ./unit.sh

require_unit "$4" 'Set ETCD_SERVICE to its name, or run restore-plan with another --distribution.'
check_settings "the unit or its environment files (systemctl cat $service)" 'If you change the unit, run: systemctl daemon-reload'
# A wrapper may change the settings, and a container has other paths. Kubespray's wrapper for Docker has the name etcd.
program=$(facts arg | head -n 1 | cut -d ' ' -f 1) server=''
if ! head -c 4096 "$program" 2>/dev/null | grep -qE '(docker|podman|nerdctl) run' &&
  facts arg | grep -vE '(^|[ /])(docker|podman|nerdctl|ctr) ' | grep -qE '(^|[ /=])etcd( |$)'; then
  read_settings 'the unit'
  # A script with this name would start etcd instead of printing its version.
  server=$(facts arg | tr " \"'" '\n' | grep -x '/.*/etcd' | while read -r file; do head -c 4 "$file" 2>/dev/null | grep -q ELF && echo "$file"; done | head -n 1)
fi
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
  # Only the process shows what a wrapper adds. Otherwise the unit decides, since it may have been corrected.
  if [ -z "$origin" ]; then
    settings=$(tr '\0' '\n' <"/proc/$pid/environ" | sed 's/^/env /'; tr '\0' '\n' <"/proc/$pid/cmdline" | sed 's/^/arg /')
    check_settings 'the program that starts etcd' "Then stop or restart $service."
  fi
  [ -z "$data" ] || [ "$(readlink -f "$data") $(readlink -f "${wal:-$data/member/wal}")" = "$used $log" ] ||
    refuse "etcd runs with $used and $log, but the unit would start it with $data${wal:+ and $wal}. Correct the unit, or stop etcd if the unit is right."
  [ "$log" = "$(readlink -f "$used/member/wal")" ] || wal=$log
  data=$used origin='the process' server=${server:-/proc/$pid/exe}
  owner=$(awk '/^Uid:/ { user = $3 } /^Gid:/ { print user ":" $3 }' "/proc/$pid/status")
done

choose_data
check_directories
# As its own user, who may be able to replace the program.
[ -z "${5-}" ] || require_release "$5" "$(chroot --userspec="${owner:-0:0}" / "$server" --version 2>/dev/null | sed -n 's/^etcd Version: //p')"
