#!/usr/bin/env bash
# in-wine.sh BUILD COMMAND...: runs COMMAND with the Wine prefix BUILD/wine, and with its own network, processes and /tmp. It needs root.
set -euo pipefail
[[ $$ == 1 ]] || exec unshare --net --mount --pid --kill-child --mount-proc "$0" "$@"
WINEPREFIX=$(realpath "${1:?build folder}")/wine
shift
export WINEPREFIX WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' LC_ALL=C.UTF-8
# Debian's wrapper `wine` prints advice about 32-bit programs.
export PATH=/usr/lib/wine:$PATH
unset DISPLAY TMPDIR
ip link set lo up
mount -t tmpfs tmpfs /tmp
if [[ ! -e $WINEPREFIX/ready ]]; then
  wine64 winecfg -v win10
  wineserver --wait
  touch "$WINEPREFIX/ready"
fi
# Otherwise Wine's services start with the first test, and keep its pipes open.
wineserver --persistent
wine64 wineboot </dev/null &>/dev/null
"$@"
