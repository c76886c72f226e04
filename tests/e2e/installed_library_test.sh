#!/usr/bin/env bash
# installed_library_test.sh BUILD: installs BUILD in a temporary folder, then builds the examples, those of docs/reference/client.md and the programs of the
# newest release against the installed libraries, and runs them on a real etcd with one member.
set -euo pipefail
build=$1
here=$(dirname "$(realpath "$0")")
source=$(realpath "$here/../..")
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
fail() {
  echo "installed_library_test: $*" >&2
  exit 1
}

cmake --install "$build" --prefix "$tmp/prefix" >"$tmp/install.log"
for file in bin/etcd-monitor include/etcdmon/monitor_service.hpp include/etcdmon/client.hpp lib/systemd/system/etcd-monitor.service lib/sysusers.d/etcd-monitor.conf; do
  test -f "$tmp/prefix/$file" || fail "not installed: $file"
done
"$tmp/prefix/bin/etcd-monitor" version

cmake -S "$source/examples" -B "$tmp/example" -DCMAKE_PREFIX_PATH="$tmp/prefix" >"$tmp/configure.log"
cmake --build "$tmp/example" >"$tmp/build.log" || fail "$(cat "$tmp/build.log")"

lib=$(dirname "$(find "$tmp/prefix" -name 'libetcdmon.so' | head -n 1)")
compile() { "${CXX:-c++}" -std=c++20 -I "$tmp/prefix/include" "$1" -L "$lib" -l"$2" -o "$3" || fail "does not compile: $1"; }
# The first example of the page is a whole program.
awk '/^```cpp$/ { inside = 1; next } inside && /^```$/ { exit } inside' "$source/docs/reference/client.md" >"$tmp/first.cpp"
read -ra flags < <(PKG_CONFIG_PATH=$(dirname "$(find "$tmp/prefix" -name etcdmon-client.pc)") pkg-config --cflags --libs etcdmon-client)
"${CXX:-c++}" -std=c++20 "$tmp/first.cpp" "${flags[@]}" -o "$tmp/first" || fail "the first example of docs/reference/client.md does not compile"
"$here/page_examples.py" "$source/docs/reference/client.md" >"$tmp/page.cpp"
compile "$tmp/page.cpp" etcdmon-client "$tmp/page"
compile "$here/client_calls.cpp" etcdmon-client "$tmp/calls"
mkdir "$tmp/released"
for program in "$source"/tests/data/released/*/*_user.cpp; do
  case $program in
    */library_user.cpp) library=etcdmon ;;
    */client_user.cpp) library=etcdmon-client ;;
  esac
  compile "$program" "$library" "$tmp/released/$(basename "$(dirname "$program")")-$library"
done

export LD_LIBRARY_PATH=$lib
cd "$tmp"
"$here/with_etcd.sh" bash -euo pipefail -c '
  example/minimal "$ETCD_URL" | tee out
  grep -q "^healthy: yes$" out
  grep -q "^members: 1$" out
  example/client "$ETCD_URL" | tee out
  grep -q "^starts: 1$" out
  example/coroutine "$ETCD_URL" | tee out
  grep -q "^jobs: 0$" out
  for program in released/*; do "$program" "$ETCD_URL"; done'
for folder in /usr/bin "$source/.deps/etcd-3.5/usr/bin" ${ETCDMON_ETCD_DIR:+"$ETCDMON_ETCD_DIR"/*}; do
  [ -x "$folder/etcd" ] || continue
  export PATH=$folder:$PATH
  "$here/with_etcd.sh" sh -c './page "$ETCD_URL"' || fail "docs/reference/client.md: an example fails with $folder/etcd"
  "$here/with_etcd.sh" sh -c './calls "$ETCD_URL"' || fail "client_calls.cpp fails with $folder/etcd"
  ETCD_QUOTA_BACKEND_BYTES=1 "$here/with_etcd.sh" sh -c './calls "$ETCD_URL" full' || fail "client_calls.cpp fails with $folder/etcd and a full database"
done
