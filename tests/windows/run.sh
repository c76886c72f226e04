#!/usr/bin/env bash
# run.sh BUILD: runs the unit tests and the program of the preset `windows` under Wine. It needs root.
set -euo pipefail
build=$(realpath "${1:?build folder}")
here=$(dirname "$0")
if [[ ${2:-} != --inside ]]; then
  exec "$here/in-wine.sh" "$build" "$0" "$build" --inside
fi

failed=()
# Programs under Wine can read the time zones of the host, which Windows does not have.
mount -t tmpfs tmpfs /usr/share/zoneinfo
for program in "$build"/bin/*_test.exe; do
  echo "${program##*/}"
  timeout 900 wine64 "$program" --gtest_brief=1 </dev/null || failed+=("${program##*/}")
done
umount /usr/share/zoneinfo
"$here/program_test.py" "$build/bin/etcd-monitor.exe" || failed+=(program_test.py)
if ((${#failed[@]} > 0)); then
  echo "Failed under Wine: ${failed[*]}" >&2
  exit 1
fi
