#!/bin/sh
# Prints what `check --hosts` needs to know about a member, with one fact on each line. startup/host_report.hpp lists the facts.
#
# $printable names the settings that may be printed, since the others may be secrets. $log has the member's log, and $lines limits how much of it is read.
# The program parses YAML, and runs the script again with the result in $config_facts or $manifest_facts.
. ./paths.sh
# shellcheck disable=SC2034 # the scripts that include this file read it
lines=50000
# $is_serving: the member has just answered with keys, so its database need not be searched.
printable=$1 log='' data='' is_serving=${is_serving-}
# In other locales, sed takes seconds for the long lines of a log.
export LC_ALL=C

say() { printf '%s\n' "$*"; }
has() { command -v "$1" >/dev/null; }
briefly() { if has timeout; then timeout 5 "$@"; else "$@"; fi; }
each() { sed -n "s/^./$1 &/p" | cut -c -500 | head -n "${2:-50}"; }
yaml_value() { say "${config_facts-}" | sed -n "s/^$1 //p"; }

# A member that waits for its peers repeats a few warnings many times a second. This keeps the first 100 and the last 200 lines of each start,
# and those between them that tell how far it got. Before the last 3000 of these, it keeps only what tells the age of the data.
thin_log() {
  cut -c -8000 | awk '
    function flush(  i) { for (i = (n > 200 ? n - 199 : 1); i <= n; i++) if (i % 200 in recent) print recent[i % 200]; n = 0; split("", recent) }
    /starting an etcd server|etcd Version: |not defined: -/ { flush(); head = 100 }
    head > 0 { head--; print; next }
    { n++ }
    n > 200 && recent[n % 200] ~ /ready to serve|ting (local )?member|elected leader|became active/ { print recent[n % 200] }
    { recent[n % 200] = $0 }
    END { flush() }' | awk '
    NR > 3000 && last[NR % 3000] ~ /starting an etcd server|etcd Version: |ready to serve|ting (local )?member/ { print last[NR % 3000] }
    { last[NR % 3000] = $0 }
    END { for (i = (NR > 3000 ? NR - 2999 : 1); i <= NR; i++) print last[i % 3000] }'
}
has_start() { say "$log" | grep -qE 'starting an etcd server|etcd Version: '; }
report_log() { say "$log" | sed -n 's/^./log &/p'; }

# logged NAME: the value with which etcd last started. It also shows what a wrapper or an entry point has set.
logged() {
  name=$(say "$1" | tr - ' ')
  say "$log" | grep -E 'starting an etcd server| = ' | sed -nE "/starting an etcd server/s/.*\"$1\": ?\[?\"([^\"]*)\".*/\1/p; s/.*(embed|]): (dedicated )?$name = //p" | tail -n 1
}

# Kubernetes replaces $(NAME) in the value of a variable with an earlier variable.
expand_variables() {
  awk '/^env / {
    at = index($0, "="); value = ""; rest = substr($0, at + 1)
    while (match(rest, /[$][(][A-Za-z0-9_]+[)]/)) {
      name = substr(rest, RSTART + 2, RLENGTH - 3)
      value = value substr(rest, 1, RSTART - 1) (name in known ? known[name] : "$"); rest = substr(rest, RSTART + RLENGTH)
    }
    known[substr($0, 5, at - 5)] = value rest; $0 = substr($0, 1, at) value rest
  } { print }'
}

variable_of() { say "ETCD_$1" | tr a-z- A-Z_; }
flag_pattern() { say "(^|[ \"'=])--?$1([= \"']|\$)"; }

# report_settings FUNCTION: it gets a pattern and `flag` or `variable`, and prints the file that has this setting.
report_settings() {
  config=$(flag config-file)
  rejected=$(say "$log" | grep -F 'not defined: -' | sed -nE 's/.*not defined: -+([A-Za-z0-9-]+).*/\1/p' | tail -n 1)
  present=''
  for name in $printable; do
    value=$(setting "$name")
    [ -z "$value" ] || { say "$value" | sed -n "1s/^/setting $name /p"; present="$present $name"; }
  done
  if [ -n "$config" ]; then
    say "default-place yaml $(locate "$config" || say "$config")"
    set -- "$1" "$rejected"
  else
    # shellcheck disable=SC2086 # a list of words
    set -- "$1" $present "$rejected"
  fi
  finder=$1
  shift
  for name; do
    if [ -z "$name" ]; then
      continue
    elif facts arg | grep -qE "$(flag_pattern "$name")" || facts env | grep -qE "$(flag_pattern "$name")"; then
      say "place $name flag $("$finder" "$(flag_pattern "$name")" flag)"
    elif facts env | grep -q "^$(variable_of "$name")="; then
      say "place $name variable $("$finder" "$(variable_of "$name")[ =]" variable)"
    fi
  done
}

# Sets $data to the data directory as etcd sees it. A value that depends on a variable or on the working directory is taken from the log.
find_data_setting() {
  data=$(setting data-dir)
  case $data in *[\$\`]* | [!/]* | '') data=$(logged data-dir) ;; esac
}

# has_own_data DIRECTORY: whether it has the data of a member that knows this peer URL. A leftover of the package's first start has another one.
has_own_data() {
  ls "$1"/member/wal/*.wal >/dev/null || return
  url=$(setting initial-advertise-peer-urls | grep '^[^$]*$' | grep . || logged initial-advertise-peer-urls)
  url=${url:-http://localhost:2380}
  briefly grep -qaF "${url%%,*}" "$1/member/snap/db"
}

# The functions about a database read it with `database_from OFFSET`.
number_at() { database_from "$1" | od -An -N"$2" -tu"$2" | tr -d ' '; }
members_in() { tr '\0' '\n' | grep -aoE '\{"id":[0-9]+,"peerURLs":\[[^{}]*\}' | sort -u | head -n 32 | paste -sd , -; }

# bbolt stores a small bucket in its root page, which the newer of the two meta pages names. Other pages may have the lists of earlier days,
# so what they have is only a hint. A damaged number ends the subshell.
report_members() (
  size=$(number_at 24 4)
  [ "$size" -ge 1024 ] && [ "$size" -le 65536 ] || exit
  meta=0
  [ "$(number_at $((size + 64)) 8)" -le "$(number_at 64 8)" ] || meta=$size
  page=$(number_at $((meta + 32)) 8)
  [ "$(number_at $((page * size)) 8)" = "$page" ] || page=''
  # Docker locks a container while it copies from it, so one pipeline must not have two readers.
  [ -z "$page" ] || length=$((size * (1 + $(number_at $((page * size + 12)) 4) % 16)))
  found=$([ -z "$page" ] || database_from $((page * size)) | head -c "$length" | members_in)
  [ -z "$found" ] || { say "db-members $found"; exit; }
  found=$(database_from 0 | head -c 100000000 | members_in)
  if [ -n "$found" ]; then say "db-hints $found"; elif [ -n "$page" ]; then say 'db-members none'; fi
)

# Prints yes, no, or nothing. The script of a container defines `print_archive PATH` and `print_changes` if its files can be read.
container_has() {
  case $(print_archive "$1" 2>&1 | head -c 512 | tr -d '\0') in *ustar*) say yes ;; *'Could not find the file'* | *'No such container:path'*) say no ;; esac
}

report_container_files() {
  # shellcheck disable=SC2317 # report_members calls it
  database_from() { print_archive "$data/member/snap/db" | tar -xOf - | tail -c +$(($1 + 1)); }
  wal=$(setting wal-dir)
  case $(container_has "${wal:-$data/member/wal}"):$(container_has "$data/member/snap/db") in
    yes:*) say 'files wal' ;;
    no:yes) say 'files no-wal' ;;
    no:no) say 'files none'; return ;;
  esac
  report_members
}

# Older volumes that may have the member's data. Compose names a volume after its project and its key in the file, so a renamed project gets new ones.
# The database of every member has this peer URL, so only the same key shows that the data is that of this member.
# `print_volumes` prints the lines `own NAME PATH`, `running NAME,NAME`, `unused NAME` and `volume NAME CREATED key=KEY DIRECTORY`.
report_other_volumes() {
  volumes=$(print_volumes) || return
  own=$(say "$volumes" | sed -n 's/^own //p' | while read -r name path; do ! is_within "$data" "$path" || say "${#path} $name $path"; done | sort -rn | head -n 1)
  below=${data#"${own#* * }"}
  found=$(say "$volumes" | awk -v own="$(say "$own" | cut -d ' ' -f 2)" '
    $1 == "running" { for (n = split($2, names, ","); n > 0; n--) running[names[n]] = 1 }
    $1 == "unused" { unused[$2] = 1 }
    $1 == "volume" { created[$2] = $3; key[$2] = $4; directory[$2] = substr($0, length($1 $2 $3 $4) + 5) }
    END {
      if (own in created) for (name in key) {
        is_same = key[name] == key[own] && key[own] != "key="
        if (name != own && created[name] <= created[own] && (is_same ? !(name in running) : name in unused)) print name, is_same ? "same" : "other", directory[name]
      }
    }' | sort | while read -r name key directory; do
    if [ ! -r "$directory" ] || { [ -d "$directory$below/member" ] && [ ! -r "$directory$below/member" ]; }; then
      [ "$key" = other ] || say "other-volume $name"
    elif has_own_data "$directory$below"; then
      if [ "$key" = same ]; then say "other-data $name"; else say "other-volume $name"; fi
    fi
  done)
  { say "$found" | grep '^other-data ' || say "${found:-other-data none}"; } | head -n 10
}

no_file() { :; }
report_container() {
  settings=$(say "$settings" | expand_variables)
  report_settings no_file
  find_data_setting
  # The working directory of the container is unknown, but its changed files show where the data is.
  if [ "${data#/}" = "$data" ] && has print_changes && changes=$(print_changes 2>/dev/null); then
    data=$(say "$changes" | sed -n 's|^. \(.*\)/member/snap/db$|\1|p' | head -n 1)
    [ -n "$data" ] || { say 'volume unneeded'; say 'other-data none'; }
  fi
  case $data in /*)
    say "data $data"
    if [ -n "$(facts mount)" ] && locate "$data" >/dev/null; then say 'volume kept'; else say 'volume none'; fi
    [ -n "$is_serving" ] || ! has print_archive || report_container_files 2>/dev/null
    ! has print_volumes || report_other_volumes 2>/dev/null ;;
  esac
  report_log
}
