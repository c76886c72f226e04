#!/usr/bin/env bash
# get-etcd.sh FOLDER VERSION...: puts official releases of etcd into FOLDER/3.6, FOLDER/3.7 and so on. Nothing is installed.
#   VERSION is a minor version (3.7), which stands for the release below, or a release (3.7.0). A release that is there already is kept.
#   With ETCDMON_ETCD_DIR=FOLDER, as an absolute path, the tests use these versions too.
#   ETCDMON_ETCD_MIRROR replaces https://github.com/etcd-io/etcd/releases/download.
set -euo pipefail
declare -A releases=([3.5]=3.5.37 [3.6]=3.6.18 [3.7]=3.7.5)
mirror=${ETCDMON_ETCD_MIRROR:-https://github.com/etcd-io/etcd/releases/download}

fail() {
  echo "get-etcd: $*" >&2
  exit 1
}

version_in() { "$1/etcd" --version 2>/dev/null | sed -n 's/^etcd Version: //p'; }

# download RELEASE: unpacks its programs into $scratch/programs, if the archive matches the checksum that was published with it.
download() {
  local release=$1 name file
  name=etcd-v$release-linux-$(dpkg --print-architecture)
  for file in SHA256SUMS "$name.tar.gz"; do
    curl --fail --silent --show-error --location --retry 3 --output "$scratch/$file" "$mirror/v$release/$file" ||
      fail "cannot download $mirror/v$release/$file"
  done
  (cd "$scratch" && awk -v file="$name.tar.gz" '$2 == file' SHA256SUMS | sha256sum --check --quiet) ||
    fail "$name.tar.gz does not match SHA256SUMS of v$release"
  mkdir "$scratch/programs"
  tar -xzf "$scratch/$name.tar.gz" -C "$scratch/programs" --no-same-owner --strip-components=1 "$name"/{etcd,etcdctl,etcdutl}
  [ "$(version_in "$scratch/programs")" = "$release" ] || fail "the etcd in $name.tar.gz does not run, or is not version $release"
}

if [ $# -lt 2 ]; then
  sed -n '2,5s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
folder=$1
shift
mkdir -p "$folder"
# Beside the folder: the tests take each of its subfolders for a version, and must never see half of one.
scratch=$(mktemp -d "$(realpath "$folder").XXXXXX")
trap 'rm -rf "$scratch"' EXIT
for version; do
  release=${releases[${version:-none}]:-$version}
  [[ $release =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "unknown version \"$version\": use 3.5, 3.6, 3.7, or a release such as 3.7.0"
  target=$folder/${release%.*}
  if [ "$(version_in "$target")" != "$release" ]; then
    download "$release"
    rm -rf "$target"
    mv -T "$scratch/programs" "$target"
  fi
  echo "etcd $release is in $target"
done
