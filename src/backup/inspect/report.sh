#!/bin/sh
# Prints what `check --hosts` needs to know about a member, with one fact on each line. etcdlog/start/host_report.hpp lists the facts.
#
# $printable names the settings that may be printed, since the others may be secrets. $log has the member's log, and $lines limits how much of it is read.
. ./paths.sh
# shellcheck disable=SC2034 # the scripts that include this file read it
lines=50000
printable=$1 log='' data=''
# In other locales, sed takes seconds for the long lines of a log.
export LC_ALL=C

say() { printf '%s\n' "$*"; }
each() { sed -n "s/^./$1 &/p" | cut -c -500 | head -n "${2:-50}"; }

# A member that waits for its peers repeats a few warnings many times a second. This keeps the first 100 and the last 200 lines of each start,
# and those between them that tell how far it got.
thin_log() {
  cut -c -8000 | awk '
    function flush(  i) { for (i = (n > 200 ? n - 199 : 1); i <= n; i++) if (i % 200 in recent) print recent[i % 200]; n = 0; split("", recent) }
    /starting an etcd server|etcd Version: |not defined: -/ { flush(); head = 100 }
    head > 0 { head--; print; next }
    { n++ }
    n > 200 && recent[n % 200] ~ /ready to serve|ting (local )?member|elected leader|became active/ { print recent[n % 200] }
    { recent[n % 200] = $0 }
    END { flush() }' | tail -n 3000
}
has_start() { say "$log" | grep -qE 'starting an etcd server|etcd Version: '; }
report_log() { say "$log" | sed -n 's/^./log &/p'; }

# logged NAME: the value with which etcd last started. It also shows what a wrapper or an entry point has set.
logged() {
  name=$(say "$1" | tr - ' ')
  say "$log" | grep -E 'starting an etcd server| = ' | sed -nE "/starting an etcd server/s/.*\"$1\":\[?\"([^\"]*)\".*/\1/p; s/.*(embed|]): (dedicated )?$name = //p" | tail -n 1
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

# For containers, whose files cannot be read.
no_file() { :; }
report_container() {
  # shellcheck disable=SC2317 # `setting` calls it
  yaml_value() { :; }
  settings=$(say "$settings" | expand_variables)
  report_settings no_file
  find_data_setting
  case $data in /*)
    say "data $data"
    if [ -z "$(facts mount)" ] || ! locate "$data" >/dev/null; then say 'volume none'; fi ;;
  esac
  report_log
}
