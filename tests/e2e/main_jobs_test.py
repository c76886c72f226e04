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
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, etcds, free_port, wait_for  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))
PATIENCE = 90


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.messages.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


class MainJobs(unittest.TestCase):
    def setUp(self):
        etcd = shutil.which("etcd")
        self.assertTrue(etcd, "etcd is not in PATH: run scripts/install-deps.sh --demo")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        # The user's own settings may lead to a real cluster or channel.
        for name in [name for name in os.environ if name.startswith(("ETCD_", "ETCDCTL_", "XDG_")) or name.lower().endswith("_proxy")]:
            del os.environ[name]
        os.environ["HOME"] = str(self.folder)
        os.chdir(self.folder)
        self.cluster = self.enterContext(etcds.Cluster(etcds.Version(os.path.dirname(etcd)), self.folder))

    def command(self, *words, code=0):
        done = subprocess.run([MONITOR, *words, f"--endpoints={self.cluster.urls}"], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def start_monitor(self):
        webhook = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Webhook))
        self.messages = webhook.messages = []
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        self.addCleanup(webhook.shutdown)
        Path("monitor.yaml").write_text(json.dumps({
            "monitoring": {"metrics_interval": "2s"}, "storage": {"directory": str(self.folder / "state")},
            "alerts": {"routing": {"group_interval": "1s"},
                       "webhook": {"enabled": True, "url": f"http://127.0.0.1:{webhook.server_port}/"}}}))
        port = free_port()
        self.api = Http("127.0.0.1", port)
        self.addCleanup(self.api.close)
        return self.enterContext(Program([MONITOR, "--config=monitor.yaml", f"--endpoints={self.cluster.url('m1')}", "--api-host=127.0.0.1", f"--api-port={port}"],
                                         self.folder / "monitor.log"))

    def expect(self, what, condition):
        try:
            wait_for(condition, PATIENCE, what, pause=0.2)
        except TimeoutError as error:
            self.fail(f"{error}\n{Path('monitor.log').read_text()}")

    def status(self):
        return self.api.json("/api/v1/cluster/status")

    def has_sent(self, rule):
        return any(alert["rule"] == rule for message in self.messages for alert in message["alerts"])

    def test_health_metrics_and_alerts(self):
        monitor = self.start_monitor()
        self.expect("three healthy members", lambda: self.status()["healthy"] and self.status()["member_count"] == 3)
        self.expect("the database size", lambda: self.api.json("/api/v1/metrics/current")["db_size"])
        self.assertIn(b"<script", self.api.get("/ui/")[1])
        self.assertIn(b'etcdmon_cluster_voters{cluster="default"} 3', self.api.get("/metrics")[1].splitlines())

        leader, leader_id = self.cluster.leader(), self.status()["leader_id"]
        self.cluster.kill(leader)
        self.expect("an alert about the dead member", lambda: "MemberUnreachable" in [each["rule"] for each in self.api.json("/api/v1/alerts")["alerts"]])
        self.expect("another leader", lambda: self.status()["leader_id"] not in (None, 0, leader_id))
        second = self.cluster.leader()
        self.cluster.kill(second)
        self.expect("a notification of the lost quorum", lambda: self.has_sent("QuorumLost"))
        self.assertIn("UNHEALTHY", self.command("check", code=1))

        for name in (leader, second):
            self.cluster.start(name)
        self.expect("the recovery", lambda: self.status()["healthy"])
        monitor.stop()
        self.assertEqual(monitor.process.returncode, 0, Path("monitor.log").read_text())

    def test_a_crash_is_recorded_for_the_gate(self):
        Path("crashes").touch()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        with mock.patch.dict(os.environ, ETCDMON_CRASH_LOG="crashes"):
            monitor = self.start_monitor()
        self.expect("the API", self.status)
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
