#!/usr/bin/env bash
# format.sh [--check]: clang-format over our C++ files; with --check it only says what differs.
set -euo pipefail
cd "$(dirname "$0")/../.."
command -v clang-format-19 >/dev/null || { echo "format: clang-format-19 is missing, see scripts/install-deps.sh --lint" >&2; exit 1; }
mapfile -t files < <(find src tests examples -name samples -prune -o \( -name '*.cpp' -o -name '*.hpp' \) -print 2>/dev/null | sort)
if [ "${1:-}" = --check ]; then
  # Many files a run: starting the program costs more than reading a file.
  if said=$(printf '%s\0' "${files[@]}" | xargs -0 -P2 -n32 clang-format-19 --dry-run -Werror 2>&1); then
    echo "format: ok"
  else
    sed -n 's/^\([^ :]*\):[0-9]*:[0-9]*: error: .*/\1: format: make fmt/p' <<<"$said" | sort -u | grep . || echo "$said"
    exit 1
  fi
else
  printf '%s\0' "${files[@]}" | xargs -0 -P2 -n16 clang-format-19 -i
fi
