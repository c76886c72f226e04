#!/usr/bin/env python3
"""main_jobs_test.py ETCD_MONITOR [TEST...]: the specification's main jobs on three members of the system's etcd.

`make test` runs this, so it must work for an ordinary user without a network, and with an unoptimised program."""

import json
import os
import resource
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver, api_flags, etcds  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))


class MainJobs(MonitorCase):
    program = MONITOR

    def setUp(self):
        etcd = shutil.which("etcd")
        self.assertTrue(etcd, "etcd is not in PATH: run scripts/install-deps.sh --demo")
        super().setUp()
        # The user's own settings may lead to a real cluster or channel.
        for name in [name for name in os.environ if name.startswith(("ETCD_", "ETCDCTL_", "XDG_")) or name.lower().endswith("_proxy")]:
            del os.environ[name]
        os.environ["HOME"] = str(self.folder)
        os.chdir(self.folder)
        self.version = etcds.Version(os.path.dirname(etcd))
        self.start_cluster(3)

    def command(self, *words, code=0):
        done = subprocess.run([MONITOR, *words, f"--endpoints={self.cluster.urls}"], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=self.patience)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def watch(self):
        """The monitor is given only one member, by a flag."""
        self.webhook = self.enterContext(Receiver(lambda _: (204, b"")))
        self.config.write_text(json.dumps({
            "monitoring": {"metrics_interval": "2s"}, "storage": {"directory": str(self.folder / "state")},
            "alerts": {"routing": {"group_interval": "1s"}, "webhook": {"enabled": True, "url": self.webhook.url}}}))
        self.start_monitor(f"--endpoints={self.cluster.url('m1')}", *api_flags(self.port))
        return self.monitor

    def status(self):
        return self.api("cluster/status")

    def test_health_metrics_and_alerts(self):
        monitor = self.watch()
        self.wait("three healthy members", lambda: self.status()["healthy"] and self.status()["member_count"] == 3)
        self.wait("the database size", lambda: self.api("metrics/current")["db_size"])
        self.assertIn(b"<script", monitor.api.get("/ui/")[1])
        self.assertIn(b'etcdmon_cluster_voters{cluster="default"} 3', monitor.api.get("/metrics")[1].splitlines())

        leader, leader_id = self.cluster.leader(), self.status()["leader_id"]
        self.cluster.kill(leader)
        self.wait("an alert about the dead member", lambda: "MemberUnreachable" in [each["rule"] for each in self.api("alerts")["alerts"]])
        self.wait("another leader", lambda: self.status()["leader_id"] not in (None, 0, leader_id))
        second = self.cluster.leader()
        self.cluster.kill(second)
        self.wait("a notification of the lost quorum", lambda: "QuorumLost" in self.webhook.rules())
        self.assertIn("UNHEALTHY", self.command("check", "--all", code=1))

        for name in (leader, second):
            self.cluster.start(name)
        self.wait("the recovery", lambda: self.status()["healthy"])
        monitor.stop()
        self.assertEqual(monitor.process.returncode, 0, self.monitor_log())

    def test_a_crash_is_recorded_for_the_gate(self):
        Path("crashes").touch()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        with mock.patch.dict(os.environ, ETCDMON_CRASH_LOG="crashes"):
            monitor = self.watch()
        self.wait("the API", self.status)
        monitor.signal(signal.SIGABRT)
        self.assertEqual(monitor.process.wait(), -signal.SIGABRT)
        self.assertRegex(Path("crashes").read_text(), r"^etcd-monitor crashed: .* --.*\n(.*\[0x\w+\]\n)+$")

    def test_benchmark(self):
        self.assertRegex(self.command("--run-benchmark", "--benchmark-type=mixed", "--benchmark-ops=500"), r"Successful\D+500\b")
        self.assertEqual(self.cluster.ctl("get", "", "--prefix"), "", "the benchmark deletes its keys")

    def test_keys_and_backups(self):
        self.command("ctl", "put", "/orders/1", "paid")
        self.assertIn("verified: restored", self.command("backup", "now", f"--backup-directory={self.folder}/backups"))
        self.assertEqual(self.command("ctl", "del", "/orders/1"), "1\n")
        self.command("ctl", "undelete", "/orders/")
        self.assertEqual(self.cluster.ctl("get", "/orders/1").split(), ["/orders/1", "paid"])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
