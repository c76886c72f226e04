"""fleet_ledger_test.py MONITOR [TEST]: what people have changed survives if PostgreSQL or any monitor's disk has it."""

import json
import time
import unittest
from typing import Any, Dict, List, Optional

from fleet_case import FleetCase, Gate, Monitor

SILENCE = {"matchers": ["alertname=NoLeader"], "for": "1h"}


class LedgerCase(FleetCase):
    api = {"host": "127.0.0.1", "auth": {"enabled": True}}

    def run_command(self, monitor: Monitor, *arguments: str) -> str:
        done = monitor.command(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def create(self, monitor: Monitor, name: str) -> str:
        return self.run_command(monitor, "token", "create", name, "--role=admin")

    def start_with_tokens(self) -> None:
        self.start_pair()
        self.kept, self.revoked = (self.create(self.a, name) for name in ("ops", "leaver"))
        self.wait("the tokens", lambda: self.status_with(self.b, self.revoked) == 200)

    def status_with(self, monitor: Monitor, token: str) -> int:
        """0: the monitor is restarting."""
        try:
            return monitor.send("GET", "/api/v1/silences", Authorization=f"Bearer {token}")[0]
        except OSError:
            return 0

    def call(self, monitor: Monitor, method: str, path: str, body: Optional[Dict[str, Any]] = None, statuses: Any = range(200, 300)) -> Any:
        status, _, text = monitor.send(method, f"/api/v1/{path}", None if body is None else json.dumps(body),
                                       authorization=f"Bearer {self.kept}", content_type="application/json")
        self.assertIn(status, statuses, text)
        return json.loads(text or b"null")

    def silences(self, monitor: Monitor) -> List[str]:
        return sorted(each["id"] for each in self.call(monitor, "GET", "silences")["silences"] if each["state"] != "expired")

    def expect_refused(self, *monitors: Monitor) -> None:
        for monitor in monitors:
            self.wait(f"{monitor.name} to refuse only the revoked token",
                      lambda: self.status_with(monitor, self.revoked) == 401 and self.status_with(monitor, self.kept) == 200, 30)

    def swap(self, active: Monitor, standby: Monitor) -> None:
        """The former one starts again as a standby."""
        active.program.stop()
        self.wait("the take-over", standby.watches, 30)
        active.start()
        self.wait("the standby", active.stands_by, 30)


class OlderDatabase(LedgerCase):
    def test_while_both_run(self) -> None:
        """The dump is older than the last take-over."""
        self.start_with_tokens()
        dump = self.postgres.dump()
        self.swap(self.a, self.b)
        self.run_command(self.b, "token", "revoke", "leaver")
        self.expect_refused(self.a)
        self.postgres.restore(dump)
        self.wait("the state to be stored again", lambda: "lost the latest writes" in self.b.log() and self.a.stands_by())
        self.expect_refused(self.a, self.b)
        self.b.program.stop()
        self.wait("the take-over", self.a.watches, 30)
        self.assertEqual(self.status_with(self.a, self.revoked), 401)
        self.assertNotIn("restarting to apply", self.a.log() + self.b.log())


class KnownToOneMonitor(LedgerCase):
    def test_a_revoked_token_is_refused_once_that_monitor_has_connected(self) -> None:
        self.start_with_tokens()
        dump = self.postgres.dump()
        self.b.kill()
        self.run_command(self.a, "token", "revoke", "leaver")
        self.a.kill()
        self.postgres.restore(dump)
        self.b.start()
        self.wait("the monitor without the revocation to watch", self.b.watches, 30)
        self.assertEqual(self.status_with(self.b, self.revoked), 200)
        meanwhile = self.create(self.b, "meanwhile")

        self.a.start()
        self.expect_refused(self.b, self.a)
        for _ in range(2):
            self.wait("a pair", lambda: any(each.watches() for each in (self.a, self.b)) and any(each.stands_by() for each in (self.a, self.b)), 30)
            active, standby = (self.a, self.b) if self.a.watches() else (self.b, self.a)
            active.kill()
            self.wait("the take-over", standby.watches, 30)
            self.assertEqual([self.status_with(standby, token) for token in (self.revoked, self.kept, meanwhile)], [401, 200, 200])
            active.start()


class MergesNightly(LedgerCase):
    rules = [{"alert": "Key1", "expr": "etcd_debugging_mvcc_keys_total > 0"}]

    def test_each_kind_of_change_on_a_monitor_that_was_cut_off(self) -> None:
        gate = Gate(self.postgres.port)
        self.addCleanup(gate.close)
        self.a.config = self.configure("gate", self.postgres.url.replace(str(self.postgres.port), str(gate.port)))
        self.start_with_tokens()
        self.put(0, 1)
        self.wait("the page", lambda: self.receiver.pages()["Key1"])
        alert = next(each["id"] for each in self.call(self.a, "GET", "alerts")["alerts"] if each["rule"] == "Key1")
        incident = next(each["id"] for each in self.call(self.a, "GET", "incidents")["incidents"] if each["id"].startswith(alert))
        ended = self.call(self.a, "POST", "silences", SILENCE)["id"]
        gate.shut()
        self.wait("the standby to watch too", self.b.watches, 30)
        own = self.call(self.b, "POST", "silences", SILENCE)["id"]
        self.call(self.b, "POST", f"incidents/{incident}/notes", {"text": "from b"})
        for method, path, body in (("POST", "silences", SILENCE | {"comment": "from a"}), ("DELETE", f"silences/{ended}", None),
                                   ("POST", f"alerts/{alert}/ack", {"comment": "mine"}), ("POST", f"incidents/{incident}/notes", {"text": "from a"}),
                                   ("POST", "maintenance", {"cluster": "prod", "for": "1h", "reason": "new disks"}), ("POST", "repairs/stop-all", {"reason": "wait"})):
            self.call(self.a, method, path, body, statuses=[503])
        self.run_command(self.a, "token", "revoke", "leaver")
        self.add_user("ann", "viewer")
        gate.open()

        self.expect_refused(self.b, self.a)
        self.wait("the pair", lambda: self.b.watches() and self.a.stands_by(), 30)
        silences = {each["id"]: each for each in self.call(self.b, "GET", "silences")["silences"]}
        self.assertEqual([silences[each]["state"] for each in (ended, own)], ["expired", "active"])
        self.assertIn("from a", [each["comment"] for each in silences.values()])
        self.assertEqual(self.call(self.b, "GET", f"alerts/{alert}")["acknowledgement"]["comment"], "mine")
        self.assertRegex(json.dumps(self.call(self.b, "GET", f"incidents/{incident}")), "from b.*from a")
        self.assertIn("new disks", json.dumps(self.call(self.b, "GET", "maintenance")))
        self.assertIn('"wait"', json.dumps(self.call(self.b, "GET", "repairs")))
        self.assertIn("ann", self.run_command(self.b, "user", "list"))
        time.sleep(5)
        self.assertEqual(self.b.log().count("restarting to apply"), 1)

    def test_a_new_monitor_starts_first_after_a_restore(self) -> None:
        self.start_with_tokens()
        dump = self.postgres.dump()
        self.swap(self.a, self.b)
        self.run_command(self.b, "token", "revoke", "leaver")
        self.expect_refused(self.a)
        self.a.program.stop()
        self.b.program.stop()
        self.assertEqual(list(self.folder.glob("*/state.db.replaced-*")), [], "an ordinary take-over keeps no copy")
        self.postgres.restore(dump)
        new = self.monitor("c")
        new.start()
        self.wait("the new monitor to watch", new.watches, 30)
        meanwhile = self.create(new, "meanwhile")
        self.a.start()
        self.expect_refused(new, self.a)
        self.assertEqual(self.status_with(new, meanwhile), 200)

    def test_a_file_from_outside_the_fleet_adds_no_token(self) -> None:
        foreign = self.create(self.b, "foreign")
        self.start_with_tokens()
        self.swap(self.a, self.b)
        self.assertEqual([self.status_with(each, foreign) for each in (self.a, self.b)], [401, 401])

    def test_an_old_state_returns_only_on_purpose(self) -> None:
        self.start_with_tokens()
        silence = self.call(self.a, "POST", "silences", SILENCE)["id"]
        dump, backup = self.postgres.dump(), str(self.folder / "backup.db")
        self.run_command(self.a, "state", "backup", backup)
        self.b.program.stop()

        def undo_changes(move_away: bool) -> None:
            self.run_command(self.a, "token", "revoke", "leaver")
            self.call(self.a, "DELETE", f"silences/{silence}")
            self.a.program.stop()
            for file in self.folder.glob("[ab]/state.db*") if move_away else []:
                file.unlink()

        def expect_old_state() -> None:
            self.a.start()
            self.wait("it to watch", self.a.watches, 30)
            self.assertEqual((self.status_with(self.a, self.revoked), self.silences(self.a)), (200, [silence]))
        undo_changes(move_away=True)
        self.postgres.restore(dump)
        expect_old_state()
        undo_changes(move_away=True)
        self.postgres.sql("TRUNCATE etcd_monitor.fleet_owner, etcd_monitor.fleet_state")
        self.run_command(self.a, "state", "restore", backup)
        expect_old_state()

        undo_changes(move_away=False)
        self.assertRegex(self.a.command("state", "restore", backup).stderr, f"(?s)are back: {silence}.*belongs to a fleet")
        self.a.start()
        self.wait("it to watch", self.a.watches, 30)
        self.assertEqual((self.status_with(self.a, self.revoked), self.silences(self.a)), (401, []))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
