#!/usr/bin/env bash
# install.sh: installs the tools of ui/package-lock.json into ui/node_modules, unless they are there already.
set -euo pipefail
cd "$(dirname "$0")/.."
if cmp -s package-lock.json node_modules/.lock; then exit 0; fi
command -v npm >/dev/null || { echo "npm is missing: run scripts/install-deps.sh" >&2; exit 1; }
# Without scripts: nothing of what is downloaded runs while it is installed.
npm ci --ignore-scripts --no-audit --no-fund
cp package-lock.json node_modules/.lock
