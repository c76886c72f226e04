#!/usr/bin/env bash
# run.sh ARCHIVE [TEST...]: runs program_test.py with a static archive of `make dist`, in namespaces of its own. It needs root.
set -euo pipefail
archive=$(realpath "${1:?archive}")
cd "$(dirname "$0")/../.."

# Debian 11 has glibc 2.31 and OpenSSL 1.1. It comes from the mirror that the build has used, unless ETCDMON_DEBIAN_MIRROR names another.
if [ ! -d .deps/old-debian ]; then
  rm -rf .deps/old-debian.new
  mirror=${ETCDMON_DEBIAN_MIRROR:-$(awk '{ print $3; exit }' .deps/sources/apt-bookworm/sources.list)}
  mmdebstrap --quiet --variant=essential --include=ca-certificates,tzdata bullseye .deps/old-debian.new "$mirror"
  mv .deps/old-debian.new .deps/old-debian
fi
# Installing this package would register the emulator with the kernel.
[[ $archive == *"-$(dpkg --print-architecture)-"* ]] || scripts/fetch/get-debian.sh .deps/qemu qemu-user-static

exec unshare --mount --net sh -c 'ip link set lo up && exec "$@"' sh /usr/bin/python3 -B tests/static/program_test.py "$archive" -v "${@:2}"
