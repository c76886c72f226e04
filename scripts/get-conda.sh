#!/usr/bin/env bash
# get-conda.sh FOLDER PACKAGE...: installs packages of conda-forge into FOLDER, and prints the folder of their programs. A package may
#   name a version: kubernetes-helm=4. Nothing is installed on the system.
#
# If FOLDER already has these packages, nothing is downloaded, so every test run may call this. Other packages replace its content.
set -euo pipefail
fail() {
  echo "get-conda: $*" >&2
  exit 1
}
[ $# -ge 2 ] || { echo "usage: get-conda.sh FOLDER PACKAGE..." >&2; exit 2; }
folder=$(realpath -m "$1")
shift
record=$folder/conda-meta/requested

# The programs contain the path of their folder, so it cannot be prepared elsewhere and renamed. Concurrent runs wait instead.
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
if [ "$(cat "$record" 2>/dev/null)" != "$*" ]; then
  command -v micromamba >/dev/null || fail "micromamba is missing: install it to fetch $* from conda-forge"
  if [ -d "$folder/conda-meta" ]; then
    rm -rf "$folder"
  elif [ -e "$folder" ]; then
    rmdir "$folder" 2>/dev/null || fail "$folder contains other files: name a new or empty folder"
  fi
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$@" >&2 9>&-
  echo "$*" >"$record"
fi
echo "$folder/bin"
