#!/usr/bin/env python3
"""recorded_causes_test.py ETCD_MONITOR: `explain`, the incident and the report show one recorded cause, also after a crash of the monitor."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, etcds, free_port, wait_for  # noqa: E402

MONITOR = str(Path(sys.argv.pop(1)).resolve())
PATIENCE = 60


class RecordedCauses(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.port = free_port()
        self.cluster = etcds.Cluster(etcds.versions()[-1], self.folder, members=1)
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        (self.folder / "config.yaml").write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": self.cluster.urls.split(",")}],
            "api": {"host": "127.0.0.1", "port": self.port}, "storage": {"directory": str(self.folder / "state")}}))

    def start_monitor(self) -> None:
        self.monitor = Program([MONITOR, f"--config={self.folder / 'config.yaml'}"], self.folder / "monitor.log")
        self.addCleanup(self.monitor.stop)

    def api(self, path: str) -> Any:
        return Http("127.0.0.1", self.port).json(f"/api/v1/{path}")

    def wait(self, what: str, holds: Any) -> None:
        try:
            wait_for(holds, PATIENCE, what, pause=0.2)
        except TimeoutError as error:
            self.fail(f"{error}\n{(self.folder / 'monitor.log').read_text()}")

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
        self.assertIn(f"Most likely root cause: {stopped}", self.printed("explain"))
        began = findings()[0]["at"]
        self.wait("the saved record", lambda: any(b"open_causes/" in file.read_bytes() for file in (self.folder / "state").glob("state.db*")))

        self.monitor.process.kill()
        self.monitor.stop()
        self.start_monitor()
        self.wait("the same cause again", lambda: [each["ended_at"] for each in findings()] == [None])
        self.assertEqual(findings()[0]["at"][:19], began[:19])

        self.cluster.start(victim)
        self.wait("the end of the cause", lambda: findings()[0]["ended_at"] and incident()["likely_cause"]["ended_at"])
        self.assertRegex(self.printed("explain"), rf"\* \S+ \S+ \S+ +diagnosed: {stopped}.*\(ended after ")
        self.assertRegex(self.printed("incident", "show", incident()["id"]), rf"Most likely cause \(ended .*\)\n +{stopped}")
        self.assertIn(stopped, json.dumps(self.api("report?format=json")["incidents"]))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
