#!/bin/sh
# Inspects the volumes of a container from within its helper. Standard input has the settings, and may have a line `user UID[:GID]`.
. ./installation.sh

# The copy of a pod also has the variables that come from ConfigMaps and Secrets.
settings=$(env | sed -n 's/^[A-Za-z0-9_]*=/env &/p'; cat)
[ -n "$(facts volume)" ] || refuse 'The container has no persistent volume, so a restore would not last.'
if facts env | grep -qiE '^ETCD_DISASTER_RECOVERY=(yes|true|1)$'; then
  refuse "With ETCD_DISASTER_RECOVERY, Bitnami's image deletes the restored data when it starts. Turn it off first; in the chart, set disasterRecovery.enabled=false."
fi
owner=$(facts user | grep -xE '[0-9]+(:[0-9]+)?')

read_settings 'the container'
# The entry point of an image may choose the directory.
if [ -z "$data${RESTORE_DATA_DIR-}" ]; then
  found=$(facts mount | while read -r _ path; do find_data "$path"; done | sort -u)
  [ "$(printf '%s\n' "$found" | grep -c .)" != 1 ] || data=$found origin='its volumes'
fi
choose_data
check_directories
require_volume "$data" >/dev/null
[ -z "$wal" ] || require_volume "$(dirname "$wal")" >/dev/null

parent=$(dirname "$data")
[ ! -s "$parent/member_removal.log" ] || refuse "Delete $parent/member_removal.log first. It makes Bitnami's image delete the restored data."
# Entry points may empty the data directory, so the way back is kept outside it if the volume allows that.
if ! is_mount "$data" && [ ! -L "$data" ] && [ -w "$parent" ] && locate "$parent" >/dev/null; then work=$data.restore; fi
write_record
