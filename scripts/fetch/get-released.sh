#!/usr/bin/env bash
# get-released.sh VERSION: builds the program of a release as .deps/etcd-monitor-VERSION, for tests of a downgrade. Nothing is installed.
#
# The commit is that of tests/data/released/VERSION/commit.txt. A program that is there already is left alone, since a build takes minutes.
set -euo pipefail
cd "$(dirname "$0")/../.."
version=${1:?version}
target=.deps/etcd-monitor-$version
fail() {
  echo "get-released: $*" >&2
  exit 1
}

if [ -x "$target" ]; then
  echo "etcd-monitor $version is in $target"
  exit 0
fi
commit=$(cat "tests/data/released/$version/commit.txt") || fail "no release $version that reads the data of today's program"
git cat-file -e "$commit^{commit}" || fail "the history of this clone is too short: git fetch --unshallow"
mkdir -p .deps
scratch=$(mktemp -d .deps/released.XXXXXX)
trap 'rm -rf "$scratch"' EXIT
git archive "$commit" | tar -x -C "$scratch"
"$scratch/scripts/build.sh" release etcd-monitor
# A rename: tests that run meanwhile see all of the program or nothing.
mv "$scratch/build/release/bin/etcd-monitor" "$target"
echo "etcd-monitor $version was built as $target"
