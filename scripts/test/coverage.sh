#!/usr/bin/env bash
# coverage.sh [PERCENT]: line coverage of src/ by the unit and integration tests and the main jobs; fails below PERCENT (default 80).
#   Generated code and tests do not count. The pages are build/coverage/report/index.html.
set -euo pipefail
cd "$(dirname "$0")/../.."
percent=${1:-80}
find build/coverage -name '*.gcda' -delete 2>/dev/null || true
scripts/build.sh coverage all
# With its counters a program is slow, and cases that hold times may fail: `make test-all` judges them.
ETCDMON_SEQUENCES=100 scripts/test/test.sh coverage -L 'unit|integration|main-jobs' -LE 'perf|nightly' ||
  echo "coverage: some tests failed; the lines they reached count" >&2
mkdir -p build/coverage/report
# A branch that only an exception takes is no branch of ours; a process killed in mid-write leaves half a counter file.
gcovr --root . --object-directory build/coverage --filter 'src/' --exclude '.*_test\.cpp$' --exclude '.*/testing/' --exclude-throw-branches \
  --gcov-ignore-parse-errors --gcov-executable "gcov-$(g++ -dumpversion | cut -d. -f1)" \
  --html-details build/coverage/report/index.html --print-summary --fail-under-line "$percent" build/coverage
