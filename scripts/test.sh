#!/usr/bin/env bash
# test.sh PRESET [CTEST ARGUMENT...]: builds the preset and runs its tests; without ctest arguments, all except measurements and long tests.
#   etcd 3.5 is fetched once into .deps/, beside the etcd 3.4 of the system; so is the issuer that tests log in at.
#   TARGETS names what is built instead of everything: "unit_tests integration_tests".
#   If CI is set, a skipped test fails unless scripts/check_skips.py allows it.
set -euo pipefail
cd "$(dirname "$0")/.."
preset=${1:?preset}
shift
[ $# -gt 0 ] || set -- -LE 'perf|nightly'
jobs=${JOBS:-$(nproc)}

# The issuer does not run on Node.js 18 of Debian 12, and its tests must not be skipped in CI.
if [ -n "${CI:-}" ] && node --eval 'process.exit(URL.parse ? 1 : 0)' 2>/dev/null; then
  programs=$(scripts/get-conda.sh .deps/node nodejs=20)
  mkdir -p .deps/node/only-node # the other programs of the package must not hide those of the system
  ln -sf "$programs"/{node,npm,npx} .deps/node/only-node
  PATH=$PWD/.deps/node/only-node:$PATH
fi

scripts/get-etcd-3.5.sh
scripts/get-test-issuer.sh
read -ra targets <<<"${TARGETS:-all}"
scripts/build.sh "$preset" "${targets[@]}"

# etcd waits for its disk at every write, and a build beside it writes to the same one.
room=$(df --output=avail -BM /dev/shm 2>/dev/null | tail -n 1 | tr -dc 0-9)
[ -n "${TMPDIR:-}" ] || [ "${room:-0}" -lt 4096 ] || export TMPDIR=/dev/shm

# The tests start hundreds of etcd. Each needs a quarter less of the processor with one thread and rare garbage collection.
export GOMAXPROCS=${GOMAXPROCS:-1} GOGC=${GOGC:-400}

# Sanitizers cannot live with the address randomisation of newer kernels.
run=()
case $preset in
  asan | tsan) [ "$(cat /proc/sys/vm/mmap_rnd_bits 2>/dev/null || echo 0)" -le 28 ] || run=(setarch -R) ;;
esac
# The output of passed tests is kept whole, since it shows which of their cases were skipped.
results=$PWD/build/$preset/Testing/results.xml
rm -f "$results"
status=0
"${run[@]}" ctest --test-dir "build/$preset" --output-on-failure --no-tests=error --parallel $((10 * jobs)) \
  --output-junit "$results" --test-output-size-passed 100000000 --test-output-size-failed 100000000 "$@" || status=$?
[ ! -f "$results" ] || python3 scripts/check_skips.py "$preset" "$results" || status=1
exit $status
