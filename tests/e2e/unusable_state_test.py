#!/usr/bin/python3 -B
"""unusable_state_test.py ETCD_MONITOR: a monitor whose state.db or history.db is unusable still notifies, and says what it has lost."""

import json
import shutil
import sqlite3
import subprocess
import sys
import unittest
from contextlib import closing
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Monitor, MonitorCase, Receiver, free_port  # noqa: E402
from harness.api import get_json  # noqa: E402
from harness.monitor import monitor_config  # noqa: E402

READ_ONLY = ["unshare", "--mount", "sh", "-ec", 'mount --bind -o ro "$0" "$0"; exec "$@"']
LOST = "StateNotSaved critical: The monitor has lost its silences"


def execute(file, statement):
    with closing(sqlite3.connect(file)) as database, database:
        database.execute(statement)


def overwrite(file):
    file.write_bytes(b"not a database" * 1000)


def truncate(file):
    file.write_bytes(b"")


def damage_silence(file):
    execute(file, "UPDATE record SET body = '{' WHERE kind = 'silence'")


def make_newer(file):
    execute(file, "PRAGMA user_version = 99")


# The file, what happens to it, and what the channel is told.
CASES = {
    "damaged": ("state.db", overwrite, f"{LOST}.*state.db is damaged"),
    "empty": ("state.db", truncate, f"{LOST}.*state.db is empty"),
    "missing": ("state.db", Path.unlink, f"{LOST}.*state.db is missing"),
    "record": ("state.db", damage_silence, f"{LOST}.*has a damaged record"),
    "newer": ("state.db", make_newer, f"{LOST}.*newer etcd-monitor"),
    "logins": ("state.db", overwrite, LOST),
    "read-only": ("state.db", lambda _: None, "StateNotSaved warning: .*Read-only"),
    "damaged-history": ("history.db", overwrite, "HistoryDropped warning: Earlier metrics and events are lost"),
    "empty-history": ("history.db", truncate, "HistoryDropped warning: Earlier metrics and events are lost.*it is empty"),
    "missing-history": ("history.db", Path.unlink, "HistoryDropped warning: Earlier metrics and events are lost.*was missing"),
    "newer-history": ("history.db", make_newer, "HistoryDropped warning: .*only in memory.*newer etcd-monitor"),
}


class UnusableState(MonitorCase):
    program = sys.argv.pop(1)

    def save_a_silence(self):
        self.configure()
        self.start_monitor()
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        subprocess.run([self.program, "silence", "add", "rule=FdHigh", "--for=2h", "--comment=kept", f"--server={self.monitor.url}"], check=True)
        self.wait("the daily copy", (self.folder / "state/state.db.backup").exists)
        self.monitor.stop()

    def start(self, name):
        """Returns its API port, its channel, and the content of the file, if there is one."""
        file, spoil, _ = CASES[name]
        folder, port, webhook = self.folder / name, free_port(), self.enterContext(Receiver())
        shutil.copytree(self.folder / "state", folder / "state")
        spoil(folder / "state" / file)
        content = (folder / "state" / file).read_bytes() if (folder / "state" / file).exists() else None
        config = monitor_config(self.cluster.urls, folder, port, alerts={"webhook": {"enabled": True, "url": webhook.url}},
                                api={"auth": {"enabled": name == "logins"}})
        (folder / "config.yaml").write_text(json.dumps(config))
        before = [*READ_ONLY, folder / "state"] if name == "read-only" else []
        self.enterContext(Monitor([*before, self.program, f"--config={folder}/config.yaml"], folder / "monitor.log", port))
        return port, webhook, content

    def evidence(self):
        return "".join(f"{log}:\n{log.read_text()}" for log in self.folder.glob("*/monitor.log"))

    def test_an_outage_is_still_sent(self):
        self.start_cluster()
        self.save_a_silence()
        monitors = {name: self.start(name) for name in CASES}
        for name, (port, webhook, _) in monitors.items():
            self.wait(f"the notice of {name}", lambda: webhook.rules() and get_json(port, "/health")["ready"])
        self.assertIn("kept", json.dumps(get_json(monitors["read-only"][0], "/api/v2/silences")))
        self.assertEqual(get_json(monitors["record"][0], "/api/v2/silences"), [])
        self.assertEqual(get_json(monitors["damaged"][0], "/health")["status"], "degraded")
        with self.assertRaisesRegex(OSError, "401"):
            get_json(monitors["logins"][0], "/api/v1/cluster/status")

        self.cluster.kill("m1")
        for name, (_, webhook, content) in monitors.items():
            with self.subTest(name):
                self.wait("the outage", lambda: "QuorumLost" in webhook.rules())
                alerts = [alert for request in webhook.requests for alert in request.body["alerts"]]
                self.assertRegex("\n".join(f"{alert['rule']} {alert['severity']}: {alert['summary']}" for alert in alerts), CASES[name][2])
                kept = [file.read_bytes() for file in (self.folder / name / "state").glob(f"{CASES[name][0]}*")]
                self.assertTrue(content is None or content in kept, "the file was changed")


if __name__ == "__main__":
    unittest.main()
