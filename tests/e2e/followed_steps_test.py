#!/usr/bin/env python3
"""followed_steps_test.py ETCD_MONITOR: pastes the commands of next steps on a real cluster. After each one, its problem has ended.

src/monitoring/evaluation/next_step_test.cpp has a row for every command, on a simulated cluster."""

import json
import os
import subprocess
import unittest
import urllib.request
from pathlib import Path
from typing import Any, Dict

from repair_case import MIB, MONITOR, RepairCase

QUOTA = 12 * MIB


class FollowedSteps(RepairCase):
    def next_step(self) -> Dict[str, Any]:
        return self.api("cluster/status")["next"] or {"command": None}

    def paste(self, command: str) -> subprocess.CompletedProcess:
        path = f"{Path(MONITOR).resolve().parent}:{os.environ['PATH']}"
        return subprocess.run(["bash", "-c", command], cwd=self.folder, env={**os.environ, "PATH": path},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)

    def follow(self, *words: str) -> None:
        """Waits for a next step with one line for each of `words`, and runs it."""
        def is_advised() -> bool:
            lines = (self.next_step()["command"] or "").splitlines()
            return len(lines) == len(words) and all(word in line for word, line in zip(words, lines))
        self.wait(f"a next step with {words}", is_advised)
        command = self.next_step()["command"]
        done = self.paste(command + " --yes" * ("repair now" in command))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(self.put("small", 100_000), 200)
        self.wait("the end of the problem", lambda: not str(self.next_step().get("rule")).startswith("Alarm"))

    def evidence(self) -> str:
        return f"{self.next_step()}\n{super().evidence()}"

    def fill_learner(self, name: str) -> bool:
        """The voters may be full first, since their files have other free pages. Then they get room for more."""
        self.fill()
        with urllib.request.urlopen(f"{self.cluster.url(name)}/v3/maintenance/status", b"{}", timeout=30) as status:
            if int(json.load(status)["dbSize"]) >= QUOTA - 1.5 * MIB:
                return True
        self.cluster.ctl("--command-timeout=60s", "defrag")
        self.cluster.ctl("alarm", "disarm")
        return False

    def test_full_databases(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={QUOTA}")
        self.start_repairing({})
        self.fill()
        self.follow("repair now")

        self.add_learner("m4")
        self.wait("the learner", lambda: all(each["db_size"] for each in self.api("cluster/members")["members"]))
        self.wait("a full learner", lambda: self.fill_learner("m4"))
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))
        self.cluster.ctl("--command-timeout=60s", "defrag")
        self.follow("repair now")

    def raise_corrupt_alarm(self) -> None:
        """Without a member, as etcd 3.5 does."""
        body = json.dumps({"action": "ACTIVATE", "alarm": "CORRUPT"}).encode()
        urllib.request.urlopen(f"{self.cluster.url(self.cluster.names[0])}/v3/maintenance/alarm", body, timeout=30).close()

    def change_value(self, member: str, old: bytes, new: bytes) -> None:
        self.cluster.programs[member].process.terminate()
        self.cluster.programs[member].process.wait()
        database = self.folder / member / "member/snap/db"
        database.write_bytes(database.read_bytes().replace(old, new))
        self.cluster.start(member)

    def test_a_corrupt_alarm_and_a_maintenance(self) -> None:
        self.start_cluster()
        self.cluster.ctl("put", "/app/mode", "value-as-written")
        damaged = self.cluster.names[-1]
        self.change_value(damaged, b"value-as-written", b"value-is-damaged")
        self.cluster.await_healthy(damaged)
        self.start_repairing({})
        self.raise_corrupt_alarm()
        self.wait("the alarm", lambda: "hashkv" in (self.next_step()["command"] or ""))
        refused = self.paste(self.next_step()["then_command"])
        self.assertEqual(refused.returncode, 1, refused.stdout)
        self.assertIn(f"different data from {damaged}", refused.stderr)
        self.change_value(damaged, b"value-is-damaged", b"value-as-written")
        self.follow("alarm disarm")

        leader = self.cluster.leader()
        self.assertEqual(self.command("maintenance", "start", f"--member={leader}", "--for=10m").returncode, 0)

        def first_command() -> str:
            return self.api("maintenance")["maintenance"][0]["steps"][0]["command"] or ""
        self.wait("the transfer of leadership", lambda: "move-leader" in first_command())
        self.assertEqual(self.paste(first_command()).returncode, 0)
        self.assertNotEqual(self.cluster.leader(), leader)
        self.wait("a different step", lambda: "move-leader" not in first_command())


if __name__ == "__main__":
    unittest.main(warnings="ignore")
