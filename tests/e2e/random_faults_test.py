#!/usr/bin/env python3
"""random_faults_test.py ETCD_MONITOR: random faults on a real cluster that a monitor repairs with `mode: auto`. In no second may
fewer voters work than the faults explain. $ETCDMON_FAULTS_MINUTES: its duration (5); $ETCDMON_FAULTS_SEED: repeats the faults of a
former run."""

import base64
import collections
import contextlib
import datetime
import http.client
import json
import os
import random
import signal
import socket
import sys
import threading
import time
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from typing import Dict, Iterator, List, Optional, Set

from repair_case import MIB, RepairCase
from harness import etcds

MINUTES = float(os.environ.get("ETCDMON_FAULTS_MINUTES", 5))
SEED = int(os.environ.get("ETCDMON_FAULTS_SEED", datetime.date.today().toordinal()))
# After a fault, the members may need this long to elect a leader on a busy machine.
ELECTION = 10.0
# Longer than a member or a write needs on a busy machine.
PATIENCE = 5.0
# After three restarts, a member counts as unhealthy for up to this long, and repairs wait.
CRASH_LOOP = 900


@dataclass
class Fault:
    at: float  # seconds after the first one
    kind: str
    member: str
    length: float  # seconds
    awaits_repair: bool  # it happens during a repair, if one begins soon
    delay: float  # seconds after the begin of a step


def random_faults(members: List[str]) -> List[Fault]:
    """The same seed has the same faults at the same times."""
    chance = random.Random(SEED)
    kinds = ["kill"] * 3 + ["freeze"] * 2 + ["restart"] * 2 + ["slow_disk"] + ["fill"] * 2 + ["fragment"] * 3 + ["kill_monitor"] * 2
    faults = [Fault(0, "fragment", members[0], 0, False, 0)]
    while faults[-1].at < MINUTES * 60:
        faults.append(Fault(faults[-1].at + 5 + chance.expovariate(1 / 20), chance.choice(kinds), chance.choice(members),
                            chance.uniform(1, 20), chance.random() < 0.5, chance.uniform(0, 2)))
    return faults[:-1]


@dataclass
class Span:
    """A time in which a fault of a member explains that it does not work."""

    member: str
    kind: str
    begin: float
    end: float = float("inf")


@dataclass
class Failure:
    """A member that did not work, or a write that failed."""

    what: str
    begin: float
    end: float


def port_of_member() -> int:
    """A free port that no client is given as its own while the member is down."""
    with open("/proc/sys/net/ipv4/ip_local_port_range", encoding="ascii") as file:
        first = int(file.read().split()[0])
    while True:
        port = random.randrange(first - 10_000, first)
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port


class RandomFaults(RepairCase):
    version = etcds.versions()[-1]

    def setUp(self) -> None:
        super().setUp()
        self.ended = threading.Event()
        self.spans: List[Span] = []
        self.failures: List[Failure] = []
        self.full_seconds = 0
        self.acknowledged: Set[str] = set()
        self.cluster = etcds.Cluster(self.version, self.folder, members=3, flags=[f"--quota-backend-bytes={32 * MIB}"], slow_disks=True)
        for ports in (self.cluster.ports, self.cluster._peer_ports):
            ports.update({name: port_of_member() for name in ports})
        self.locks = {name: threading.Lock() for name in [*self.cluster.names, "data", "monitor"]}
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        # A program that a thread has started is killed when the thread ends, which those of a pool do not.
        self.pool = ThreadPoolExecutor(100)
        self.addCleanup(self.pool.shutdown)
        self.addCleanup(self.ended.set)
        self.node_exporter = self.start_node_exporter({"free": 1 << 40})

    def start(self) -> None:
        self.start_repairing(
            {"mode": "auto", "only_monitor": True, "cool_down": "1m", "max_per_day": 100,
             "repairs": ["defragment", "recover_space", "compact", "disarm", "move_leader"],
             "compact": {"after": "2m", "keep": "10s", "min_revisions": 100}, "move_leader": {"window": "1m"}},
            backup={"directory": str(self.folder / "backups"), "interval": "0s"}, node_exporter_url=self.node_exporter)

    def each_second(self) -> Iterator[float]:
        while not self.ended.wait(1 - time.monotonic() % 1):
            yield time.monotonic()

    def request(self, member: str, path: str, body: Optional[Dict[str, str]] = None, timeout: float = PATIENCE) -> str:
        """The answer of a member; empty: there is none."""
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.ports[member], timeout=timeout)
        try:
            connection.request("POST" if body else "GET", path, json.dumps(body) if body else None)
            return connection.getresponse().read().decode()
        except (OSError, http.client.HTTPException):
            return ""
        finally:
            connection.close()

    def watch(self, member: str) -> None:
        """A voter works if it answers and has a leader. It also does so during a defragmentation."""
        for began in self.each_second():
            page = ""
            while "\netcd_server_has_leader 1\n" not in page and time.monotonic() < began + PATIENCE:
                page = self.request(member, "/metrics")
                if not page:
                    time.sleep(0.2)
            if "\netcd_server_has_leader 1\n" not in page:
                what = f"{member} has no leader" if page else f"{member} does not answer"
                self.failures.append(Failure(what, began, time.monotonic()))

    def write(self, key: str, size: int) -> str:
        """Returns the first answer of a member to a write; empty: there is none."""
        body = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(b"x" * size).decode()}
        for member in random.sample(self.cluster.names, 3):
            answer = self.request(member, "/v3/kv/put", body, 2)
            if "revision" in answer or "space exceeded" in answer:
                return answer
        return ""

    def write_all_the_time(self) -> None:
        for began in self.each_second():
            key = f"small/{began:.0f}"
            answer = self.write(key, 10)
            if "revision" in answer:
                self.acknowledged.add(key)
            elif answer:
                self.full_seconds += 1
            else:
                self.failures.append(Failure("a write failed", began, time.monotonic()))

    @contextlib.contextmanager
    def fault_of(self, fault: Fault) -> Iterator[None]:
        with self.locks[fault.member]:
            if fault.awaits_repair:
                self.await_step(fault)
            span = Span(fault.member, fault.kind, time.monotonic())
            self.spans.append(span)
            yield
            # etcd answers only after it has joined, which needs a quorum.
            deadline = time.monotonic() + 120
            while not self.request(fault.member, "/metrics", timeout=1):
                if time.monotonic() > deadline:
                    log = self.cluster.log(fault.member).read_text(errors="replace")
                    raise TimeoutError(f"{fault.member} does not return:\n{log[-3000:]}")
                time.sleep(0.2)
            span.end = time.monotonic()

    def await_step(self, fault: Fault) -> None:
        deadline = time.monotonic() + 45
        while time.monotonic() < deadline and not self.ended.is_set():
            steps = self.newest()["steps"]
            if steps and not steps[-1]["ended_at"]:
                time.sleep(fault.delay)
                return
            time.sleep(0.1)

    def cause(self, fault: Fault) -> None:
        cluster = self.cluster
        if fault.kind in ("fill", "fragment"):
            with self.locks["data"]:
                self.fill_database() if fault.kind == "fill" else self.fragment()
        elif fault.kind == "kill_monitor":
            with self.locks["monitor"]:
                self.await_step(fault)
                self.monitor.process.kill()
                self.monitor.process.wait()
                time.sleep(fault.length / 2)
                self.start()
        elif fault.kind == "slow_disk":
            with self.fault_of(fault):
                cluster.disk(fault.member).slow_down(0.3)
                time.sleep(fault.length)
                cluster.disk(fault.member).recover()
        elif fault.kind == "freeze":
            with self.fault_of(fault):
                cluster.programs[fault.member].signal(signal.SIGSTOP)
                time.sleep(fault.length)
                cluster.programs[fault.member].signal(signal.SIGCONT)
        else:
            with self.fault_of(fault):
                process = cluster.programs[fault.member].process
                process.send_signal(signal.SIGKILL if fault.kind == "kill" else signal.SIGTERM)
                process.wait()
                time.sleep(fault.length if fault.kind == "kill" else 0)
                cluster.start(fault.member)

    def fill_database(self) -> None:
        for key in range(60):
            if "space exceeded" in self.write(f"big/{key % 3}", MIB):
                return

    def fragment(self) -> None:
        for key in range(10):
            self.write(f"deleted/{key}", MIB)
        with contextlib.suppress(OSError, ValueError):
            self.cluster.ctl("del", "--prefix", "deleted/")
            status = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))
            self.cluster.ctl("compaction", str(status[0]["Status"]["header"]["revision"]))

    def unexplained(self) -> List[str]:
        """What failed although no fault explains it."""
        def explains(span: Span, failure: Failure) -> bool:
            if failure.what == f"{span.member} does not answer":
                return span.begin <= failure.end and failure.begin <= span.end
            is_other = failure.what.endswith("does not answer")
            return not is_other and span.begin <= failure.end and failure.begin <= span.end + ELECTION
        return [f"{failure.what} from {failure.begin - self.began:.0f} s to {failure.end - self.began:.0f} s"
                for failure in self.failures if not any(explains(span, failure) for span in self.spans)]

    def test_repairs_cost_no_voter(self) -> None:
        members = self.cluster.ctl("member", "list")
        self.start()
        self.wait_until_healthy()
        self.began = time.monotonic()
        watchers = [self.pool.submit(self.watch, member) for member in self.cluster.names] + [self.pool.submit(self.write_all_the_time)]
        self.cause_faults()
        self.wait("the last recovery", self.is_recovered, CRASH_LOOP + 120)
        self.ended.set()
        for watcher in watchers:
            watcher.result()
        print(self.history(), file=sys.stderr)
        self.assertEqual(self.unexplained(), [])
        self.assertEqual(self.cluster.ctl("member", "list"), members)
        self.check_data()
        self.assertIn("done", {each["state"] for each in self.repairs()["repairs"]}, "nothing was repaired, which proves nothing")

    def cause_faults(self) -> None:
        faults = random_faults(self.cluster.names)
        print(f"\nseed {SEED}: {dict(collections.Counter(fault.kind for fault in faults))}", file=sys.stderr)
        causes: List[Future] = []
        for fault in faults:
            while time.monotonic() < self.began + fault.at:
                time.sleep(0.1)
            causes.append(self.pool.submit(self.cause, fault))
            self.end_pauses()
            self.assertEqual(self.unexplained(), [], self.history())
            for cause in causes:
                if cause.done():
                    cause.result()
        for cause in causes:
            cause.result()

    def end_pauses(self) -> None:
        """Otherwise the pauses after failures would leave few repairs to test."""
        with self.locks["monitor"]:
            self.command("repair", "resume", "--reason=test")

    def is_recovered(self) -> bool:
        self.end_pauses()
        return (not self.cluster.ctl("alarm", "list").strip() and "revision" in self.write("last", 10)
                and self.newest()["state"] != "running" and self.is_healthy())

    def check_data(self) -> None:
        hashes = [json.loads(self.cluster.ctl(f"--endpoints={self.cluster.url(name)}", "endpoint", "hashkv", "-w", "json"))[0]["HashKV"]
                  for name in self.cluster.names]
        self.assertEqual(len({(each["hash"], each["compact_revision"]) for each in hashes}), 1, hashes)
        kept = set(self.cluster.ctl("get", "--prefix", "small/", "--keys-only").split())
        self.assertEqual(self.acknowledged - kept, set(), "acknowledged writes are lost")

    def history(self) -> str:
        repairs = collections.Counter((each["kind"], each["state"]) for each in self.repairs()["repairs"])
        spans = "\n".join(f"{span.begin - self.began:6.0f} s to {span.end - self.began:4.0f} s: {span.kind} {span.member}"
                          for span in self.spans)
        counts = ", ".join(f"{count} {kind} {state}" for (kind, state), count in sorted(repairs.items()))
        return (f"seed {SEED}; a member or a write failed {len(self.failures)} times; {len(self.acknowledged)} writes; "
                f"{self.full_seconds} s with a full database; repairs: {counts}\n{spans}")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
