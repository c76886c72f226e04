#!/usr/bin/env python3
"""after_restore_test.py ETCD_MONITOR [TEST...]: what the commands find after a restore, in a gap and on a new machine, and what typed times mean."""

import json
import os
import random
import re
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from typing import Any, Dict, List

from ctl_past_test import CONFIG, MONITOR, PastCase, now
from harness import etcds, free_port
from harness.s3_service import REGION, S3Service

TIME = r"\d{4}-\d\d-\d\dT[\d:.]+Z"


class OwnCluster(PastCase):
    """Each test has a member of its own, since it replaces the data."""

    @classmethod
    def setUpClass(cls) -> None:
        pass

    def setUp(self) -> None:
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        self.cluster = self.enterContext(etcds.Cluster(self.version, self.top, members=1, flags=["--heartbeat-interval=20", "--election-timeout=200"]))
        super().setUp()

    def run_program(self, *words: str, code: int = 0) -> str:
        done = subprocess.run([MONITOR, *words], env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, cwd=self.folder)
        self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        return done.stderr + done.stdout

    def covered(self) -> List[Dict[str, Any]]:
        return self.monitor.api.json("/api/v1/backups")["changes"]["covered"]

    def status(self) -> str:
        return subprocess.run([MONITOR, "status", CONFIG], env=self.environment, cwd=self.folder, capture_output=True, text=True).stdout

    def await_status(self, text: str) -> None:
        self.wait(f"`status` to say: {text}", lambda: text in " ".join(self.status().split()))

    def restore(self, file: str, token: str) -> None:
        """Returns when the change log covers the restored cluster."""
        stretches = len({each["backup"] for each in self.covered()})
        self.replace_data(file, token)
        self.wait("a backup of the restored cluster", lambda: len({each["backup"] for each in self.covered()}) > stretches)

    def replace_data(self, file: str, token: str) -> None:
        """As another program restores a snapshot."""
        argv = self.cluster.programs["m1"].argv
        peer = argv[argv.index("--initial-advertise-peer-urls") + 1]
        self.cluster.kill("m1")
        shutil.rmtree(self.top / "m1")
        tool = Path(self.version.etcd).with_name("etcdutl")
        subprocess.run([tool if tool.exists() else self.version.etcdctl, "snapshot", "restore", self.folder / file, f"--data-dir={self.top}/m1", "--name=m1",
                        f"--initial-cluster=m1={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster-token={token}"],
                       check=True, capture_output=True, env={"ETCDCTL_API": "3"})
        self.cluster.start("m1")
        self.cluster.await_healthy("m1")


class Restored(OwnCluster):
    def test_the_history_before_a_restore_is_searched(self) -> None:
        self.put({"/app/config": "first", "/app/gone": "first"})
        self.start_capture()
        self.save("nightly.db")
        orders = {f"/orders/{number}": "paid" for number in range(20)}
        self.put({"/app/config": "second", "/drafts/1": "text", **orders})
        last = self.delete("/drafts/1")
        self.wait("the monitor to see that", lambda: self.monitor.api.json("/api/v1/cluster/members")["members"][0]["revision"] == last)
        self.moment()
        self.restore("nightly.db", "another")
        self.assertNotIn("backup failed", (self.folder / "monitor.log").read_text())
        self.put({"/app/config": "third"})
        self.moment()

        with self.subTest("status and the latest state name the newer data"):
            self.await_status("newer data, up to revision")
            self.assertNotIn("lost", self.status())
            at = re.findall(rf"restore-plan .*(--at={TIME})", self.status())[0]
            self.assertIn(f"revision {last} ", self.run_program("backup", "extract", CONFIG, at, "--file=by-time.db"))
            for words in (["extract", "--file=latest.db"], ["restore-plan", "--scripts=restore"]):
                text = self.run_program("backup", *words, "--at=latest", CONFIG)
                [command] = re.findall(rf"newer data is still stored.*\n(  etcd-monitor .*--rev={last})\n", text)
                self.assertIn(f"revision {last} ", self.type_commands(command)[0])

        with self.subTest("history"):
            versions = self.run_ctl("history", "/app/config", CONFIG)
            self.assertRegex(versions.stdout, r'(?s)^In the history before a restore.*"second"  at .*In the present history.*"third"')
            self.assertEqual(self.type_commands(versions.stderr), ["/app/config\nsecond\n", "/app/config\nfirst\n"])
            rows = self.bursts("/app/config", CONFIG)
            self.assertEqual(["history" in row for row in rows], [True, True, False, False])
            self.assertEqual(rows[1]["revision"], rows[3]["revision"], "the revision has two meanings")
            self.assertEqual([row["created"] for row in self.bursts("/orders", CONFIG)], [20])

        with self.subTest("history offers what the restore removed"):
            removed = self.ctl("history", "/orders/", CONFIG, says="The restore removed 20 keys")
            self.assertNotIn("revert", removed)
            self.assertEqual(self.type_commands(self.bursts("/orders/", CONFIG)[0]["undelete_command"].join(["  ", " --dry-run"]))[0].count('"/orders/'), 20)
            self.assertNotIn("restore removed", self.ctl("history", "/drafts/", CONFIG) + self.ctl("history", "/app/", CONFIG))
            [command] = re.findall(r"brings it back:\n(.*)", self.run_ctl("history", "/orders/1", CONFIG).stderr)
            self.assertIn("Restored 1 key", self.type_commands(command + " --yes")[0])
            self.assertEqual(self.contents()["/orders/1"], "paid")

        with self.subTest("undelete"):
            self.ctl("deletions", CONFIG, says="To search it, add --history=")
            self.ctl("undelete", "/orders/", CONFIG, code=1, says="from before a restore")
            self.ctl("undelete", "/orders/", CONFIG, "--yes", says="Restored 19 keys")
            self.ctl("undelete", "/drafts/", CONFIG, "--yes", says="Source: the last values in the history before a restore")
            self.assertEqual(self.contents(), {"/app/config": "third", "/app/gone": "first", "/drafts/1": "text", **orders})

        with self.subTest("revert"):
            history = f"--history={rows[1]['history']}"
            self.ctl("revert", "/app/config", f"--to=r{rows[1]['revision']}", history, CONFIG, "--yes", says="Reverted 1 key")
            self.assertEqual(self.contents()["/app/config"], "second")
            self.ctl("get", "/app/config", f"--at=r{last + 1}", history, CONFIG, code=1, says="is not stored in the history before a restore")
            self.ctl("get", "/app/config", "--at=r2", "--history=0s", CONFIG, code=1, says=history)
            self.ctl("get", "/app/config", history, CONFIG, code=128, says="needs --at")

    def test_a_restore_while_the_monitor_is_down_and_a_second_one(self) -> None:
        self.put({"/app/config": "first"})
        self.save("older.db")
        self.put({"/app/config": "second"})
        self.save("newer.db")
        self.replace_data("newer.db", "kept")
        self.start_capture()
        last = self.put({f"/orders/{number}": "paid" for number in range(5)})
        self.moment()
        self.monitor.stop()
        self.replace_data("newer.db", "kept")
        self.put({f"/sessions/{number}": "new" for number in range(20)})
        self.start_capture()
        self.await_status(f"the newer data, up to revision {last}.")
        self.assertIn("DataRolledBack", json.dumps(self.monitor.api.json("/api/v1/alerts")))
        self.wait("a backup of the restored cluster", lambda: len(self.covered()) > 1)
        self.replace_data("older.db", "kept")
        self.await_status("restored more than once")
        self.assertNotIn("newer data", self.status())

    def test_users_come_from_the_backup_before_the_time(self) -> None:
        self.start_capture()
        self.put({"/billing/1": "paid"})
        good = self.moment()
        self.cluster.ctl("user", "add", "intruder:secret")
        self.run_program("backup", "now", CONFIG)
        first = min(path.stem for path in self.folder.glob("backups/prod/*.json"))
        self.assertEqual(json.loads(self.run_program("backup", "extract", CONFIG, f"--at={good}", "-o", "json").partition("\n")[2])["backup"], first)


class Gap(OwnCluster):
    def test_a_restore_names_the_changes_that_a_stalled_log_lacks(self) -> None:
        service = S3Service()
        self.addCleanup(service.server.server_close)
        self.addCleanup(service.server.shutdown)
        stored = self.put({"/app/config": "first"})
        self.start_capture(s3={"bucket": "backups", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"})
        self.wait("the first segment", self.covered)
        service.refuse = lambda method, key: (403, "QuotaExceeded", "The bucket is full.") if method == "PUT" else None
        last = self.put({f"/orders/{number}": "paid" for number in range(5)})
        self.wait("the capture", lambda: self.monitor.api.json("/api/v1/backups")["changes"]["revision"] == last)
        self.cluster.kill("m1")
        self.await_status(f"the change log has stalled after revision {stored}")
        left_out = f"leaves out the changes up to revision {last}"
        plan = self.run_program("backup", "restore-plan", CONFIG, "--at=latest", "--scripts=restore")
        self.assertRegex(plan, rf"Restore prod .*{left_out}(?s:.*)The bucket is full")
        self.assertIn(left_out, (self.folder / "restore/restore.sh").read_text())
        self.assertIn("The bucket is full", self.run_program("backup", "restore-plan", CONFIG, f"--rev={last}", code=1))
        settings = json.loads((self.folder / "monitor.yaml").read_text())
        (self.folder / "elsewhere.yaml").write_text(json.dumps(settings | {"storage": {"directory": str(self.folder / "of another machine")}}))
        self.assertIn(left_out, self.run_program("backup", "extract", "--config=elsewhere.yaml", "--at=latest", "--file=elsewhere.db"))
        self.monitor.stop()
        self.assertIn(left_out, self.run_program("backup", "extract", CONFIG, "--at=latest", "--file=stopped.db"))
        service.refuse = lambda method, key: None
        self.start_capture(**settings["backup"])
        self.wait("the waiting changes", lambda: self.monitor.api.json("/api/v1/backups")["changes"]["stored_revision"] == last)
        plan = self.run_program("backup", "restore-plan", CONFIG, "--at=latest")
        self.assertIn(f"Restore prod to revision {last} ", plan)
        self.assertNotIn("stalled", plan)

    def test_revert_does_not_wait_for_a_monitor_that_has_stopped(self) -> None:
        self.put({"/app/config": "good"})
        self.start_capture()
        self.moment()
        self.wait("an idle log in `backup list`", lambda: json.loads(self.run_program("backup", "list", CONFIG, "-o", "json"))["rpo_seconds"] == 0)
        self.monitor.stop()
        good = now()
        self.put({"/app/config": "broken"})
        done = self.run_ctl("revert", "/app/", f"--to={good}", "--yes", CONFIG)
        self.assertNotIn("Waiting", done.stderr)
        self.assertRegex(done.stderr, r"is the state before these changes.*\nError: .*\n$")

    def test_what_changed_in_a_gap_is_one_burst(self) -> None:
        self.put({f"/app/{number}": "first" for number in range(20)})
        self.start_capture()
        self.put({"/app/banner": "good work"})
        self.moment()
        before = self.contents()
        self.monitor.stop()
        self.put({f"/app/{number}": "broken" for number in range(10)} | {"/app/new": "1", "/app/10": "first"})
        self.delete("/app/19")
        self.compact()
        self.start_capture()
        self.wait("the backup after the gap", lambda: len(list(self.folder.glob("backups/prod/*.db"))) > 1)
        self.forget()
        self.ctl("history", "/app/", CONFIG, says="the result of a gap")
        burst = self.bursts("/app/", CONFIG)[0]
        self.assertEqual([burst[name] for name in ("gap", "overwritten", "deleted", "created")], [True, 10, 1, 1])
        self.undo(burst)
        self.assertEqual(self.contents(), before)


class TypedTimes(OwnCluster):
    def test_a_period_includes_its_last_second_and_names_a_cut_burst(self) -> None:
        keys = [f"/routes/{number:02}" for number in range(12)]
        self.put(dict.fromkeys(keys, "good"))
        self.start_capture()
        time.sleep(1.1 - time.time() % 1)
        times = []
        for key in keys:
            times.append(now())
            self.put({key: "wrong"})
            time.sleep(0.1)
        end = now()[11:19]
        self.moment()
        period = ["revert", "/routes/", f"--from={times[0][11:19]}", CONFIG]
        cut = self.ctl(*period, f"--to={times[6]}", "--dry-run", says="--to cuts through a burst")
        self.assertIn("Will change 6 keys", cut)
        self.ctl(*period, re.findall(r"use (--to=r\d+)\.", cut)[0], "--dry-run", says="Will change 12 keys")
        self.ctl("revert", "/routes/", f"--to={times[6]}", CONFIG, "--dry-run", says="--to cuts through a burst")
        self.assertIn("Will change 12 keys", self.ctl("revert", "/routes/", f"--to={times[0][11:19]}", CONFIG, "--dry-run"), "alone, --to is a point")
        self.assertIn('"wrong"', self.ctl("history", keys[-1], f"--to={end}", CONFIG))
        self.ctl(*period, f"--to={end}", "--yes", says="Reverted 12 keys")
        self.assertEqual(self.contents(), dict.fromkeys(keys, "good"))

    def test_every_printed_time_selects_its_revision(self) -> None:
        """Concurrent writers make revisions arrive together, and the crash closes a segment in the millisecond of its last change."""
        choice = random.Random(int(os.environ.get("SEED", 1)))
        self.start_capture()
        writers = [threading.Thread(target=lambda keys: [self.put({key: "v"}) for key in keys], args=([f"/k/{choice.randrange(3)}" for _ in range(4)],))
                   for _ in range(5)]
        for step in (threading.Thread.start, threading.Thread.join):
            for writer in writers:
                step(writer)
        last = self.delete("/k/0")
        self.wait("the capture", lambda: self.monitor.api.json("/api/v1/backups")["changes"]["revision"] == last)
        self.monitor.stop()
        printed = [(row["time"], row["revision"]) for key in range(3) for row in self.bursts(f"/k/{key}", CONFIG)]
        printed += [(row["time"], row["first_revision"]) for row in self.bursts("/k/", CONFIG) if row["time"]]
        printed += [(row["time"], row["first_revision"] - 1) for row in self.listed("/k/")]
        logs = self.run_program("backup", "list", CONFIG) + self.run_ctl("history", "/k/0", CONFIG).stderr
        logs += self.run_program("backup", "extract", CONFIG, "--at=2020-01-01", code=1)
        spans = re.findall(rf"({TIME}) to ({TIME}),? \(?revisions (\d+) to (\d+)", logs)
        self.assertEqual(len(spans), 3, logs)
        for begin, end, first, final in spans:
            printed += [(begin, int(first)), (end, int(final))]
        self.assertGreater(len(set(printed)), 20)
        self.cluster.kill("m1")
        for at, revision in sorted(set(printed)):
            self.ctl("get", "/k/", "--prefix", f"--at={at}", CONFIG, says=f"Source: revision {revision},")


class NewMachine(OwnCluster):
    def test_commands_find_the_clusters_of_a_location(self) -> None:
        service = S3Service()
        self.addCleanup(service.server.server_close)
        self.addCleanup(service.server.shutdown)
        service.objects["etcd/logs/logs-1.txt"] = b"of another program"
        (self.folder / "backups/logs").mkdir(parents=True)
        revision = self.put({"/orders/1": "paid"})
        bucket = {"bucket": "backups", "prefix": "etcd/", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}
        # Only ours may be asked, not an etcd at the default address.
        place = ["--config=place.yaml", f"--endpoints={self.cluster.urls}"]
        for location in ({"directory": str(self.folder / "backups")}, {"s3": bucket}):
            with self.subTest(next(iter(location))):
                (self.folder / "place.yaml").write_text(json.dumps({"backup": {**location, "verify": {"enabled": False}}}))
                self.assertIn("default: 0 backups", self.run_program("backup", "list", *place))
                self.run_program("backup", "now", *place, "--cluster-name=prod")
                self.assertIn("Using prod, the only cluster", self.run_program("backup", "list", "--config=place.yaml"))
                self.assertIn("Restore prod from", self.run_program("backup", "restore-plan", *place, "--at=latest"))
                self.assertEqual(self.ctl("get", "/orders/1", f"--at=r{revision}", place[0], says="Using prod"), "/orders/1\npaid\n")
                self.run_program("backup", "now", *place, "--cluster-name=staging")
                self.assertRegex(self.run_program("backup", "list", *place), r"(?s)prod: 1 backup .*staging: 1 backup ")
                self.assertIn("--cluster; known clusters: prod, staging", self.run_program("backup", "restore-plan", *place, code=2))
                self.assertIn("known clusters: prod, staging", self.run_program("backup", "restore-plan", *place, "--cluster=prd", code=2))
                self.assertIn("Restore staging from", self.run_program("backup", "restore-plan", *place, "--cluster=staging"))
                self.assertIn("other clusters: prod, staging", self.run_program("backup", "restore-plan", *place, "--cluster-name=prd", code=1))
                self.ctl("get", "/orders/1", f"--at=r{revision}", place[0], "--cluster-name=staging", says="from staging-")
                self.run_program("backup", "now", *place, "--cluster=prod", code=2)

    def test_undelete_does_not_wait_for_a_bucket_that_it_does_not_need(self) -> None:
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        (self.folder / "monitor.yaml").write_text(json.dumps({"clusters": [{"name": "prod", "endpoints": [self.cluster.urls]}], "api": {"port": free_port()}, "backup": {"s3": {
            "bucket": "backups", "endpoint": f"http://127.0.0.1:{silent.getsockname()[1]}", "region": REGION, "access_key": "KEY", "secret_key": "secret"}}}))
        self.put({"/k": "v"})
        self.delete("/k")
        self.ctl("undelete", "/k", CONFIG, says="did not respond within 5")
        self.assertEqual(self.contents(), {"/k": "v"})


if __name__ == "__main__":
    unittest.main(warnings="ignore")
