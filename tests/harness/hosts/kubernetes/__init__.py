"""A real Kubernetes in the namespaces of a cell: kubeadm, kubelet, containerd and Helm."""

from ..versions import SOURCE

# scripts/fetch/get-kubernetes.sh fills these folders.
PROGRAMS = SOURCE / ".deps/kubernetes/bin"
RUNTIME = SOURCE / ".deps/container-runtime"
