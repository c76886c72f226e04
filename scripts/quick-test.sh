#!/usr/bin/env bash
# quick-test.sh [PRESET]: `make test`. It shares its build with `make demo`, and needs neither root nor a network.
set -euo pipefail
cd "$(dirname "$0")/.."
preset=${1:-quick}
scripts/build.sh "$preset" etcd-monitor unit_tests
status=0
# A program of unit tests takes four shares, so one runs on each core.
scripts/ctest.sh "$preset" --parallel $((4 * ${JOBS:-$(nproc)})) -L '^(unit|main-jobs)$' || status=$?
cat <<'END'

This ran the unit tests, and the main jobs on this system's etcd. Left out:
  make test-all   integration, chaos, browser and other end-to-end tests of the release build (Debian, root, downloads)
  make matrix     every fault on every deployment (also needs micromamba, and takes hours)
  make nightly    etcd 3.6 and 3.7, sanitizers, packages and measurements (the same)
END
exit $status
