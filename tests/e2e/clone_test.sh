#!/usr/bin/env bash
# clone_test.sh: installs the last commit as README.md describes, from a clone outside this checkout, and runs the program. Then it builds a
# program that takes the client with FetchContent, as docs/reference/client.md describes, installs and runs that.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
source=$(git -C "$here" rev-parse --show-toplevel)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
quietly() {
  "$@" >"$tmp/log" 2>&1 && return
  tail -n 20 "$tmp/log" >&2
  exit 1
}

git clone --quiet "file://$source" "$tmp/clone"
quietly make --no-print-directory -C "$tmp/clone" install PREFIX="$tmp/prefix"
rm -rf "$tmp/clone"
"$here/with_etcd.sh" "$here/main_job.sh" "$tmp/prefix/bin/etcd-monitor"

mkdir "$tmp/program"
cp "$source/examples/client.cpp" "$tmp/program"
cat >"$tmp/program/CMakeLists.txt" <<END
cmake_minimum_required(VERSION 3.25)
project(program LANGUAGES CXX)
include(FetchContent)
set(ETCDMON_CLIENT_ONLY ON)
FetchContent_Declare(etcd-monitor GIT_REPOSITORY file://$source GIT_TAG $(git -C "$source" rev-parse HEAD))
FetchContent_MakeAvailable(etcd-monitor)
add_executable(program client.cpp)
target_link_libraries(program PRIVATE etcdmon::client)
install(TARGETS program)
END
quietly cmake -G Ninja -S "$tmp/program" -B "$tmp/program/build"
quietly cmake --build "$tmp/program/build"
quietly cmake --install "$tmp/program/build" --prefix "$tmp/installed"
[ "$(cd "$tmp/installed" && find . -type f)" = ./bin/program ]
"$here/with_etcd.sh" sh -c '"$0" "$ETCD_URL"' "$tmp/installed/bin/program"
echo "clone_test: ok"
