"""team_channels_test.py ETCD_MONITOR: the example of docs/guide/routing.md, with two clusters, two Slack channels and two PagerDuty services."""

import re
import signal
import subprocess
import sys
import unittest
from pathlib import Path

import yaml

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver, etcds  # noqa: E402

GUIDE = Path(__file__).resolve().parents[2] / "docs/guide/routing.md"
TEAMS = ("shop", "search")
# Its alert is critical, and fires and resolves within seconds.
RULE = {"alert": "HasKeys", "expr": "etcd_debugging_mvcc_keys_total > 0", "labels": {"severity": "critical"},
        "annotations": {"summary": "{{ $labels.cluster }} has keys."}}


class Teams(MonitorCase):
    program = sys.argv.pop(1)

    def setUp(self):
        super().setUp()
        self.down = set()
        self.accepted = {}
        self.receiver = self.enterContext(Receiver(self.answer))
        self.clusters = {}
        for team in TEAMS:
            (self.folder / team).mkdir()
            self.clusters[team] = self.cluster = self.enterContext(etcds.Cluster(self.version, self.folder / team, members=1))
        example = next(block for block in re.findall(r"```yaml\n(.*?)```", GUIDE.read_text(), re.S) if "type:" in block)
        self.alerts = yaml.safe_load(example.replace("/etc/etcd-monitor", str(self.folder)))["alerts"]
        for channel in self.alerts["channels"]:
            url = f"{self.receiver.url}/{channel['name']}"
            if channel["type"] == "slack":
                Path(channel["webhook_url_file"]).write_text(url + "\n")
            else:
                Path(channel["routing_key_file"]).write_text(f"key-of-{channel['name']}\n")
                channel["url"] = url
        self.alerts["routing"].update(group_interval="1s", dedup_window="0s")
        self.save()

    def answer(self, request):
        if request.path[1:] in self.down:
            return 503, b""
        self.accepted.setdefault(request.path[1:], []).append(request)
        return 200, b"ok"

    def save(self):
        self.configure(clusters=[{"name": team, "endpoints": [cluster.urls]} for team, cluster in self.clusters.items()],
                       monitoring={"metrics_interval": "1s"}, alerts={**self.alerts, "rules": [RULE]})

    def command(self, *words):
        done = subprocess.run([self.program, *words, f"--config={self.config}"], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def states(self, channel):
        """What each accepted message about the rule was."""
        requests = list(self.accepted.get(channel, []))
        if channel.endswith("-chat"):
            return ["resolve" if "Resolved" in each.body["text"] else "trigger" for each in requests if "has keys" in each.text]
        keys = {each.body["dedup_key"] for each in requests if "has keys" in each.text}
        return [each.body["event_action"] for each in requests if each.body.get("dedup_key") in keys]

    def wait_for_states(self, channels, *expected):
        for channel in channels:
            self.wait(f"{expected} at {channel}", lambda: self.states(channel) == list(expected))

    def test_each_team_gets_its_own_messages(self):
        self.assertNotIn("warning", self.command("config", "check"))
        self.down = {"shop-chat"}
        self.start_monitor()
        for cluster in self.clusters.values():
            cluster.ctl("put", "a", "1")
        self.wait_for_states(["shop-pager", "search-chat", "search-pager"], "trigger")
        self.wait("the failed attempt", lambda: any(each["failing_since"] for each in self.api("alerts/channels")["channels"]))
        self.assertRegex(self.command("alerts", "channels"), r"shop-chat +0 +[1-9]")
        self.assertIn(b'etcdmon_notification_attempts_total{channel="search-pager",outcome="delivered"}', self.monitor.api.get("/metrics")[1])

        self.monitor.stop()
        self.down = set()
        self.start_monitor()
        self.wait_for_states(["shop-chat"], "trigger")
        self.clusters["search"].ctl("del", "a")
        self.wait_for_states(["search-chat", "search-pager"], "trigger", "resolve")
        self.wait_for_states(["shop-chat", "shop-pager"], "trigger")
        self.clusters["shop"].ctl("del", "a")
        self.wait_for_states(["shop-chat", "shop-pager"], "trigger", "resolve")

        for team, other in (TEAMS, TEAMS[::-1]):
            for request in self.accepted[f"{team}-chat"] + self.accepted[f"{team}-pager"]:
                self.assertNotIn(other, request.text)
            self.assertEqual({each.body["routing_key"] for each in self.accepted[f"{team}-pager"]}, {f"key-of-{team}-pager"})
        self.assertEqual(self.states("platform-chat"), [])

    def test_changes_and_tests_reach_one_team(self):
        self.start_monitor()
        self.wait("the monitor", lambda: self.api("alerts/channels"))
        self.command("silence", "add", "--cluster=search", "--for=1h", "--comment=new disks")
        self.wait("the change event", lambda: any("new disks" in each.text for each in self.receiver.requests))
        self.assertIn("delivered", self.command("alerts", "test", "shop-chat"))
        self.assertEqual([each.body["routing_key"] for each in self.receiver.requests if "new disks" in each.text], ["key-of-search-pager"])
        self.assertEqual([each.path for each in self.receiver.requests if "can send to" in each.text], ["/shop-chat"])

    def test_a_test_message_does_not_name_another_team(self):
        self.start_monitor()
        self.wait("the monitor", lambda: self.api("alerts/channels"))
        self.command("alerts", "test", "search-pager")
        self.command("api", "/api/v1/alerts/test", "--data", '{"channel": "search-pager"}')
        triggers = [each for each in self.accepted["search-pager"] if "can send to" in each.text and each.body["event_action"] == "trigger"]
        self.assertEqual(["shop" in each.text for each in triggers], [False, False])

    def test_an_open_page_moves_to_a_new_key(self):
        def events(key):
            return [each.body for each in self.receiver.requests if each.body.get("routing_key") == key and "event_action" in each.body]

        def wait_for(key, *actions):
            self.wait(f"{actions} with {key}", lambda: tuple(each["event_action"] for each in events(key)) == actions)

        pager = next(channel for channel in self.alerts["channels"] if channel["name"] == "shop-pager")
        self.start_monitor()
        self.clusters["shop"].ctl("put", "a", "1")
        wait_for("key-of-shop-pager", "trigger")
        Path(pager["routing_key_file"]).write_text("second\n")
        self.monitor.signal(signal.SIGHUP)
        wait_for("second", "trigger")
        wait_for("key-of-shop-pager", "trigger", "resolve")
        # After a restart, the monitor no longer has the previous key.
        self.monitor.stop()
        Path(pager["routing_key_file"]).write_text("third\n")
        self.config.write_text(self.config.read_text().replace('"shop-pager"', '"new-pager"'))
        self.start_monitor()
        wait_for("third", "trigger", "trigger")
        notice = f"Close the page {events('second')[0]['dedup_key']} "
        self.assertEqual(sum(each["payload"]["summary"].startswith(notice) for each in events("third")), 1)

    def test_the_log_counts_the_messages_of_a_renamed_channel(self):
        self.down = {"shop-chat"}
        self.start_monitor()
        self.clusters["shop"].ctl("put", "a", "1")
        self.wait_for_states(["shop-pager"], "trigger")
        self.config.write_text(self.config.read_text().replace('"shop-chat"', '"shop-slack"'))
        self.monitor.signal(signal.SIGHUP)
        self.wait("the warning", lambda: re.search(r"removed, renamed or disabled.* channel=shop-chat waiting=[1-9]", self.monitor_log()))
        self.assertIn("shop-slack", self.command("alerts", "channels"))


if __name__ == "__main__":
    unittest.main()
