#!/usr/bin/env python3
"""wrong_port_test.py ETCD_MONITOR: `check` is given etcd's metrics port or peer port instead of its client port."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

if os.environ.get("IN_NAMESPACE") != "yes":
    os.environ["IN_NAMESPACE"] = "yes"
    os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Program, etcds, wait_for  # noqa: E402
from harness.certificates import self_signed  # noqa: E402

MONITOR = sys.argv.pop(1)
ETCD = etcds.versions()[-1]


class WrongPort(unittest.TestCase):
    def play(self, scheme: str) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        folder = Path(scratch.name)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        client, peer, metrics = (f"{scheme}://127.0.0.1:{port}" for port in (4001, 4002, 4003))
        served, trusted = [], []
        if scheme == "https":
            certificate, key = self_signed(folder / "etcd", "etcd")
            served = [f"--{use}{part}-file={file}" for use in ("", "peer-") for part, file in (("cert", certificate), ("key", key))]
            trusted = [f"--cacert={certificate}"]
        command = ETCD.command("default", folder / "data", client, {"default": peer}, f"--listen-metrics-urls={metrics}", *served)
        self.enterContext(Program(command, folder / "etcd.log"))

        def check(url: str) -> subprocess.CompletedProcess:
            return subprocess.run([MONITOR, "check", f"--endpoints={url}", *trusted], capture_output=True, text=True)

        wait_for(lambda: check(client).returncode == 0, 40, "etcd", pause=0.3)
        at_metrics, at_peer = check(metrics), check(peer)
        self.assertEqual(at_metrics.returncode, 2)
        self.assertIn(f"{metrics} is etcd's metrics port", at_metrics.stdout)
        self.assertRegex(at_metrics.stdout, r"Next: .*client port\.\s+That is 2379")
        # etcd 3.4 and 3.5 also serve clients at a peer port without TLS.
        if scheme == "https" or at_peer.returncode != 0:
            self.assertIn(f"{peer} is etcd's peer port", at_peer.stdout)
            self.assertRegex(at_peer.stdout, rf"Next: .*\s*.*{client}")

    def test_plain(self) -> None:
        self.play("http")

    def test_tls(self) -> None:
        self.play("https")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
