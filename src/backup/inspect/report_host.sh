#!/bin/sh
# Reports on the etcd of this host: a systemd service, or a static pod of kubeadm. It only reads.
# Arguments: the settings that may be printed, the distribution (empty: find out), the service, and the root of the file system.
. ./report.sh
. ./unit.sh
. ./manifest.sh
kind=$2 service=${3:-etcd} root=${4-} main=''
manifest=$root/etc/kubernetes/manifests/etcd.yaml
[ "$(id -u)" = 0 ] && is_root=yes || is_root=''

has() { command -v "$1" >/dev/null; }
briefly() { if has timeout; then timeout 5 "$@"; else "$@"; fi; }
journal() { journalctl --no-pager -q -o short-iso "$@"; }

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
    return
  fi
  log=$(journal -u "$service" -n $lines | thin_log)
  [ -n "$log$is_root" ] || say 'unread its log: no permission to read the journal'
  invocation=$(property InvocationID | grep -xE '[0-9a-f]{32}')
  [ -z "$invocation" ] || has_start || log=$(journal "_SYSTEMD_INVOCATION_ID=$invocation" | head -n 100 | cut -c -8000; say "$log")
}

report_service() {
  has systemctl || { say "absent it has neither systemd nor $manifest"; return; }
  state=$(property LoadState) || [ -n "$state" ] || { say "absent systemd is not running there, and it has no $manifest"; return; }
  case $state in
    not-found) say "absent it has no service $service and no $manifest; if the service has another name, set ETCD_SERVICE"; return ;;
    masked) say 'waiting Masked' ;;
  esac
  read_unit "$service"
  environment_files | while IFS= read -r file; do
    [ -r "$file" ] || [ ! -e "$file" ] || say "unread its settings: no permission to read $file"
  done
  read_service_log
  say "service $service"
  # A service that waits for its peers is not active yet, but has a process.
  main=$(property MainPID | grep -xE '[0-9]+')
  if [ "${main:-0}" != 0 ] || { [ -z "$main" ] && systemctl is-active --quiet "$service" >/dev/null; }; then say 'state running'; else say 'state stopped'; fi
  property NRestarts | grep -xE '[0-9]+' | each restarts
  property Result | grep -xE 'oom-kill|timeout|watchdog' | each ended
  property MemoryMax | grep -xE '[0-9]+' | each memory-limit
  user=$(property User)
  { id -un "$user" || id -un etcd; } | each user
  environment_files | grep '^/' | tail -n 1 | each 'default-place variable'
  report_settings unit_file_with
}

in_manifest() { say "$manifest"; }

report_static_pod() {
  say "default-place flag $manifest"
  if [ -r "$manifest" ]; then
    read_manifest "$manifest"
  elif [ -n "$is_root" ]; then
    say "waiting NoManifest $manifest"
  else
    say "unread its settings: no permission to read $manifest"
  fi
  # Each file is one start. These are the kubelet's own files, so the API server may be down.
  # shellcheck disable=SC2012 # the kubelet chooses the names
  files=$(ls -tr "$root"/var/log/pods/kube-system_etcd-*/etcd/*.log | tail -n 2)
  log=$(for file in $files; do say '-- start --'; { head -n 100 "$file"; tail -n +101 "$file" | tail -n $lines; } | thin_log; done)
  [ -n "$log$is_root" ] || say 'unread its log: no permission to read /var/log/pods'
  say "$files" | sed -nE '$s|.*/([0-9]+)\.log$|restarts \1|p'
  if has pgrep; then
    main=$(pgrep -o -f '^[^ ]*etcd .*--cert-file=/etc/kubernetes/pki/etcd/')
    if [ -n "$main" ]; then say 'state running'; else say 'state stopped'; fi
  fi
  systemctl is-active --quiet kubelet >/dev/null || say 'waiting KubeletStopped'
  if has crictl; then
    id=$(briefly crictl ps -a -q --name '^etcd$' --state exited --last 1)
    [ -z "$id" ] || briefly crictl inspect "$id" | grep -o OOMKilled | each ended 1
  fi
  journal -u kubelet --since=-15min | grep -E 'etcd' | grep -E 'Probe failed|failed (liveness|startup) probe|ImagePull|ErrImage|Could not process manifest' |
    grep -v 'probeType="Readiness"' | tail -n 3 | sed 's/^[^]]*]: //' | each event
  report_settings in_manifest
}

report_owner() { [ -z "$1" ] || stat -L -c 'owner %U %a %n' "$1" "$(dirname "$1")"; }

# Directories with the data of a member that has this peer URL. A leftover of the package's first start has another one.
report_other_data() {
  url=$(setting initial-advertise-peer-urls | grep -v '\$' || logged initial-advertise-peer-urls)
  [ -n "$url" ] || return 0
  find_data "$data" "$(dirname "$data")"/*etcd* "$root"/var/lib/*etcd* "$root"/*.etcd | sort -u | head -n 20 | while IFS= read -r other; do
    [ "$(readlink -f "$other")" != "$(readlink -f "$data")" ] || continue
    if ls "$other"/member/wal/*.wal >/dev/null && briefly grep -qaF "${url%%,*}" "$other/member/snap/db"; then say "other-data $other"; fi
  done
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
  awk '$1 !~ /^#/ && $2 ~ /^\/./ && $4 !~ /noauto/ { print $2 }' "$root/etc/fstab" | while IFS= read -r top; do
    ! is_within "$data" "$top" || is_mount "$(readlink -f "$top")" || say "unmounted $top"
  done
  report_space
  if [ -z "$is_root" ] && ! ls "$data/member/" >/dev/null; then say "unread its files: no permission to read $data"; return; fi
  if ls "${wal:-$data/member/wal}"/*.wal >/dev/null; then say 'files wal'; elif [ -e "$data/member" ]; then say 'files no-wal'; else say 'files none'; fi
  stat -L -c 'db-bytes %s' "$data/member/snap/db"
  report_owner "$data/member"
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
  [ -n "$kind" ] || if [ -e "$manifest" ]; then kind=kubeadm; else kind=systemd; fi
  say "kind $kind"
  say "hostname $(hostname)"
  if [ "$kind" = kubeadm ]; then report_static_pod; else report_service; fi
  report_files
  for name in cert-file key-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file; do report_owner "$(setting $name)"; done
  say "$log" | grep -F 'permission denied' | sed -nE 's/.*open (\/[^ :"]+): permission denied.*/\1/p' | tail -n 1 | { read -r file && report_owner "$file"; }
  journal -k --since=-15min | grep -E 'Killed process [0-9]+ \(etcd\)' | tail -n 1 | sed 's/.*kernel: //' | each event
  report_network
  report_log
  say end
} </dev/null 2>/dev/null
