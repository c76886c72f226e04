#!/usr/bin/env bash
# libc-source.sh FOLDER: writes FOLDER/glibc-source.tar with Debian's source package of the C library that the static programs contain.
#   Its license, the LGPL, requires that whoever distributes these programs also offers this source.
set -euo pipefail
folder=$(realpath "${1:?folder}")
here=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/glibc-source"
cd "$work/glibc-source"
. /etc/os-release

for database in /var/lib/dpkg "$here/.deps/arm64"; do
  [ -e "$database/status" ] || continue
  version=$(dpkg-query --admindir="$database" --show --showformat='${source:Version}' libc6-dev)
  ETCDMON_SUITE=$VERSION_CODENAME "$here/scripts/fetch/suite-apt.sh" "$work/apt" source --download-only --only-source "glibc=$version"
done
tar --sort=name --owner=0 --group=0 --numeric-owner -C "$work" -cf "$folder/glibc-source.tar" glibc-source
