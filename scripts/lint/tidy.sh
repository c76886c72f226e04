#!/usr/bin/env bash
# tidy.sh --all | --changed | FILE...: runs clang-tidy. scripts/lint/tidy.py describes the arguments.
set -euo pipefail
here=$(dirname "$0")
exec "$here/../with-large-heap.sh" python3 "$here/tidy.py" "$@"
