#!/usr/bin/env bash
# lint.sh: every check that needs no compiler: layers, coroutines, errors, sizes, words, shell, Python, TypeScript, format.
#   All run, then it fails if one did.
set -u
cd "$(dirname "$0")/../.." || exit 1
failed=0
printf '%s\n' words scripts sizes coroutines errors layers | xargs -P"$(nproc)" -I{} python3 scripts/lint/check_{}.py || failed=1
ui/dev/install.sh && npm --prefix ui run --silent lint && echo "typescript: ok" || failed=1
scripts/lint/format.sh --check || failed=1
exit $failed
