#!/bin/sh
# Reports on the etcd of this host: a systemd service, or a static pod of kubeadm. It only reads.
# Arguments: the settings that may be printed, the distribution (empty: find out), the service, and a port at which the member listens.
. ./report.sh
. ./unit.sh
kind=$2 service=${3-} port=${4-} main='' journal='' wal='' account=''
manifest=/etc/kubernetes/manifests/etcd.yaml
[ "$(id -u)" = 0 ] && is_root=yes || is_root=''

journal() { journalctl --no-pager -q -o short-iso "$@"; }

# ask_to_parse config|manifest FILE: ends this run.
ask_to_parse() { say "parse $1"; head -c 262144 "$2" | sed 's/^/text /'; say; say end; exit; }

read_config_file() {
  config=$(flag config-file)
  [ -n "$config" ] || return 0
  config=$(locate "$config" || say "$config")
  [ -n "${config_facts+set}" ] || [ ! -r "$config" ] || ask_to_parse config "$config"
  [ -n "${config_facts+set}" ] || [ ! -e "$config" ] || say "unread its settings: no permission to read $config"
  say "${config_error-}" | each "unread its settings: invalid YAML,"
}

# A host may run several, as with Kubespray's etcd-events.
find_service() {
  units=$(for file in /etc/systemd/system/*etcd*.service /lib/systemd/system/*etcd*.service; do [ ! -e "$file" ] || basename "$file" .service; done | grep -vxE 'etcd|.*@')
  for unit in ${port:+${units:+etcd $units}}; do
    read_unit "$unit"
    if { flag listen-peer-urls; flag listen-client-urls; } | grep -qE ":$port([^0-9]|\$)"; then return; fi
  done
  service=etcd
}

# The last file wins. An EnvironmentFile also overrides the unit, which a package owns.
unit_file_with() {
  found=$({ property FragmentPath; property DropInPaths | tr ' ' '\n'; environment_files; } | while IFS= read -r file; do
    [ ! -f "$file" ] || ! grep -v '^ *[#;]' "$file" | grep -qE "$1" || say "$file"
  done | tail -n 1)
  if [ "$2" = variable ] && ! environment_files | grep -qxF "$found"; then found=$(say "$found"; environment_files); fi
  say "$found" | grep '^/' | tail -n 1
}

read_service_log() {
  file=$(setting log-outputs | tr -d '[]' | tr , '\n' | grep '^/' | head -n 1)
  [ -n "$file" ] || file=$(systemctl cat "$service" | sed -nE "s/%n/$service.service/; s/^Standard(Output|Error)=(append|file|truncate)://p" | tail -n 1)
  if [ -n "$file" ]; then
    [ -r "$file" ] || [ ! -e "$file" ] || say "unread its log: no permission to read $file"
    log=$(tail -n $lines "$file" | thin_log)
    # etcd reports a bad flag on its standard error, before it opens that file.
    journal=$(journal -u "$service" -n 1000 | cut -c -8000)
    return
  fi
  log=$(journal -u "$service" -n $lines | thin_log)
  [ -n "$log$is_root" ] || say 'unread its log: no permission to read the journal'
  invocation=$(property InvocationID | grep -xE '[0-9a-f]{32}')
  [ -z "$invocation" ] || has_start || log=$(journal "_SYSTEMD_INVOCATION_ID=$invocation" | head -n 100 | cut -c -8000; say "$log")
}

report_service() {
  has systemctl || { say "absent it has neither systemd nor $manifest"; return; }
  [ -n "$service" ] || find_service
  state=$(property LoadState)
  [ -n "$state" ] || { say "absent systemd is not running there, and it has no $manifest"; return; }
  case $state in
    not-found) say "absent it has no service $service and no $manifest; if the service has another name, set ETCD_SERVICE"; return ;;
    masked) say 'waiting Masked' ;;
  esac
  read_unit "$service"
  environment_files | while IFS= read -r file; do
    [ -r "$file" ] || [ ! -e "$file" ] || say "unread its settings: no permission to read $file"
  done
  read_config_file
  read_service_log
  say "service $service"
  # A service that waits for its peers is not active yet, but has a process.
  main=$(property MainPID | grep -xE '[0-9]+')
  if [ "${main:-0}" != 0 ] || { [ -z "$main" ] && systemctl is-active --quiet "$service" >/dev/null; }; then say 'state running'; else say 'state stopped'; fi
  property NRestarts | grep -xE '[0-9]+' | each restarts
  property Result | grep -xE 'oom-kill|timeout|watchdog' | each ended
  property MemoryMax | grep -xE '[0-9]+' | each memory-limit
  user=$(property User)
  account=$(id -un "$user" || id -un etcd)
  say "$account" | each user
  environment_files | grep '^/' | tail -n 1 | each 'default-place variable'
  report_settings unit_file_with
}

in_manifest() { say "$manifest"; }

report_static_pod() {
  say "default-place flag $manifest"
  if [ -r "$manifest" ]; then
    [ -n "${manifest_facts+set}" ] || ask_to_parse manifest "$manifest"
    settings=$manifest_facts
    say "${manifest_error-}" | each 'waiting BadManifest'
    # The kubelet reads every file of the folder that is not hidden.
    grep -lE '^  name: etcd *$' "${manifest%/*}"/* | grep -vxF "$manifest" | while IFS= read -r copy; do
      ! grep -qE '^ +component: etcd *$' "$copy" || say "manifest-copy $copy"
    done
    read_config_file
  elif [ -n "$is_root" ]; then
    say "waiting NoManifest $manifest"
  else
    say "unread its settings: no permission to read $manifest"
  fi
  # Each file is one start. These are the kubelet's own files, so the API server may be down.
  # shellcheck disable=SC2012 # the kubelet chooses the names
  files=$(ls -tr /var/log/pods/kube-system_etcd-*/etcd/*.log | tail -n 2)
  log=$(for file in $files; do say '-- start --'; { head -n 100 "$file"; tail -n +101 "$file" | tail -n $lines; } | thin_log; done)
  [ -n "$log$is_root" ] || say 'unread its log: no permission to read /var/log/pods'
  say "$files" | sed -nE '$s|.*/([0-9]+)\.log$|restarts \1|p'
  if has pgrep; then
    main=$(pgrep -o -f "^[^ ]*etcd .*(--cert-file=/etc/kubernetes/|--data-dir=$(flag data-dir)( |\$))")
    if [ -n "$main" ]; then say 'state running'; else say 'state stopped'; fi
  fi
  systemctl is-active --quiet kubelet >/dev/null || say 'waiting KubeletStopped'
  if has crictl; then
    # The newest comes first. With --last, crictl would ignore --state.
    id=$(briefly crictl ps -a -q --name '^etcd$' --state exited | head -n 1)
    [ -z "$id" ] || briefly crictl inspect "$id" | grep -o OOMKilled | each ended 1
  fi
  journal -u kubelet --since=-15min | grep -E 'etcd' | grep -E 'Probe failed|failed (liveness|startup) probe|ImagePull|ErrImage|Could not process manifest|andbox changed' |
    grep -v 'probeType="Readiness"' | tail -n 3 | sed 's/^[^]]*]: //' | each event
  report_settings in_manifest
}

report_owner() { [ -z "$1" ] || stat -L -c 'owner %U %a %n' "$1" "$(dirname "$1")"; }

# The directories above a path that etcd's user may not enter.
report_closed() {
  directory=$1
  while [ -n "$account" ] && [ "$account" != root ] && [ "${directory#/?}" != "$directory" ]; do
    directory=$(dirname "$directory")
    stat -L -c '%U %g %A' "$directory" | awk -v user="$account" -v groups=" $(id -G "$account") " '
      { bit = substr($3, $1 == user ? 4 : index(groups, " " $2 " ") ? 7 : 10, 1); if (bit !~ /[xst]/) print "closed" }' | grep -q . && say "closed $directory" && report_owner "$directory"
  done
}

# The mount points of /etc/fstab and of mount units that should hold the data.
report_mounts() {
  [ -r /etc/fstab ] || [ ! -e /etc/fstab ] || return
  # An entry with noauto may be one that is no longer used.
  ls "${wal:-$data/member/wal}"/*.wal >/dev/null && unused=noauto || unused='^$'
  { awk -v unused="$unused" '$1 !~ /^#/ && $2 ~ /^\/./ && $4 !~ unused { print $2 }' /etc/fstab; sed -n 's/^Where=//p' /etc/systemd/system/*.mount; } |
    while IFS= read -r point; do
      is_within "$data" "$point" || is_within "$(readlink -m "$data")" "$point" || is_within "${wal:-$data}" "$point" || continue
      is_mount "$(readlink -m "$point")" && continue
      say "mounted no $point"
      grep -lxF "Where=$point" /etc/systemd/system/*.mount | sed 's|.*/||' | each mount-unit 1
      break
    done | grep . || say 'mounted yes'
}

# The v2 store is not in the database, but in the WAL and its snapshots. Its keys begin with /1/ there.
report_v2_keys() {
  cat "${wal:-$data/member/wal}"/*.wal "$data"/member/snap/*.snap | tr -d '\0' | briefly grep -aqE '(PUT|POST).{2,3}/1/|^/1/|"Path":"/1/'
  case $? in 0) say 'v2-keys yes' ;; 1) say 'v2-keys no' ;; esac
}

# shellcheck disable=SC2317 # report_members calls it
database_from() { tail -c +$(($1 + 1)) "$data/member/snap/db"; }

# The last key of bbolt's bucket "key" begins with the highest revision. Anything unexpected in the file leaves it unknown.
# A page has a header of 16 bytes: its number, its kind at 8, and its count at 10. Its elements follow, with 16 bytes each.
report_revision() (
  size=$(number_at 24 4)
  [ "$size" -ge 1024 ] && [ "$size" -le 65536 ] || exit
  meta=0
  [ "$(number_at $((size + 64)) 8)" -le "$(number_at 64 8)" ] || meta=$size
  at=$(($(number_at $((meta + 32)) 8) * size))
  [ "$(number_at $((at + 8)) 2)" = 2 ] || exit
  bucket=''
  for i in $(seq "$(number_at $((at + 10)) 2)" | head -n 32); do
    name=$((at + 16 * i + $(number_at $((at + 16 * i + 4)) 4)))
    [ "$(number_at $((at + 16 * i + 8)) 4)" = 3 ] && [ "$(database_from $name | head -c 3)" = key ] && bucket=$((name + 3)) && break
  done
  [ -n "$bucket" ] || exit
  page=$(number_at $bucket 8)
  for _ in 1 2 3 4 5 6 7 8; do
    # A small bucket has its page inline.
    if [ "$page" = 0 ]; then at=$((bucket + 16)); else at=$((page * size)); fi
    count=$(number_at $((at + 10)) 2)
    [ "$(number_at $at 8)" = "$page" ] && [ "$count" -gt 0 ] || exit
    last=$((at + 16 * count))
    [ "$(number_at $((at + 8)) 2)" = 1 ] || break
    page=$(number_at $((last + 8)) 8)
  done
  [ "$(number_at $((at + 8)) 2)" = 2 ] || exit
  revision=$(database_from $((last + $(number_at $((last + 4)) 4))) | od -An -N9 -tx1 | tr -d ' ' | sed -n 's/5f$//p')
  [ -z "$revision" ] || say "db-revision $((0x$revision))"
)

report_other_data() {
  find_data "$data" "$(dirname "$data")"/*etcd* /var/lib/*etcd* /*.etcd | sort -u | head -n 20 | while IFS= read -r other; do
    [ "$(readlink -f "$other")" != "$(readlink -f "$data")" ] || continue
    if has_own_data "$other"; then say "other-data $other"; fi
  done | grep . || say 'other-data none'
}

report_space() {
  directory=$data
  until [ -d "$directory" ]; do directory=$(dirname "$directory"); done
  df -Pk "$directory" | awk 'NR == 2 { print $4, $6 }' | {
    read -r free top || return
    say "free-kb $free"
    [ "$free" -gt 256000 ] || briefly find "$top" -xdev -maxdepth 5 -path "$data/member" -prune -o -type f -size +1024k -printf '%s %p\n' | sort -rn | each large-file 3
  }
}

report_files() {
  find_data_setting
  case $data in /*) ;; *) return ;; esac
  data=$(locate "${data%/}") || { say 'volume none'; return; }
  wal=$(setting wal-dir | grep '^/' || logged wal-dir)
  [ -z "$wal" ] || wal=$(locate "$wal")
  say "data $data"
  say "$wal" | each wal-dir
  report_mounts
  report_space
  if [ -z "$is_root" ] && ! ls "$data/member/" >/dev/null; then say "unread its files: no permission to read $data"; return; fi
  if ls "${wal:-$data/member/wal}"/*.wal >/dev/null; then say 'files wal'; elif [ -e "$data/member" ]; then say 'files no-wal'; else say 'files none'; fi
  stat -L -c 'db-bytes %s' "$data/member/snap/db"
  report_owner "$data/member"
  report_owner "$wal"
  report_closed "$data"
  [ -z "$account" ] || { [ -d "$data" ] && [ -z "$({ find -H "$data" -maxdepth 0 ! -user "$account"; find -H "$data/member" ${wal:+"$wal"} -maxdepth 2 ! -name lost+found ! -user "$account"; } | head -n 1)" ] && say 'owned yes'; } || say 'owned no'
  [ -n "$is_serving" ] || { report_members; report_revision; report_v2_keys; }
  # Another file system may have the same inode, so the holder must have this very file open.
  database=$(stat -L -c %d:%i "$data/member/snap/db")
  awk -v inode="${database#*:}" -v main="$main" '$2 == "FLOCK" && $6 ~ ":" inode "$" && $5 != main { print $5 }' /proc/locks | while read -r pid; do
    ! stat -L -c %d:%i "/proc/$pid"/fd/* | grep -qxF "$database" || say "lock $(describe_process "$pid")"
  done
  report_other_data
}

# PID, name and service. A command line may have secrets.
describe_process() {
  say "$1 $(tr ' ' _ <"/proc/$1/comm") $(grep -oE 'system.slice/[^/]+\.service' "/proc/$1/cgroup" | sed 's|.*/||' | head -n 1)"
}

report_network() {
  ip -o address | awk '{ sub("/.*", "", $4); print $4 }' | each address 200
  ss -Hltnp | sed -nE 's/^[^ ]+ +[0-9]+ +[0-9]+ +([^ ]+) .*pid=([0-9]+).*/\1 \2/p' | head -n 200 | while read -r address pid; do
    say "listener $address $(describe_process "$pid")"
  done
}

{
  [ -n "$kind" ] || [ ! -e "$manifest" ] || kind=kubeadm
  for other in k3s rke2; do
    if [ -z "$kind$service" ] && [ -d /var/lib/rancher/$other/server/db/etcd ]; then say "kind $other"; say end; exit; fi
  done
  kind=${kind:-systemd}
  say "kind $kind"
  say "hostname $(hostname)"
  if [ "$kind" = kubeadm ]; then report_static_pod; else report_service; fi
  report_files
  for name in cert-file key-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file; do report_owner "$(setting $name)"; done
  say "$log" | grep -F 'permission denied' | sed -nE 's/.*open (\/[^ :"]+): permission denied.*/\1/p' | tail -n 1 | { read -r file && { report_owner "$file"; report_closed "$file"; }; }
  journal -k --since=-15min | grep -E 'Killed process [0-9]+ \(etcd\)' | tail -n 1 | sed 's/.*kernel: //' | each event
  report_network
  report_log
  say "$journal" | sed -n 's/^./journal &/p'
  say end
} </dev/null 2>/dev/null
