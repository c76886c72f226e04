#!/usr/bin/env bash
# runtime-packages.sh PROGRAM [LIBRARY...]: prints the Debian packages of the libraries that PROGRAM is linked with, and of the named
#   ones, which it loads on demand.
set -euo pipefail
program=${1:?program}
shift
architecture=$(cc -print-multiarch) # other architectures may be installed beside it
{
  ldd "$program" | awk '/=> \// { print $1 }'
  printf '%s\n' "$@"
} | xargs -I{} dpkg-query --search "*/$architecture/{}" | cut -d: -f1 | sort -u
