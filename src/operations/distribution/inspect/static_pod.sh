#!/bin/sh
# Inspects the static pod of kubeadm. After a restore by hand, its volume is often not at the path that etcd sees.
# The fourth argument is /etc/kubernetes, and the fifth is for require_release.
. ./installation.sh
. ./manifest.sh

manifest=$4/manifests/etcd.yaml
[ -e "$manifest" ] || manifest=$4/stopped/etcd.yaml
[ -e "$manifest" ] || refuse "This host has no etcd static pod in $4/manifests."
read_manifest "$manifest"
read_settings 'the manifest'
[ -z "$data" ] || data=$(require_volume "$data") || exit
[ -z "$wal" ] || wal=$(require_volume "$wal") || exit

choose_data
check_directories
[ -z "${5-}" ] || require_release "$5" "$(tr -d "\"'" <"$manifest" | sed -n 's/^[ -]*image: *[^@ ]*:\([^:/@ ]*\)\([@ ].*\)\{0,1\}$/\1/p' | head -n 1)"
write_record
