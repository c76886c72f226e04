#!/usr/bin/env python3
"""report_test.py ETCD_MONITOR: an outage of a real cluster, as the objectives and the report have it, also after a restart and by mail."""

import email
import email.policy
import http.client
import json
import sys
import time
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Dict, List

from aiosmtpd.controller import Controller

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, etcds, free_port, run, wait_for  # noqa: E402

MONITOR = sys.argv.pop(1)


class Mailbox:
    """Keeps the mails that it receives."""

    def __init__(self) -> None:
        self.mails: List[Any] = []

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        self.mails.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        return "250 OK"


class Report(MonitorCase):
    program = MONITOR

    def setUp(self) -> None:
        super().setUp()
        self.mailbox = Mailbox()
        server = Controller(self.mailbox, hostname="127.0.0.1", port=free_port())
        server.start()
        self.addCleanup(server.stop)
        self.version = etcds.versions()[0]
        self.start_cluster(3)
        self.sent_at = datetime.now(timezone.utc) + timedelta(minutes=2)
        self.configure(monitoring={"health_check_interval": "2s"},
                       reports={"schedule": "daily", "at": self.sent_at.strftime("%H:%M"), "location": "UTC", "to": ["ann@example.com"]},
                       alerts={"email": {"smtp_server": "127.0.0.1", "smtp_port": server.port, "tls": "none", "from": "mon@example.com"}})
        self.start()

    def start(self) -> None:
        self.start_monitor()
        wait_for(lambda: self.ask("GET", "/health?ready")[0] == 200, 30, "the monitor to be ready")

    def ask(self, method: str, path: str, body: Any = None) -> Any:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=10)
        try:
            connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, response.read().decode()
        except OSError:
            return 0, ""
        finally:
            connection.close()

    def get(self, path: str) -> Dict:
        return json.loads(self.ask("GET", path)[1])

    def availability(self) -> Dict:
        return self.get("/api/v1/objectives?cluster=prod")["clusters"][0]["objectives"][0]

    def report(self, *flags: str) -> str:
        done = run([MONITOR, "report", f"--server=http://127.0.0.1:{self.port}", *flags])
        self.assertEqual(done.code, 0, done.err)
        return done.out

    def test_an_outage(self) -> None:
        time.sleep(5)
        down = self.cluster.names[1:]
        self.cluster.kill(*down)
        began = time.monotonic()
        wait_for(lambda: any(i["severity"] == "critical" for i in self.get("/api/v1/incidents")["incidents"]), 30, "the incident")
        incident = next(i for i in self.get("/api/v1/incidents")["incidents"] if i["severity"] == "critical")
        self.assertEqual(self.ask("POST", f"/api/v1/incidents/{incident['id']}/ack", {"by": "ann"})[0], 200)
        time.sleep(10)
        for name in down:
            self.cluster.start(name)
        wait_for(lambda: self.get("/api/v1/cluster/status?cluster=prod")["has_quorum"], 30, "quorum")
        lasted = time.monotonic() - began
        wait_for(lambda: self.get(f"/api/v1/incidents/{incident['id']}")["ended_at"], 150, "the end of the incident")

        used = self.availability()["used"]
        self.assertAlmostEqual(used, lasted, delta=4)
        self.monitor.stop()
        self.start()
        self.assertEqual(self.availability()["used"], used)

        report = json.loads(self.report("--from=1h", "--format=json"))
        listed = next(i for i in report["incidents"] if i["id"] == incident["id"])
        self.assertLess(listed["detected_after_seconds"], listed["acknowledged_after_seconds"])
        self.assertLess(listed["acknowledged_after_seconds"], listed["resolved_after_seconds"])
        self.assertIn("prod", listed["title"])
        page = self.folder / "report.html"
        self.report("--from=1h", f"--file={page}")
        self.assertIn("<h1>etcd report for prod</h1>", page.read_text())
        self.assertIn("# etcd report for prod", self.report())
        # The outage was reported, so its budget must not cause a second alert.
        rules = {event["alert"]["rule"] for event in self.get("/api/v1/alerts/history")["history"]}
        self.assertIn("QuorumLost", rules)
        self.assertNotIn("ErrorBudget", rules)

        wait_for(lambda: bool(self.mailbox.mails), 130, "the mail")
        mail = self.mailbox.mails[0]
        self.assertEqual((mail["To"], mail["Subject"]), ("ann@example.com", "etcd report for prod"))
        self.assertIn("unavailable for", mail.get_body(("plain",)).get_content())


if __name__ == "__main__":
    unittest.main()
