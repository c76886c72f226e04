#!/bin/sh
# Finds the files that the settings of a member name. It only reads.
. ./settings.sh

# In a pattern, bash 5.2 does not match "${2%/}" if that is empty.
is_within() { top=${2%/}/; case ${1%/}/ in "$top"*) ;; *) false ;; esac; }
is_mount() { awk '{ print $5 }' /proc/self/mountinfo | sed 's/\\040/ /g' | grep -qxF "$1"; }

# The path here of a path that etcd uses. Fails if it is not on a persistent volume.
locate() {
  [ -n "$(facts mount)" ] || { printf '%s\n' "$1"; return; }
  printf '%s\n' "$settings" | WANTED=$1 awk '
    { path = substr($0, length($1 $2) + 3); sub(/\/$/, "", path) }
    $1 == "volume" { volumes[$2] = path }
    $1 == "mount" && index(ENVIRON["WANTED"] "/", path "/") == 1 && length(path) >= length(mount) { mount = path; name = $2 }
    END { if (name in volumes) print (volumes[name] == "" ? mount : volumes[name]) substr(ENVIRON["WANTED"], length(mount) + 1); else exit 1 }'
}

# setting NAME [VALUE_IF_BARE]. With a configuration file, etcd ignores all other flags and variables.
setting() {
  file=$(flag config-file)
  [ -n "$file" ] || { flag "$@"; return; }
  yaml_value "$1" "$(locate "$file" || printf %s "$file")"
}

# The data directories below these ones, without those of restores.
find_data() {
  find -H "$@" -maxdepth 6 -path '*/member/snap/db' 2>/dev/null | sed 's|/member/snap/db$||' | grep -vE '/(restoring|(restored|rehearsal)-[0-9TZ]+)$'
}
