#!/usr/bin/env bash
# sysroot.sh TARGET [LIBRARY...]: builds the static libraries of TARGET into .deps/TARGET, from Debian's source packages.
#   TARGET is a preset (windows, macos or portable), or the static Linux program for this machine (static) or for arm64 (static-arm64).
#   Nothing is installed on the system. The table and the recipes are in sysroot-recipes.sh.
#
# A library is built again only if its source or its recipe has changed. Delete .deps/sources to get Debian's latest security updates.
set -euo pipefail
here=$(cd "$(dirname "$0")/../.." && pwd)
target=${1:-}
toolchain=(--toolchain "$here/cmake/targets/$target.cmake")
case $target in
  windows) host=x86_64-w64-mingw32 ;;
  macos) host=aarch64-apple-darwin23 ;;
  portable) host=$(uname -m)-linux-gnu ;;
  static) host=$(uname -m)-linux-gnu toolchain=(-DCMAKE_C_COMPILER=clang-19) ;;
  static-arm64) host=aarch64-linux-gnu toolchain=(--toolchain "$here/cmake/arm64.cmake" -DCMAKE_FIND_ROOT_PATH="$here/.deps/$target") ;;
  *) echo "usage: sysroot.sh windows|macos|portable|static|static-arm64 [LIBRARY...]" >&2; exit 2 ;;
esac
shift
root=$(realpath -m "$here/.deps/$target")
sources=$(realpath -m "$here/.deps/sources")
if [[ $here$root =~ [^[:alnum:]/._+@-] ]]; then
  echo "sysroot: the libraries' build systems cannot handle \"${BASH_REMATCH[0]}\" in a path: move the clone away from $here" >&2
  exit 1
fi
cc="clang-19 --config=$here/cmake/targets/$target.cfg"
optimize="-O1 -DNDEBUG -ffunction-sections -fdata-sections -w"
[ "$target" != portable ] || optimize="-O0 -DNDEBUG -w" # it is not shipped
[[ $target != static* ]] || optimize+=" -fPIE -fstack-protector-strong -D_FORTIFY_SOURCE=2" # as Debian builds the other archives
export MAKEFLAGS=-j${JOBS:-$(nproc)} CMAKE_BUILD_PARALLEL_LEVEL=${JOBS:-$(nproc)} PKG_CONFIG_LIBDIR=$root/lib/pkgconfig
# shellcheck source=scripts/cross/sysroot-recipes.sh
. "$here/scripts/cross/sysroot-recipes.sh"

# source_of PACKAGE SUITE: prints the path of the package's .dsc file, which is downloaded once.
source_of() (
  flock 8
  if [ ! -d "$sources/$1" ]; then
    rm -rf "$sources/$1.new"
    mkdir "$sources/$1.new"
    cd "$sources/$1.new"
    ETCDMON_SUITE=$2 "$here/scripts/fetch/suite-apt.sh" "$sources/apt-$2" source --download-only --only-source "$1" >&2 || exit
    mv "$sources/$1.new" "$sources/$1"
  fi
  echo "$sources/$1"/*.dsc
) 8>"$sources/lock"

# build NAME SUITE USE: runs the recipe in a fresh copy of the source, unless its result is up to date.
build() (
  name=$1 recipe=recipe_${1//-/_} work=$root/work/$1 description=''
  flock 9
  [ "$2" = - ] || description=$(source_of "$name" "$2")
  state="${description##*/} $(declare -f "$recipe" | cksum)"
  [ "$(cat "$root/built/$name" 2>/dev/null)" != "$state" ] || exit 0
  echo "sysroot: building $name for $target" >&2
  rm -rf "$work" "$root/built/$name"
  trap 'tail -n 30 "$work.log" >&2; echo "sysroot: $name failed: see $work.log" >&2' EXIT
  (
    if [ -n "$description" ]; then dpkg-source --no-copy --extract "$description" "$work"; else mkdir "$work"; fi
    cd "$work"
    "$recipe"
    [ -z "$description" ] || [ "$3" = tests ] || notice "$name" "$(dpkg-parsechangelog --show-field Version)" debian/copyright
  ) >"$work.log" 2>&1 </dev/null
  trap - EXIT
  rm -rf "$work"
  echo "$state" >"$root/built/$name"
) 9>"$root/work/$1.lock"

rows=$(libraries | awk -v target="${target%-arm64}" 'index($4, target)')
for name; do
  grep -q "^$name " <<<"$rows" || { echo "sysroot: $target has no library $name" >&2; exit 2; }
done
[ "$target" != static-arm64 ] || "$here/scripts/cross/arm64-sysroot.sh"
mkdir -p "$sources" "$root"/{built,work,include,lib/pkgconfig}
while read -r name suite use _; do
  if [[ $# -eq 0 || " $* " == *" $name "* ]]; then build "$name" "$suite" "$use"; fi
done <<<"$rows"
