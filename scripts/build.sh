#!/usr/bin/env bash
# build.sh PRESET TARGET...: configures the preset and builds the targets. While the same preset is being
#   built elsewhere it waits for that, then builds what is still missing.
set -euo pipefail
cd "$(dirname "$0")/.."
preset=${1:?preset}
shift
mkdir -p build
exec 9>"build/$preset.lock"
if command -v flock >/dev/null; then flock 9; fi # macOS does not have it
cmake --preset "$preset" --log-level=WARNING >/dev/null 9>&-
scripts/with-large-heap.sh cmake --build --preset "$preset" --parallel "${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}" --target "$@" 9>&-
