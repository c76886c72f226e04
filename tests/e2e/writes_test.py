#!/usr/bin/env python3
"""writes_test.py ETCD_MONITOR [CLASS]: the history of writes on real clusters: a storm that has ended and been compacted still has a name."""

import base64
import http.client
import json
import os
import signal
import ssl
import subprocess
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Dict, List

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = Path(sys.argv.pop(1)).resolve()


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class WritesCase(MonitorCase):
    program = MONITOR
    patience = 100
    pause = 0.3

    def setUp(self) -> None:
        super().setUp()
        self.access: Dict[str, Any] = {}
        self.headers: Dict[str, str] = {}

    def start_cluster(self, members: int, *flags: str, secured: bool = False) -> None:
        tls = None
        if secured:
            authority = Authority.create(self.folder)
            authority.issue(self.folder / "server")
            tls = {"ca": str(authority.certificate), "server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"}
        super().start_cluster(members, tls=tls, flags=["--bcrypt-cost=4", *flags])
        if not tls:
            return
        for line in ("user add root:secret", "user grant-role root root", "role add monitor", "user add monitor:secret",
                     "user grant-role monitor monitor", "role grant-permission monitor read health", "auth enable"):
            self.cluster.ctl(*line.split())
        self.access = {"tls": {"ca_file": tls["ca"]}, "user": "monitor", "password": "secret"}
        self.headers = {"Authorization": self.post("auth/authenticate", {"name": "root", "password": "secret"})["token"]}

    def allow_reading(self) -> None:
        self.cluster.ctl("--user=root:secret", "role", "grant-permission", "monitor", "--prefix", "read", "")

    def connect(self) -> http.client.HTTPConnection:
        port = self.cluster.ports["m1"]
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30) if not self.cluster.tls else http.client.HTTPSConnection(
            "127.0.0.1", port, timeout=30, context=ssl.create_default_context(cafile=self.cluster.tls["ca"]))
        self.addCleanup(connection.close)
        return connection

    def post(self, path: str, body: Dict[str, Any], connection: Any = None) -> Dict[str, Any]:
        connection = connection or self.connect()
        connection.request("POST", f"/v3/{path}", json.dumps(body), self.headers)
        return json.loads(connection.getresponse().read())

    def repeat(self, path: str, body: Dict[str, Any], seconds: float, clients: int = 4, pause: float = 0.01) -> int:
        """Returns the number of requests that succeeded."""
        def client(_: int) -> int:
            connection, end, done = self.connect(), time.monotonic() + seconds, 0
            while time.monotonic() < end:
                done += "header" in self.post(path, body, connection)
                time.sleep(pause)
            return done
        with ThreadPoolExecutor(clients) as pool:
            return sum(pool.map(client, range(clients)))

    def storm(self, key: str, size: int, seconds: float, **more: Any) -> int:
        return self.repeat("kv/put", {"key": encoded(key), "value": encoded(("private " * size)[:size])}, seconds, **more)

    def compact(self) -> None:
        revision = self.post("kv/range", {"key": encoded("x")})["header"]["revision"]
        self.assertIn("header", self.post("kv/compaction", {"revision": revision, "physical": True}))

    def watch(self, **sections: Any) -> None:
        self.configure(self.access, api={"keys": True}, **sections)
        self.start_monitor()
        self.wait("the first check", lambda: self.writes()["problem"] != "the cluster has not been checked yet" and self.api("cluster/status")["has_leader"])

    def evidence(self) -> str:
        return f"{self.printed('history', 'writes')}\n{self.monitor_log()}"

    def writes(self) -> Dict[str, Any]:
        return self.api("writes?from=15m")

    def summary(self) -> str:
        return self.writes()["summary"] or ""

    def printed(self, *words: str) -> str:
        return subprocess.run([MONITOR, *words, f"--server=http://127.0.0.1:{self.port}"], cwd=self.folder, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True).stdout

    def incidents(self) -> List[str]:
        return [self.printed("incident", "show", each["id"]) for each in self.api("incidents")["incidents"]]

    def sent_bytes(self) -> float:
        pages = b"".join(self.cluster.page(name) for name in self.cluster.names).splitlines()
        return sum(float(line.split()[1]) for line in pages if line.startswith(b"etcd_network_client_grpc_sent_bytes_total"))


class Sampling(WritesCase):
    def test_a_compacted_storm_is_named_after_a_restart(self) -> None:
        self.start_cluster(1, secured=True)
        self.watch()
        self.wait("a refusal", lambda: self.storm("/early/key", 10, 1) and self.writes()["problem"])
        self.assertIn("is not allowed to read all keys", self.printed("history", "writes"))
        self.storm("/early/key", 10, 2)
        self.assertEqual(self.monitor_log().count("writes are not being sampled"), 1)
        self.monitor.stop()

        self.allow_reading()
        self.watch()
        self.wait("a quiet time", lambda: self.writes()["total"])
        self.wait("a record", lambda: self.storm("/shop/carts/17", 500, 2) and "went to /shop/carts/" in self.printed("explain"))
        self.compact()
        self.monitor.stop()
        self.assertNotIn(b"private", b"".join(file.read_bytes() for file in (self.folder / "state").rglob("*") if file.is_file()))

        self.watch(key_usage={"writes": False})
        self.wait("the saved history", lambda: "went to /shop/carts/." in self.summary())
        self.assertRegex(self.printed("history", "writes", "/shop/"), r"(?s)\n  key /shop/carts/17 .*Estimated from.*key_usage.writes is false")
        self.assertIn("went to /shop/carts/", self.printed("explain"))


class HistoryNightly(WritesCase):
    def test_bursts_that_fill_the_database_are_named_instead_of_a_heartbeat(self) -> None:
        self.start_cluster(3, f"--quota-backend-bytes={48 << 20}", secured=True)
        self.allow_reading()
        self.watch()
        self.storm("/service/heartbeat/a", 10, 15, clients=1, pause=0.1)
        while self.storm("/jobs/report/1", 100_000, 1, clients=1):
            self.storm("/service/heartbeat/a", 10, 4, clients=1, pause=0.1)
        self.wait("an incident", lambda: any("/jobs/report/" in text and "is full" in text for text in self.incidents()))
        self.wait("the next step", lambda: "went to /jobs/report/" in self.printed("status"))
        self.compact()
        time.sleep(25)
        for text in (self.printed("status"), self.printed("explain"), " ".join(self.incidents())):
            self.assertIn("/jobs/report/", text)
            self.assertNotIn("heartbeat/", text)

    def test_large_values_and_a_huge_deletion_are_not_read_in_full(self) -> None:
        self.start_cluster(1)
        for batch in range(2_000):
            puts = [{"request_put": {"key": encoded(f"/old/{batch}/{number}")}} for number in range(128)]
            self.post("kv/txn", {"success": puts}, connection := self.connect())
            connection.close()
        self.watch(storage={})
        self.storm("/app/small/key", 100, 12)
        before = self.sent_bytes()
        written = 1e6 * self.storm("/app/large/key", 1_000_000, 8, clients=2, pause=0.1)
        self.assertLess(self.sent_bytes() - before, written / 3)
        self.wait("the large values", lambda: "/app/large/" in self.summary())
        self.assertNotIn("unreliable", self.writes()["note"])

        before = self.sent_bytes()
        self.assertEqual(self.post("kv/deleterange", {"key": encoded("/old/"), "range_end": encoded("/old0")})["deleted"], "256000")
        self.storm("/app/after/key", 100, 15)
        self.assertLess(self.sent_bytes() - before, 12e6, "the deletion was read more than once")
        self.wait("later writes", lambda: self.storm("/app/after/key", 100, 2) and "/app/after/" in self.printed("history", "writes"))
        metrics = self.api("cluster/members")["members"][0]
        self.assertEqual(metrics["state"], "serving")

    def test_a_flood_of_reads_is_not_attributed_to_the_writes(self) -> None:
        self.start_cluster(1)
        self.watch(monitoring={"metrics_interval": "2s"})
        time.sleep(25)
        time.sleep(60 - time.time() % 60)
        self.wait("the reads", lambda: self.repeat("kv/range", {"key": encoded("x")}, 5) and self.writes()["other_load"])
        self.assertRegex(self.printed("history", "writes"), r"(?s)Reads rose from 0 to .*\(read-only\):\n.*ss -")


class ClientsNightly(WritesCase):
    def register(self, service: str, count: int) -> List[str]:
        leases = [self.post("lease/grant", {"TTL": 8})["ID"] for _ in range(count)]
        for lease in leases:
            self.post("kv/put", {"key": encoded(f"/services/{service}/{lease}"), "lease": lease})
        return leases

    def renew(self, leases: List[str], seconds: float) -> bool:
        connection, end = self.connect(), time.monotonic() + seconds
        while time.monotonic() < end:
            for lease in leases:
                self.post("lease/keepalive", {"ID": lease}, connection)
            time.sleep(1)
        return True

    def firing(self) -> List[str]:
        return [alert["summary"] for alert in self.api("alerts")["alerts"] if alert["state"] == "firing"]

    def test_expired_registrations_are_counted_and_named(self) -> None:
        self.start_cluster(3)
        self.watch(monitoring={"metrics_interval": "2s"})
        search, payments = self.register("search", 10), self.register("payments", 30)
        # Renewals can only be missed after they were steady for a minute.
        self.renew(search + payments, 75)
        said = "30 of 40 leases expired in prod, which deleted 30 keys under /services/payments/."
        self.wait("the alert", lambda: self.renew(search, 1) and said in self.firing())
        self.wait("the explanation", lambda: said in self.printed("explain").splitlines()[0])

    def test_leases_that_a_stall_ends_are_part_of_its_impact(self) -> None:
        self.start_cluster(1)
        self.watch(monitoring={"metrics_interval": "2s"})
        self.renew(self.register("patroni", 3), 45)
        member, = self.cluster.pids
        os.kill(member, signal.SIGSTOP)
        try:
            self.wait("the incident", lambda: any(each["severity"] != "info" for each in self.api("incidents")["incidents"]))
        finally:
            os.kill(member, signal.SIGCONT)
        self.wait("the impact", lambda: any(" 3 leases expired." in shown for shown in self.incidents()))

    def test_a_stuck_lock_is_in_the_headline(self) -> None:
        self.start_cluster(1)
        self.watch(monitoring={"metrics_interval": "2s"})
        holder, waiter = (self.post("lease/grant", {"TTL": 600})["ID"] for _ in range(2))
        self.post("lock/lock", {"name": encoded("/locks/job"), "lease": holder})

        def give_up() -> bool:
            connection = self.connect()
            connection.request("POST", "/v3/lock/lock", json.dumps({"name": encoded("/locks/job"), "lease": waiter}))
            self.storm("/app/state", 10, 0.2, clients=1, pause=0.05)
            connection.close()
            return True
        self.wait("the headline", lambda: give_up() and "Lock requests are failing." in self.printed("status"))
        self.assertEqual(self.api("metrics/current")["failing_method"], "Lock")

    def test_unpaged_lists_are_recorded_with_the_command_that_finds_their_client(self) -> None:
        self.start_cluster(1)
        for number in range(20):
            self.post("kv/put", {"key": encoded(f"/catalog/{number}"), "value": encoded("x" * 50_000)})
        self.watch(monitoring={"metrics_interval": "2s"})
        time.sleep(45)
        everything = {"key": encoded("/catalog/"), "range_end": encoded("/catalog0")}
        self.wait("the rise", lambda: self.repeat("kv/range", everything, 5, clients=1, pause=0.1) and self.api("explain")["next"])
        self.assertRegex(self.printed("explain"), r"(?s)data sent to clients rose from .*Run.*:\n.*ss -")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
