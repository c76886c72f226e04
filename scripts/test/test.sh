#!/usr/bin/env bash
# test.sh PRESET [CTEST ARGUMENT...]: builds the preset and runs its tests; without ctest arguments, all except measurements and long tests.
#   etcd 3.5 is fetched once into .deps/, beside the etcd 3.4 of the system; so is the issuer that tests log in at.
#   TARGETS names what is built instead of everything: "unit_tests integration_tests".
set -euo pipefail
cd "$(dirname "$0")/../.."
preset=${1:?preset}
shift
[ $# -gt 0 ] || set -- -LE 'perf|nightly'

# The issuer does not run on Node.js 18 of Debian 12, and its tests must not be skipped in CI.
if [ -n "${CI:-}" ] && node --eval 'process.exit(URL.parse ? 1 : 0)' 2>/dev/null; then
  programs=$(scripts/get-conda.sh .deps/node nodejs=20)
  mkdir -p .deps/node/only-node # the other programs of the package must not hide those of the system
  ln -sf "$programs"/{node,npm,npx} .deps/node/only-node
  PATH=$PWD/.deps/node/only-node:$PATH
fi

scripts/fetch/get-etcd-3.5.sh
scripts/fetch/get-test-issuer.sh
read -ra targets <<<"${TARGETS:-all}"
scripts/build.sh "$preset" "${targets[@]}"
exec scripts/test/ctest.sh "$preset" "$@"
