#!/usr/bin/python3
"""writes_test.py ETCD_MONITOR: on a real Kubernetes, a controller's loop that has ended and been compacted is named with its resource, namespace and
writer. Needs root."""

import json
import sys
import time
import unittest

from deletions_test import CONFIG
from harness import ROOT
from harness.hosts.kubernetes.image_store import ImageStore
from harness.namespaces import is_isolated, memory_folder, run_isolated
from harness.waiting import require
from undelete_test import CTL, ETCD, OF_CLUSTER, start_kubernetes

# Each pass of the loop changes an annotation of a large object that Helm has created.
CONTROLLER = """
sys.path.append(str(Path(__file__).resolve().parents[1]))
import http.client, json, time  # noqa: E402
api, end, passes = http.client.HTTPConnection("127.0.0.1", 8001), time.time() + 45, 0
while time.time() < end:
    passes += 1
    api.request("PATCH", "/apis/example.com/v1/namespaces/shop/widgets/cart?fieldManager=widget-operator",
                json.dumps({"metadata": {"annotations": {"pass": str(passes)}}}), {"Content-Type": "application/merge-patch+json"})
    api.getresponse().read()
    time.sleep(max(0, passes / 30 - (time.time() - end + 45)))
"""
NAMED = r"widgets\.example\.com in the namespace shop, probably (from|written by) widget-operator"


class Writes(unittest.TestCase):
    def test_a_loop_is_named_after_a_compaction(self):
        folder = memory_folder()
        node = start_kubernetes(folder)
        node.run("kubectl apply -f -; kubectl wait --for=condition=Established crd/widgets.example.com --timeout=100s", stdin=OF_CLUSTER)
        node.run("kubectl -n shop create --field-manager=helm -f -", stdin=json.dumps(
            {"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "cart", "annotations": {"data": "x" * 200_000}}}))
        node.spawn("kubectl", "proxy", log="/var/log/proxy.log")
        node.write("/etc/etcd-monitor/config.yaml", json.dumps({name: value for name, value in CONFIG.items() if name != "backup"}))
        node.spawn("etcd-monitor", "--config=/etc/etcd-monitor/config.yaml", log="/var/log/etcd-monitor.log")

        def monitor(words):
            return node.run(f"etcd-monitor {words} --config=/etc/etcd-monitor/config.yaml 2>&1 || true")

        require(lambda: "leases" in monitor("history writes"), 120, "the usual writes")
        node.run("/usr/bin/python3 -", stdin=CONTROLLER, timeout=120)
        revision = json.loads(node.run(f"{CTL} get / -w json"))["header"]["revision"]
        node.run(f"{CTL} compaction {revision} --physical")
        time.sleep(90)
        incidents = json.loads(node.run("curl -s http://127.0.0.1:8080/api/v1/incidents"))["incidents"]
        stories = " ".join(monitor(f"incident show {each['id']}") for each in incidents)
        for text in (monitor("history writes"), monitor("explain"), stories):
            print(text, flush=True)
            self.assertRegex(" ".join(text.split()), NAMED)
            self.assertNotIn("helm", text)


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=[sys.argv[0], *sys.argv[2:]], warnings="ignore")
    ImageStore(ETCD).build()
    sys.exit(run_isolated(*sys.argv[1:], scratch_in=ROOT / "build").returncode)
