#!/usr/bin/env bash
# get-kubernetes.sh: puts the programs of a Kubernetes node into .deps, for the deployment `kubeadm` of tests/matrix. Nothing is installed.
#   .deps/kubernetes          kubeadm, kubelet, the control plane, kubectl and Helm, from conda-forge
#   .deps/container-runtime   containerd, crun, the CNI plugins and busybox, from Debian 12
#
# What is there already is kept, so every test run may call this.
set -euo pipefail
cd "$(dirname "$0")/.."
runtime=$PWD/.deps/container-runtime
packages=(containerd crun libyajl2 containernetworking-plugins busybox-static)

scripts/get-conda.sh .deps/kubernetes kubernetes-{client,node,server}=1.34.3 kubernetes-helm=4.2.0 >/dev/null

exec 9>"$runtime.lock"
flock 9
if [ "$(cat "$runtime/packages" 2>/dev/null)" != "${packages[*]}" ]; then
  scratch=$(mktemp -d "$runtime.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  suite_apt=$PWD/scripts/suite-apt.sh
  # Installing the packages would start containerd as a service of this machine.
  (cd "$scratch" && ETCDMON_SUITE=bookworm "$suite_apt" apt download "${packages[@]}")
  for package in "$scratch"/*.deb; do
    dpkg-deb --extract "$package" "$scratch/root"
  done
  echo "${packages[*]}" >"$scratch/root/packages"
  rm -rf "$runtime"
  mv -T "$scratch/root" "$runtime"
fi
