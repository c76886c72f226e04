#!/usr/bin/env bash
# get-helm.sh: prints the path of Helm: the installed one, or that of conda-forge, which get-conda.sh puts into build/helm-program.
set -euo pipefail
cd "$(dirname "$0")/../.."
if command -v helm; then exit 0; fi
programs=$(scripts/get-conda.sh build/helm-program kubernetes-helm=4)
echo "$programs/helm"
