#!/usr/bin/env bash
# get-kubernetes.sh: puts the programs of a Kubernetes node into .deps, for the deployment `kubeadm` of tests/matrix
# and for tests/e2e/revert_objects_test.py. Nothing is installed.
#   .deps/kubernetes          kubeadm, kubelet, the control plane, kubectl and Helm, from conda-forge
#   .deps/container-runtime   containerd, crun, the CNI plugins and busybox, from Debian 12
#
# What is there already is kept, so every test run may call this.
set -euo pipefail
cd "$(dirname "$0")/../.."

scripts/get-conda.sh .deps/kubernetes kubernetes-{client,node,server}=1.34.3 kubernetes-helm=4.2.0 >/dev/null
scripts/fetch/get-debian.sh .deps/container-runtime containerd crun libyajl2 containernetworking-plugins busybox-static
