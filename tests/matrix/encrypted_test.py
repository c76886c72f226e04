#!/usr/bin/python3
"""encrypted_test.py ETCD_MONITOR: a deleted namespace returns on a real Kubernetes whose API server encrypts every resource. Needs root."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from deployments.kubeadm import Kubeadm
from rig import versions
from rig.host import run
from undelete_test import CELL, CTL, IN_NAMESPACES, OF_CLUSTER, OF_SHOP, ShopCase, start_kubernetes


class Encrypted(ShopCase):
    def test_it_returns_only_from_a_given_revision(self):
        folder = Path(tempfile.mkdtemp())
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
        node = self.node = start_kubernetes(folder, encrypted="*.*")
        node.run("kubectl apply -f -; kubectl wait --for=condition=Established crd/widgets.example.com --timeout=100s", stdin=OF_CLUSTER)
        node.run("kubectl -n shop apply -f -; kubectl label namespace shop team=web", stdin=OF_SHOP)
        self.wait_for_start(1)
        before = self.objects()
        revision = json.loads(node.run(f"{CTL} get / -w json"))["header"]["revision"]
        node.run("kubectl delete namespace shop --timeout=200s", timeout=220)
        self.assertIn("encrypted with", node.run(f"{CTL} history namespace/shop -A"))
        # The alert has the revision at which the key was deleted.
        deleted = json.loads(node.run(f"{CTL} history namespace/shop -A -w json").splitlines()[-1])
        # Kubernetes wrote the namespace twice before it was empty, and the first write may have been a user's.
        self.assertIn("when its deletion began", node.run(f"! {CTL} undelete namespace/shop --deletion={deleted['revision']} --yes 2>&1"))
        print(node.run(f"{CTL} undelete namespace/shop --rev={revision} --yes 2>&1"), flush=True)
        self.wait_for_start(2)
        self.assertEqual(self.objects(), before)
        self.assertEqual(node.run("kubectl get namespace shop -o jsonpath={.status.phase}/{.metadata.labels.team}"), "Active/web")


if __name__ == "__main__":
    if IN_NAMESPACES in os.environ:
        unittest.main(argv=sys.argv[:1], warnings="ignore")
    Kubeadm.prepare([CELL])
    with tempfile.TemporaryDirectory(dir=versions.SOURCE / "build") as scratch:
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        sys.exit(subprocess.run(["setpriv", "--pdeathsig=KILL", "unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child",
                                 sys.executable, "-B", *sys.argv], env=environment | {IN_NAMESPACES: "1", "TMPDIR": scratch}).returncode)
