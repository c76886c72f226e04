#!/usr/bin/env bash
# third-party.sh BUILD FOLDER [PACKAGE...]: writes what must go with the program of BUILD (build/release) to FOLDER: the licenses of the code that it
#   contains, and its bill of materials (SPDX), which also has each PACKAGE that is installed with the program.
set -euo pipefail
build=${1:?build folder} folder=${2:?folder}
shift 2
here=$(dirname "$0")

# What scripts/cross/sysroot.sh has built for Windows or macOS.
notices=$(sed -n 's|^ETCDMON_NOTICES:INTERNAL=||p' "$build/CMakeCache.txt")

build_packages() { "$here/../install-deps.sh" --list | awk '$1 == "build" { gsub(/\|/, "\n", $2); print $2 }' | grep -E "^($1)"; }

# Of this system's packages: archives that are linked into the program, and libraries that have no files at run time.
mapfile -t contained < <({
  build_packages node-
  [ ! -e "$build/bin/etcd-monitor.exe" ] || echo tzdata
  if [ -z "$notices" ]; then
    { sed -n 's|^ETCDMON_ARCHIVE_.*/|*/|p' "$build/CMakeCache.txt" && realpath "$(c++ -print-file-name=libstdc++.a)"; } |
      xargs dpkg-query --search | cut -d: -f1
    build_packages 'libboost|libexpected|libfmt|libkainjow|nlohmann'
  fi
} | sort -u | while read -r package; do [ ! -e "/usr/share/doc/$package/copyright" ] || echo "$package"; done)

files=()
for package in "${contained[@]}"; do files+=("/usr/share/doc/$package/copyright"); done
[ -z "$notices" ] || files+=("$notices"/*/copyright)
mkdir -p "$folder"
{
  for file in "${files[@]}"; do
    printf '\n===== %s =====\n\n' "$(basename "$(dirname "$file")")"
    cat "$file"
  done
  # Debian's notices refer to these texts, which Windows and macOS do not have.
  for file in ${notices:+/usr/share/common-licenses/*}; do
    grep -qwF "$file" "${files[@]}" || continue
    printf '\n===== %s =====\n\n' "$file"
    cat "$file"
  done
} >"$folder/third-party-licenses.txt"
version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
"$here/sbom.py" "$version" "${contained[*]}" "$*" "$notices" >"$folder/etcd-monitor.spdx.json"
