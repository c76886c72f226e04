#!/usr/bin/python3
"""on_call_test.py ETCD_MONITOR RELEASED_ETCD_MONITOR [Week|Upgrade]: what people on call receive from real clusters.

Prints all messages in order, so that they can be read as a person would. Runs in a network namespace of its own, and needs root.
"""

import os
import re
import signal
import subprocess
import sys
import time
import unittest
from datetime import datetime, timezone

from on_call_case import OnCallCase
from harness import get_json, wait_for

IN_OWN_NETWORK = "ON_CALL_TEST_NETWORK"
NIGHT = (720, 840)
# The monitor refuses a shorter wait for a lost member, because restarts take that long. The rules that count members wait longer still.
# A single election raises the p99 latency for the five minutes of its window, so that wait must be longer, as it is by default.
FIXED_WAITS = {"MemberUnreachable": "1m", "MemberHung": "1m", "AvailableNodes": "1m", "QuorumAtRisk": "90s", "etcdGRPCRequestsSlow": "6m"}


class Week(OnCallCase):
    """The week of tests/week in 26 minutes. Waits and intervals are a tenth of the defaults; the windows of rates are not."""

    def shorten_waits(self):
        def tenth(seconds):
            return f"{(seconds + 9) // 10}s"

        self.configure()
        with self.start_checked(PROGRAM):
            rules = get_json(self.port, "/api/v1/rules?cluster=shop")["rules"]
        return [{"name": rule["name"], "for": tenth(rule["for_seconds"]), "keep_firing_for": tenth(rule["keep_firing_for_seconds"])}
                | ({"for_critical": tenth(rule["for_critical_seconds"])} if (rule["for_critical_seconds"] or 0) > rule["for_seconds"] else {})
                | ({"for": FIXED_WAITS[rule["name"]]} if rule["name"] in FIXED_WAITS else {})
                for rule in rules]

    def begin(self):
        rules = self.shorten_waits()
        self.began = (time.time() // 60 + 1) * 60  # mute times have whole minutes
        night = "-".join(f"{datetime.fromtimestamp(self.began + second, timezone.utc):%H:%M}" for second in NIGHT)
        self.configure(rules=rules, routing={
            "group_interval": "3s", "repeat_interval": "24m", "dedup_window": "30s", "mute_times": [{"name": "night", "times": [night]}],
            "routes": [{"name": "team", "match": ["cluster=ledger"], "channels": ["webhook"]},
                       {"name": "page", "match": ["severity=critical"], "channels": ["pagerduty"], "escalate_after": "1m", "escalate_to": ["mattermost"]},
                       {"name": "chat", "match": ["severity=warning"], "channels": ["slack"], "mute_times": ["night"]}]})
        self.start_checked(PROGRAM)

    def restart_monitor(self):
        self.monitor.stop()
        self.start_checked(PROGRAM)

    def type(self, *arguments):
        subprocess.run([PROGRAM, *arguments, f"--server=http://127.0.0.1:{self.port}"], check=True)

    def acknowledge(self, cluster):
        incidents = get_json(self.port, f"/api/v1/incidents?cluster={cluster}&state=open")["incidents"]
        self.type("incident", "ack", *(incident["id"] for incident in incidents), "--comment=on it")

    def silence(self, cluster):
        self.type("silence", "add", f"cluster={cluster}", "--for=2m", "--comment=work")

    def events(self):
        shop, users, ledger = self.clusters
        disks = []
        return [
            (60, users.restart, "u2"),
            (110, shop.kill, "s3"),
            (120, lambda: disks.append(ledger.slow_disk(next(name for name in ledger.names if name != ledger.leader())))),
            *((180 + 30 * i, users.restart, name) for i, name in enumerate(users.names)),
            (250, lambda: self.monitor.signal(signal.SIGHUP)),
            (330, shop.replace, "s3", "s4"),
            (420, lambda: disks.pop().recover()),
            (430, shop.fill, 0.7), (470, shop.fill, 0.8), (495, self.acknowledge, "shop"), (540, shop.fill, 0.9), (600, shop.fill, 0.97),
            (665, shop.fill, 2), (710, shop.free_space),
            *((760 + 10 * i, lambda: ledger.hang(ledger.leader(), 3)) for i in range(6)),
            (NIGHT[0] + 20, users.kill, "u3"), (NIGHT[1] + 20, users.start, "u3"),
            (900, shop.kill, "s1"), (900, users.kill, "u1"), (1000, self.restart_monitor), (1080, shop.start, "s1"), (1080, users.start, "u1"),
            (1150, setattr, self, "pager_status", 500), (1150, shop.kill, "s1", "s2"), (1150, self.silence, "ledger"), (1151, ledger.kill, "l3"),
            (1265, setattr, self, "pager_status", 429), (1290, setattr, self, "pager_status", 202),
            (1330, shop.start, "s1"), (1330, shop.start, "s2"), (1380, ledger.start, "l3"),
        ]

    def test_each_fact_is_sent_once(self):
        self.begin()
        for second, action, *arguments in sorted(self.events(), key=lambda event: event[0]):
            self.wait_until(second)
            with self.subTest(second=second):
                action(*arguments)
        self.wait_until(1530)
        # The channel, a period, what it must be told, and how often.
        for channel, since, until, pattern, times in (
                ("slack", 0, 430, r"^Warning: u\d of users is down", 0),
                ("slack", 110, 330, r"^Warning: s3 of shop is down", 1),
                ("slack", 330, 430, r"^Resolved: .*s3", 1),
                ("pagerduty", 665, 710, r"^trigger \S+-2 .*database.* full", 1),
                ("webhook", 760, 900, r"^Warning: .*leader", 1),
                ("slack", NIGHT[0], NIGHT[1], r"^Warning", 0),
                ("slack", NIGHT[1], 900, r"^Warning: u3 of users is down", 1),
                ("slack", 900, 1150, r"^Warning: s1 of shop is down", 1),
                ("slack", 900, 1150, r"^Warning: u1 of users is down", 1),
                ("mattermost", 1150, 1330, r"^Escalated: .*shop", 1),
                ("webhook", 1150, 1270, r"^Warning: l3", 0),
                ("webhook", 1270, 1380, r"^Warning: l3 of ledger is down", 1),
                ("webhook", 1380, 1530, r"^Resolved: l3 of ledger", 1)):
            with self.subTest(channel=channel, since=since, pattern=pattern):
                self.assertEqual(sum(bool(re.search(pattern, message.text)) for message in self.sent(channel, since, until)), times)
        # The database that fills up, its rise to "all writes fail", and the lost quorum.
        opened, still_open = self.pages()
        self.assertEqual([sum(message.second < until for message in opened) for until in (430, 665, 710, 1290, 1530)], [0, 1, 2, 2, 3])
        self.assertEqual(still_open, set())


class Upgrade(OnCallCase):
    """With default settings."""

    def test_repeats_nothing_and_closes_every_page(self):
        shop, users, ledger = self.clusters
        self.configure(routing={"channels": ["pagerduty", "slack"]})
        with self.start_checked(RELEASED):
            self.wait_until(30)
            shop.kill("s1", "s2")
            users.kill("u1")
            ledger.fill(2)
            self.wait_until(200)
        upgraded, pages = time.time() - self.began, self.pages()
        for problem in ("shop", "u1 of users", "ledger"):
            self.assertTrue(any(problem in message.text for message in pages[0]), problem)
        self.start_checked(PROGRAM)
        self.wait_until(upgraded + 150)
        self.assertEqual([message.text for message in self.messages if message.second > upgraded], [])
        for cluster, member in ((shop, "s1"), (shop, "s2"), (users, "u1")):
            cluster.start(member)
        ledger.free_space()
        wait_for(lambda: not self.pages()[1], 420, "the end of all pages", pause=1)
        self.assertEqual(self.pages()[0], pages[0])


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if IN_OWN_NETWORK not in os.environ:
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        os.execvpe("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv], environment | {IN_OWN_NETWORK: "yes"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    PROGRAM, RELEASED = map(os.path.abspath, sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], warnings="ignore")
