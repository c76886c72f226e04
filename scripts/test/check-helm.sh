#!/usr/bin/env bash
# check-helm.sh PROGRAM: lints, renders and checks the Helm chart for every distribution. PROGRAM is etcd-monitor.
set -euo pipefail
program=$(realpath "${1:?program}")
cd "$(dirname "$0")/../.."
scripts/fetch/node-tools.sh "$PWD/build/helm" tests/helm --include=optional
exec /usr/bin/python3 tests/helm/chart_test.py "$(scripts/fetch/get-helm.sh)" "$program" "$PWD/build/helm"
