#!/bin/sh
# Inspects the static pod of kubeadm. After a restore by hand, its volume is often not at the path that etcd sees.
. ./installation.sh

manifest=$4/manifests/etcd.yaml
[ -e "$manifest" ] || manifest=$4/stopped/etcd.yaml
[ -e "$manifest" ] || refuse "This host has no etcd static pod in $4/manifests."
# Everything that matters is in the items of lists, so this needs no YAML parser.
settings=$(tr -d "\"'\\r" <"$manifest" | awk '
  function end_item() {
    if ("mountPath:" in item) print "mount", item["name:"], item["mountPath:"]
    if ("hostPath:" in item) print "volume", item["name:"], item["path:"]
    if ("value:" in item) print "env", item["name:"] "=" item["value:"]
    split("", item)
  }
  { sub(/(^| +)#.*| +$/, "") }
  sub(/^ *- +/, "") { end_item(); if (/^[-\/]/) print "arg", $0 }
  { key = $1; sub(/^ *[^ ]+ */, ""); if (key in item) next; item[key] = $0 }
  END { end_item() }')
read_settings 'the manifest'
[ -z "$data" ] || data=$(require_volume "$data") || exit
[ -z "$wal" ] || wal=$(require_volume "$wal") || exit

choose_data
check_directories
write_record
