#!/usr/bin/env python3
"""maintenance_test.py ETCD_MONITOR [-k TEST]: planned work on a real cluster, with a client that writes all the time."""

import contextlib
import http.server
import json
import signal
import subprocess
import threading
import time
import unittest
from typing import Any, Dict, List

from repair_case import MONITOR, RepairCase, etcds
from harness import Http, Program, free_port

# An election takes one to two seconds, and longer while other tests use the processors.
LONGEST_PAUSE = 8.0


class Writer:
    """Writes through one member after the other, and remembers the longest time without a successful write."""

    def __init__(self, case: RepairCase):
        self.case = case
        self.longest = 0.0
        self.writes = 0
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        last = time.monotonic()
        count = 0
        while not self._stop.wait(0.02):
            count += 1
            try:
                written = self.case.put("small", 10, self.case.cluster.names[count % 3]) == 200
            except OSError:
                written = False
            if written:
                now = time.monotonic()
                self.longest = max(self.longest, now - last)
                last = now
                self.writes += 1

    def stop(self) -> None:
        self._stop.set()
        self._thread.join()


class Maintenance(RepairCase):
    """The rule QuorumAtRisk fires a second after a member has stopped, and a webhook receives its messages."""

    def setUp(self) -> None:
        super().setUp()
        self.start_cluster()
        self.messages: List[Dict[str, Any]] = []
        messages = self.messages

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                messages.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_: Any) -> None:
                pass
        receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        self.receiver = f"http://127.0.0.1:{receiver.server_port}/"
        self.port = free_port()
        self.start()

    def start(self) -> None:
        config = self.folder / "monitor.yaml"
        config.write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": self.cluster.urls.split(",")}],
            "monitoring": {"pulse_interval": "500ms", "health_check_interval": "2s", "metrics_interval": "1s"},
            "alerts": {"webhook": {"enabled": True, "url": self.receiver},
                       "routing": {"dedup_window": "1s"},
                       "rules": [{"name": "QuorumAtRisk", "for": "1s", "keep_firing_for": "1s"}]},
            "storage": {"directory": str(self.folder / "state")}}))
        self.monitor = Program([MONITOR, f"--config={config}", "--api-host=127.0.0.1", f"--api-port={self.port}"],
                               self.folder / "monitor.log")
        self.addCleanup(self.monitor.stop)
        self.wait("the first check", self.is_ready)

    def is_ready(self) -> bool:
        try:
            return self.status()["state"] != "unknown"
        except (OSError, ValueError, KeyError):
            return False

    def page(self, path: str) -> Any:
        with contextlib.closing(Http("127.0.0.1", self.port)) as monitor:
            return monitor.json(path)

    def status(self) -> Dict[str, Any]:
        return self.page("/api/v1/cluster/status")

    def maintenance(self, *arguments: str, code: int = 0) -> Dict[str, Any]:
        ran = self.command("maintenance", *arguments, "-w", "json", timeout=100)
        self.assertEqual(ran.returncode, code, ran.stdout + ran.stderr)
        return json.loads(ran.stdout) if ran.stdout else {}

    def stop_member(self, name: str) -> None:
        self.cluster.programs[name].stop()

    def start_member(self, name: str) -> None:
        self.cluster.start(name)

    def firing(self) -> List[str]:
        return [alert["rule"] for message in self.messages for alert in message.get("alerts", [])]

    def test_a_rolling_restart_sends_nothing_and_keeps_writes(self) -> None:
        writer = Writer(self)
        plan = self.maintenance("start", "--dry-run", "--for=10m")
        self.assertEqual(plan["safe"]["now"], True, plan["safe"])
        started = self.maintenance("start", "--for=10m", "--reason=new disks")
        self.assertEqual(started["members"][-1]["role"], "leader")
        self.assertIn("maintenance by", self.command("maintenance", "start").stderr)
        stopped: List[str] = []
        for turn in range(3):
            after = [f"--after={stopped[-1]}"] if stopped else []
            name = self.maintenance("status", "--wait-safe", "--wait-timeout=90s", *after)["safe"]["next"]
            self.assertNotIn(name, stopped)
            self.stop_member(name)
            stopped.append(name)
            self.wait("the alert", lambda: any(alert["state"] == "firing" and alert["rule"] == "QuorumAtRisk"
                                               for alert in self.page("/api/v1/alerts")["alerts"]))
            self.assertEqual(self.status()["headline"]["text"], "Do not stop any other member.")
            self.maintenance("status", "--wait-safe", "--wait-timeout=0", code=3)
            if turn == 0:
                self.monitor.stop()
                self.start()
                self.wait("the first judgement", lambda: self.status()["headline"]["text"] != "Status unknown.")
                self.assertEqual(self.status()["headline"]["text"], "Do not stop any other member.")
            self.start_member(name)
        ended = self.maintenance("end", "--wait-safe", "--wait-timeout=90s", f"--after={stopped[-1]}")
        writer.stop()
        self.assertEqual(ended["state"], "ended")
        self.assertEqual([member["state"] for member in ended["members"]], ["done"] * 3)
        self.assertEqual([member["name"] for member in ended["members"]], stopped)
        self.assertIn("QuorumAtRisk", {alert["rule"] for alert in ended["suppressed"]})
        self.assertLess(ended["longest_write_pause_seconds"] or 0, LONGEST_PAUSE)
        self.assertGreater(writer.writes, 100)
        self.assertLess(writer.longest, LONGEST_PAUSE)
        self.assertEqual(self.firing(), [])
        self.assertEqual(self.maintenance("end"), {})

    def test_other_losses_and_the_end_are_reported(self) -> None:
        chosen, other = self.cluster.names[:2]
        self.maintenance("start", f"--member={chosen}", "--for=10m")
        self.stop_member(chosen)
        self.wait("the maintenance to notice it", lambda: self.status()["headline"]["text"] == "Do not stop any other member.")
        waiting = subprocess.Popen([MONITOR, "maintenance", "status", "--wait-safe", f"--server=http://127.0.0.1:{self.port}"],
                                   stderr=subprocess.PIPE, text=True)
        self.assertEqual(waiting.stderr.readline(), f"Do not stop any other member. {chosen} is stopped.\n")
        waiting.send_signal(signal.SIGTERM)
        self.assertEqual(waiting.wait(10), 130)
        waiting.stderr.close()
        time.sleep(3)
        self.assertEqual(self.firing(), [])
        self.maintenance("end")
        self.wait("the message after the end", lambda: self.firing() == ["QuorumAtRisk"], 30)
        self.start_member(chosen)
        self.wait("the resolved message", lambda: len(self.firing()) == 2, 60)
        self.maintenance("start", f"--member={chosen}", "--for=10m")
        self.stop_member(other)
        self.wait("the message about a member that was not chosen", lambda: len(self.firing()) == 3, 30)


if __name__ == "__main__":
    Maintenance.version = etcds.versions()[-1]
    unittest.main(verbosity=2)
