#!/usr/bin/env bash
# old_glibc_test.sh PROGRAM: the archive must run with glibc 2.34, as docs/reference/installation.md says: RHEL 9 has it, Ubuntu 22.04 has 2.35.
set -euo pipefail
newer=$(objdump --dynamic-syms "$1" | grep -oE '\(GLIBC_[0-9.]+\) .*' | tr -d '()' | sort -V | sed -n '/^GLIBC_2\.34 /,$p' | grep -v '^GLIBC_2\.34 ') || exit 0
printf 'These functions need a newer glibc than 2.34:\n%s\n' "$newer" >&2
exit 1
