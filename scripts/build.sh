#!/usr/bin/env bash
# build.sh PRESET TARGET...: configures the preset if necessary, and builds the targets. While the same preset is being
#   built elsewhere it waits for that, then builds what is still missing.
#   Sources that differ from the last commit are compiled alone (cmake/Unity.cmake), unless CI is set.
set -euo pipefail
cd "$(dirname "$0")/.."
preset=${1:?preset}
shift
mkdir -p build
exec 9>"build/$preset.lock"
if command -v flock >/dev/null; then flock 9; fi # macOS does not have it
edited_sources() {
  git diff --name-only --relative HEAD -- '*.cpp' && git ls-files --others --exclude-standard -- '*.cpp'
}
edited=
[ -n "${CI:-}" ] || edited=$(edited_sources 2>/dev/null | tr '\n' ';') || edited= # an archive of the sources has no commits
# Ninja notices all other reasons to configure again.
settings="$edited $(cksum <CMakePresets.json) ${PATH}"
configured=build/$preset/configured-with
if [ ! -f "build/$preset/build.ninja" ] || [ "$(cat "$configured" 2>/dev/null)" != "$settings" ]; then
  rm -f "$configured"
  cmake --preset "$preset" -DETCDMON_EDITED="$edited" --log-level=WARNING >/dev/null 9>&-
  echo "$settings" >"$configured"
fi
scripts/with-large-heap.sh cmake --build --preset "$preset" --parallel "${JOBS:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}" --target "$@" 9>&-
