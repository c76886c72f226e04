"""fleet_days_test.py MONITOR [TEST]: bad days of several monitors that watch one cluster."""

import base64
import json
import re
import signal
import time
import unittest
from datetime import datetime
from pathlib import Path
from typing import Any, Callable, Dict, List, Tuple
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from fleet_case import FleetCase, Gate, Monitor
from harness import Program, free_port

MIB = 1 << 20


class DaysCase(FleetCase):
    def configure(self, name: str = "config", database: str = "") -> Path:
        path = super().configure(name, database)
        settings = json.loads(path.read_text())
        self.change(settings)
        path.write_text(json.dumps(settings))
        return path

    def change(self, settings: Dict[str, Any]) -> None:
        """What differs from the configuration of other tests."""


class SharedRedis(DaysCase):
    """Two monitors that both watch, with one Redis and one PostgreSQL."""
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]

    def change(self, settings: Dict[str, Any]) -> None:
        port = free_port()
        redis = Program(["redis-server", "--port", str(port), "--bind", "127.0.0.1", "--save", "", "--dir", str(self.folder)],
                        self.folder / "redis.log")
        self.addCleanup(redis.stop)
        del settings["fleet"]
        settings["queue"] = {"type": "redis", "redis": {"url": f"redis://127.0.0.1:{port}"}}

    def test_they_count_and_acknowledge_once(self) -> None:
        for monitor in (self.a, self.b):
            monitor.start()
        self.wait("both to watch", lambda: self.a.watches() and self.b.watches(), 30)
        started = time.monotonic()
        self.put(0, 1)

        def alert(monitor: Monitor) -> Dict[str, Any]:
            return next((each for each in monitor.get("/api/v1/alerts")["alerts"] if each["rule"] == "Key1"), {"state": ""})
        self.wait("the alert on both", lambda: all(alert(each)["state"] == "firing" for each in (self.a, self.b)))
        self.a.post(f"/api/v1/alerts/{alert(self.a)['id']}/ack", {"by": "ann", "comment": "mine", "for": "1h"})
        self.wait("the acknowledgement on the other one", lambda: alert(self.b)["acknowledgement"])
        self.assertEqual(alert(self.b)["acknowledgement"], alert(self.a)["acknowledgement"])
        self.wait("the message about it", lambda: self.receiver.pages("acknowledged"), 30)
        time.sleep(2)
        self.assertEqual([len(self.receiver.pages(status)["Key1"]) for status in ("firing", "acknowledged")], [1, 1])

        for monitor in (self.a, self.b):
            self.assertEqual(len(monitor.get("/api/v1/events?type=alert_firing")["events"]), 1)
            findings = [each["text"] for each in monitor.get("/api/v1/explain")["findings"] if "keys_total" in each["text"]]
            self.assertEqual(len(findings), 1)
            self.assertNotIn("alerts like this", findings[0])
        points = self.a.get("/api/v1/metrics/history?metric=db_size_bytes&from=10m&step=10m")["series"][0]["points"]
        # One value a second, also before the key.
        self.assertLessEqual(sum(point[-1] for point in points), time.monotonic() - started + 20)


class FormerOwner(DaysCase):
    """It cannot reach PostgreSQL, so both monitors watch."""
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]

    def change(self, settings: Dict[str, Any]) -> None:
        settings["api"] = {"host": "127.0.0.1", "auth": {"enabled": True}}

    def events(self) -> int:
        return int(self.postgres.sql("SELECT count(*) FROM etcd_monitor.event WHERE type='alert_firing' AND subject='Key1'"))

    def logs_in(self, monitor: Monitor, credentials: str) -> bool:
        try:
            with urlopen(Request(f"http://127.0.0.1:{monitor.port}/api/v1/alerts", headers={"Authorization": credentials}), timeout=10):
                return True
        except HTTPError as error:
            self.assertEqual(error.code, 401)
            return False

    def test_its_events_are_refused_and_accounts_survive(self) -> None:
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.a.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        self.start_pair()
        password = "correct horse battery"
        self.assertEqual(self.a.command("user", "add", "ann", "--role=viewer", text=password).returncode, 0)
        token = self.a.command("token", "create", "ci", "--role=viewer").stdout.strip()
        accounts = ["Basic " + base64.b64encode(f"ann:{password}".encode()).decode(), f"Bearer {token}"]
        self.wait("the accounts", lambda: all(self.logs_in(self.a, each) for each in accounts))
        time.sleep(2)  # the command does not wait for PostgreSQL

        gate.shut()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertTrue(all(self.logs_in(self.b, each) for each in accounts))
        self.put(0, 1)
        self.wait("the page of both", lambda: len(self.receiver.pages()["Key1"]) == 2)
        gate.open()
        self.wait("the former owner to stand by", self.a.stands_by, 30)
        self.wait("the event of the new owner", self.events)
        self.b.program.stop()
        self.wait("it to watch again", self.a.watches)
        self.assertTrue(all(self.logs_in(self.a, each) for each in accounts))
        time.sleep(3)
        self.assertEqual(self.events(), 1, "stored from its spool")


class ReadOnlyDatabase(DaysCase):
    def test_the_standby_returns_from_a_replica(self) -> None:
        replica = self.postgres.replicate(self.folder / "replica", self.postgres.port)
        self.addCleanup(replica.stop)
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.b.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        self.start_pair()
        gate.target = replica.port
        gate.open()
        self.wait("the standby to refuse the replica", lambda: "read-only" in json.dumps(self.b.health()))
        self.assertFalse(self.b.health()["ready"])
        gate.target = self.postgres.port
        self.a.program.stop()
        self.wait("the take-over", self.b.watches, 30)


class BadDaysNightly(DaysCase):
    # On a busy machine a scrape may fail, and an alert that fires again would look like a duplicate.
    rules = [{"alert": f"Key{i}", "expr": f"etcd_debugging_mvcc_keys_total > {i}", "keep_firing_for": "5m"} for i in range(1, 25)]

    def expect_page(self, number: int, within: float = 15) -> None:
        self.put(number, number + 1)
        self.wait(f"the page of Key{number}", lambda: self.receiver.pages()[f"Key{number}"], within)

    def expect_each_once(self, end: int) -> None:
        time.sleep(3)
        self.assertEqual({rule: len(times) for rule, times in self.receiver.pages().items() if rule.startswith("Key") and times},
                         {f"Key{number}": 1 for number in range(1, end)}, f"{self.receiver.messages}\n{self.a.log()}\n{self.b.log()}")

    def silence(self, monitor: Monitor) -> str:
        return monitor.post("/api/v1/silences", {"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})["id"]

    def has_silence(self, monitor: Monitor, silence: str) -> bool:
        return silence in [each["id"] for each in monitor.get("/api/v1/silences")["silences"] if each["state"] != "expired"]

    def test_clocks_are_a_minute_apart(self) -> None:
        """The lease does not compare clocks, and no message is repeated in either direction."""
        self.put(0, 1)
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
        self.a.environment = {"LD_PRELOAD": str(library), "FAKETIME": "+60s", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
        self.start_pair()
        self.expect_page(1)
        silence = self.silence(self.a)
        for number, (owner, standby) in enumerate([(self.a, self.b), (self.b, self.a)], 2):
            owner.kill()
            self.wait("the standby to watch", standby.watches, 30)
            self.assertTrue(self.has_silence(standby, silence))
            self.expect_page(number)
            owner.start()
            self.wait("the former owner to stand by", owner.stands_by, 30)
            self.wait("each monitor once in the status", lambda: self.status() == (0, ["active", "standby"]), 6)
        self.expect_each_once(4)

    def test_a_replica_is_promoted_without_the_last_writes(self) -> None:
        """The owner stores them again in the new primary, and a standby has them after its failure."""
        self.put(0, 1)
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        replica = self.postgres.replicate(self.folder / "replica", gate.port)
        self.addCleanup(replica.stop)
        both = f"postgresql://postgres@127.0.0.1:{self.postgres.port},127.0.0.1:{replica.port}/postgres?target_session_attrs=read-write"
        self.a.config = self.b.config = self.configure("both", both)
        self.start_pair()
        self.expect_page(1)
        self.wait("the replica", lambda: replica.sql("SELECT count(*) FROM etcd_monitor.fleet_owner") == "1")
        gate.shut()
        silence = self.silence(self.a)
        self.expect_page(2)
        self.postgres.stop(signal.SIGKILL)
        replica.sql("SELECT pg_promote()")
        self.wait("the new name of the owner", lambda: "lost the latest writes" in self.a.log(), 30)
        self.expect_page(3)
        self.wait("the standby to stand by again", self.b.stands_by, 30)
        time.sleep(5)
        self.assertTrue(self.a.watches())
        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertTrue(self.has_silence(self.b, silence))
        self.expect_page(4)
        self.expect_each_once(5)

    def test_no_database_for_ten_minutes(self) -> None:
        """Both monitors send each message without delay, and PostgreSQL has each event once afterwards."""
        self.put(0, 1)
        self.start_pair()
        self.postgres.stop(signal.SIGKILL)
        ends = time.monotonic() + 600
        self.wait("the standby to watch too", self.b.watches, 50)
        number = 1
        while time.monotonic() < ends:
            self.expect_page(number, within=8)
            number += 1
            time.sleep(27)
        status, _, body = self.a.send("POST", "/api/v1/silences", json.dumps({"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"}),
                                      content_type="application/json")
        self.assertEqual(status, 503)
        silence = re.search(r"silence (\S+) is in effect.*provisional", json.loads(body)["detail"]).group(1)
        self.postgres.start()
        self.wait("the standby to stand by again", self.b.stands_by, 45)
        time.sleep(10)
        self.assertTrue(self.a.watches())
        self.assertEqual(self.postgres.sql("SELECT count(*) FROM etcd_monitor.event WHERE type='alert_firing' AND subject LIKE 'Key%'"),
                         str(number - 1))
        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertTrue(self.has_silence(self.b, silence))
        self.expect_page(number)
        time.sleep(3)
        self.assertEqual([len(self.receiver.pages()[f"Key{each}"]) for each in range(1, number + 1)], [2] * (number - 1) + [1])
        self.assertEqual(len(self.receiver.pages()["PostgresUnavailable"]), 2)

    def test_the_owner_has_an_older_format(self) -> None:
        """A newer standby takes over, and another one copies its rows."""
        self.put(0, 1)
        self.start_pair()
        silence = self.silence(self.a)
        self.b.program.stop()
        # As the last release has them.
        self.postgres.sql("UPDATE etcd_monitor.fleet_owner SET about=regexp_replace(about, '\"format\":\\d+', '\"format\":2')")
        self.postgres.sql("DELETE FROM etcd_monitor.fleet_state WHERE tab='attempt_alert'")
        self.b.start()
        self.wait("the newer one to stand by", self.b.stands_by)
        self.a.kill()
        self.wait("it to watch", self.b.watches, 30)
        self.expect_page(1)
        self.a.start()
        self.wait("the other one to stand by", self.a.stands_by, 30)
        self.b.kill()
        self.wait("it to watch again", self.a.watches, 30)
        self.assertTrue(self.has_silence(self.a, silence))
        self.expect_page(2)
        self.expect_each_once(3)


class RepairsNightly(DaysCase):
    """The owner fails at each step of a defragmentation of all members."""
    members = 3

    def change(self, settings: Dict[str, Any]) -> None:
        settings["clusters"] = [{"name": "prod", "endpoints": self.cluster.urls.split(","),
                                 "remediation": {"mode": "auto", "defragment": {"min_size": "1MiB"}}}]
        settings["monitoring"] = {"pulse_interval": "500ms", "health_check_interval": "2s", "metrics_interval": "1s"}

    def leave_free_space(self) -> None:
        value = base64.b64encode(b"x" * MIB).decode()
        for key in range(12):
            body = json.dumps({"key": base64.b64encode(f"big{key}".encode()).decode(), "value": value})
            with urlopen(Request(f"{self.cluster.url('m1')}/v3/kv/put", body.encode()), timeout=10) as answer:
                answer.read()
        self.cluster.ctl("del", "--prefix", "big")
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))
        self.cluster.settle()

    def repairs(self, monitor: Monitor) -> List[Dict[str, Any]]:
        try:
            return monitor.get("/api/v1/repairs")["repairs"]
        except (OSError, ValueError, KeyError):
            return []

    def defragmentations(self) -> List[Tuple[float, float, str]]:
        """Start and end of each one, from the logs of the members."""
        found = []
        for name in self.cluster.names:
            began = None
            for line in self.cluster.log(name).read_text().splitlines():
                if stamp := re.search(r'"ts":"([^"]+)".*"msg":"(starting|finished) defragment"', line):
                    at = datetime.fromisoformat(stamp.group(1).replace("Z", "+00:00")).timestamp()
                    if stamp.group(2) == "finished" and began:
                        found.append((began, at, name))
                    began = at if stamp.group(2) == "starting" else None
        return sorted(found)

    def fail_at_each_step(self, fail: Callable[[Monitor], None], recover: Callable[[Monitor], None]) -> None:
        self.leave_free_space()
        self.start_pair()
        owner, standby = self.a, self.b
        for number in range(1, 5):
            def steps() -> List[Dict[str, Any]]:
                return [step for each in self.repairs(owner)[:1] for step in each["steps"]]
            # In turn: as soon as it begins, which may be before its effect, and after its end.
            self.wait(f"step {number}", lambda: len(steps()) >= number and (number % 2 == 1 or steps()[number - 1]["ended_at"])
                      or self.repairs(owner)[:1] and self.repairs(owner)[0]["state"] == "done", 120)
            if self.repairs(owner)[0]["state"] == "done":
                break
            fail(owner)
            self.wait("the standby to watch", standby.watches, 30)
            recover(owner)
            self.wait("the former owner to stand by", owner.stands_by, 60)
            owner, standby = standby, owner
        self.wait("the end", lambda: self.repairs(owner) and self.repairs(owner)[0]["state"] == "done", 180)
        self.assertEqual(len(self.repairs(owner)), 1)
        runs = self.defragmentations()
        self.assertEqual({name for _, _, name in runs}, set(self.cluster.names))
        for earlier, later in zip(runs, runs[1:]):
            self.assertLessEqual(earlier[1], later[0], f"two at once: {runs}")
        for status in json.loads(self.cluster.ctl("endpoint", "status", "-w", "json")):
            self.assertLess(status["Status"]["dbSize"], 2 * MIB)
        self.put(0, 1)

    def test_without_postgresql_a_warning_follows_and_no_step_starts(self) -> None:
        self.start_pair()
        self.postgres.stop()
        stopped = time.monotonic()
        self.leave_free_space()
        self.wait("the warning", lambda: self.receiver.pages()["RepairBlocked"], 400)
        self.assertGreater(self.receiver.pages()["RepairBlocked"][0] - stopped, 290)
        warning = next(body for _, body in self.receiver.messages if body["alerts"][0]["rule"] == "RepairBlocked")
        self.assertRegex(json.dumps(warning), "cannot repair prod: PostgreSQL.*restore the connection")
        self.assertEqual(self.defragmentations(), [])
        self.postgres.start()
        self.wait("the repair", lambda: [each["state"] for each in self.repairs(self.a)] == ["done"], 180)
        self.wait("the end of the warning", lambda: self.receiver.pages("resolved")["RepairBlocked"], 120)

    def test_killed(self) -> None:
        self.fail_at_each_step(Monitor.kill, Monitor.start)

    def test_suspended(self) -> None:
        self.fail_at_each_step(lambda owner: owner.program.signal(signal.SIGSTOP), lambda owner: owner.program.signal(signal.SIGCONT))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
