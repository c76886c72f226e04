"""A real Kubernetes in the namespaces of a cell: kubeadm, kubelet, containerd and Helm."""

from ...processes import ROOT

# scripts/fetch/get-kubernetes.sh fills these folders.
PROGRAMS = ROOT / ".deps/kubernetes/bin"
RUNTIME = ROOT / ".deps/container-runtime"
