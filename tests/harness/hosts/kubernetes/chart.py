"""The installation of docs/reference/kubernetes.md, in the chart's default mode."""

import base64
import json

from ...processes import ROOT
from .images import REGISTRY

CHART = ROOT / "deploy/helm/etcd-monitor"
RELEASE, NAMESPACE = "etcd-monitor", "monitoring"
# Paths in the pod.
STATE, CERTIFICATES = "/var/lib/etcd-monitor", "/run/etcd-monitor/etcd"
# The chart's headless Service in kube-system.
ETCD_SERVICE = f"{RELEASE}-etcd"


def volume(node):
    """kubeadm has no StorageClass."""
    on_node = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}]}
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": RELEASE},
            "spec": {"capacity": {"storage": "2Gi"}, "accessModes": ["ReadWriteOnce"], "local": {"path": STATE},
                     "nodeAffinity": {"required": {"nodeSelectorTerms": [on_node]}}}}


def install(node, image, config, folders):
    """The node has the client certificate in CERTIFICATES. The pod gets these folders of the node at the same paths."""
    repository, tag = image.name.split(":")
    values = {"clusterName": "prod", "config": config, "image": {"registry": REGISTRY, "repository": repository, "tag": tag},
              "extraEnv": [{"name": "ETCD_MONITOR_API_ANONYMOUS_ROLE", "value": "admin"}],
              "extraVolumes": [{"name": f"folder{n}", "hostPath": {"path": folder}} for n, folder in enumerate(folders)],
              "extraVolumeMounts": [{"name": f"folder{n}", "mountPath": folder} for n, folder in enumerate(folders)]}
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}}
    node.file(STATE).mkdir()
    node.run("kubectl create --validate=false --filename=-", stdin=json.dumps(namespace) + json.dumps(volume(node)))
    node.run(f"kubectl --namespace={NAMESPACE} create secret generic etcd-client --from-file={CERTIFICATES}")
    # Downloading the OpenAPI schema takes seconds of CPU. scripts/test/check-helm.sh validates the chart.
    node.run(f"helm install {RELEASE} {CHART} --namespace={NAMESPACE} --disable-openapi-validation --values=-", stdin=json.dumps(values))


def configuration(node):
    """The file that the pod has."""
    secret = json.loads(node.run(f"kubectl get --raw=/api/v1/namespaces/{NAMESPACE}/secrets/{RELEASE}"))
    return base64.b64decode(secret["data"]["config.yaml"]).decode()


def etcd_addresses(node):
    """Those that Kubernetes has found for the chart's Service."""
    path = f"/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=kubernetes.io/service-name={ETCD_SERVICE}"
    slices = json.loads(node.run(f"kubectl get --raw='{path}'"))["items"]
    return {address for each in slices for endpoint in each["endpoints"] or () for address in endpoint["addresses"]}
