#!/bin/sh
# with-conda.sh COMMAND...: runs a command with the compiler, libraries and etcd of environment.yml.
#   The first call installs them into .deps/conda, without root. To get newer versions, delete that folder.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
prefix=$root/.deps/conda
record=$prefix/conda-meta/environment.yml

install_packages() {
  # The shell integration of each defines a function, and these variables name the program.
  for tool in micromamba "${MAMBA_EXE:-}" mamba "${CONDA_EXE:-}" conda ''; do
    [ -z "$tool" ] || ! command -v "$tool" >/dev/null || break
  done
  if [ -z "$tool" ]; then
    echo 'On this system, the compiler and libraries come from conda-forge, which needs micromamba, mamba or conda.' >&2
    echo 'Install one (it needs no root), then try again: https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html' >&2
    exit 1
  fi
  echo "with-conda: installing environment.yml into .deps/conda with $tool (about 400 MB)" >&2
  # The programs contain the path of their folder, and builds the paths of their libraries.
  rm -rf "$prefix" "$root/build/conda" "$root/build/conda-quick"
  case ${tool##*/} in
    micromamba*) "$tool" create --yes --quiet --prefix "$prefix" --file "$root/environment.yml" >&2 ;;
    *) CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$tool" env create --quiet --prefix "$prefix" --file "$root/environment.yml" >&2 ;;
  esac
  cp "$root/environment.yml" "$record"
}

cmp -s "$root/environment.yml" "$record" || install_packages
if [ "$(uname)" = Darwin ] && [ -z "${SDKROOT:-}" ]; then
  SDKROOT=$(xcrun --show-sdk-path) || { echo "with-conda: Apple's headers are missing: run \`xcode-select --install\`" >&2; exit 1; }
  export SDKROOT
fi
[ -d /usr/share/zoneinfo ] || export TZDIR="${TZDIR:-$prefix/share/zoneinfo}"
export PATH="$prefix/bin:$PATH" CONDA_PREFIX="$prefix" CMAKE_PREFIX_PATH="$prefix" PKG_CONFIG_LIBDIR="$prefix/lib/pkgconfig:$prefix/share/pkgconfig"
exec "$@"
