#!/usr/bin/env python3
"""frozen_member_test.py PROGRAM: no command waits for a frozen member to learn that another one responds.

The timeouts of the commands are minutes, so one that waits for the frozen member does not end in time."""

import json
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase  # noqa: E402


class FrozenMember(MonitorCase):
    program = sys.argv.pop(1)

    def setUp(self):
        super().setUp()
        self.start_cluster(members=3, flags=["--heartbeat-interval=300", "--election-timeout=3000"])
        self.leader = self.cluster.leader()
        self.frozen, self.follower = (name for name in self.cluster.names if name != self.leader)
        self.leader_id = self.cluster.member_id(self.leader)
        self.ctl("put", "/app/a", "1")
        self.saved = self.folder / "saved.db"
        self.cluster.programs[self.frozen].signal(signal.SIGSTOP)

    def type(self, *words, members=(), code=0):
        urls = ",".join(self.cluster.url(name) for name in members or (self.frozen, self.leader, self.follower))
        done = subprocess.run([self.program, *words, f"--endpoints={urls}", "--dial-timeout=5m"], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=self.patience, cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def own_ctl(self, *words, **options):
        return self.type("ctl", *words, "--command-timeout=1h", **options)

    def test_commands_use_the_other_members(self):
        self.own_ctl("snapshot", "save", str(self.saved), members=[self.leader])
        for words, printed in ((["member", "list"], f", {self.frozen}, "),
                               (["put", "/app/b", "2"], "OK"),
                               (["get", "/app/b", "-w=json"], '"version":1'),  # it was sent once
                               (["du", "-w=json"], '"keys":2'),
                               (["lock", "name", "echo", "locked"], "locked"),
                               (["top-keys", "--duration=10ms"], "all"),
                               (["move-leader", self.leader_id], "Leadership transferred")):
            with self.subTest(words):
                self.assertIn(printed, self.own_ctl(*words).stdout)

        with self.subTest("the only follower among the endpoints is frozen"):
            compared = self.own_ctl("diff", f"--file={self.saved}", members=[self.frozen, self.leader], code=1)
            self.assertIn('+ "/app/b"', compared.stdout)
            self.assertIn(self.cluster.url(self.leader), compared.stderr)

        with self.subTest("an explicit rate is obeyed"):
            began = time.monotonic()
            self.own_ctl("du", "--rate=4")
            self.assertGreaterEqual(time.monotonic() - began, 0.5)

        with self.subTest("the state of the cluster asks the frozen member once"):
            address = self.cluster.url(self.frozen).removeprefix("http://")
            planned = subprocess.run([self.program, "ctl", f"--endpoints={address},{self.cluster.url(self.leader)}", "defrag", "--cluster", "--dry-run", "--debug"],
                                     capture_output=True, text=True, timeout=self.patience)
            self.assertEqual(sum("Maintenance/Status" in line and address in line for line in planned.stderr.splitlines()), 1, planned.stderr)

        with self.subTest("check permissions"):
            self.assertNotIn(self.cluster.url(self.frozen), self.type("check", "permissions", "--timeout=5m").stdout)

        with self.subTest("member list"):
            listed = self.type("member", "list", "-o=json")
            states = {member["name"]: member["state"] for member in json.loads(listed.stdout)["members"]}
            self.assertEqual((sorted(states), states[self.frozen]), (self.cluster.names, "unknown"))
            self.assertRegex(listed.stderr, f"no response from .*{self.frozen}")


if __name__ == "__main__":
    unittest.main()
