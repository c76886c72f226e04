#!/usr/bin/env bash
# get-hosts.sh: puts the programs of tests/harness/hosts/booted into .deps. Nothing is installed, and what is there already is kept.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/fetch/get-debian.sh .deps/systemd-host openssh-client openssh-server sudo libwrap0 libnsl2
scripts/fetch/get-debian.sh .deps/docker-host docker.io containerd crun tini busybox-static libyajl2 libdevmapper1.02.1
scripts/fetch/get-debian.sh .deps/patroni patroni python3-{cdiff,click,colorama,dateutil,dnspython,etcd,prettytable,psutil,psycopg2,six,urllib3,wcwidth,pkg-resources}
scripts/get-conda.sh .deps/compose docker-compose=5.5.1 >/dev/null
scripts/fetch/get-debian.sh .deps/etcd-3.4 etcd-server etcd-client
scripts/fetch/get-etcd-3.5.sh
