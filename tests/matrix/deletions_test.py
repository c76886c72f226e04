#!/usr/bin/python3
"""deletions_test.py ETCD_MONITOR [-k accidents|small|churn]: on a real Kubernetes, deleted and overwritten objects return after a compaction, and the
monitor does not report 20 minutes of ordinary churn. Needs root."""

import json
import os
import re
import signal
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT  # noqa: E402
from harness.hosts.kubernetes import images  # noqa: E402
from harness.hosts.kubernetes.control_plane import PKI  # noqa: E402
from harness.hosts.kubernetes.image_store import ImageStore  # noqa: E402
from harness.namespaces import is_isolated, memory_folder, run_isolated  # noqa: E402
from harness.waiting import require  # noqa: E402
from undelete_test import CTL, ETCD, OF_CLUSTER, start_kubernetes  # noqa: E402

MINUTES = 20
CONFIG = {
    "clusters": [{"name": "prod", "endpoints": ["https://127.0.0.1:2379"], "tls": {
        "ca_file": f"{PKI}/etcd/ca.crt", "cert_file": f"{PKI}/etcd/healthcheck-client.crt", "key_file": f"{PKI}/etcd/healthcheck-client.key"}}],
    "backup": {"directory": "/var/lib/etcd-monitor/backups"}, "storage": {"directory": "/var/lib/etcd-monitor"}, "api": {"host": "127.0.0.1"}}


def pod(*command, **spec):
    return {"terminationGracePeriodSeconds": 1, "tolerations": [{"operator": "Exists"}], **spec,
            "containers": [{"name": "main", "image": f"{images.REGISTRY}/pause:1", "command": ["busybox", *command]}]}


def churn(minute):
    """A Job and a rollout. Every ten minutes, also enough Events that their expiry is a large fall."""
    yield {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": f"job-{minute}"},
           "spec": {"ttlSecondsAfterFinished": 60, "template": {"spec": pod("true", restartPolicy="Never")}}}
    yield {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
           "spec": {"revisionHistoryLimit": 2, "selector": {"matchLabels": {"app": "web"}},
                    "template": {"metadata": {"labels": {"app": "web", "release": str(minute)}}, "spec": pod("sleep", "100000")}}}
    for number in range(0 if minute % 10 else 300):
        yield {"apiVersion": "v1", "kind": "Event", "metadata": {"name": f"event-{minute}-{number}"},
               "involvedObject": {"kind": "Pod", "namespace": "default", "name": "web"}}


class Deletions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = memory_folder()
        cls.node = start_kubernetes(folder, "--event-ttl=7m")
        cls.node.write("/etc/etcd-monitor/config.yaml", json.dumps(CONFIG))
        cls.start_monitor()

    @classmethod
    def start_monitor(cls):
        cls.node.spawn("etcd-monitor", "--config=/etc/etcd-monitor/config.yaml", log="/var/log/etcd-monitor.log")
        require(lambda: cls.api("backups").get("backups"), 120, "the scheduled backup")

    @classmethod
    def api(cls, path):
        return json.loads(cls.node.run(f"curl -s 'http://127.0.0.1:8080/api/v1/{path}' || echo {{}}"))

    def test_accidents_are_undone_after_a_compaction(self):
        node = self.node
        node.run("kubectl apply -f -; kubectl wait --for=condition=Established crd/widgets.example.com --timeout=100s", stdin=OF_CLUSTER)
        node.run("kubectl create -f -; kubectl -n shop create secret generic late --from-literal=password=open-sesame",
                 stdin=json.dumps({"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "blue"}}))
        read = "kubectl -n shop get secret/late -o jsonpath={.data} || true; kubectl get widget/blue -o jsonpath={.metadata.uid} || true"
        before = node.run(read)
        node.run("kubectl delete namespace/shop --timeout=200s; kubectl delete crd/widgets.example.com", timeout=300)
        time.sleep(60)
        revision = json.loads(node.run(f"{CTL} get / -w json"))["header"]["revision"]
        node.run(f"{CTL} compaction {revision} --physical; {CTL} defrag")
        deletions = self.api("kv/deletions")["deletions"]
        self.assertEqual([each["target"] for each in deletions], ["crd/widgets.example.com", "namespace/shop"])
        self.assertEqual({each["recovery"] for each in deletions}, {"The deleted values are saved in the change log."})
        self.assertEqual(len(self.api("backups")["backups"]), 1, "a whole change log needs no backup")
        for each in deletions:
            print(each["summary"], each["recovery"], each["command"], sep="\n", flush=True)
            print(node.run(f"{each['command']} --yes 2>&1"), flush=True)
        require(lambda: node.run(read) == before, 100, "the Secret and the Widget")

    def test_small_mistakes_are_undone_from_the_change_log(self):
        node, ctl = self.node, "etcd-monitor ctl --config=/etc/etcd-monitor/config.yaml"

        def apply(arguments):
            node.run(f"kubectl -n pay create {arguments} --dry-run=client -o yaml | kubectl apply -f -")

        def type_command(pattern, output, suffix=""):
            command = re.findall(rf"^  ({pattern}.*)$", output, re.M)[-1]
            print(output, node.run(f"{command}{suffix} 2>&1"), sep="\n", flush=True)

        node.run("kubectl create namespace pay")
        for arguments in ("secret generic other --from-literal=a=b", "secret generic login --from-literal=password=first",
                          "secret generic login --from-literal=password=rotated", "configmap settings --from-literal=mode=good"):
            apply(arguments)
        read = "kubectl -n pay get secret/login configmap/settings -o jsonpath={.items[*].data} || true"
        before = node.run(read)
        time.sleep(2)
        moment = time.strftime("%H:%M:%S", time.gmtime())
        node.run("kubectl -n pay delete secret/login")
        apply("configmap settings --from-literal=mode=bad --from-literal=extra=1")
        for pid in node.pids("etcd-monitor", "--config=/etc/etcd-monitor/config.yaml"):
            os.kill(pid, signal.SIGTERM)
        require(lambda: not node.pids("etcd-monitor"), 60, "the end of the monitor")
        self.start_monitor()
        revision = json.loads(node.run(f"{CTL} get / -w json"))["header"]["revision"]
        node.run(f"{CTL} compaction {revision} --physical; {CTL} defrag")
        type_command("etcd-monitor .*undelete .*secrets/pay/login", node.run(f"{ctl} deletions 2>&1"), " --yes")
        type_command("kubectl patch", node.run(f"{ctl} revert configmap/settings -n pay --to={moment} 2>&1 || true"))
        require(lambda: node.run(read) == before, 100, "the Secret and the ConfigMap")

    def test_churn_is_not_reported(self):
        counts, begun = [], time.monotonic()
        for minute in range(MINUTES):
            self.node.run("kubectl apply --server-side -f -", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": list(churn(minute))}))
            time.sleep(max(0, begun + 60 * (minute + 1) - time.monotonic()))
            counts.append(json.loads(self.node.run(f"{CTL} get --prefix / --limit=1 --keys-only -w json"))["count"])
            print(f"minute {minute + 1}: {counts[-1]} keys", flush=True)
            self.assertEqual([each for each in self.api("kv/deletions")["deletions"] if not each["target"]], [])
        self.assertTrue(any(after < 0.8 * before for before, after in zip(counts, counts[2:])), "the Events did not expire")


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=[sys.argv[0], *sys.argv[2:]], warnings="ignore")
    ImageStore(ETCD).build()
    sys.exit(run_isolated(*sys.argv[1:], scratch_in=ROOT / "build").returncode)
