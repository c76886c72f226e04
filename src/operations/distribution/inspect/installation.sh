#!/bin/sh
# Finds and checks the directories of a member before a restore changes anything.
#
# The first arguments of the scripts that include this file are the directory for the result (see data_directory.hpp),
# `clusters[].data_dir`, and whether that differs from its default.
. ./paths.sh
record=$1 configured=$2 is_configured=$3
data='' wal='' work='' owner='' origin=''

# check_settings WHERE [AFTERWARDS]
check_settings() {
  file=$(flag config-file)
  refuse_forced_cluster "$(setting force-new-cluster true)" "Remove ${file:+it from }${file:---force-new-cluster or ETCD_FORCE_NEW_CLUSTER from $1}.${2:+ $2}"
}

# read_settings ORIGIN: leaves $data empty unless both directories are certain.
read_settings() {
  check_settings "$1"
  data=$(setting data-dir) wal=$(setting wal-dir) origin=$1
  for path in "$data" "${wal:-/}"; do
    case $path in *[\$\`]*) data='' wal='' ;; /*) ;; *) data='' wal='' ;; esac
  done
}

require_volume() { locate "$1" || refuse "$1 is not on a persistent volume, so a restore would not last. Mount a volume there."; }

# A directory that the installation does not name needs other evidence: its data, or the operator's word.
choose_data() {
  if [ -n "$data" ]; then
    [ "$is_configured" = no ] || is_within "$(readlink -f "$data" || printf %s "$data")" "$(readlink -f "$configured" || printf %s "$configured")" ||
      refuse "According to $origin, the data is in $data, but clusters[].data_dir is $configured. This may be another cluster's etcd. Correct data_dir and run restore-plan again, or name another service in ETCD_SERVICE."
    return
  fi
  data=${RESTORE_DATA_DIR-} wal=${RESTORE_WAL_DIR-} origin=RESTORE_DATA_DIR
  [ -z "$data" ] || return 0
  data=$configured origin='clusters[].data_dir'
  found=$(find_data "$data")
  [ "$found" = "${data%/}" ] || [ "$is_configured$found" = yes ] ||
    refuse "Cannot tell which data directory etcd uses.${found:+ There is data in: $found.} Set RESTORE_DATA_DIR to the value of its --data-dir, and RESTORE_WAL_DIR if it has a --wal-dir."
}

# A start that fails on an empty disk leaves a database without members, and no WAL.
is_leftover() { [ -s "$data/member/snap/db" ] && { grep -qF peerURLs "$data/member/snap/db"; [ $? = 1 ]; }; }

check_directories() {
  if [ -z "$wal" ] && [ -d "$data/member/snap" ] && [ ! -d "$data/member/wal" ] && ! is_leftover; then
    wal=${RESTORE_WAL_DIR-}
    [ -n "$wal" ] || refuse "$data has no WAL. Set RESTORE_WAL_DIR to etcd's --wal-dir, or to $data/member/wal if the WAL was lost."
  fi
  for path in "$data" "${wal:-/}"; do is_within "$path" / || refuse "$path is not an absolute path."; done
  data=${data%/} wal=${wal%/}
  [ "$wal" != "$data/member/wal" ] || wal=''
  for path in "$data/member" "$data/member/snap" "$data/member/wal" "$wal"; do
    if is_mount "$path"; then refuse "$path is a mount point, so it cannot be renamed. Let etcd use a directory below the mount point."; fi
  done
  if [ -n "$wal" ]; then
    if is_within "$data" "$wal" || is_within "$wal" "$data/member"; then refuse "The WAL in $wal and the data in $data cannot be replaced separately. Give the WAL a directory of its own."; fi
  elif [ -L "$data/member/wal" ]; then
    echo "Warning: $data/member/wal is a link. The restored WAL will be in the data directory itself."
  fi
}

# require_release NEEDED INSTALLED: etcd does not support the data of a newer minor release, such as NEEDED=3.7.
require_release() {
  minor=$(printf '%s\n' "$2" | sed -n 's/^v\{0,1\}3\.\([0-9][0-9]*\).*/\1/p')
  if [ -z "$minor" ]; then
    echo "Warning: the backup needs etcd $1 or newer, and the version on this host is unknown."
  elif [ "$minor" -lt "${1#3.}" ]; then
    refuse "The backup is from etcd $1, but this host has etcd $2, which does not support that data. Install etcd $1, or restore a backup from before the upgrade."
  fi
}

# The owner of a directory, or of its nearest parent if the disk was lost.
owner_of() { stat -L -c %u:%g "$1" 2>/dev/null || owner_of "$(dirname "$1")"; }
create() { [ -d "$1" ] || { (umask 022 && mkdir -p "$1") && chmod 700 "$1" && { [ "$(id -u)" != 0 ] || chown "$owner" "$1"; }; } || exit; }

# The link to the data comes last, since it shows that the record is complete.
write_record() {
  owner=${owner:-$(owner_of "$data/member")}
  create "$data"
  create "${work:=$data}"
  rm -rf "$record" && mkdir -p "$record" && echo "$owner" >"$record/owner" && ln -s "$work" "$record/work" || exit
  if [ -n "$wal" ]; then
    create "$wal"
    df -Pk "$wal" | awk 'NR == 2 { exit $4 < 125000 }' || refuse "$wal needs 128 MB of free space."
    ln -s "$(readlink -f "$wal")" "$record/wal" || exit
  fi
  ln -s "$data" "$record/data" && sync "$record" || exit
  echo "Data in $data${wal:+, WAL in $wal}, owner $owner (from $origin). The old data will be kept in $work."
}
