#!/usr/bin/env bash
# get-seaweedfs.sh: puts SeaweedFS from conda-forge into .deps/seaweedfs, as a real S3 server for tests/e2e/bucket_test.py. Nothing is installed.
#
# What is there already is kept, so every test run may call this.
set -euo pipefail
cd "$(dirname "$0")/../.."
scripts/get-conda.sh .deps/seaweedfs seaweedfs=4.18 >/dev/null
