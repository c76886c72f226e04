#!/usr/bin/env python3
"""lost_data_test.py ETCD_MONITOR: two members come back empty, and the stopped one has the only copy of the data."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from typing import List
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Monitor, MonitorCase  # noqa: E402


class LostData(MonitorCase):
    program = sys.argv.pop(1)

    def command(self, *words: str) -> subprocess.CompletedProcess:
        return subprocess.run([self.program, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def status(self) -> subprocess.CompletedProcess:
        return self.command("status", f"--config={self.config}")

    def restart_monitor(self) -> None:
        self.monitor.stop()
        self.start_monitor()

    def lose_data(self, keys: int) -> None:
        for number in range(keys):
            self.ctl("put", f"/app/{number}", "precious")
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        written = json.loads(self.ctl("get", "/app/0", "-w", "json"))["header"]["revision"]
        self.wait("the revision", lambda: all(each["revision"] == written for each in self.api("cluster/members")["members"]))
        self.cluster.kill("m1", "m2", "m3")
        for name in ("m2", "m3"):
            shutil.rmtree(self.folder / name)
            self.cluster.start(name)

    def printed_acceptance(self) -> List[str]:
        self.wait("the loss", lambda: "accept-loss" in self.status().stdout)
        [line] = re.findall(r"etcd-monitor (incident accept-loss .*)", self.status().stdout)
        return shlex.split(line)

    def assert_that_check_protects_m1(self, *flags: str) -> None:
        checked = self.command("check", *flags)
        self.assertEqual(checked.returncode, 1, checked)
        self.assertRegex(checked.stdout, r"(?s)The cluster has lost its data.*Next: Do not start or replace m1")

    def test_check_knows_the_loss_that_the_monitor_has_reported(self) -> None:
        self.start_cluster(members=3)
        self.configure()
        self.start_monitor()
        self.lose_data(keys=3)
        self.printed_acceptance()
        # Without the configuration, and through an endpoint of its own choice.
        endpoint = next(each["endpoint"] for each in self.api("cluster/members")["members"] if each["name"] == "m2")
        with mock.patch.dict(os.environ, ETCD_MONITOR_SERVER=f"http://127.0.0.1:{self.port}"):
            self.assert_that_check_protects_m1(f"--endpoints={endpoint}")
        self.monitor.stop()
        self.assert_that_check_protects_m1(f"--config={self.config}")
        # Another monitor has the port now, and has not seen the loss.
        other = self.folder / "other.yaml"
        other.write_text(json.dumps({**json.loads(self.config.read_text()), "storage": {"directory": str(self.folder / "other")}}))
        with Monitor([self.program, f"--config={other}"], self.folder / "other.log", self.port):
            self.wait("the other monitor", lambda: self.api("losses") == {"losses": []})
            self.assert_that_check_protects_m1(f"--config={self.config}")

        self.start_monitor()
        self.printed_acceptance()
        [line] = re.findall(r"etcd-monitor (incident accept-loss .*)", self.command("check", f"--config={self.config}").stdout)
        accepted = self.command(*shlex.split(line), "--yes")
        self.assertEqual(accepted.returncode, 0, accepted)
        # `check` also reads the saved alert, which the monitor resolves with its next evaluation.
        self.wait("the end of the protection", lambda: "Do not start" not in self.command("check", f"--config={self.config}").stdout)

    def test_the_loss_comes_first_until_it_is_accepted(self) -> None:
        self.start_cluster(members=3)
        self.configure()
        self.start_monitor()
        self.lose_data(keys=3)
        self.wait("two members", lambda: (status := self.api("cluster/status"))["available"] == 2 and status["has_quorum"])
        self.assertIn("Do not start or replace m1", self.api("cluster/status")["next"]["text"])

        accept = self.printed_acceptance()
        said = self.status().stdout
        self.assertRegex(said, r"(?s)^prod: The cluster has lost its data.*Next: Do not start or replace m1.*check --hosts")
        self.assertEqual(said.count("revision dropped"), 1, said)
        self.assert_that_check_protects_m1(f"--config={self.config}")
        for incident in self.api("incidents?state=open")["incidents"]:
            self.assertEqual(self.command("incident", "ack", incident["id"], f"--config={self.config}").returncode, 0)
        unconfirmed = self.command(*accept)
        self.assertEqual(unconfirmed.returncode, 2, unconfirmed)
        self.assertRegex(unconfirmed.stdout, r"(?s)up to revision 4 .*m1 may have the only copy")

        self.cluster.kill("m2")
        self.wait("the lost quorum", lambda: self.api("cluster/status")["has_quorum"] is False)
        self.assertIn("Next: Do not start or replace m1 and m2", self.status().stdout)

        shutil.rmtree(self.folder / "m1")
        for name in ("m1", "m2"):
            self.cluster.start(name)
        self.wait("all members", lambda: (status := self.api("cluster/status"))["available"] == 3 and status["has_quorum"])
        self.assertEqual(self.status().returncode, 1)
        accepted = self.command(*accept, "--yes")
        self.assertEqual(accepted.returncode, 0, accepted)
        self.wait("exit code 0", lambda: self.status().returncode == 0)
        self.wait("the end of the alert", lambda: all(each["rule"] != "DataLost" for each in self.api("alerts")["alerts"]))
        self.assertNotIn("restore", self.status().stdout)
        self.assertIn(f"/api/v1/losses/{accept[2]}/accept", json.dumps(self.api("audit")))

        self.restart_monitor()
        self.wait("exit code 0 after a restart", lambda: self.status().returncode == 0)

        # The same revisions again. Neither the acceptance nor the acknowledgement covers this loss.
        self.lose_data(keys=3)
        second = self.printed_acceptance()
        self.assertNotEqual(second, accept)
        self.assertEqual(self.command(*accept, "--yes").returncode, 1)
        [alert] = [each for each in self.api("alerts")["alerts"] if each["rule"] == "DataLost"]
        self.assertNotIn(alert["id"], json.dumps(self.api("alerts/acks")))
        self.restart_monitor()
        self.assertEqual(self.printed_acceptance(), second)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
