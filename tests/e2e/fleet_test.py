"""fleet_test.py MONITOR [TEST]: two monitors with one PostgreSQL, of which one watches and the other takes over."""

import base64
import gzip
import json
import os
import signal
import socket
import subprocess
import time
import unittest
from typing import List, Tuple

from fleet_case import MONITOR, Events, FleetCase, Gate, Monitor
from harness import DEFAULT_ACCESS

ALERTS = 1_000


class TakeOver(FleetCase):
    rules = [{"alert": f"Keys{i:04}", "expr": f"etcd_debugging_mvcc_keys_total > {i}"} for i in range(ALERTS)]

    def test_killed_during_a_thousand_alerts(self) -> None:
        self.rules.append({"alert": "Later", "expr": "etcd_debugging_mvcc_keys_total >= 0", "for": "30s"})
        self.configure()
        self.start_pair()
        pending = self.wait("the pending alert", lambda: any(each["rule"] == "Later" for each in self.a.get("/api/v1/alerts")["alerts"]))
        self.add_user("ann", "operator")
        silence = self.a.post("/api/v1/silences", {"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})["id"]
        refused = self.b.command("user", "add", "bob", "--role=operator", text="correct horse battery")
        self.assertIn("standby", refused.stderr)

        # The time that the standby takes over must be much longer than an evaluation and a delivery.
        time.sleep(max(0.0, pending + 16 - time.monotonic()))
        self.put(0, ALERTS)
        self.wait("half of the pages", lambda: len(self.receiver.pages()) >= ALERTS // 2, 60)
        alert = next(alert for alert in self.a.get("/api/v1/alerts?limit=1000")["alerts"] if alert["state"] == "firing")
        self.a.post(f"/api/v1/alerts/{alert['id']}/ack", {"by": "ann", "comment": "known"})
        killed = self.a.kill()
        watched = self.wait("the standby to watch", self.b.watches, 60) - killed
        print(f"watched again after {watched:.1f} s")

        self.assertIn(silence, [each["id"] for each in self.b.get("/api/v1/silences")["silences"]])
        self.assertEqual(self.b.get(f"/api/v1/alerts/{alert['id']}")["acknowledgement"]["by"], "ann")
        self.assertIn("ann", self.b.command("user", "list").stdout)
        self.wait("all pages", lambda: len(self.receiver.pages()) > ALERTS, 60)
        again = killed + watched + 30
        self.assertLess(self.receiver.pages()["Later"][0], again - (killed - pending) / 2, "its `for` has begun again")
        time.sleep(2)
        self.assertLessEqual(max(map(len, self.receiver.pages().values())), 2)
        # A busy machine makes the start slower, but not the decision.
        self.assertLess(watched, 25)


class Pair(FleetCase):
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"},
             {"alert": "Key2", "expr": "etcd_debugging_mvcc_keys_total > 1"}]

    def test_stopped_and_suspended(self) -> None:
        """The second monitor takes over from a stopped one, and the first one again from a suspended one."""
        self.start_pair()
        stopped = time.monotonic()
        self.a.program.stop()
        print(f"watched again {self.wait('the standby to watch', self.b.watches) - stopped:.1f} s after a stop")
        self.a.start()
        self.wait("the first monitor to stand by", self.a.stands_by)

        self.wait("both in the status", lambda: self.status() == (0, ["active", "standby"]))

        self.b.program.signal(signal.SIGSTOP)
        suspended = time.monotonic()
        print(f"watched again {self.wait('the first monitor to watch', self.a.watches, 30) - suspended:.1f} s after a pause")
        self.put(0, 1)
        self.wait("the page", lambda: "Key1" in self.receiver.pages())
        self.b.program.signal(signal.SIGCONT)
        self.put(1, 2)
        self.wait("the former owner to stand by", self.b.stands_by)
        self.wait("the next page", lambda: "Key2" in self.receiver.pages())
        time.sleep(2)
        self.assertEqual({rule: len(times) for rule, times in self.receiver.pages().items()}, {"Key1": 1, "Key2": 1})
        self.assertEqual(json.loads(self.postgres.sql("SELECT json_agg(beat > 0) FROM etcd_monitor.fleet_owner")), [True])


class NamedChannels(FleetCase):
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]

    def test_the_standby_sends_what_was_queued(self) -> None:
        gate = Gate(self.receiver.port)
        self.addCleanup(gate.close)
        gate.shut()
        settings = json.loads(self.config.read_text())
        del settings["alerts"]["webhook"]
        settings["alerts"]["channels"] = [{"name": "late", "type": "webhook", "url": f"http://127.0.0.1:{gate.port}/late", "timeout": "1s"},
                                          {"name": "prompt", "type": "webhook", "url": f"{self.receiver.url}/prompt"}]
        self.config.write_text(json.dumps(settings))
        self.start_pair()
        self.put(0, 1)
        self.wait("a failed attempt", lambda: self.a.get("/api/v1/alerts/channels")["channels"][0]["failing_since"])
        self.a.program.stop()
        gate.open()
        self.wait("the queued message", lambda: len(self.receiver.pages().get("Key1", [])) == 2, 60)
        self.assertEqual([body["channel"] for _, body in self.receiver.messages], ["prompt", "late"])


class Answers(FleetCase):
    """The address of a standby shows and does the same as that of the active monitor."""
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]
    api = {"limits": {"request_timeout": "6s"}}

    def rows(self) -> str:
        """Those of requests and replies between the monitors."""
        return self.postgres.sql("SELECT (SELECT count(*) FROM etcd_monitor.fleet_request) + (SELECT count(*) FROM etcd_monitor.fleet_reply)")

    def test_reads_and_changes(self) -> None:
        self.start_pair()
        self.put(0, 1)
        self.wait("the alert", lambda: self.b.get("/api/v1/alerts")["alerts"][0]["state"] == "firing")
        for path in ("/api/v1/clusters", "/api/v1/rules", "/openapi.json", "/docs/runbooks/NoLeader.md", "/auth/me", "/api/v2/status", "/nothing"):
            with self.subTest(path):
                answers = [monitor.send("GET", path) for monitor in (self.a, self.b)]
                self.assertEqual(answers[0][0], answers[1][0])
                self.assertEqual(answers[0][1]["Content-Type"], answers[1][1]["Content-Type"])
                self.assertEqual(len(answers[0][2]), len(answers[1][2]))
        status, headers, page = self.b.send("GET", "/openapi.json", accept_encoding="gzip")
        self.assertEqual((status, headers["Content-Encoding"]), (200, "gzip"))
        self.assertEqual(gzip.decompress(page), self.a.send("GET", "/openapi.json")[2])
        self.assertEqual(self.b.send("GET", "/openapi.json", if_none_match=headers["ETag"])[0], 304)
        self.assertIn(b"<title>", self.b.send("GET", "/ui/")[2])

        silence = self.b.post("/api/v1/silences", {"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})["id"]
        self.assertEqual([each["id"] for each in self.a.get("/api/v1/silences")["silences"]], [silence])
        self.assertEqual(self.b.send("DELETE", f"/api/v1/silences/{silence}")[0], 200)
        self.assertEqual(self.b.send("POST", "/api/v1/silences", "{}", origin="http://evil.example")[0], 403)
        # A refusal is answered before it is saved.
        self.wait("all entries of the audit log", lambda: len(self.b.get("/api/v1/audit")["entries"]) >= 3)
        entries = self.b.get("/api/v1/audit")["entries"]
        self.assertEqual([(each["what"], each["status"]) for each in entries], [("POST", 403), ("DELETE", 200), ("POST", 201)])

        # Prometheus scrapes both monitors.
        metrics = self.b.send("GET", "/metrics")[2].decode()
        self.assertIn("etcdmon_build_info", metrics)
        self.assertNotIn('cluster="prod"', metrics)
        self.assertEqual(self.b.send("GET", "/health?ready")[0], 200)
        self.assertEqual(self.rows(), "0")

    def test_active_monitor_does_not_answer(self) -> None:
        """The response names it, and a change that was refused is not made later."""
        self.start_pair()
        silence = json.dumps({"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})
        self.assertEqual(self.b.get("/api/v1/silences")["silences"], [])
        self.postgres.sql("""CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER lose BEFORE INSERT ON etcd_monitor.fleet_reply FOR EACH ROW EXECUTE FUNCTION lose()""")
        status, _, body = self.b.send("POST", "/api/v1/silences", silence, content_type="application/json")
        self.assertEqual(status, 503)
        self.assertIn("The change may have been made", json.loads(body)["detail"])
        self.postgres.sql("DROP TRIGGER lose ON etcd_monitor.fleet_reply")
        made = self.b.get("/api/v1/silences")["silences"]
        self.assertEqual(len(made), 1)

        self.a.program.signal(signal.SIGSTOP)
        asked = time.monotonic()
        status, headers, body = self.b.send("POST", "/api/v1/silences", silence, content_type="application/json")
        self.assertLess(time.monotonic() - asked, 5)
        detail = json.loads(body)["detail"]
        self.assertEqual((status, headers["Retry-After"]), (503, "5"), detail)
        self.assertIn(socket.gethostname(), detail)
        self.assertRegex(detail, r"last active \d(\.\d)? s ago")
        self.assertIn("Nothing was changed", detail)
        self.wait("the standby to watch", self.b.watches, 30)
        self.a.program.signal(signal.SIGCONT)
        self.wait("the former owner to stand by", self.a.stands_by)
        for monitor in (self.a, self.b):
            self.assertEqual(monitor.get("/api/v1/silences")["silences"], made)


    def test_event_stream(self) -> None:
        """Messages arrive at once, and a client continues where it was."""
        self.start_pair()
        events = Events(self.b.port)
        self.assertEqual(events.until(lambda kind, _: kind == "status")["name"], "prod")
        self.assertEqual(events.until(lambda kind, _: kind == "ready"), {"resumed": False})
        self.put(0, 1)
        self.wait("the page", lambda: "Key1" in self.receiver.pages())
        paged = time.monotonic()
        firing = events.until(lambda kind, data: kind == "alert" and data["what"] == "firing")
        self.assertEqual(firing["alert"]["rule"], "Key1")
        self.assertLess(time.monotonic() - paged, 2)
        events.close()
        again = Events(self.b.port, events.last_id)
        self.assertEqual(again.until(lambda kind, _: kind == "ready"), {"resumed": True})
        again.close()

        def clients() -> str:
            return next(line for line in self.a.send("GET", "/metrics")[2].decode().splitlines() if line.startswith("etcdmon_stream_clients "))
        self.wait("the end of the streams at the active monitor", lambda: clients().endswith(" 0"), 40)
        self.assertEqual(self.rows(), "0")


class DefaultAccess(FleetCase):
    def test_each_monitor_has_its_own_token(self) -> None:
        self.a.environment = self.b.environment = DEFAULT_ACCESS
        self.start_pair()
        for monitor in (self.a, self.b):
            self.assertEqual(monitor.send("GET", "/api/v1/silences")[0], 401)
            self.assertEqual(monitor.send("GET", "/metrics")[0], 200)
            self.assertNotIn("next", monitor.get("/api/v1/cluster/status"))
            for words in (["silence", "list"], ["open"]):
                done = subprocess.run([MONITOR, *words, f"--api-port={monitor.port}"], capture_output=True, text=True, timeout=30)
                self.assertEqual(done.returncode, 0, done.stderr)
            cookie = monitor.send("POST", "/auth/login", done.stdout.partition("?")[2].strip())[1]["Set-Cookie"].partition(";")[0]
            self.assertEqual(monitor.send("GET", "/api/v1/audit", cookie=cookie)[0], 200)

    def test_a_pair_shares_its_sessions(self) -> None:
        self.a.environment = self.b.environment = DEFAULT_ACCESS
        self.start_pair()

        def log_in(monitor: Monitor) -> str:
            link = subprocess.check_output([MONITOR, "open", f"--api-port={monitor.port}"], text=True, stderr=subprocess.DEVNULL, timeout=30)
            return monitor.send("POST", "/auth/login", link.partition("?")[2].strip())[1]["Set-Cookie"].partition(";")[0]

        def answers(monitor: Monitor) -> List[int]:
            return [monitor.send("GET", "/api/v1/audit", cookie=cookie)[0] for cookie in cookies]
        cookies = [log_in(monitor) for monitor in (self.b, self.a, self.b, self.a)]
        self.assertEqual(len({cookie.partition("=")[0] for cookie in cookies}), 1)
        self.assertEqual([answers(self.a), answers(self.b)], [[200] * 4] * 2)
        for monitor, cookie in ((self.a, cookies[2]), (self.b, cookies[3])):
            self.assertEqual(monitor.send("POST", "/auth/logout", "", cookie=cookie)[0], 303)
        self.assertEqual([answers(self.a), answers(self.b)], [[200, 200, 401, 401]] * 2)

        self.a.kill()
        self.assertEqual(self.b.send("GET", "/health", cookie=cookies[0])[0], 200)
        self.assertIn(self.b.send("GET", "/auth/me", cookie=cookies[0])[0], (200, 503))
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertEqual(answers(self.b), [200, 200, 401, 401])
        self.assertEqual(log_in(self.b).partition("=")[0], cookies[0].partition("=")[0])


class Logins(FleetCase):
    """Users and tokens have the same rights at both addresses."""
    api = {"host": "127.0.0.1", "auth": {"enabled": True, "roles": [{"name": "test-oncall", "clusters": ["test"], "actions": ["read", "alert"]}]}}
    clusters = ["prod", "test"]

    def test_same_rights(self) -> None:
        self.start_pair()
        for name, role in (("ann", "operator"), ("tom", "test-oncall")):
            self.add_user(name, role)
        tokens = {role: self.a.command("token", "create", f"bot-{role}", f"--role={role}").stdout.strip() for role in ("viewer", "test-oncall")}
        self.wait("the users at the standby", lambda: self.b.send("GET", "/api/v1/clusters", authorization=f"Bearer {tokens['test-oncall']}")[0] != 401)

        def basic(name: str, password: str = "correct horse battery") -> str:
            return "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()
        silence = json.dumps({"matchers": ["alertname=NoLeader", "cluster=prod"], "for": "1h"})
        requests = [("GET", "/api/v1/clusters", None), ("GET", "/api/v1/cluster/status?cluster=prod", None), ("GET", "/metrics", None),
                    ("GET", "/api/v1/alerts", None), ("GET", "/api/v1/audit", None), ("GET", "/auth/me", None),
                    ("POST", "/api/v1/silences?dry_run=true", silence)]
        clients = {"ann": basic("ann"), "tom": basic("tom"), "wrong": basic("ann", "wrong"), "none": "", "revoked": "Bearer etcdmon_revoked",
                   **{name: f"Bearer {token}" for name, token in tokens.items()}}
        for name, credentials in clients.items():
            headers = {"authorization": credentials} if credentials else {}
            for method, path, body in requests:
                with self.subTest(client=name, path=path):
                    answers = [monitor.send(method, path, body, content_type="application/json", **headers) for monitor in (self.a, self.b)]
                    self.assertEqual(answers[0][0], answers[1][0], answers)
                    if path == "/auth/me":
                        self.assertEqual(answers[0][2], answers[1][2])
        self.assertEqual(self.b.send("GET", "/api/v1/cluster/status?cluster=prod", authorization=clients["tom"])[0], 403)
        for name, visible in (("ann", {"prod", "test"}), ("tom", {"test"})):
            events = Events(self.b.port, authorization=clients[name])
            names = set()
            events.until(lambda kind, data: names.add(data.get("name")) or kind == "ready")
            self.assertEqual(names - {None}, visible)
            events.close()

    def test_browser_session(self) -> None:
        self.start_pair()
        self.add_user("ann", "operator")
        form = {"content_type": "application/x-www-form-urlencoded"}

        def log_in(password: str) -> Tuple[int, str]:
            status, headers, _ = self.b.send("POST", "/auth/login", f"user=ann&password={password}", **form)
            return status, (headers["Set-Cookie"] or "").partition(";")[0]
        self.wait("the user at the standby", lambda: log_in("correct+horse+battery")[0] == 303)
        self.assertEqual(log_in("wrong")[0], 401)
        cookie = log_in("correct+horse+battery")[1]
        self.assertEqual(self.b.send("GET", "/api/v1/clusters", cookie=cookie)[0], 200)
        self.assertEqual(self.b.send("GET", "/api/v1/clusters")[0], 401)
        body = json.dumps({"matchers": ["alertname=NoLeader"], "for": "1h"})
        self.assertEqual(self.b.send("POST", "/api/v1/silences", body, cookie=cookie, content_type="application/json")[0], 201)

        self.add_user("root", "admin")
        admin = "Basic " + base64.b64encode(b"root:correct horse battery").decode()

        def audit() -> List[Tuple[str, str, int]]:
            entries = json.loads(self.a.send("GET", "/api/v1/audit", authorization=admin)[2]).get("entries", [])
            return [(each["who"], each["what"], each["status"]) for each in entries]
        self.wait("the logins in the one audit log", lambda: {("ann", "login", 401), ("ann", "login", 200), ("ann", "POST", 201)} <= set(audit()))
        self.assertEqual(audit().count(("ann", "POST", 201)), 1)
        self.wait("a count of the keys", lambda: self.b.send("POST", "/api/v1/kv/prefixes/count?cluster=prod", "", cookie=cookie)[0] == 202)
        self.wait("its entry in the audit log", lambda: ("ann", "POST", 202) in audit())

        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertEqual(json.loads(self.b.send("GET", "/auth/me", cookie=cookie)[2])["name"], "ann")
        self.assertEqual(self.b.send("POST", "/auth/logout", "", cookie=cookie, **form)[0], 303)
        self.assertEqual(self.b.send("GET", "/api/v1/clusters", cookie=cookie)[0], 401)


class BadDays(FleetCase):
    """`make nightly` runs them: each waits for tens of seconds."""
    rules = [{"alert": f"Key{i}", "expr": f"etcd_debugging_mvcc_keys_total > {i}"} for i in range(1, 6)]

    def expect_pages(self, number: int, least: int = 1, most: int = 1, within: float = 15) -> None:
        """A new key makes the alert `Key{number}` fire."""
        self.put(number, number + 1)
        self.wait(f"the page of Key{number}", lambda: len(self.receiver.pages()[f"Key{number}"]) >= least, within)
        time.sleep(3)
        self.assertLessEqual(len(self.receiver.pages()[f"Key{number}"]), most)

    def test_database_is_stopped(self) -> None:
        """The owner sends without delay, also after a restart, and keeps the lease. After 30 s the standby sends too."""
        self.put(0, 1)
        self.start_pair()
        self.postgres.stop(signal.SIGKILL)
        time.sleep(12)
        self.expect_pages(1, within=6)
        self.assertTrue(self.a.watches())
        self.assertEqual(self.b.health()["status"], "standby")
        self.a.kill()
        self.a.start()
        self.wait("the owner to continue", self.a.watches, 40)
        self.wait("the standby to watch too", self.b.watches, 40)
        self.expect_pages(2, least=2, most=2)
        self.postgres.start()
        silence = self.a.post("/api/v1/silences", {"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})["id"]
        self.wait("the standby to stand by again", self.b.stands_by, 40)
        time.sleep(10)
        self.assertTrue(self.a.watches())
        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertIn(silence, [each["id"] for each in self.b.get("/api/v1/silences")["silences"]])
        self.expect_pages(3)
        self.assertEqual([len(self.receiver.pages()[f"Key{i}"]) for i in (1, 2)], [2, 2])

    def test_owner_is_cut_off_from_the_database(self) -> None:
        """Both watch and send, until the old owner reaches PostgreSQL: then it stands by."""
        self.put(0, 1)
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.a.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        self.start_pair()
        gate.shut()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertTrue(self.a.watches())
        self.expect_pages(1, least=2, most=2)
        gate.open()
        self.wait("the old owner to stand by", self.a.stands_by, 30)
        self.expect_pages(2)

    def test_failover_loses_the_last_writes(self) -> None:
        """The owner stores them again, and nothing is repeated."""
        self.put(0, 1)
        self.start_pair()
        self.expect_pages(1)
        state = self.postgres.dump()
        silence = self.a.post("/api/v1/silences", {"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})["id"]
        self.expect_pages(2)
        self.postgres.restore(state)
        self.wait("the new name of the owner", lambda: "lost the latest writes" in self.a.log())
        time.sleep(8)
        self.assertTrue(self.a.watches())
        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.assertIn(silence, [each["id"] for each in self.b.get("/api/v1/silences")["silences"]])
        self.expect_pages(3)
        self.assertEqual([len(self.receiver.pages()[f"Key{i}"]) for i in (1, 2)], [1, 1])

    @unittest.skipIf(os.geteuid() != 0, "only root can mount a small disk")
    def test_disk_of_the_owner_is_full(self) -> None:
        """It sends from memory and remains the owner; a take-over repeats what it could not save."""
        self.put(0, 1)
        self.a.folder.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=48m", "tmpfs", self.a.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.a.folder], check=True)
        self.start_pair()
        # The monitor writes meanwhile, so the free space is not known in advance.
        subprocess.run(["dd", "if=/dev/zero", f"of={self.a.folder / 'filled'}", "bs=64k"], capture_output=True)
        self.assertEqual(os.statvfs(self.a.folder).f_bavail, 0)
        self.expect_pages(1, within=60)
        self.assertTrue(self.a.watches())
        self.a.kill()
        self.wait("the standby to watch", self.b.watches, 30)
        self.expect_pages(2)
        self.assertLessEqual(len(self.receiver.pages()["Key1"]), 2)

    def test_owner_has_a_newer_format(self) -> None:
        """An older standby says so, and does not take over."""
        self.start_pair()
        self.postgres.sql("UPDATE etcd_monitor.fleet_owner SET about=jsonb_set(about::jsonb, '{format}', '99')::text")
        self.b.program.stop()
        self.b.start()
        self.wait("the reason", lambda: "upgrade this monitor" in self.b.health().get("detail", ""))
        self.a.kill()
        time.sleep(10)
        self.assertEqual(self.b.health()["status"], "standby")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
