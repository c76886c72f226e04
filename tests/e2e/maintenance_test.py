#!/usr/bin/env python3
"""maintenance_test.py ETCD_MONITOR [-k TEST]: planned work on a real cluster, with a client that writes all the time."""

import json
import signal
import subprocess
import threading
import time
import unittest
from typing import Any, Dict, List

from repair_case import MONITOR, RepairCase
from harness import Receiver, etcds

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
        self.receiver = self.enterContext(Receiver())
        self.configure(monitoring={"pulse_interval": "500ms", "health_check_interval": "2s", "metrics_interval": "1s"},
                       alerts={"webhook": {"enabled": True, "url": self.receiver.url},
                               "routing": {"dedup_window": "1s"},
                               "rules": [{"name": "QuorumAtRisk", "for": "1s", "keep_firing_for": "1s"}]})
        self.start()

    def start(self) -> None:
        self.start_monitor()
        self.wait("the first check", self.is_ready)

    def is_ready(self) -> bool:
        try:
            return self.status()["state"] != "unknown"
        except (OSError, ValueError, KeyError):
            return False

    def status(self) -> Dict[str, Any]:
        return self.api("cluster/status")

    def maintenance(self, *arguments: str, code: int = 0) -> Dict[str, Any]:
        ran = self.command("maintenance", *arguments, "-w", "json", timeout=100)
        self.assertEqual(ran.returncode, code, ran.stdout + ran.stderr)
        return json.loads(ran.stdout) if ran.stdout else {}

    def stop_member(self, name: str) -> None:
        self.cluster.programs[name].stop()

    def start_member(self, name: str) -> None:
        self.cluster.start(name)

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
                                               for alert in self.api("alerts")["alerts"]))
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
        self.assertEqual(self.receiver.rules(), [])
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
        self.assertEqual(self.receiver.rules(), [])
        self.maintenance("end")
        self.wait("the message after the end", lambda: self.receiver.rules() == ["QuorumAtRisk"], 30)
        self.start_member(chosen)
        self.wait("the resolved message", lambda: len(self.receiver.rules()) == 2, 60)
        self.maintenance("start", f"--member={chosen}", "--for=10m")
        self.stop_member(other)
        self.wait("the message about a member that was not chosen", lambda: len(self.receiver.rules()) == 3, 30)


if __name__ == "__main__":
    Maintenance.version = etcds.versions()[-1]
    unittest.main(verbosity=2)
