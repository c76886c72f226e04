#!/bin/sh
# choose-packages.sh: prints where the Makefile gets compiler and libraries on this system: `apt` or `conda`.
#   Debian 12 and newer have all packages. Another system with apt uses them only if they are installed already.
set -eu
version=$(sed -n 's/^VERSION_ID="\{0,1\}\([0-9]*\).*/\1/p' /etc/os-release 2>/dev/null) || true
# Debian's testing and unstable have no number.
if grep -qx 'ID=debian' /etc/os-release 2>/dev/null && [ "${version:-99}" -ge 12 ]; then
  echo apt
elif "$(dirname "$0")/install-deps.sh" --check --build >/dev/null 2>&1; then
  echo apt
else
  echo conda
fi
