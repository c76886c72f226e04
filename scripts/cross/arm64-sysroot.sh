#!/usr/bin/env bash
# arm64-sysroot.sh: unpacks the headers and libraries of an arm64 system into .deps/arm64, once: about 80 MB to download. Nothing is installed.
set -euo pipefail
here=$(cd "$(dirname "$0")/../.." && pwd)
root=$here/.deps/arm64
mapfile -t libraries < <("$here/scripts/install-deps.sh" --list | awk '$1 == "build" && $2 ~ /-dev/ { sub(/\|.*/, "", $2); print $2 }')
# A changed list of packages needs another sysroot.
[ "$(cat "$root/packages" 2>/dev/null)" != "${libraries[*]}" ] || [ ! -s "$root/status" ] || exit 0
. /etc/os-release
rm -rf "$root" "$root.new"
mkdir -p "$(dirname "$root")"
include=$(IFS=,; echo "${libraries[*]},libstdc++-12-dev")
# The bill of materials takes the versions from this list, which has the format of dpkg's database.
# shellcheck disable=SC2016 # mmdebstrap passes the folder
record='for deb in "$1"/var/cache/apt/archives/*.deb; do dpkg-deb --field "$deb"; printf "Status: install ok unpacked\n\n"; done >"$1/status"'
mmdebstrap --quiet --architectures=arm64 --variant=extract --include="$include" --extract-hook="$record" "$VERSION_CODENAME" "$root.new"
for folder in bin lib sbin; do [ -e "$root.new/$folder" ] || ln -s "usr/$folder" "$root.new/$folder"; done
mv "$root.new" "$root"

# Some links and CMake packages have absolute paths.
find "$root/usr/lib" -type l -lname '/*' -printf '%l\t%p\n' | while IFS=$'\t' read -r target link; do
  [ ! -e "$root$target" ] || ln -srf "$root$target" "$link"
done
find "$root/usr" -path '*/cmake/*' -name '*.cmake' -exec sed -i "s|\"/usr\>|\"$root/usr|g" {} +
echo "${libraries[*]}" >"$root/packages"
