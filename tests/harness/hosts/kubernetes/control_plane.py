"""The phases of `kubeadm init`. Running them on all nodes at once takes a fraction of the time of `kubeadm join`."""

import json
import shutil
import subprocess
from contextlib import contextmanager, suppress

from ...waiting import HarnessError, require
from .images import KUBERNETES_TAG, REGISTRY

API_VERSION = "kubeadm.k8s.io/v1beta4"
MANIFESTS = "/etc/kubernetes/manifests"
PKI = "/etc/kubernetes/pki"
# What `kubeadm join --control-plane` gets from the first node.
SHARED_KEYS = ("ca.crt", "ca.key", "sa.key", "sa.pub", "front-proxy-ca.crt", "front-proxy-ca.key", "etcd/ca.crt", "etcd/ca.key")
# Those that the chart needs.
CONTROLLERS = "deployment,replicaset,serviceaccount,persistentvolume-binder,endpointslice,nodelifecycle"


def arguments(flags):
    return [{"name": name, "value": str(value)} for name, value in flags.items()]


def run_phases(node, *phases, etcd=None):
    documents = (
        {"kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": node.address},
         "nodeRegistration": {"name": node.name, "criSocket": "unix:///run/containerd/containerd.sock"}},
        {"kind": "ClusterConfiguration", "kubernetesVersion": KUBERNETES_TAG, "imageRepository": REGISTRY, "encryptionAlgorithm": "ECDSA-P256",
         "etcd": {"local": etcd or {}}, "scheduler": {"extraArgs": arguments({"leader-elect": "false"})},
         "controllerManager": {"extraArgs": arguments({"leader-elect": "false", "controllers": CONTROLLERS})}})
    node.write("/run/kubeadm.yaml", "\n---\n".join(json.dumps({"apiVersion": API_VERSION, **document}) for document in documents))
    node.run("\n".join(f"kubeadm init phase {phase} --config=/run/kubeadm.yaml" for phase in phases))


def copy(source, target, path):
    target.file(path).parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source.file(path), target.file(path))


def make_certificates(nodes):
    for node in nodes:
        if node is not nodes[0]:
            for key in SHARED_KEYS:
                copy(nodes[0], node, f"{PKI}/{key}")
        run_phases(node, "certs all", "kubeconfig all")


def balance_kubelets(nodes):
    """Instead of a load balancer, each kubelet uses the API server of another node.

    Its own one hangs while its etcd is down, and the kubelet would wait 34 s for it before it starts etcd.
    """
    for node, other in zip(nodes, [*nodes[1:], nodes[0]]):
        file = node.file("/etc/kubernetes/kubelet.conf")
        file.write_text(file.read_text().replace(f"//{node.address}:", f"//{other.address}:"))


def join(worker, node):
    """The worker and the operator on it use the API server of this node."""
    for path in (f"{PKI}/ca.crt", "/etc/kubernetes/admin.conf"):
        copy(node, worker, path)
    config = node.run(f"kubeadm kubeconfig user --config=/run/kubeadm.yaml --org=system:nodes --client-name=system:node:{worker.name}")
    worker.write("/etc/kubernetes/kubelet.conf", config, 0o600)
    worker.run("systemctl start kubelet")


def api_server_is_ready(node):
    with suppress(HarnessError, subprocess.TimeoutExpired):
        return node.run(f"curl --silent --fail --max-time 3 --cacert {PKI}/ca.crt https://{node.address}:6443/readyz") == "ok"
    return False


def finish(nodes):
    for node in nodes:
        require(lambda: api_server_is_ready(node), 300, f"the API server on {node.name}", pause=1)
    run_phases(nodes[0], "upload-config kubeadm")
    for node in nodes:
        run_phases(node, "mark-control-plane")


@contextmanager
def controllers(node):
    """The controller manager and the scheduler run only while pods are created, which saves CPU."""
    run_phases(node, "control-plane controller-manager", "control-plane scheduler")
    yield
    node.run(f"rm {MANIFESTS}/kube-controller-manager.yaml {MANIFESTS}/kube-scheduler.yaml")
