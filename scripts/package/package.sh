#!/usr/bin/env bash
# package.sh deb|archive BUILD...: packs what was built in BUILD (build/release) for other machines:
#   deb      build/etcd-monitor_VERSION_ARCHITECTURE.deb, and libetcdmon-dev with the C++ libraries
#   archive  build/etcd-monitor-VERSION.SYSTEM-ARCHITECTURE.tar.gz of each BUILD (.zip for Windows), and build/sha256sums.txt.
#            Linux has a second archive, linux-ARCHITECTURE-static, with the target etcd-monitor-static.
set -euo pipefail
usage() {
  sed -n '2,5s/^# \{0,1\}//p' "$0" >&2
  exit 2
}
[ $# -ge 2 ] || usage
format=$1
shift
mapfile -t builds < <(realpath -- "$@")
cd "$(dirname "$0")/../.."
work=build/package
changed=$(git log -1 --format=%cD 2>/dev/null || date -R)
SOURCE_DATE_EPOCH=$(date --date="$changed" +%s)
export SOURCE_DATE_EPOCH

# install_program BUILD FOLDER [--static]: the program, with all that is made from its own output.
install_program() {
  local build=$1 tree=$2 share=$2/share runnable=$2/bin/etcd-monitor
  if [ "$(platform)" = darwin-arm64 ]; then # CMake would pass the options of Apple's strip
    cmake --install "$build" --component program --prefix "$PWD/$tree" >/dev/null
    llvm-strip-19 "$runnable" # also renews the signature
  else
    cmake --install "$build" --component program --strip --prefix "$PWD/$tree" >/dev/null
  fi
  [ -z "${3:-}" ] || llvm-strip-19 -o "$runnable" "$build/bin/etcd-monitor-static"
  scripts/package/third-party.sh "${@:3}" "$build" "$share/doc/etcd-monitor"
  [ ! -e "$runnable.exe" ] || return 0 # Windows has neither man nor these shells
  if ! "$runnable" --version >/dev/null 2>&1; then # it is for another platform
    # The program for this one prints the same texts.
    runnable=build/release/bin/etcd-monitor
    [ -x "$runnable" ] || scripts/build.sh release etcd-monitor
  fi
  scripts/package/man_pages.py "$runnable" "$share/man"
  mkdir -p "$share"/{bash-completion/completions,zsh/site-functions,fish/vendor_completions.d}
  "$runnable" completion bash >"$share/bash-completion/completions/etcd-monitor"
  "$runnable" completion zsh >"$share/zsh/site-functions/_etcd-monitor"
  "$runnable" completion fish >"$share/fish/vendor_completions.d/etcd-monitor.fish"
}

platform() {
  case $(sed -n 's|^CMAKE_TOOLCHAIN_FILE:.*/||p' "$build/CMakeCache.txt") in
    windows.cmake) echo windows-amd64 ;;
    macos.cmake) echo darwin-arm64 ;;
    arm64.cmake) echo linux-arm64 ;;
    *) echo "linux-$(dpkg --print-architecture)" ;;
  esac
}

# pack_archive [--static]
pack_archive() {
  local name archive
  name=etcd-monitor-$version.$(platform)${1:+-static}
  install_program "$build" "$work/$name" "$@"
  if [[ $name == *.windows-* ]]; then
    archive=$name.zip
    rm -f "build/$archive"
    find "$work/$name" -exec touch --date="$changed" {} +
    (cd "$work" && find "$name" | LC_ALL=C sort | TZ=UTC zip -qX -9 -@ "../$archive")
  else
    archive=$name.tar.gz
    tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="$changed" -C "$work" -cf - "$name" | gzip --no-name -9 >"build/$archive"
  fi
  (cd build && sha256sum "$archive" | tee -a sha256sums.txt)
}

pack_deb() {
  local tree=$work/usr documentation=$work/usr/share/doc/etcd-monitor maintainer release=$version
  # So that apt upgrades from a package that was built before.
  [ "$(git describe --tags --exact-match 2>/dev/null)" = "v$version" ] || release+=+git$(date --utc --date="$changed" +%Y%m%d.%H%M%S)
  install_program "$build" "$tree"
  cp -r deploy/debian "$work/debian"
  # debhelper writes the scripts that start and stop the service, and knows where the distribution has its units.
  mv "$tree/lib/systemd/system/etcd-monitor.service" "$work/debian/"
  mv "$tree/lib/sysusers.d/etcd-monitor.conf" "$work/debian/etcd-monitor.sysusers"
  rm -r "$tree/lib" "$documentation/LICENSE"
  mv "$tree/share/zsh/site-functions" "$tree/share/zsh/vendor-completions"
  mkdir -p "$work/etc/etcd-monitor"
  mv "$documentation/config.example.yaml" "$work/etc/etcd-monitor/"
  cp "$build/runtime-packages" "$work/"
  cmake --install "$build" --component library --strip --prefix "$PWD/$tree" >/dev/null
  cp -r examples "$work/"
  # The other pages are in the package of the program.
  sed 's|](\([a-z-]*\.md\)|](../etcd-monitor/docs/reference/\1|g' docs/reference/client.md >"$work/client.md"
  maintainer=$(sed -n 's/^Maintainer: //p' deploy/debian/control)
  printf 'etcd-monitor (%s) stable; urgency=medium\n\n  * The changes are in CHANGELOG.md.\n\n -- %s  %s\n' \
    "$release" "$maintainer" "$changed" >"$work/debian/changelog"
  rm -f build/*.deb
  (cd "$work" && DEB_RULES_REQUIRES_ROOT=no debian/rules binary >dh.log 2>&1) || { cat "$work/dh.log" >&2; exit 1; }
  ls build/*.deb
}

rm -f build/sha256sums.txt
for build in "${builds[@]}"; do
  version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
  rm -rf "$work"
  mkdir -p "$work"
  case $format in
    archive)
      pack_archive
      [[ $(platform) != linux-* ]] || pack_archive --static
      ;;
    deb) pack_deb ;;
    *) usage ;;
  esac
done
