#!/usr/bin/env bash
# third-party.sh [--static] BUILD FOLDER [PACKAGE...]: writes what must go with the program of BUILD (build/release) to FOLDER: the licenses of the
#   code that it contains, and its bill of materials (SPDX), which also has each PACKAGE that is installed with the program.
#   --static: for the static Linux program.
set -euo pipefail
static=
if [ "${1:-}" = --static ]; then
  static=yes
  shift
fi
build=${1:?build folder} folder=${2:?folder}
shift 2
here=$(dirname "$0")

cached() { sed -n "s|^$1:[A-Z]*=||p" "$build/CMakeCache.txt"; }

# What scripts/cross/sysroot.sh has built for Windows, macOS or the static program.
notices=$(cached "ETCDMON_${static:+STATIC_}NOTICES")

# Patterns for the archives of Debian that a Linux program contains.
archives() {
  if [ -n "$static" ]; then
    echo "$(cached ETCDMON_STATIC_ARCHIVES);c" | tr ';' '\n' | sed "s|.*|*/$(cc -print-multiarch)/lib&.a|"
  else
    sed -n 's|^ETCDMON_ARCHIVE_.*/|*/|p' "$build/CMakeCache.txt"
  fi
  realpath "$(c++ -print-file-name=libstdc++.a)"
}

build_packages() { "$here/../install-deps.sh" --list | awk '$1 == "build" { gsub(/\|/, "\n", $2); print $2 }' | grep -E "^($1)"; }

# Of this system's packages: archives that are linked into the program, and libraries that have no files at run time.
mapfile -t contained < <({
  build_packages node-
  if [ -n "$static" ] || [ -e "$build/bin/etcd-monitor.exe" ]; then echo tzdata; fi
  if [ -n "$static" ] || [ -z "$notices" ]; then
    archives | xargs dpkg-query --search | cut -d: -f1
    build_packages 'libboost|libexpected|libfmt|libkainjow|nlohmann'
  fi
} | sort -u | while read -r package; do [ ! -e "/usr/share/doc/$package/copyright" ] || echo "$package"; done)

files=()
for package in "${contained[@]}"; do files+=("/usr/share/doc/$package/copyright"); done
[ -z "$notices" ] || files+=("$notices"/*/copyright)
mkdir -p "$folder"
{
  [ -z "$static" ] || cat <<'NOTICE'
This program contains the GNU C Library, which is covered by the GNU Lesser General Public License 2.1 (below).
Its version is that of libc6-dev in etcd-monitor.spdx.json. Each release has its source, glibc-source.tar, beside this archive.
To link the program with a modified C library, install that library and run `make build-static` in the source of etcd-monitor.
NOTICE
  for file in "${files[@]}"; do
    printf '\n===== %s =====\n\n' "$(basename "$(dirname "$file")")"
    cat "$file"
  done
  # Debian's notices refer to these texts, which other systems do not have.
  for file in ${notices:+/usr/share/common-licenses/*}; do
    grep -qwF "$file" "${files[@]}" || continue
    printf '\n===== %s =====\n\n' "$file"
    cat "$file"
  done
} >"$folder/third-party-licenses.txt"
sysroot=
[[ $(cached CMAKE_TOOLCHAIN_FILE) != */arm64.cmake ]] || sysroot=$here/../../.deps/arm64
"$here/sbom.py" "$(cached CMAKE_PROJECT_VERSION)" "${contained[*]}" "$*" "$notices" "$sysroot" >"$folder/etcd-monitor.spdx.json"
