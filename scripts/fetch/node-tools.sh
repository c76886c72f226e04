#!/usr/bin/env bash
# node-tools.sh FOLDER [SOURCE [FLAG...]]: installs what SOURCE/package-lock.json pins into FOLDER, unless it is there already.
#   SOURCE is tests/node by default; the flags are those of npm.
set -euo pipefail
folder=${1:?folder}
source=${2:-$(dirname "$0")/../../tests/node}
command -v npm >/dev/null || { echo "node-tools: npm is missing, see scripts/install-deps.sh --test" >&2; exit 1; }
# What npm writes last is the proof that the installation was whole.
if [ -e "$folder/node_modules/.package-lock.json" ] && cmp -s "$source/package-lock.json" "$folder/package-lock.json"; then
  exit 0
fi
mkdir -p "$folder"
cp "$source"/package.json "$source"/package-lock.json "$folder"
# Without scripts: nothing of what is downloaded runs while it is installed.
npm ci --prefix "$folder" --ignore-scripts --no-audit --no-fund --omit=optional "${@:3}"
