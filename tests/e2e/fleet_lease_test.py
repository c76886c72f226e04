"""fleet_lease_test.py MONITOR [TEST]: which monitor gets the lease, and who watches while there is none."""

import json
import signal
import sqlite3
import subprocess
import time
import unittest
from contextlib import closing
from typing import Any, List

from fleet_case import MONITOR, FleetCase, Gate, Monitor
from harness import free_port

SILENCE = json.dumps({"matchers": ["alertname=NoLeader"], "for": "1h", "created_by": "ann"})


class LeaseCase(FleetCase):
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]

    def reconfigure(self, monitor: Monitor, **sections: Any) -> None:
        """Replaces sections in a configuration that only this monitor uses."""
        settings = json.loads(monitor.config.read_text()) | sections
        monitor.config = self.folder / f"{monitor.name}.json"
        monitor.config.write_text(json.dumps(settings))

    def cluster_named(self, name: str) -> List[Any]:
        return [{"name": name, "endpoints": [self.cluster.url("m1")]}]

    def fleet(self, monitor: Monitor, *arguments: str) -> subprocess.CompletedProcess:
        return subprocess.run([MONITOR, "fleet", *arguments, f"--config={monitor.config}"], capture_output=True, text=True, timeout=40)

    def silence(self, monitor: Monitor) -> Any:
        status, _, body = monitor.send("POST", "/api/v1/silences", SILENCE, content_type="application/json")
        return status, json.loads(body)

    def silences(self, monitor: Monitor) -> int:
        return len(monitor.get("/api/v1/silences")["silences"])


class Names(LeaseCase):
    def test_two_pairs_share_one_schema(self) -> None:
        self.start_pair()
        c, d = (self.monitor(name) for name in "cd")
        self.reconfigure(c, clusters=self.cluster_named("staging"))
        c.start()
        self.assertEqual(c.program.process.wait(20), 1)
        self.assertRegex(c.log(), "watches other clusters, such as prod.*fleet.name")

        for monitor in (c, d):
            self.reconfigure(monitor, clusters=self.cluster_named("staging"), fleet={"enabled": True, "name": "eu-1"})
        c.start()
        self.wait("the second fleet to watch", c.watches, 30)
        d.start()
        self.wait("its standby", d.stands_by)
        self.assertEqual(self.silence(d)[0], 201)
        self.put(0, 1)
        self.wait("the events of both", lambda: self.postgres.sql(
            "SELECT string_agg(cluster, ' ' ORDER BY cluster) FROM etcd_monitor.event WHERE type='alert_firing' AND subject='Key1'") == "prod staging")
        c.program.stop()
        self.wait("the take-over in the second fleet", d.watches)
        for monitor, cluster, silences in ((self.b, "prod", 0), (d, "staging", 1)):
            self.assertEqual([each["name"] for each in monitor.get("/api/v1/clusters")["clusters"]], [cluster])
            self.assertEqual(self.silences(monitor), silences)
        self.assertEqual(self.status(), (0, ["active", "standby"]))


class HandOver(LeaseCase):
    def test_on_request_and_after_crashes(self) -> None:
        self.start_pair()
        copied = self.b.command("state", "backup", str(self.folder / "copy.db"))
        self.assertEqual(copied.returncode, 0, copied.stderr)
        self.assertEqual(self.silence(self.a)[0], 201)
        self.wait("both in the status", lambda: self.status() == (0, ["active", "standby"]))
        done = self.fleet(self.a, "hand-over", "-w", "json")
        self.assertEqual((done.returncode, sorted(json.loads(done.stdout or "{}"))), (0, ["from", "to"]), done.stderr)
        self.wait("the roles to change", lambda: self.b.watches() and self.a.stands_by())
        self.assertEqual(self.silences(self.b), 1)

        for _ in range(2):
            self.wait("it to run", self.b.watches)
            self.b.kill()
            self.b.start()
        self.wait("the standby to take over from a crash loop", lambda: self.a.watches() and self.b.stands_by(), 30)
        self.b.program.stop()
        refused = self.fleet(self.a, "hand-over")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("no standby can take over", refused.stderr)


class UnusableState(LeaseCase):
    def test_the_last_monitor_keeps_watching_and_the_fleet_keeps_its_state(self) -> None:
        self.a.start()
        self.wait("it to watch", self.a.watches, 30)
        self.assertEqual(self.silence(self.a)[0], 201)
        state = self.a.folder / "state.db"

        self.a.program.stop()
        with closing(sqlite3.connect(state)) as database:
            database.execute("PRAGMA user_version = 99")
        self.a.start()
        self.wait("it to watch from memory", lambda: self.a.watches() and "StateNotSaved" in self.receiver.rules(), 30)
        self.assertEqual(self.silences(self.a), 0)

        self.a.program.stop()
        state.write_bytes(b"not a database" * 1000)
        self.a.start()
        self.wait("it to watch with the copy", self.a.watches, 40)
        self.assertEqual((self.a.health()["status"], self.silences(self.a)), ("ok", 1))
        self.assertEqual(len(list(self.a.folder.glob("state.db.damaged-*Z"))), 1)


class WithoutDatabaseNightly(LeaseCase):
    def test_a_cut_off_monitor_says_that_changes_are_provisional_and_resolves_its_alert(self) -> None:
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.a.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        self.start_pair()
        self.assertNotIn("provisional", self.a.command("token", "create", "early", "--role=viewer").stderr)
        gate.shut()
        status, problem = self.silence(self.a)
        self.assertEqual(status, 503)
        self.assertIn("provisional", problem["detail"])
        self.assertRegex(self.a.command("token", "revoke", "early").stderr, "(?s)provisional.*run this command on the standby too")
        self.wait("the alert", lambda: self.receiver.pages()["PostgresUnavailable"], 150)
        gate.open()
        self.wait("it to stand by", self.a.stands_by, 40)
        self.wait("the resolved notification", lambda: self.receiver.pages("resolved")["PostgresUnavailable"])
        self.wait("its changes to apply", lambda: self.b.watches() and self.silences(self.b) == 1)
        self.assertNotIn("early", self.b.command("token", "list").stdout)
        self.assertEqual(len(list(self.a.folder.glob("state.db.replaced-*Z"))), 1, "only that file has their audit entries")
        self.assertEqual(len(self.receiver.pages("resolved")["PostgresUnavailable"]), 1)

    def test_the_owner_resolves_an_alert_that_only_the_standby_has_sent(self) -> None:
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.b.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        only_here = {"alert": "OnlyHere", "expr": "etcd_debugging_mvcc_keys_total > 0"}
        self.reconfigure(self.b, alerts=json.loads(self.config.read_text())["alerts"] | {"rules": [*self.rules, only_here]})
        self.start_pair()
        gate.shut()
        self.wait("the standby to watch too", self.b.watches, 60)
        self.put(0, 1)
        self.wait("the pages", lambda: self.receiver.pages()["OnlyHere"] and len(self.receiver.pages()["Key1"]) == 2)
        # Nothing depends on the process that has sent them.
        self.b.kill()
        gate.open()
        self.b.start()
        self.wait("the resolved notification", lambda: self.receiver.pages("resolved")["OnlyHere"], 40)
        self.wait("nothing to be left", lambda: self.postgres.sql("SELECT count(*) FROM etcd_monitor.fleet_orphan") == "0")
        firing, resolved = (body for _, body in self.receiver.messages if body["alerts"][0]["rule"] == "OnlyHere")
        self.assertEqual(firing["dedup_key"], resolved["dedup_key"])
        self.assertEqual(self.receiver.pages("resolved")["Key1"], [], "it still fires")

    def test_the_standby_watches_if_postgresql_serves_only_reads(self) -> None:
        self.start_pair()
        self.postgres.sql("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE disk_full; END$$;" + "".join(
            f"CREATE TRIGGER refuse BEFORE INSERT OR UPDATE ON etcd_monitor.{table} FOR EACH ROW EXECUTE FUNCTION refuse();"
            for table in ("fleet_owner", "fleet_monitor")))
        self.a.kill()
        self.put(0, 1)
        self.wait("the page", lambda: self.receiver.pages()["Key1"], 70)
        self.assertNotIn("restarting as a standby", self.b.log())
        self.postgres.sql("DROP FUNCTION refuse CASCADE")
        self.wait("a confirmed change", lambda: self.b.watches() and self.silence(self.b)[0] == 201, 50)

    def test_the_standby_watches_if_the_owner_is_lost_too(self) -> None:
        self.start_pair()
        time.sleep(5)
        self.postgres.stop(signal.SIGQUIT)
        self.a.kill()
        self.put(0, 1)
        self.wait("the page", lambda: self.receiver.pages()["Key1"], 50)
        self.assertEqual(self.silence(self.b)[0], 503)
        self.assertEqual(self.b.command("token", "create", "ci", "--role=viewer").returncode, 0)
        self.postgres.start()
        self.wait("it to have the lease", lambda: self.status()[1][:1] == ["active"] and "this one is taking over" in self.b.log() and self.b.watches(), 50)
        self.a.start()
        self.wait("the former owner to stand by", self.a.stands_by, 30)
        self.b.program.stop()
        self.wait("the take-over", self.a.watches)
        self.assertEqual(self.silences(self.a), 1)
        self.assertIn("ci", self.a.command("token", "list").stdout)
        self.assertLessEqual(len(self.receiver.pages()["Key1"]), 2, "PostgreSQL did not have the alert")
        self.assertEqual(self.receiver.pages("resolved")["Key1"], [], "it still fires")

    def test_the_owner_continues_after_a_long_reboot(self) -> None:
        self.a.start()
        self.wait("it to watch", self.a.watches, 30)
        self.a.program.stop()
        subprocess.run(["touch", "-d", "1 hour ago", *self.a.folder.iterdir()], check=True)
        self.postgres.stop()
        self.a.start()
        self.wait("it to continue", self.a.watches, 25)
        self.postgres.start()
        self.wait("a confirmed change", lambda: self.silence(self.a)[0] == 201)

    def test_a_reloaded_password_reaches_all_connections(self) -> None:
        self.postgres.sql("CREATE USER monitor SUPERUSER PASSWORD 'first'")
        rules = self.postgres.data / "pg_hba.conf"
        rules.write_text("host all monitor 127.0.0.1/32 scram-sha-256\n" + rules.read_text())
        self.postgres.sql("SELECT pg_reload_conf()")
        password = self.folder / "password"
        password.touch(0o600)
        password.write_text("first")
        for monitor in (self.a, self.b):
            self.reconfigure(monitor, storage={"type": "postgres", "postgres": {"url": self.postgres.url.replace("postgres@", "monitor@"), "password_file": str(password)}})
        self.start_pair()
        self.postgres.sql("ALTER USER monitor PASSWORD 'second'")
        password.write_text("second")
        for monitor in (self.a, self.b):
            monitor.program.signal(signal.SIGHUP)
            self.wait("the reload", lambda: "reloaded" in monitor.log())
        self.postgres.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename='monitor'")
        time.sleep(10)
        self.assertTrue(self.a.watches() and self.b.stands_by())
        self.assertEqual(self.silence(self.b)[0], 201)


class IsolationNightly(LeaseCase):
    def test_only_a_standby_that_reaches_etcd_takes_over(self) -> None:
        closed = f"http://127.0.0.1:{free_port()}"
        alerts = json.loads(self.config.read_text())["alerts"] | {"webhook": {"enabled": True, "url": closed}}
        for monitor in (self.a, self.b):
            self.reconfigure(monitor, clusters=[{"name": "prod", "endpoints": [closed]}], alerts=alerts)
        self.a.start()
        self.wait("it to be active", lambda: self.a.health()["status"] == "ok", 30)
        self.b.start()
        self.wait("both to measure", lambda: self.postgres.sql(
            "SELECT count(*) FROM etcd_monitor.fleet_monitor WHERE about::jsonb ? 'connectivity'") == "2", 120)
        time.sleep(12)
        self.assertNotIn("handing over", self.a.log())
        self.b.program.stop()
        self.b.config = self.config
        self.b.start()
        self.wait("the hand-over", lambda: self.b.watches() and self.a.stands_by(), 40)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
