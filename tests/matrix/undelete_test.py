#!/usr/bin/python3
"""undelete_test.py ETCD_MONITOR [-k NAME]: a deleted namespace, definition or Helm release returns on a real Kubernetes, with its controllers and a kubelet.
Needs root."""

import base64
import json
import os
import sys
import time
import unittest
from pathlib import Path

import yaml

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, etcds  # noqa: E402
from harness.hosts.kubernetes import control_plane, images  # noqa: E402
from harness.hosts.kubernetes.control_plane import MANIFESTS, PKI  # noqa: E402
from harness.hosts.kubernetes.image_store import ImageStore  # noqa: E402
from harness.hosts.kubernetes.node import Node  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.namespaces import is_isolated, memory_folder, run_isolated  # noqa: E402
from harness.waiting import require  # noqa: E402

# The story only selects the images: one version of etcd.
PROGRAM = Path(sys.argv[1]).resolve()
ETCD = etcds.installed()[-1]
CTL = (f"etcd-monitor ctl --endpoints=https://127.0.0.1:2379 --cacert={PKI}/etcd/ca.crt --cert={PKI}/etcd/healthcheck-client.crt "
       f"--key={PKI}/etcd/healthcheck-client.key")
ENCRYPTION = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [
    {"resources": ["secrets"], "providers": [{"aescbc": {"keys": [{"name": "key1", "secret": base64.b64encode(os.urandom(32)).decode()}]}}]}]}
OF_CLUSTER = """
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Secret, metadata: {name: other, namespace: default}, stringData: {a: b}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain, hostPath: {path: /var/lib/disk}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
"""
# The pod runs only if it can read the Secret and the volume.
OF_SHOP = f"""
{{apiVersion: example.com/v1, kind: Widget, metadata: {{name: blue}}}}
---
{{apiVersion: v1, kind: Secret, metadata: {{name: login}}, stringData: {{password: open-sesame}}}}
---
{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}}}
---
{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: data}}, spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      terminationGracePeriodSeconds: 1
      tolerations: [{{operator: Exists}}]
      volumes: [{{name: data, persistentVolumeClaim: {{claimName: data}}}}]
      containers:
      - name: web
        image: {images.REGISTRY}/pause:1
        command: [busybox, sh, -c, 'echo $PASSWORD >>/data/starts; exec busybox sleep 100000']
        env: [{{name: PASSWORD, valueFrom: {{secretKeyRef: {{name: login, key: password}}}}}}]
        volumeMounts: [{{name: data, mountPath: /data}}]
"""


def add_flag(node, component, flag):
    file = node.file(f"{MANIFESTS}/{component}.yaml")
    pod = yaml.safe_load(file.read_text())
    command = pod["spec"]["containers"][0]["command"]
    command[:] = [word for word in command if word.partition("=")[0] != flag.partition("=")[0]] + [flag]
    file.write_text(yaml.safe_dump(pod))


def start_kubernetes(folder, *api_server_flags, encrypted="secrets"):
    network = Network(folder)
    node = Node(network, "node", f"{PREFIX}.11")
    node.file("/usr/local/bin/etcd-monitor").symlink_to(PROGRAM)
    node.file("/usr/local/bin/helm").symlink_to(ROOT / ".deps/kubernetes/bin/helm")
    node.write(f"{PKI}/encryption.json", json.dumps(ENCRYPTION).replace('"secrets"', json.dumps(encrypted)))
    node.file("/var/lib/disk").mkdir()
    control_plane.make_certificates([node])
    control_plane.run_phases(node, "etcd local", "control-plane all", etcd={"imageTag": images.etcd_tag(ETCD)})
    add_flag(node, "kube-apiserver", f"--encryption-provider-config={PKI}/encryption.json")
    for flag in api_server_flags:
        add_flag(node, "kube-apiserver", flag)
    add_flag(node, "kube-controller-manager", "--controllers=*")
    node.start_containerd(ImageStore(ETCD))
    node.run("systemctl start kubelet")
    control_plane.finish([node])
    return node


class ShopCase(unittest.TestCase):
    def objects(self):
        listed = self.node.run("kubectl -n shop get -o json deployments,replicasets,services,secrets,widgets,pvc; kubectl get -o json ns/shop")
        first, end = json.JSONDecoder().raw_decode(listed)
        return {(each["kind"], each["metadata"]["name"]): (each["metadata"]["uid"], each.get("spec"), each.get("data"))
                for each in (*first["items"], json.loads(listed[end:]))}

    def wait_for_start(self, count):
        starts = self.node.file("/var/lib/disk/starts")
        require(lambda: starts.exists() and starts.read_text() == "open-sesame\n" * count, 300, f"start {count} of the pod")
        self.node.run("kubectl -n shop wait --for=condition=Ready pod -l app=web --timeout=100s\n"
                      "kubectl wait --for=jsonpath={.status.phase}=Bound -n shop pv/disk pvc/data --timeout=100s", timeout=220)


class Undelete(ShopCase):
    @classmethod
    def setUpClass(cls):
        folder = memory_folder()
        cls.node = start_kubernetes(folder)
        cls.node.run("kubectl apply -f -; kubectl wait --for=condition=Established crd/widgets.example.com --timeout=100s", stdin=OF_CLUSTER)

    def test_namespace_returns(self):
        node = self.node
        node.run("kubectl -n shop apply -f -", stdin=OF_SHOP)
        self.wait_for_start(1)
        before = self.objects()
        self.assertIn("aescbc:v1:key1", node.run(f"{CTL} history secret/login -n shop"))
        node.run(f"{CTL} snapshot save /var/tmp/backup.db")

        for starts, source in enumerate(("", "--file=/var/tmp/backup.db"), 2):
            node.run("kubectl delete namespace shop --wait=false")
            self.assertIn("still terminating", node.run(f"! {CTL} undelete namespace/shop {source} --yes 2>&1"))
            node.run("kubectl wait --for=delete namespace/shop --timeout=200s\n"
                     "kubectl wait --for=jsonpath={.status.phase}=Released pv/disk --timeout=60s", timeout=300)
            # Only the snapshot of the refused run, or the backup, has the objects now.
            revision = json.loads(node.run(f"{CTL} get / -w json"))["header"]["revision"]
            node.run(f"{CTL} compaction {revision} --physical")
            print(node.run(f"{CTL} undelete namespace/shop {source} --yes 2>&1"), flush=True)
            self.wait_for_start(starts)
            self.assertEqual(self.objects(), before)
            node.run("kubectl get secrets --all-namespaces")

    def create(self, version, kind, name, owner=None):
        """Returns a reference to the object."""
        created = {"apiVersion": version, "kind": kind, "metadata": {"name": name, "ownerReferences": [owner] if owner else []}}
        uid = self.node.run("kubectl -n default create -f - -o jsonpath={.metadata.uid}", stdin=json.dumps(created))
        return {"apiVersion": version, "kind": kind, "name": name, "uid": uid}

    def test_definition_returns_with_what_its_objects_owned(self):
        node = self.node
        top = self.create("example.com/v1", "Widget", "top")
        middle = self.create("example.com/v1", "Widget", "middle", top)
        self.create("v1", "ConfigMap", "leaf", self.create("v1", "ConfigMap", "settings", middle))
        self.create("v1", "Secret", "password", top)
        uids = "kubectl -n default get widget/top widget/middle cm/settings cm/leaf secret/password -o jsonpath={..uid}"
        before = node.run(uids)
        # The garbage collector looks for new and deleted definitions every 30 s.
        for pause in (0, 35):
            time.sleep(35)
            self.assertEqual(node.run(uids), before)
            node.run("kubectl delete crd widgets.example.com\n"
                     "kubectl -n default wait --for=delete cm/settings cm/leaf secret/password --timeout=100s")
            time.sleep(pause)
            result = json.loads(node.run(f"{CTL} undelete crd/widgets.example.com --yes -w json"))
            [encrypted] = result["left_out"]
            self.assertEqual(encrypted["key"], "/registry/secrets/default/password")
            print(node.run(f"{encrypted['command']} --yes 2>&1"), flush=True)
        time.sleep(35)
        self.assertEqual(node.run(uids), before)

    def test_helm_release_with_delete_hooks_can_be_repaired(self):
        node = self.node
        for name in ("pre-delete", "post-delete"):
            with self.subTest(name):
                chart = f"/var/tmp/{name}"
                node.run(f"mkdir -p {chart}/templates")
                node.write(f"{chart}/Chart.yaml", json.dumps({"apiVersion": "v2", "name": name, "version": "1.0.0"}))
                for file, metadata in (("settings", {"name": name}), ("hook", {"name": "hook", "annotations": {"helm.sh/hook": name}})):
                    node.write(f"{chart}/templates/{file}.yaml", json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}))
                node.run(f"helm install {name} {chart}; helm uninstall {name}")
                [deletion] = [each for each in json.loads(node.run(f"{CTL} deletions -w json"))["deletions"] if each["name"] == f"Helm release default/{name}"]
                [release] = json.loads(node.run(f"{deletion['command']} --yes -w json"))["helm_releases"]
                self.assertIn("STATUS: uninstalling", node.run(release["check_command"]))
                node.run(release["fix_command"])
                self.assertIn("STATUS: deployed", node.run(release["check_command"]))
                node.run(f"kubectl -n default get configmap {name}; helm upgrade {name} {chart}")


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=sys.argv[:1] + sys.argv[2:], warnings="ignore")
    ImageStore(ETCD).build()
    sys.exit(run_isolated(*sys.argv[1:], scratch_in=ROOT / "build").returncode)
