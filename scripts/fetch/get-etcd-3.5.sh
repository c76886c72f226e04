#!/usr/bin/env bash
# get-etcd-3.5.sh: puts etcd 3.5 into .deps/etcd-3.5, for tests on a system whose own etcd is 3.4. Nothing is installed.
#
# The packages come from Debian trixie (suite-apt.sh). What is there already is left alone, so that every test run may call
# this. On systems without apt-get, put etcd and etcdctl 3.5 there.
set -euo pipefail

here=$(cd "$(dirname "$0")/../.." && pwd)
target=$here/.deps/etcd-3.5

installed_version() {
  "$target/usr/bin/etcd" --version 2>/dev/null | sed -n 's/^etcd Version: //p'
}

if [ -x "$target/usr/bin/etcdctl" ] && version=$(installed_version) && [ -n "$version" ]; then
  echo "etcd $version is in ${target#"$here"/}"
  exit 0
fi

# Beside the target, so that the last step is a rename: another run never sees half of it.
mkdir -p "$here/.deps"
scratch=$(mktemp -d "$here/.deps/etcd-3.5.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch"/{debs,root}
(cd "$scratch/debs" && "$here/scripts/fetch/suite-apt.sh" "$scratch/apt" download etcd-server etcd-client)
for package in "$scratch"/debs/*.deb; do
  dpkg-deb --extract "$package" "$scratch/root"
done

rm -rf "$target"
# A run at the same time may have been faster: what counts is checked below.
mv -T "$scratch/root" "$target" 2>/dev/null || true
version=$(installed_version)
if [ -z "$version" ]; then
  echo "get-etcd-3.5: what was unpacked to $target does not run" >&2
  exit 1
fi
echo "etcd $version was put into ${target#"$here"/}"
