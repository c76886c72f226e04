#!/bin/sh
# Reads the settings of a server. The other scripts in this folder include this file.
#
# They describe an installation in $settings, with one fact on each line:
#   env NAME=VALUE       a variable of etcd; later ones override earlier ones
#   arg TEXT             a part of its command line, which may be a shell script and refer to variables
#   mount VOLUME PATH    where its container has a volume
#   volume VOLUME [DIR]  the volume is persistent; DIR is its path here, if that differs from the mount
#
# They are pasted into shells and run by BusyBox, and `set -e` has no effect in a list, so each step handles its own errors.
set +e
settings=''

refuse() { printf '%s\n' "$*" >&2; exit 1; }
facts() { printf '%s\n' "$settings" | sed -n "s/^$1 //p"; }

# flag NAME [VALUE_IF_BARE]: the value of a flag, or else of its variable. A word after the value may be the rest of a path, so it is kept.
flag() {
  printf '%s\n' "$settings" | awk -v flag="$1" -v bare="${2-}" '
    /^env / { at = index($0, "="); variables[substr($0, 5, at - 5)] = substr($0, at + 1); next }
    /^(mount|volume|user) / { next }
    { sub(/^arg /, ""); rest = rest " " $0 }
    END {
      while (match(rest, /[$]([A-Za-z0-9_]+|[{(][A-Za-z0-9_]+[})])/)) {
        name = substr(rest, RSTART, RLENGTH); gsub(/[${}()]/, "", name)
        line = line substr(rest, 1, RSTART - 1) (name in variables ? variables[name] : "$")
        rest = substr(rest, RSTART + RLENGTH)
      }
      line = line rest; gsub(/["\047]/, "", line); gsub(/\\/, " ", line); gsub(/[ \t]+/, " ", line)
      name = "ETCD_" toupper(flag); gsub(/-/, "_", name); value = variables[name]
      if (bare != "") { line = line " "; gsub(" --?" flag " ", " --" flag "=" bare " ", line); gsub("[ =]" name "=", " --" flag "=", line) }
      while (match(line, " --?" flag "[= ]")) {
        value = line = substr(line, RSTART + RLENGTH); sub(/ ([-$<>&|;].*)?$/, "", value)
      }
      print value
    }'
}

# yaml_value KEY FILE: a path or a switch. A comma ends the value only in the JSON-like style, in which no key begins its line without quotes.
yaml_value() {
  sed -nE -e "s/^ *$1 *: *[\"']?([^\"'#]*).*/\\1/p" -e t -e "s/^([^#]*[{,])? *\"?$1\"? *: *([\"']([^\"']*)|([^#,}]*)).*/\\3\\4/p" "$2" 2>/dev/null | sed 's/,*[[:space:]]*$//'
}

# refuse_forced_cluster VALUE REMEDY: the option is often left over from an attempt to regain the quorum.
refuse_forced_cluster() {
  case $1 in '' | [0fFnN]* | [oO][fF]*) return ;; esac
  refuse "etcd would start with force-new-cluster, which removes all other members from the cluster. $2"
}
