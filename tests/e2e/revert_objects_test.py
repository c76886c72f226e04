#!/usr/bin/env python3
"""revert_objects_test.py ETCD_MONITOR [TEST...]: types the commands that `ctl revert` prints on a real API server with its garbage collector,
does what a user does next, and compares the objects. scripts/fetch/get-kubernetes.sh provides the programs."""

import copy
import json
import os
import re
import ssl
import subprocess
import unittest
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any, Dict, Optional

import ctl_files_test as files
from ctl_files_test import MONITOR, encoded
from harness import Program, free_port, wait_for

PROGRAMS = Path(__file__).parents[2] / ".deps/kubernetes/bin"
PATHS = {"Deployment": "apis/apps/v1/namespaces/{}/deployments", "Widget": "apis/example.com/v1/namespaces/{}/widgets",
         "HorizontalPodAutoscaler": "apis/autoscaling/v1/namespaces/{}/horizontalpodautoscalers",
         "CustomResourceDefinition": "apis/apiextensions.k8s.io/v1/customresourcedefinitions", "Namespace": "api/v1/namespaces"}
Object = Dict[str, Any]


def item(kind: str, name: str = "web", **fields: Any) -> Object:
    version = re.sub(r"^apis?/|(?<=v1)/.*", "", PATHS.get(kind, "v1"))
    return {"apiVersion": version, "kind": kind, **fields, "metadata": {"name": name, **fields.get("metadata", {})}}


def deployment(image: str = "web:1", **env: str) -> Object:
    container = {"name": "web", "image": image, "ports": [{"containerPort": 80}], "env": [{"name": name, "value": value} for name, value in env.items()]}
    return item("Deployment", spec={"selector": {"matchLabels": {"app": "web"}},
                                    "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [container]}}})


def container_of(found: Object) -> Object:
    return found["spec"]["template"]["spec"]["containers"][0]


def managers_of(found: Object) -> Object:
    return {f"{each['manager']} {each['operation']}": each["fieldsV1"] for each in found["metadata"]["managedFields"] if "subresource" not in each}


class KubernetesCase(files.CtlCase):
    """Each test has a namespace of its own."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        top, port = cls.top, free_port()
        cls.server = f"https://127.0.0.1:{port}"
        cls.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        cls.tls.check_hostname, cls.tls.verify_mode = False, ssl.CERT_NONE
        subprocess.run(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", top / "accounts.key"], check=True)
        (top / "tokens").write_text("test,admin,1,system:masters\n")
        (top / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
            "clusters": [{"name": "c", "cluster": {"server": cls.server, "insecure-skip-tls-verify": True}}], "users": [{"name": "c", "user": {"token": "test"}}]}))
        (top / "kubeconfig").chmod(0o600)
        # Encryption is set for a whole resource. Secrets stay readable for their own tests.
        (top / "encryption.json").write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [
            {"resources": ["configmaps"], "providers": [{"aescbc": {"keys": [{"name": "key1", "secret": encoded("k" * 32)}]}}]}]}))
        (top / "bin").mkdir()
        (top / "bin/etcd-monitor").symlink_to(MONITOR)
        cls.start("kube-apiserver", f"--etcd-servers={cls.cluster.urls}", f"--cert-dir={top}/certs", f"--token-auth-file={top}/tokens", "--bind-address=127.0.0.1",
                  f"--secure-port={port}", "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
                  "--service-account-issuer=test", f"--service-account-key-file={top}/accounts.key", f"--service-account-signing-key-file={top}/accounts.key",
                  f"--encryption-provider-config={top}/encryption.json")
        wait_for(cls.is_ready, 180, "the API server", pause=0.3)
        cls.start("kube-controller-manager", f"--kubeconfig={top}/kubeconfig", "--leader-elect=false", "--secure-port=0", "--controllers=garbagecollector")

    @classmethod
    def start(cls, name: str, *flags: str) -> None:
        program = Program([str(PROGRAMS / name), *flags], cls.top / f"{name}.log")
        cls.addClassCleanup(program.stop)
        cls.addClassCleanup(program.process.kill)

    @classmethod
    def is_ready(cls) -> bool:
        try:
            return cls.request("GET", "readyz") == b"ok"
        except OSError:
            return False

    @classmethod
    def request(cls, method: str, path: str, body: Optional[Object] = None) -> bytes:
        headers = {"Authorization": "Bearer test", "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        request = urllib.request.Request(f"{cls.server}/{path}", json.dumps(body).encode() if body else None, headers, method=method)
        with urllib.request.urlopen(request, timeout=60, context=cls.tls) as response:
            return response.read()

    def clear(self) -> None:
        """The API server needs its keys."""

    def setUp(self) -> None:
        super().setUp()
        self.environment |= {"PATH": f"{self.top}/bin:{PROGRAMS}:{os.environ['PATH']}", "HOME": str(self.top), "KUBECONFIG": str(self.top / "kubeconfig")}
        self.namespace = self.folder.name.replace("_", "0")
        self.create(item("Namespace", self.namespace))

    def path(self, kind: str) -> str:
        return PATHS.get(kind, f"api/v1/namespaces/{{}}/{kind.lower()}s").format(self.namespace)

    def create(self, wanted: Object) -> Object:
        return json.loads(self.request("POST", self.path(wanted["kind"]), wanted))

    def change(self, kind: str, patch: Object, manager: str = "kubectl-edit", name: str = "web") -> None:
        self.request("PATCH", f"{self.path(kind)}/{name}?fieldManager={manager}", patch)

    def live(self, kind: str, name: str = "web") -> Object:
        """Empty: it does not exist."""
        try:
            return json.loads(self.request("GET", f"{self.path(kind)}/{name}"))
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            return {}

    def shell(self, line: str, text: str = "", succeeds: bool = True) -> str:
        done = subprocess.run(["sh", "-c", line], input=text, env=self.environment, cwd=self.folder, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode == 0, succeeds, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout

    def kubectl(self, line: str, wanted: Optional[Object] = None) -> str:
        return self.shell(f"kubectl -n {self.namespace} {line}", json.dumps(wanted))

    def helm(self, wanted: Object) -> None:
        (self.folder / "chart/templates").mkdir(parents=True, exist_ok=True)
        (self.folder / "chart/Chart.yaml").write_text("{apiVersion: v2, name: web, version: 1.0.0}")
        (self.folder / "chart/templates/web.yaml").write_text(json.dumps(wanted))
        self.shell(f"helm upgrade --install -n {self.namespace} web ./chart")

    def mark(self) -> int:
        return self.put({"tick": ""})

    def plan(self, name: str, revision: int) -> Object:
        scope = ["-A"] if name.startswith("crd/") else ["-n", self.namespace]
        return json.loads(self.ctl("revert", name, *scope, f"--to=r{revision}", "--dry-run", "-w=json"))

    def command_for(self, name: str, revision: int) -> str:
        [changed] = self.plan(name, revision)["objects"]
        return changed["command"]

    def revert(self, name: str, revision: int) -> None:
        self.shell(self.command_for(name, revision))


class RevertObjects(KubernetesCase):
    def assert_tool_keeps_working(self, deploy: Any, is_own_mistake: bool) -> None:
        good = deployment(KEPT="1", LOST="it's \u00e9 $HOME\n")
        deploy(good)
        self.create(item("HorizontalPodAutoscaler", spec={"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 9}))
        self.change("Deployment", {"status": {"replicas": 1}}, "kube-controller-manager", "web/status")
        self.change("Deployment", {"spec": {"replicas": 3}}, "kube-controller-manager", "web/scale")
        before, then = self.live("Deployment"), self.mark()
        bad = deployment("web:wrong", KEPT="1", ADDED="1")
        if is_own_mistake:
            deploy(bad)
        else:
            self.change("Deployment", {"spec": {"template": bad["spec"]["template"]}, "metadata": {"labels": {"wrong": "1"}}})
        self.change("Deployment", {"spec": {"replicas": 8}}, "kube-controller-manager", "web/scale")
        command = self.command_for("deployment/web", then)
        self.change("Deployment", {"status": {"replicas": 8}}, "kube-controller-manager", "web/status")
        self.shell(command)
        expected, after = before["spec"] | {"replicas": 8}, self.live("Deployment")
        self.assertEqual((after["spec"], after["status"]), (expected, {"replicas": 8}))
        self.assertEqual(managers_of(after), managers_of(before))
        for name in ("labels", "annotations"):
            self.assertEqual(after["metadata"].get(name), before["metadata"].get(name))
        # After an unchanged file, a tool owns its fields in any case. So each order is tried once.
        if not is_own_mistake:
            deploy(good)
            self.assertEqual(self.live("Deployment")["spec"], expected)
        deploy(deployment("web:2", KEPT="1"))
        expected = copy.deepcopy(expected)
        container_of({"spec": expected}).update(image="web:2", env=[{"name": "KEPT", "value": "1"}])
        self.assertEqual(self.live("Deployment")["spec"], expected)

    def test_apply_and_helm_work_afterwards(self) -> None:
        tools = {"client": lambda wanted: self.kubectl("apply -f -", wanted), "server": lambda wanted: self.kubectl("apply --server-side -f -", wanted),
                 "helm": self.helm}
        for name, deploy in tools.items():
            for is_own_mistake in (False, True):
                with self.subTest(name, is_own_mistake=is_own_mistake):
                    self.setUp()
                    self.assert_tool_keeps_working(deploy, is_own_mistake)

    def test_removed_labels_return(self) -> None:
        wanted = deployment()
        wanted["metadata"] |= {"labels": {"a": "1", "b/c": "2"}, "annotations": {"a": "1"}}
        self.create(wanted)
        self.change("Deployment", {"status": {"replicas": 1}}, "kube-controller-manager", "web/status")
        before, then = self.live("Deployment")["metadata"], self.mark()
        self.change("Deployment", {"metadata": {"labels": {"b/c": None}, "annotations": None}})
        self.revert("deployment/web", then)
        after = self.live("Deployment")["metadata"]
        self.assertEqual((after["labels"], after["annotations"]), (before["labels"], before["annotations"]))

    def test_history_of_a_namespace_undoes_only_the_accident(self) -> None:
        self.create(deployment())
        self.create(item("Secret", stringData={"a": "1"}))
        self.change("Deployment", {"spec": {"template": deployment("web:wrong")["spec"]["template"]}})
        self.request("DELETE", self.path("Secret") + "/web")
        self.change("Deployment", {"spec": {"minReadySeconds": 7}})
        self.change("Deployment", {"status": {"replicas": 1}}, "kube-controller-manager", "web/status")
        later, accident, *_ = map(json.loads, self.ctl("history", f"namespace/{self.namespace}", "--from=1h", "-w=json", says="status updates").splitlines())
        self.assertEqual((later["resources"], accident["resources"]), ({"deployments": 1}, {"deployments": 1, "secrets": 1}))
        undelete, revert = accident["commands"]
        self.shell(undelete + " --yes")
        [changed] = json.loads(self.shell(revert + " -w=json", succeeds=False))["objects"]
        self.shell(changed["command"])
        after = self.live("Deployment")
        self.assertEqual((container_of(after)["image"], after["spec"]["minReadySeconds"]), ("web:1", 7))
        self.assertEqual(self.live("Secret")["data"], {"a": encoded("1")})

    def test_scaling_by_hand_is_reverted(self) -> None:
        wanted = deployment()
        wanted["spec"]["replicas"] = 3
        self.kubectl("apply --server-side -f -", wanted)
        then = self.mark()
        self.kubectl("scale deployment web --replicas=0")
        self.revert("deployment/web", then)
        self.assertEqual(self.live("Deployment")["spec"]["replicas"], 3)
        wanted["spec"]["replicas"] = 4
        self.kubectl("apply --server-side -f -", wanted)

    def test_a_secret_keeps_its_new_owner(self) -> None:
        def create(password: str) -> Object:
            owner = self.create(item("ServiceAccount"))
            reference = {"apiVersion": "v1", "kind": "ServiceAccount", "name": "web", "uid": owner["metadata"]["uid"], "controller": True}
            return self.create(item("Secret", stringData={"password": password}, metadata={"ownerReferences": [reference]}))

        def delete_owner() -> None:
            self.request("DELETE", self.path("ServiceAccount") + "/web")
            wait_for(lambda: not self.live("Secret"), 120, "the garbage collector")

        create("old password")
        then = self.mark()
        delete_owner()
        owners = create("new password")["metadata"]["ownerReferences"]
        command = self.command_for("secret/web", then)
        for flags in ([], ["--show-secrets"]):
            plan = self.ctl("revert", "secret/web", "-n", self.namespace, f"--to=r{then}", "--dry-run", *flags, says=command)
            self.assertEqual(encoded("old password") in plan, bool(flags))
        self.assertEqual([path.stat().st_mode & 0o077 for path in self.snapshots.glob("revert-*")], [0])
        self.shell(command)
        self.assertEqual(list(self.snapshots.glob("revert-*")), [])
        after = self.live("Secret")
        self.assertEqual((after["data"], after["metadata"]["ownerReferences"]), ({"password": encoded("old password")}, owners))
        delete_owner()

    def test_a_command_that_is_typed_too_late_changes_nothing(self) -> None:
        def replace() -> None:
            self.request("DELETE", self.path("Deployment") + "/web")
            self.create(deployment())
            self.change("Deployment", wrong)

        wrong = {"spec": {"paused": True}, "metadata": {"labels": {"changed": "2", "removed": None}}}
        for kind, meanwhile in (("Deployment", lambda: self.change("Deployment", {"spec": {"minReadySeconds": 1}})),
                                ("Deployment", lambda: self.change("Deployment", {"metadata": {"labels": {"changed": "3"}}})),
                                ("Deployment", lambda: self.change("Deployment", {"metadata": {"labels": {"removed": "3"}}})),
                                ("Deployment", replace),
                                ("Secret", lambda: self.change("Secret", {"stringData": {"a": "1"}}))):
            self.setUp()
            wanted = deployment() if kind == "Deployment" else item(kind)
            wanted["metadata"]["labels"] = {"changed": "1", "removed": "1"}
            self.create(wanted)
            then = self.mark()
            self.change(kind, wrong)
            if kind == "Deployment":
                self.change(kind, {"status": {"replicas": 1}}, "kube-controller-manager", "web/status")
            command = self.command_for(f"{kind.lower()}/web", then)
            meanwhile()
            before = self.live(kind)
            self.shell(command, succeeds=False)
            self.assertEqual(self.live(kind), before)

    def test_what_cannot_be_changed_stays_and_is_named(self) -> None:
        self.create(item("PersistentVolumeClaim", metadata={"labels": {"backup": "daily"}},
                         spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}))
        self.create(item("Secret", stringData={"a": "old"}))
        self.create(item("Service", spec={"ports": [{"port": 80}], "clusterIP": "10.96.0.80"}))
        then = self.mark()
        self.change("PersistentVolumeClaim", {"metadata": {"labels": None}, "spec": {"volumeName": "disk"}})
        self.change("Secret", {"stringData": {"a": "new"}, "immutable": True})
        self.request("DELETE", self.path("Service") + "/web")
        self.create(item("Service", spec={"ports": [{"port": 81}], "clusterIP": "10.96.0.81", "type": "NodePort"}))

        self.revert("pvc/web", then)
        claim = self.live("PersistentVolumeClaim")
        self.assertEqual((claim["metadata"]["labels"], claim["spec"]["volumeName"]), ({"backup": "daily"}, "disk"))
        self.assertEqual(claim["metadata"]["finalizers"], ["kubernetes.io/pvc-protection"])
        self.revert("service/web", then)
        service = self.live("Service")["spec"]
        self.assertEqual((service["type"], service["ports"][0]["port"], service["clusterIP"]), ("ClusterIP", 80, "10.96.0.81"))
        [secret] = self.plan("secret/web", then)["left_out"]
        self.assertIn("data.a (Kubernetes does not allow this change)", secret["reason"])
        manifest = json.loads(self.shell(secret["command"]))
        manifest["metadata"]["name"] = "copy"
        self.assertEqual(self.create(manifest)["data"], {"a": encoded("old")})

    def test_custom_resources_and_their_definition(self) -> None:
        name = "widgets.example.com"
        version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}
        self.create(item("CustomResourceDefinition", name, spec={"group": "example.com", "scope": "Namespaced", "versions": [version],
                                                                 "names": {"plural": "widgets", "kind": "Widget", "shortNames": ["wd"]}}))
        self.kubectl(f"wait --for=condition=Established crd/{name} --timeout=100s")
        good = item("Widget", spec={"sizes": [1, 2.5], "text": "long " * 40_000})
        self.kubectl("apply --server-side -f -", good)
        definition, then = self.live("CustomResourceDefinition", name)["spec"], self.mark()
        self.change("Widget", {"spec": {"sizes": [], "text": None, "more": {"a": 1}}})
        self.change("CustomResourceDefinition", {"spec": {"names": {"shortNames": None}, "versions": [version | {"subresources": {"status": {}}}]}}, name=name)
        self.revert("widget.example.com/web", then)
        self.revert(f"crd/{name}", then)
        self.assertEqual((self.live("Widget")["spec"], self.live("CustomResourceDefinition", name)["spec"]), (good["spec"], definition))
        self.kubectl("apply --server-side -f -", item("Widget", spec={"sizes": [3]}))
        self.assertEqual(self.live("Widget")["spec"], {"sizes": [3]})

    def test_an_encrypted_object_is_deleted_only_if_it_can_return(self) -> None:
        for name in ("web", "other", "replaced"):
            self.create(item("ConfigMap", name, data={"a": "old"}))
        then = self.mark()
        self.change("ConfigMap", {"data": {"a": "new"}})
        self.request("DELETE", self.path("ConfigMap") + "/replaced")
        self.create(item("ConfigMap", "replaced"))
        [refused], [advice] = (self.plan(f"configmap/{name}", then)["left_out"] for name in ("replaced", "web"))
        self.assertIn("Do not delete it", refused["reason"])
        [deletion] = re.findall("`kubectl (.*)`", advice["reason"])
        self.kubectl(f"{deletion} configmap/web")
        self.shell(advice["command"] + " --yes")
        self.assertEqual(self.live("ConfigMap")["data"], {"a": "old"})


if __name__ == "__main__":
    unittest.main(warnings="ignore")
