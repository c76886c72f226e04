#!/usr/bin/env bash
# perf.sh [--quick] [NUMBER...]: builds the release preset and takes the measurements of tests/perf one after another,
#   nothing beside them. Prints each number against its goal and writes build/perf/NUMBER.md; run.py --help has the details.
# NAB=DIR perf.sh: prints only the score of the anomaly detector on the Numenta Anomaly Benchmark in DIR.
set -euo pipefail
[ -z "${NAB:-}" ] || NAB=$(realpath -- "$NAB")
cd "$(dirname "$0")/../.."
if [ -n "${NAB:-}" ]; then
  scripts/build.sh release etcd-monitor
  exec python3 tests/perf/nab.py "$NAB"
fi
echo "The score of the anomaly detector is not measured: get https://github.com/numenta/NAB, then use make perf NAB=DIR"
scripts/fetch/get-etcd-3.5.sh
scripts/build.sh release etcd-monitor perf_programs
case " $* " in
  '  ' | ' --quick ' | *' static '*) make build-static PLATFORMS="$(dpkg --print-architecture)" ;;
esac
# Debian's own Python has the packages that install-deps.sh installs; PATH may find another one first.
exec /usr/bin/python3 tests/perf/run.py "$@"
