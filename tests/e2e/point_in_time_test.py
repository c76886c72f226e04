#!/usr/bin/env python3
"""point_in_time_test.py ETCD_MONITOR [--nightly] [TEST...]: `backup extract` against real etcd. Set SEED to repeat one sequence of writes."""

import base64
import http.client
import json
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Dict, List, NamedTuple, Optional, Sequence, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, etcds, wait_for  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))
NIGHTLY = sys.argv[1:2] == ["--nightly"] and bool(sys.argv.pop(1))
FAST_START = ["--heartbeat-interval=30", "--election-timeout=300"]


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


def prefix_range(prefix: bytes) -> Dict[str, str]:
    return {"key": encoded(prefix), "range_end": encoded(prefix[:-1] + bytes([prefix[-1] + 1]))}


class State(NamedTuple):
    revision: int
    keys: List[Dict[str, str]]  # with their values, revisions, versions and leases
    hash: Optional[int] = None  # after a compaction of the revision before


class Gateway:
    """etcd's JSON API."""

    def __init__(self, port: int):
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)

    def call(self, path: str, tolerated: str = "", **request: Any) -> Dict[str, Any]:
        self.connection.request("POST", f"/v3/{path}", json.dumps(request))
        response = self.connection.getresponse()
        text = response.read().decode()
        if response.status != 200 and not (tolerated and tolerated in text):
            raise OSError(f"{path}: {text}")
        return json.loads(text)

    def put(self, key: str, value: str = "v") -> int:
        return int(self.call("kv/put", key=encoded(key.encode()), value=encoded(value.encode()))["header"]["revision"])

    def state(self) -> State:
        answer = self.call("kv/range", key="AA==", range_end="AA==")
        return State(int(answer["header"]["revision"]), answer.get("kvs", []))


class ChangeLogCase(MonitorCase):
    program = MONITOR
    maxDiff = 2000

    def setUp(self) -> None:
        super().setUp()
        self.changes = self.folder / "backups/prod/changes"

    def start(self, members: int = 1, keys: Sequence[str] = (), **backup: Any) -> None:
        self.start_cluster(members, flags=FAST_START if members == 1 else [])
        self.etcd = Gateway(self.cluster.ports["m1"])
        for key in ("first", *keys):
            self.etcd.put(key)
        self.configure(backup={"directory": str(self.folder / "backups"), "changes": {"interval": "1s"},
                               "verify": {"etcd_dir": [os.path.dirname(self.version.etcd)]}, **backup})
        self.start_monitor()
        self.await_restorable()

    def backup(self, *arguments: str, code: int = 0) -> str:
        done = subprocess.run([MONITOR, "backup", *arguments, f"--config={self.config}"], capture_output=True, text=True, timeout=120, cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr if code else done.stdout

    def segments(self) -> List[Tuple[int, int, Path]]:
        return sorted((int(path.name.split("-")[1][1:]), int(path.name.split("-")[2][1:]), path) for path in self.changes.glob("*.log.gz"))

    def await_stored(self, revision: int) -> None:
        wait_for(lambda: any(last >= revision for _, last, _ in self.segments()), 90, f"a segment with revision {revision}")

    def await_restorable(self) -> None:
        def is_restorable() -> bool:
            revision = self.etcd.put("probe")
            self.await_stored(revision)
            file = self.folder / f"probe-{revision}.db"
            return subprocess.run([MONITOR, "backup", "extract", f"--config={self.config}", f"--rev={revision}", f"--file={file}"],
                                  capture_output=True).returncode == 0
        wait_for(is_restorable, 90, "a backup that the change log continues")

    def tool(self, *arguments: str) -> str:
        etcdutl = Path(self.version.etcd).with_name("etcdutl")
        done = subprocess.run([str(etcdutl) if etcdutl.exists() else self.version.etcdctl, *arguments], capture_output=True, text=True,
                              env={"ETCDCTL_API": "3"})
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def assert_restores(self, expected: State, flag: str = "") -> None:
        """The file passes etcdutl's checks, and a member that starts with it has the state, also after its own maintenance."""
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        file = str(folder / "extracted.db")
        result = json.loads(self.backup("extract", flag or f"--rev={expected.revision}", f"--file={file}", "-o", "json"))
        self.assertEqual((result["revision"], result["keys"]), (expected.revision, len(expected.keys)))
        self.assertEqual(json.loads(self.tool("snapshot", "status", file, "-w", "json"))["revision"], expected.revision)
        self.tool("snapshot", "restore", file, f"--data-dir={folder}/m1", "--name=m1", "--initial-cluster=m1=http://127.0.0.1:2380",
                  "--initial-advertise-peer-urls=http://127.0.0.1:2380")
        with etcds.Cluster(self.version, folder, 1, flags=FAST_START) as restored:
            member = Gateway(restored.ports["m1"])
            # A lease may expire before the first read.
            self.assertEqual(member.call("kv/range", key="AA==", range_end="AA==", revision=expected.revision).get("kvs", []), expected.keys)
            if expected.hash is not None:
                self.assertEqual(self.hash_of(restored, expected.revision), expected.hash)
            for lease in {key["lease"] for key in expected.keys if "lease" in key}:
                member.call("lease/revoke", "lease not found", ID=lease)
            lasting = [key for key in expected.keys if "lease" not in key]
            self.assertEqual(member.state().keys, lasting, "a key whose lease has no record would never expire")
            member.put("~", "x" * 20_000)
            revision = member.call("kv/deleterange", key=encoded(b"~"))["header"]["revision"]
            member.call("kv/compaction", revision=revision, physical=True)
            member.call("maintenance/defragment")
            restored.kill("m1")
            restored.start("m1")
            restored.await_healthy("m1")
            self.assertEqual(Gateway(restored.ports["m1"]).state().keys, lasting)

    @staticmethod
    def hash_of(cluster: etcds.Cluster, revision: int) -> int:
        answer = json.loads(cluster.ctl("endpoint", "hashkv", f"--rev={revision}", "-w", "json"))
        return answer[0]["HashKV"]["hash"]


class RandomWrites(ChangeLogCase):
    seed: int

    def key(self) -> bytes:
        return b"/%d/%d/%d" % (self.random.randrange(4), self.random.randrange(5), self.random.randrange(12)) + self.random.choice([b"", b"\0\xff"])

    def put_of(self, key: bytes) -> Dict[str, str]:
        size = self.random.choice([0, 10, 100, 300, 2100, 9000] * 30 + [300_000])
        lease = self.random.choice(self.leases) if self.leases and self.random.random() < 0.3 else "0"
        return {"key": encoded(key), "value": encoded(self.random.randbytes(size)), "lease": lease}

    def write(self) -> None:
        kind = self.random.choices(["put", "delete", "range", "txn", "grant", "revoke"], [50, 8, 2, 15, 4, 1])[0]
        if kind == "put":
            self.etcd.call("kv/put", "lease not found", **self.put_of(self.key()))
        elif kind == "delete":
            self.etcd.call("kv/deleterange", key=encoded(self.key()))
        elif kind == "range":
            self.etcd.call("kv/deleterange", **prefix_range(self.key()[:self.random.choice([3, 5, 5])]))
        elif kind == "txn":
            deleted = self.key()[:5]
            keys = [key for key in dict.fromkeys(self.key() for _ in range(self.random.choice([2, 5, 40]))) if not key.startswith(deleted)]
            operations = [{"request_put": self.put_of(key)} for key in keys]
            if self.random.random() < 0.3:
                operations.insert(self.random.randint(0, len(keys)), {"request_delete_range": prefix_range(deleted)})
            self.etcd.call("kv/txn", "lease not found", success=operations)
        elif kind == "grant":
            self.leases = [*self.leases[-3:], self.etcd.call("lease/grant", TTL=self.random.choice([1, 2, 600]))["ID"]]
        elif self.leases:
            self.etcd.call("lease/revoke", "lease not found", ID=self.leases.pop(0))

    def kill_capture(self) -> None:
        def capture() -> Optional[int]:
            children = [pid for task in Path(f"/proc/{self.monitor.pid}/task").iterdir() for pid in (task / "children").read_text().split()]
            return next((int(pid) for pid in children if b"capture" in Path(f"/proc/{pid}/cmdline").read_bytes()), None)
        wait_for(capture, 60, "the capture")
        os.kill(capture(), signal.SIGKILL)
        if self.random.random() < 0.5:
            self.monitor.process.kill()
            self.monitor.stop()
            self.start_monitor()

    def state_with_hash(self) -> State:
        """A compaction of revisions that are not stored yet could end the chain."""
        self.etcd.put("checkpoint")
        self.write()
        state = self.etcd.state()
        self.await_stored(state.revision)
        self.etcd.call("kv/compaction", revision=state.revision - 1, physical=True)
        return state._replace(hash=self.hash_of(self.cluster, state.revision))

    def test_the_extracted_file_has_the_keys_revisions_and_hash_of_the_source(self) -> None:
        self.random, self.leases = random.Random(self.seed), []
        self.start(3 if NIGHTLY else 1)
        states = []
        for number in range(5 if NIGHTLY else 1):
            events = ["write"] * 300 + ["kill", "look"] + ["backup"] * (number % 2 == 0)
            self.random.shuffle(events)
            for event in events:
                if event == "write":
                    self.write()
                elif event == "kill":
                    self.kill_capture()
                elif event == "backup":
                    self.backup("now", "--no-verify")
                else:
                    states.append(self.etcd.state())
            states.append(self.state_with_hash())
        self.monitor.stop()
        proof = json.loads(self.backup("verify", "-o", "json"))["verification"]["changes"]
        self.assertEqual(proof["state"], "proven", proof)
        for state in states:
            with self.subTest(revision=state.revision):
                self.assert_restores(state)


class Commands(ChangeLogCase):
    def write_segment(self, *keys: str) -> int:
        revision = max(self.etcd.put(key) for key in keys)
        self.await_stored(revision)
        return revision

    def test_a_time_before_an_accident_and_a_damaged_log(self) -> None:
        # Keys that are deleted right after they were written would count as a queue.
        orders = [f"/orders/{number}" for number in range(50)]
        # A backup after the deletion would replace the segment that is damaged below.
        self.start(keys=orders, compression="gzip", on_deletion={"enabled": False}, changes={"enabled": True, "interval": "1s"})
        intact = self.write_segment(*orders)
        before, at = self.etcd.state(), datetime.now(timezone.utc).isoformat()
        time.sleep(0.05)
        self.etcd.call("kv/deleterange", **prefix_range(b"/orders/"))
        self.write_segment("later")
        last = self.write_segment("last")
        self.monitor.stop()
        self.assert_restores(before, f"--at={at}")

        plan = self.backup("restore-plan")
        self.assertRegex(plan, rf"(?s)a mass deletion: 50 of 5\d keys.*just before that deletion:\n .* --rev={intact}\n.* --rev={last}\n")
        self.assertRegex(self.backup("restore-plan", f"--rev={last}"), rf"For the state before it, use \S+\.db --rev={intact}\.")
        self.assertNotIn("Users, roles", self.backup("extract", f"--rev={last}"), "the cluster has none")
        self.assertRegex(plan.splitlines()[0], r"leaves out \d+ newer revisions")
        self.assertRegex(self.backup("restore-plan", "--at=latest", code=1), rf"(?s) --rev={intact}\n.* --rev={last}\n")
        self.assertIn("exists", self.backup("extract", f"--rev={last}", code=1))
        self.assertIn(f"For that state, use --rev={last}", self.backup("extract", "--at=0s", code=1))
        for flags in ([], ["--at=soon"], ["--at=2200-01-01"], ["--at=1m", "--rev=2"], ["--rev=0"], ["./file.db", "--rev=2"]):
            self.backup("extract", *flags, code=2)

        self.assertIn(": proven", self.backup("now"))
        first, _, segment = next(each for each in self.segments() if each[0] == intact + 1)
        files, content = sorted(self.folder.iterdir()), segment.read_bytes()
        for name, replacement, expected in [("damaged", content[:-9], f"{segment.name}: damaged"), ("missing", None, f"revisions {first} to "),
                                            ("foreign", self.segments()[0][2].read_bytes(), f"{segment.name}: it has the revisions")]:
            with self.subTest(name):
                segment.unlink(missing_ok=True)
                if replacement:
                    segment.write_bytes(replacement)
                for command in ("extract", "restore-plan"):
                    error = self.backup(command, f"--rev={last - 1}", code=1)
                    self.assertIn(expected, error)
                    self.assertRegex(error, rf"Usable times: \S+ to \S+ \(revisions \d+ to {intact}\)")
                self.assertEqual(sorted(self.folder.iterdir()), files)
        self.assertRegex(self.backup("verify", code=1), rf"restored\n.*\n  change log, revisions \d+ to {last}: failed: .*{segment.name}")


class OneVerdict(ChangeLogCase):
    def moment(self) -> str:
        time.sleep(0.1)
        at = datetime.now(timezone.utc).isoformat()
        time.sleep(0.1)
        return at

    def test_the_latest_changes_are_stored_on_request(self) -> None:
        self.start()
        self.monitor.stop()
        self.config.write_text(self.config.read_text().replace('"1s"', '"1h"'))
        self.start_monitor()
        for command in (["extract", "--at=latest", "--file=latest.db", "-o", "json"], ["restore-plan", "--at=latest", "-o", "json"]):
            def has_newest() -> bool:
                (self.folder / "latest.db").unlink(missing_ok=True)
                revision = self.etcd.put("newest")
                result = json.loads(self.backup(*command))
                return (result if command[0] == "extract" else result["backup"])["revision"] == revision
            wait_for(has_newest, 30, "the revision that was just written")
        self.backup("fetch", "--file=fetched.db")
        self.assertTrue((self.folder / "fetched.db").exists())

    def test_every_command_gives_the_same_verdict(self) -> None:
        self.start()
        self.await_stored(self.etcd.put("k", "old"))
        revision = self.etcd.put("k", "good")
        covered = self.moment()
        self.await_stored(self.etcd.put("k", "later"))
        self.monitor.stop()
        self.etcd.put("k", "missed")
        late = self.moment()
        last = self.etcd.put("k", "missed too")
        time.sleep(1.2)
        self.start_monitor()
        self.await_stored(last)
        self.monitor.stop()
        self.backup("now")
        segment = next(path for first, end, path in self.segments() if first <= revision <= end)
        record = max((self.folder / "backups/prod").glob("*.json"), key=lambda path: json.loads(path.read_text())["revision"])
        originals = {path: path.read_bytes() for path in (segment, record)}
        # The file, its new content, the time, what every command says, and the exit codes of extract, restore-plan and `ctl get`.
        table = {
            "covered": (segment, originals[segment], covered, "", (0, 0, 0)),
            "damaged": (segment, originals[segment][:-9], covered, f"{segment.name}: damaged", (1, 1, 1)),
            "missing": (segment, None, covered, "are missing", (1, 1, 1)),
            "foreign": (segment, self.segments()[0][2].read_bytes(), covered, f"{segment.name}: it has the revisions", (1, 1, 1)),
            "late": (segment, originals[segment], late, "were captured late", (0, 1, 0)),
            "unproven": (record, originals[record].replace(b'"proven"', b'"failed"'), covered, "The data may be wrong", (0, 1, 0)),
        }
        commands = (["backup", "extract", "--file=then.db"], ["backup", "restore-plan"], ["ctl", "get", "k"])
        for name, (path, content, at, text, codes) in table.items():
            path.unlink()
            if content:
                path.write_bytes(content)
            for command, code in zip(commands, codes):
                with self.subTest(name, command=command[1]):
                    (self.folder / "then.db").unlink(missing_ok=True)
                    done = subprocess.run([MONITOR, *command, f"--at={at}", f"--config={self.config}"], capture_output=True, text=True, cwd=self.folder)
                    self.assertEqual(done.returncode, code, done.stdout + done.stderr)
                    self.assertIn(text, done.stdout + done.stderr)
            with self.subTest(name, command="list"):
                self.assertIn({"missing": "GAP", "unproven": "PROOF FAILED"}.get(name, "covered"), self.backup("list"))
                if name == "late":
                    self.assertTrue(json.loads(self.backup("list", "-w=json"))["changes"]["late"])
            path.write_bytes(originals[path])


def load_tests(loader: unittest.TestLoader, _: Any, __: Any) -> unittest.TestSuite:
    suite = unittest.TestSuite()
    versions = etcds.versions()
    for number, version in enumerate(versions):
        seeds = [random.randrange(10**6) for _ in range(2)] if NIGHTLY else [number]
        for seed in [int(os.environ["SEED"])] if "SEED" in os.environ else seeds:
            name = f"RandomWritesEtcd{version.minor.replace('.', '_')}Seed{seed}"
            suite.addTests(loader.loadTestsFromTestCase(type(name, (RandomWrites,), {"version": version, "seed": seed})))
    if not NIGHTLY:
        for case in (Commands, OneVerdict):
            suite.addTests(loader.loadTestsFromTestCase(type(case.__name__, (case,), {"version": versions[-1]})))
    return suite


if __name__ == "__main__":
    unittest.main(warnings="ignore")
