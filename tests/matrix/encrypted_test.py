#!/usr/bin/python3
"""encrypted_test.py ETCD_MONITOR: a deleted namespace returns on a real Kubernetes whose API server encrypts every resource. Needs root."""

import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT  # noqa: E402
from harness.hosts.kubernetes.control_plane import PKI  # noqa: E402
from harness.hosts.kubernetes.image_store import ImageStore  # noqa: E402
from harness.namespaces import is_isolated, memory_folder, run_isolated  # noqa: E402
from harness.waiting import require  # noqa: E402
from undelete_test import CTL, ETCD, OF_CLUSTER, OF_SHOP, ShopCase, start_kubernetes  # noqa: E402


CONFIG = {"clusters": [{"name": "prod", "endpoints": ["https://127.0.0.1:2379"], "tls": {
              "ca_file": f"{PKI}/etcd/ca.crt", "cert_file": f"{PKI}/etcd/healthcheck-client.crt", "key_file": f"{PKI}/etcd/healthcheck-client.key"}}],
          "storage": {"directory": "/var/tmp/monitor"}, "api": {"anonymous_role": "admin"}}


class Encrypted(ShopCase):
    def command_in_alert(self):
        alerts = json.loads(self.node.run("etcd-monitor api /api/v1/alerts"))["alerts"]
        return next((each["next"]["command"] for each in alerts if each["rule"] == "NamespaceDeleted"), None)

    def test_the_command_in_the_alert_brings_it_back(self):
        folder = memory_folder()
        node = self.node = start_kubernetes(folder, encrypted="*.*")
        node.write("/etc/monitor.yaml", json.dumps(CONFIG))
        node.spawn("etcd-monitor", "--config=/etc/monitor.yaml")
        node.run("kubectl apply -f -; kubectl wait --for=condition=Established crd/widgets.example.com --timeout=100s", stdin=OF_CLUSTER)
        node.run("kubectl -n shop apply -f -", stdin=OF_SHOP)
        self.wait_for_start(1)
        # No creation separates this write from the one that marks the namespace, and from its controller's report about the pod.
        node.run("kubectl label namespace shop team=web")
        before = self.objects()
        node.run("kubectl delete namespace shop --timeout=200s", timeout=220)
        history = node.run(f"{CTL} history namespace/shop -A")
        self.assertIn("encrypted with", history)
        require(self.command_in_alert, 60, "the alert")
        print(history, self.command_in_alert(), flush=True)
        print(node.run(f"{self.command_in_alert()} --yes 2>&1"), flush=True)
        self.wait_for_start(2)
        self.assertEqual(self.objects(), before)
        self.assertEqual(node.run("kubectl get namespace shop -o jsonpath={.status.phase}/{.metadata.labels.team}"), "Active/web")


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=sys.argv[:1], warnings="ignore")
    ImageStore(ETCD).build()
    sys.exit(run_isolated(*sys.argv[1:], scratch_in=ROOT / "build").returncode)
