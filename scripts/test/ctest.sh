#!/usr/bin/env bash
# ctest.sh PRESET CTEST ARGUMENT...: runs tests of a preset that is already built.
#   If CI is set, a skipped test fails unless scripts/test/check_skips.py allows it.
set -euo pipefail
cd "$(dirname "$0")/../.."
preset=${1:?preset}
shift
jobs=${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}

# Tests run stand-ins from their temporary directories. Docker mounts /dev/shm with noexec, and hardened systems also /tmp.
can_execute_in() {
  local file status=0
  file=$(mktemp "$1/tmp.XXXXXX" 2>/dev/null) || return
  { chmod +x "$file" && [ -x "$file" ]; } || status=1
  rm "$file"
  return $status
}
# etcd waits for its disk at every write, and a build beside it writes to the same one.
room=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print int($4 / 1024) }') || true
memory=/dev/shm
[ "${room:-0}" -ge 4096 ] || memory=/tmp
for TMPDIR in "${TMPDIR:-$memory}" /tmp /var/tmp "$PWD/build"; do
  ! can_execute_in "$TMPDIR" || break
done
export TMPDIR

# The tests start hundreds of etcd. Each needs a quarter less of the processor with one thread and rare garbage collection.
export GOMAXPROCS=${GOMAXPROCS:-1} GOGC=${GOGC:-400}

# Sanitizers cannot live with the address randomisation of newer kernels.
run=(ctest)
case $preset in
  asan | tsan) [ "$(cat /proc/sys/vm/mmap_rnd_bits 2>/dev/null || echo 0)" -le 28 ] || run=(setarch -R ctest) ;;
esac
# The output of passed tests is kept whole, since it shows which of their cases were skipped.
results=$PWD/build/$preset/Testing/results.xml
rm -f "$results"
status=0
"${run[@]}" --test-dir "build/$preset" --output-on-failure --no-tests=error --parallel $((7 * jobs)) \
  --output-junit "$results" --test-output-size-passed 100000000 --test-output-size-failed 100000000 "$@" || status=$?
[ ! -f "$results" ] || python3 scripts/test/check_skips.py "$preset" "$results" || status=1
exit $status
