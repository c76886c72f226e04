#!/usr/bin/python3 -B
"""lost_inputs_test.py ETCD_MONITOR: someone is told when a file or a server that the monitor depends on is empty, gone or stuck."""

import signal
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver, free_port  # noqa: E402
from harness.certificates import Authority  # noqa: E402


class LostInputs(MonitorCase):
    program = sys.argv.pop(1)

    def setUp(self):
        super().setUp()
        self.start_cluster()
        self.receiver = self.enterContext(Receiver())
        self.alerts = {"webhook": {"enabled": True, "url": self.receiver.url}}

    def start(self):
        self.start_monitor()
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])

    def reload(self, text):
        self.config.write_text(text)
        self.monitor.signal(signal.SIGHUP)

    def sent(self, rule):
        return [request.body["status"] for request in self.receiver.requests if request.body["alerts"][0]["rule"] == rule]

    def status(self):
        output = subprocess.run([self.program, "status", f"--server={self.monitor.url}"], stdout=subprocess.PIPE, text=True).stdout
        return " ".join(output.split())

    def own_alerts(self):
        """Also those that are pending."""
        return {alert["rule"]: alert["summary"] for alert in self.api("alerts?cluster=etcd-monitor")["alerts"]}

    def test_an_empty_or_truncated_configuration(self):
        self.configure()
        without_channels = self.config.read_text()
        self.configure(alerts=self.alerts)
        whole = self.config.read_text()
        self.start()

        self.reload("")
        self.wait("the refusal", lambda: self.sent("ReloadRefused") == ["firing"])
        self.assertRegex(self.status(), "prod.*refused a reload.*config.yaml: the file is empty")
        started = subprocess.run([self.program, f"--config={self.config}"], stderr=subprocess.PIPE, text=True, timeout=60)
        self.assertEqual((started.returncode, "the file is empty" in started.stderr), (2, True), started.stderr)
        self.reload(whole)
        self.wait("its end", lambda: self.sent("ReloadRefused") == ["firing", "resolved"])
        self.assertNotIn("reload", self.status())
        self.assertEqual(self.sent("CoverageLost"), [])

        self.reload(without_channels)
        self.wait("the notice", lambda: self.sent("CoverageLost") == ["firing"])
        self.assertEqual(self.receiver.requests[-1].body["alerts"][0]["summary"], "Critical alerts of prod no longer reach any channel.")

    def test_a_restart_ends_a_refusal(self):
        self.configure(alerts=self.alerts)
        self.start()
        self.configure(alerts=self.alerts, api={"limits": {"max_connections": 77}})
        self.monitor.signal(signal.SIGHUP)
        self.wait("the refusal", lambda: self.sent("ReloadRefused") == ["firing"])
        self.monitor.stop()
        self.start()
        self.wait("its end", lambda: self.sent("ReloadRefused")[-1] == "resolved")

    def test_files_and_servers(self):
        rules, url = self.folder / "rules.yml", self.folder / "url"
        rules.write_text("")
        url.write_text(self.receiver.url)
        self.configure(alerts={"webhook": {"enabled": True, "url_file": str(url)}, "rule_files": [str(rules)]},
                       queue={"type": "redis", "redis": {"url": f"redis://127.0.0.1:{free_port()}"}},
                       storage={"directory": str(self.folder / "state"), "type": "postgres",
                                "postgres": {"url": f"postgresql://monitor@127.0.0.1:{free_port()}/monitor"}})
        self.start()
        self.wait("the empty rule file", lambda: "rules.yml is empty" in self.own_alerts().get("FileUnusable", ""))
        url.unlink()
        self.wait("the secret", lambda: "url_file" in self.own_alerts().get("FileUnusable", ""))
        self.wait("both servers", lambda: {"HistoryDelayed", "RedisUnavailable"} <= self.own_alerts().keys())

    def test_a_certificate_on_a_share_that_hangs(self):
        (share := self.folder / "share").mkdir()
        Authority.create(self.folder).issue(share / "api")
        self.configure(alerts=self.alerts, api={"tls": {"cert_file": str(share / "api.crt"), "key_file": str(share / "api.key")}})
        self.start_monitor()

        def alerts():
            """Each new connection makes the monitor look at its certificate."""
            url = f"https://127.0.0.1:{self.port}/api/v1/alerts?cluster=etcd-monitor"
            return subprocess.run(["curl", "-sk", "--noproxy", "*", "--max-time", "10", url], stdout=subprocess.PIPE, text=True).stdout
        self.wait("the API", alerts)
        # Nothing serves this file system, so each access waits until it is closed.
        with open("/dev/fuse", "r+b", buffering=0) as fuse:
            options = f"fd={fuse.fileno()},rootmode=40000,user_id=0,group_id=0"
            subprocess.run(["mount", "-i", "-t", "fuse", "-o", options, "share", share], check=True, pass_fds=[fuse.fileno()])
            self.addCleanup(subprocess.run, ["umount", "--lazy", "--no-canonicalize", share], check=True)
            self.wait("the alert", lambda: "could not be read within" in alerts(), 90)


if __name__ == "__main__":
    unittest.main()
