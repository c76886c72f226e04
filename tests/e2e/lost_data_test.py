#!/usr/bin/env python3
"""lost_data_test.py ETCD_MONITOR: two members come back empty, and the stopped one has the only copy of the data."""

import re
import shlex
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase  # noqa: E402


class LostData(MonitorCase):
    program = sys.argv.pop(1)

    def command(self, *words: str) -> subprocess.CompletedProcess:
        return subprocess.run([self.program, *words], capture_output=True, text=True)

    def status(self) -> subprocess.CompletedProcess:
        return self.command("status", f"--config={self.config}")

    def test_the_loss_comes_first_until_it_is_acknowledged(self) -> None:
        self.start_cluster(members=3)
        for number in range(3):
            self.ctl("put", f"/app/{number}", "precious")
        self.configure()
        self.start_monitor()
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        self.cluster.kill("m1", "m2", "m3")
        for name in ("m2", "m3"):
            shutil.rmtree(self.folder / name)
            self.cluster.start(name)

        self.wait("the loss", lambda: "has lost its data" in self.status().stdout)
        said = self.status().stdout
        self.assertRegex(said, r"(?s)^prod: The cluster has lost its data.*Next: Do not start or replace m1.*check --hosts")
        self.assertEqual(said.count("revision dropped"), 1, said)
        [accept] = re.findall(r"etcd-monitor (alerts ack .*)", said)

        self.cluster.kill("m2")
        self.wait("the lost quorum", lambda: self.api("cluster/status")["has_quorum"] is False)
        self.assertIn("Next: Do not start or replace m1 and m2", self.status().stdout)

        shutil.rmtree(self.folder / "m1")
        for name in ("m1", "m2"):
            self.cluster.start(name)
        self.wait("all members", lambda: (status := self.api("cluster/status"))["available"] == 3 and status["has_quorum"])
        self.assertEqual(self.status().returncode, 1)
        accepted = self.command(*shlex.split(accept))
        self.assertEqual(accepted.returncode, 0, accepted)
        self.wait("exit code 0", lambda: self.status().returncode == 0)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
