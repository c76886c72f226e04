#!/usr/bin/env python3
"""recorded_causes_test.py ETCD_MONITOR: `explain`, the incident and the report show one recorded cause, also after a crash of the monitor."""

import json
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase  # noqa: E402

MONITOR = str(Path(sys.argv.pop(1)).resolve())


class RecordedCauses(MonitorCase):
    program = MONITOR
    patience = 60

    def setUp(self) -> None:
        super().setUp()
        self.start_cluster()
        self.configure()

    def printed(self, *words: str) -> str:
        return subprocess.run([MONITOR, *words, f"--server=http://127.0.0.1:{self.port}"], stdout=subprocess.PIPE, text=True,
                              check=True).stdout

    def test_a_stopped_member_is_the_cause_until_it_returns(self) -> None:
        victim = self.cluster.names[0]
        stopped = f"etcd on {victim} has stopped"

        def findings() -> Any:
            return [each for each in self.api("explain")["findings"] if stopped in each["text"]]

        def incident() -> Any:
            return next((each for each in self.api("incidents")["incidents"] if stopped in json.dumps(each["likely_cause"])), None)

        self.start_monitor()
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        self.cluster.kill(victim)
        self.wait("the cause of the incident", incident)
        self.assertIsNone(incident()["likely_cause"]["ended_at"])
        self.assertIn(f"Most likely cause: {stopped}", self.printed("explain").splitlines()[1])
        began = findings()[0]["at"]
        self.wait("the saved record", lambda: any(b"open_causes/" in file.read_bytes() for file in (self.folder / "state").glob("state.db*")))

        self.monitor.process.kill()
        self.monitor.stop()
        self.start_monitor()
        self.wait("the same cause again", lambda: [each["ended_at"] for each in findings()] == [None])
        self.assertEqual(findings()[0]["at"][:19], began[:19])

        self.cluster.start(victim)
        self.wait("the end of the cause", lambda: findings()[0]["ended_at"] and incident()["likely_cause"]["ended_at"])
        self.assertRegex(findings()[0]["text"], rf"diagnosed: {stopped}.*\(ended after ")
        self.assertRegex(self.printed("explain", "--all"), rf"(?s)Earlier.* to .*{victim}.*Most likely cause: {stopped}")
        self.assertRegex(self.printed("incident", "show", incident()["id"]), rf"\n  \S+ to \S+ +{victim} ")
        self.assertRegex(self.printed("incident", "show", incident()["id"]), rf'Most likely cause \(until .*\) was: "{stopped}')
        self.assertIn(stopped, json.dumps(self.api("report?format=json")["incidents"]))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
