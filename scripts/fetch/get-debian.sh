#!/usr/bin/env bash
# get-debian.sh FOLDER PACKAGE...: unpacks packages of Debian 12 into FOLDER. Installing them would start their services on this machine.
#
# If FOLDER already has these packages, nothing is downloaded, so every test run may call this. Other packages replace its content.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: get-debian.sh FOLDER PACKAGE..." >&2; exit 2; }
suite_apt=$(realpath "$(dirname "$0")/suite-apt.sh")
folder=$(realpath -m "$1")
shift

mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
[ "$(cat "$folder/packages" 2>/dev/null)" != "$*" ] || exit 0
if [ -e "$folder" ] && [ ! -f "$folder/packages" ]; then
  rmdir "$folder" 2>/dev/null || { echo "get-debian: $folder contains other files: name a new or empty folder" >&2; exit 1; }
fi
scratch=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
(cd "$scratch" && ETCDMON_SUITE=bookworm "$suite_apt" apt download "$@")
for package in "$scratch"/*.deb; do
  dpkg-deb --extract "$package" "$scratch/root"
done
echo "$*" >"$scratch/root/packages"
rm -rf "$folder"
mv -T "$scratch/root" "$folder"
