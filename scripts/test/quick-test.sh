#!/usr/bin/env bash
# quick-test.sh [PRESET]: `make test`. It shares its build with `make demo`, and needs neither root nor a network.
set -euo pipefail
cd "$(dirname "$0")/../.."
preset=${1:-quick}
scripts/build.sh "$preset" etcd-monitor unit_tests
results=build/$preset/Testing/results.xml
rm -f "$results"
status=0
# A program of unit tests takes four shares, so one runs on each core.
scripts/test/ctest.sh "$preset" --parallel $((4 * ${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)})) -L '^(unit|main-jobs)$' || status=$?

echo
if ! grep -q '<testcase .* status="\(run\|fail\)"' "$results" 2>/dev/null; then
  echo "No test was run." >&2
  exit 1
elif grep -q '<testcase name="MainJobs".* status="\(run\|fail\)"' "$results"; then
  echo "This ran the unit tests, and the main jobs on real etcd. Left out:"
else
  echo "This ran the unit tests. Left out:"
  echo "  the main jobs   on real etcd; their test needs Linux"
fi
cat <<'END'
  make test-all   integration, chaos, browser and other end-to-end tests of the release build (Debian, root, downloads)
  make matrix     every fault on every deployment (also needs micromamba, and takes hours)
  make nightly    etcd 3.6 and 3.7, sanitizers, packages and measurements (the same)
END
exit $status
