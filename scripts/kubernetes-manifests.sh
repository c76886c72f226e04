#!/usr/bin/env bash
# kubernetes-manifests.sh [FLAG...]: prints the Helm chart as plain manifests for the namespace `monitoring`. The flags are those of
#   `helm template`, for example --set=mode=host or --namespace=other.
# kubernetes-manifests.sh --update: writes the files in deploy/kubernetes again. Their first line has their flags.
set -euo pipefail
cd "$(dirname "$0")/.."
helm=$(scripts/fetch/get-helm.sh)
render() {
  echo "# scripts/kubernetes-manifests.sh${*:+ $*}"
  # Without the labels that tell Helm what it manages, and the empty lines that some versions print before `---`.
  "$helm" template etcd-monitor deploy/helm/etcd-monitor --namespace=monitoring --skip-tests "$@" |
    grep -vE '^# Source: |^ *(app\.kubernetes\.io/managed-by: Helm|helm\.sh/chart: .*)$' |
    awk '/^$/ { empty = empty "\n"; next } { if (!/^---$/) printf "%s", empty; empty = ""; print }'
}
if [ "${1:-}" != --update ]; then
  render "$@"
  exit
fi
for file in deploy/kubernetes/*.yaml; do
  read -ra flags < <(sed -n '1s/^[^ ]* [^ ]*//p' "$file")
  render "${flags[@]}" >"$file.new"
  mv "$file.new" "$file"
done
