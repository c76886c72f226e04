#!/usr/bin/env bash
# get-test-issuer.sh: puts the OIDC issuer that tests log in at into .deps/oidc. Nothing is installed on the system.
#
# The packages are those of tests/kit/oidc/package-lock.json, by their checksums, from the registry that npm uses here. Every
# test run may call this: what is there already is left alone.
set -euo pipefail
cd "$(dirname "$0")/../.."
wanted=tests/kit/oidc/package-lock.json
target=.deps/oidc

if cmp -s "$wanted" "$target/package-lock.json" && [ -d "$target/node_modules/oidc-provider" ]; then
  echo "the OIDC issuer is in $target"
  exit 0
fi
command -v npm >/dev/null || { echo "get-test-issuer: needs npm (scripts/install-deps.sh --test)" >&2; exit 1; }
# Beside the target, so that the last step is a rename: another run never sees half of it.
mkdir -p .deps
scratch=$(mktemp -d .deps/oidc.XXXXXX)
trap 'rm -rf "$scratch"' EXIT
cp tests/kit/oidc/package.json "$wanted" "$scratch/"
(cd "$scratch" && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error)
rm -rf "$target"
mv -T "$scratch" "$target" 2>/dev/null || [ -d "$target/node_modules/oidc-provider" ]
echo "the OIDC issuer was put into $target"
