#!/usr/bin/env python3
"""change_capture_test.py ETCD_MONITOR [TEST...]: the change log survives interruptions on real etcd, and reports each gap."""

import gzip
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import unittest
import urllib.request
from pathlib import Path
from typing import Any, Dict, List, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, MonitorCase, Program, bulk, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.processes import memory_mb  # noqa: E402
from harness.s3_service import REGION, S3Service  # noqa: E402

if {"SmallVolume", "SharedDisk"} & set(sys.argv) and not os.environ.get("HAS_OWN_MOUNTS"):
    os.execvpe("unshare", ["unshare", "--mount", sys.executable, "-B", *sys.argv], os.environ | {"HAS_OWN_MOUNTS": "yes"})
MONITOR = os.path.abspath(sys.argv.pop(1))
FAST_START = ["--heartbeat-interval=30", "--election-timeout=300"]


class CaptureCase(MonitorCase):
    program = MONITOR
    pause = 0.1

    def setUp(self) -> None:
        super().setUp()
        self.changes = self.folder / "backups/prod/changes"

    def start_cluster(self, **options: Any) -> None:
        super().start_cluster(**{"flags": FAST_START, **options})

    def configure(self, access: Dict[str, Any] = {}, **backup: Any) -> None:
        place = {} if "s3" in backup else {"directory": str(self.folder / "backups")}
        super().configure(access, monitoring={"metrics_interval": "1s"}, backup={
            **place, "scratch_directory": str(self.folder / "scratch"), "verify": {"enabled": False}, "changes": {"interval": "1s"}, **backup})

    def put(self, key: str, value: bytes = b"v") -> int:
        return json.loads(self.ctl("put", key, "-w=json", stdin=value))["header"]["revision"]

    def backup(self, *words: str, code: int = 0, **environment: str) -> str:
        """The standard output, and for a failure also the standard error."""
        done = subprocess.run([MONITOR, "backup", *words, f"--config={self.config}"], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env=os.environ | environment)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + (done.stderr if code else "")

    def log(self) -> Dict[str, Any]:
        return self.api("backups")["changes"]

    def alerts(self) -> List[Tuple[str, str]]:
        return [(each["rule"], each["state"]) for each in self.api("alerts")["alerts"]]

    def metric(self, name: str) -> float:
        page = Http("127.0.0.1", self.port).get("/metrics")[1].decode()
        return float((re.findall(rf'\netcdmon_cluster_change_log_{name}{{cluster="prod"}} (\S+)', page) or ["nan"])[0])

    def evidence(self) -> str:
        return f"{self.monitor_log()}\n{self.log()}"

    def await_covered(self, revision: int, gaps: int = 0) -> None:
        def is_covered() -> bool:
            log = self.log()
            return log["state"] == "capturing" and len(log["covered"]) - len(log["late"]) > gaps and log["covered"][-1]["last_revision"] >= revision
        self.wait(f"revision {revision} after {gaps} gaps", is_covered)
        self.assertEqual(len(self.log()["gaps"]), gaps, self.log())

    def capture_pid(self) -> int:
        children = Path(f"/proc/{self.monitor.pid}/task/{self.monitor.pid}/children").read_text().split()
        return next(int(pid) for pid in children if b"\0capture\0" in Path(f"/proc/{pid}/cmdline").read_bytes())

    def value_at(self, revision: int, key: str, **environment: str) -> str:
        file = self.folder / f"r{revision}.db"
        self.backup("extract", f"--rev={revision}", f"--file={file}", **environment)
        return self.value_in(file, key)

    def value_in(self, file: Path, key: str) -> str:
        return subprocess.run([MONITOR, "ctl", "get", key, f"--file={file}", "--print-value-only"], capture_output=True, text=True, check=True).stdout.strip()

    def segments(self) -> List[Path]:
        return sorted(self.changes.glob("*.log.gz"))

    def start_bucket(self, **backup: Any) -> S3Service:
        service = S3Service()
        self.addCleanup(service.server.server_close)
        self.addCleanup(service.server.shutdown)
        bucket = {"bucket": "backups", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}
        self.configure(s3=bucket, **backup)
        return service


class Restarts(CaptureCase):
    def test_each_interruption_is_bridged_or_reported(self) -> None:
        self.start_cluster()
        self.configure()
        first = self.put("first")
        self.start_monitor()
        self.await_covered(first)
        self.assertEqual((self.changes.stat().st_mode & 0o77, self.segments()[0].stat().st_mode & 0o77), (0, 0))
        self.wait("no lag", lambda: self.metric("lag_seconds") == 0 and self.metric("whole") == 1)
        time.sleep(2.5)
        self.assertEqual(len(self.segments()), 1, "an idle cluster")

        os.kill(self.capture_pid(), signal.SIGKILL)
        self.await_covered(self.put("after the kill"))
        # As during a failover, two captures store the same revisions.
        with Program([MONITOR, "backup", "capture", f"--config={self.config}"], self.folder / "second.log", read_stdout=True) as second:
            self.assertTrue(second.wait_line(lambda line: '"capturing"' in line, 0, self.patience))
            both = self.put("both")
            self.wait("the warning", lambda: self.put("both") and "another monitor stores changes" in self.monitor_log())
        self.await_covered(both)
        self.monitor.stop()
        rotated = self.put("secret", b"rotated")
        self.ctl("del", "secret")
        self.start_monitor()
        self.await_covered(rotated + 1)
        self.wait("the list of backups", lambda: self.api("backups")["backups"])
        self.assertEqual(len(self.api("backups")["backups"]), 1)

        self.monitor.stop()
        self.put("missed")
        compacted = self.put("missed")
        self.ctl("compaction", str(compacted))
        self.start_monitor()
        self.await_covered(compacted, gaps=1)
        self.assertRegex(self.backup("list"), rf"covered .* {first} to (?s:.*){rotated + 1};.*\n  GAP .*after a compaction.*\n  covered .* {compacted} to")
        self.wait("the metric and the event", lambda: self.metric("gaps") == 1 and "has a gap" in json.dumps(self.api("events?type=backup_made")))
        self.assertEqual(self.value_at(rotated, "secret"), "rotated")

        self.configure(on_deletion={"enabled": False})
        self.monitor.signal(signal.SIGHUP)
        self.wait("the end of the watch", lambda: b"\netcd_debugging_mvcc_watcher_total 0\n" in self.cluster.page("m1"))
        self.assertEqual((self.log()["state"], len(self.log()["covered"]) - len(self.log()["late"])), ("off", 2))


class Restored(CaptureCase):
    def test_the_same_id_and_revisions_are_another_history(self) -> None:
        self.start_cluster()
        self.configure()
        self.put("k", b"0")
        self.cluster.programs["m1"].stop()
        shutil.copytree(self.folder / "m1", self.folder / "copy")
        self.cluster.__enter__()
        self.start_monitor()
        self.await_covered(2)
        last = self.put("k", b"a")
        self.await_covered(last)
        self.monitor.stop()
        self.cluster.kill("m1")
        shutil.rmtree(self.folder / "m1")
        (self.folder / "copy").rename(self.folder / "m1")
        self.cluster.__enter__()
        self.assertEqual(self.put("k", b"b"), last)
        self.put("k", b"c")
        self.start_monitor()
        self.await_covered(last + 1, gaps=1)
        self.assertEqual(self.log()["gaps"][0]["why"], "the cluster was restored or replaced")
        self.assertEqual([self.value_at(revision, "k") for revision in (last, last + 1)], ["a", "c"])


class Members(CaptureCase):
    def test_it_moves_on_and_does_not_delay_a_shutdown(self) -> None:
        self.start_cluster(members=3, flags=["--election-timeout=5000"])
        leader = self.cluster.leader()
        self.configure()
        self.etcdctl[1] = f"--endpoints={self.cluster.url(leader)}"
        first = self.put("first")
        self.start_monitor()
        self.await_covered(first)
        watched = self.log()["member"]
        self.assertNotEqual(watched, leader)
        self.cluster.programs[watched].signal(signal.SIGTERM)
        # etcd would wait 15 s for an open watch: 5 s and two election timeouts.
        self.cluster.programs[watched].process.wait(12)
        self.await_covered(self.put("second"))
        self.assertNotIn(self.log()["member"], (leader, watched))

        self.monitor.stop()
        self.cluster.start(watched)
        self.cluster.await_healthy(watched)
        self.configure({"endpoints": [self.cluster.url(watched)]})
        self.start_monitor()
        self.await_covered(self.put("third"))
        self.wait("all members", lambda: self.api("cluster/status")["healthy"])
        self.monitor.stop()
        self.cluster.kill(watched)
        self.start_monitor()
        self.await_covered(self.put("the only configured endpoint is down"))


class Secured(CaptureCase):
    def test_encrypted_changes_in_a_bucket_are_continued(self) -> None:
        authority = Authority.create(self.folder)
        authority.issue(self.folder / "server")
        self.start_cluster(tls={"server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"},
                           flags=[*FAST_START, "--bcrypt-cost=4"])
        self.etcdctl.append(f"--cacert={authority.certificate}")
        for line in ("user add root:secret", "user grant-role root root", "role add monitor", "role grant-permission monitor read health",
                     "user add monitor:word", "user grant-role monitor monitor", "auth enable"):
            self.ctl(*line.split())
        self.etcdctl.append("--user=root:secret")
        key = self.folder / "age.key"
        subprocess.run(["age-keygen", "-o", key], check=True, stderr=subprocess.DEVNULL)
        service = self.start_bucket(
            access={"tls": {"ca_file": str(authority.certificate)}, "user": "monitor", "password": "word", "privileged": {"user": "root", "password": "secret"}},
            encryption={"enabled": True, "recipients": re.findall(r"age1\w+", key.read_text())}, changes={"interval": "1h"})
        self.start_monitor()
        self.wait("the backup of the empty cluster", lambda: self.log()["state"] == "capturing")
        self.await_covered(self.put("first"))
        before_stop = self.put("password", b"open-sesame")
        self.monitor.stop()
        self.put("password", b"changed")
        self.start_monitor()
        self.await_covered(before_stop)
        self.assertEqual(self.log()["covered"][0]["proof_detail"], "the changes are encrypted")
        for name in service.names():
            if "/changes/" in name:
                self.assertTrue(name.endswith(".log.gz.age") and service.objects[name].startswith(b"age-encryption.org/"), name)
        self.assertEqual(self.value_at(before_stop, "password", AGE_KEY_FILE=str(key)), "open-sesame")

        new_key = self.folder / "new.key"
        subprocess.run(["age-keygen", "-o", new_key], check=True, stderr=subprocess.DEVNULL)
        [recipient] = re.findall(r"age1\w+", new_key.read_text())
        self.config.write_text(re.sub(r"age1\w+", recipient, self.config.read_text()))
        self.monitor.signal(signal.SIGHUP)
        self.wait("a backup for the new key", lambda: self.api("backups")["backups"][0]["encryption"]["recipients"] == [recipient])
        self.assertEqual(self.value_at(self.put("password", b"newest"), "password", AGE_KEY_FILE=str(new_key)), "newest")
        self.assertEqual(len(self.api("backups")["backups"]), 2)


class Survivor(CaptureCase):
    def test_latest_takes_a_survivor_only_if_it_is_ahead_of_the_log(self) -> None:
        self.start_cluster(members=2, flags=[])
        self.configure()
        self.put("order", b"in the backup")
        self.start_monitor()
        self.await_covered(2)
        self.await_covered(self.put("order", b"in the log"))
        shutil.copytree(self.folder / "backups", self.folder / "stalled")
        self.await_covered(self.put("order", b"newest"))
        self.monitor.stop()
        self.cluster.kill("m2")
        for folder, is_survivor in (("backups", False), ("stalled", True)):
            self.configure(directory=str(self.folder / folder))
            scripts = self.folder / f"from-{folder}"
            plan = json.loads(self.backup("restore-plan", "--at=latest", f"--scripts={scripts}", "--initial-cluster=m1=http://127.0.0.1:2380", "-o", "json"))
            self.assertEqual([each["name"] == "m1" for each in plan["candidates"] if each["chosen"]], [is_survivor], plan["candidates"])
            self.assertEqual(self.value_in(next(scripts.glob("*.db")), "order"), "newest")


class SameIdNightly(CaptureCase):
    def test_two_clusters_in_one_folder_keep_their_own_data(self) -> None:
        self.start_cluster()
        peer = json.loads(self.ctl("member", "list", "-w=json"))["members"][0]["peerURLs"][0]
        twin = CaptureCase()
        twin.setUp()
        self.addCleanup(twin.doCleanups)
        twin.start_cluster(flags=[*FAST_START, f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=m1={peer}"])
        self.assertEqual(*(json.loads(each.ctl("member", "list", "-w=json"))["header"]["cluster_id"] for each in (self, twin)))
        self.put("first")
        for each, name in ((self, "production"), (twin, "staging")):
            each.configure(directory=str(self.folder / "backups"))
            revision = each.put("who", name.encode())
            each.start_monitor()
            each.wait("its log and backup", lambda: each.log()["state"] == "capturing" and each.log()["covered"][-1]["last_revision"] == revision)
        command = [MONITOR, "backup", "extract", "--at=latest", f"--file={self.folder}/early.db"]
        self.assertIn("written by another monitor", subprocess.run([*command, f"--config={self.config}"], capture_output=True, text=True).stderr)

        self.wait("the alert, although both clusters are idle", lambda: ("BackupsShared", "firing") in self.alerts())
        for each, name in ((self, "production"), (twin, "staging")):
            each.await_covered(each.put("later"))
            self.assertNotRegex(each.backup("list"), "exempt from retention|replaced")
            each.monitor.stop()
            each.cluster.kill("m1")
            each.backup("extract", "--at=latest", f"--file={each.folder}/latest.db")
            self.assertEqual([self.value_in(each.folder / "latest.db", key) for key in ("who", "later")], [name, "v"])

        shutil.rmtree(self.folder / "state")
        refusal = subprocess.run([MONITOR, "backup", "restore-plan", f"--config={self.config}"], capture_output=True, text=True)
        self.assertEqual(refusal.returncode, 1, refusal.stdout)
        found = set()
        for name in re.findall(r"(prod-\S+\.db) \(cluster ID", refusal.stderr):
            self.backup("extract", name, "--at=latest", f"--file={self.folder}/{name}")
            found.add(tuple(self.value_in(self.folder / name, key) for key in ("who", "later")))
        self.assertEqual(found, {("production", "v"), ("staging", "v")}, refusal.stderr)


class RequestsNightly(CaptureCase):
    def test_the_proof_of_a_busy_cluster_downloads_no_segments(self) -> None:
        self.start_cluster()
        service = self.start_bucket(verify={"etcd_dir": [str(Path(self.version.etcd).parent)]}, changes={"interval": "1s", "max_size": "2GB"})
        # A list then has as many pages as with a week of segments.
        service.page_size = 100
        service.objects.update({f"prod/changes/other-{number}": b"" for number in range(7 * 144)})
        self.put("first")
        self.start_monitor()

        def proofs() -> List[Any]:
            page = self.api("backups")
            return [each["verification"].get("changes") for each in page["backups"] if each["verification"]["state"] == "restored" and not page["activity"]]
        self.wait("the first backup", proofs)
        for _ in range(10):
            bulk.overwrite(self.cluster.ports["m1"], b"large", os.urandom(1_000_000), 10)
            revision = self.put("small")
            self.await_covered(revision)
            self.ctl("compaction", "--physical", str(revision))
        self.assertGreater(self.log()["bytes"], 100_000_000)
        service.requests.clear()
        urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/backups", b"", timeout=30).close()
        self.wait("the second backup", lambda: len(proofs()) == 2)
        self.assertEqual(proofs()[0]["state"], "proven")
        self.assertEqual([each for each in service.requests if each.startswith("GET /backups/prod/changes/")], [])
        # Four backups a day may take what 1,440 segments, a repeated verification and the regular lists leave of 3,000.
        self.assertLessEqual(len(service.requests), 180, service.requests)


class Room(CaptureCase):
    def test_early_backups_keep_the_log_within_its_room(self) -> None:
        self.start_cluster()
        self.configure(interval=0)
        self.put("first")
        self.start_monitor()
        self.wait("the reason", lambda: "`backup.interval` is 0" in (self.log()["why"] or ""))
        self.assertEqual((self.log()["state"], self.api("backups")["next"]), ("awaiting_backup", None))
        self.configure(interval=0, changes={"enabled": True, "interval": "1s", "max_size": "400KB"})
        self.monitor.signal(signal.SIGHUP)
        self.await_covered(2)
        for _ in range(3):
            last = self.put("large", os.urandom(150_000))
            self.await_covered(last)
            self.assertLessEqual(sum(path.stat().st_size for path in self.segments()), 400_000)
        covered = self.log()["covered"]
        self.assertEqual(len(covered) - len(self.log()["late"]), 1)
        self.assertGreater(covered[0]["first_revision"], 2)
        for path in self.segments():
            gzip.decompress(path.read_bytes())


class Costs(CaptureCase):
    def sent_events(self) -> float:
        return float(re.findall(rb"\netcd_debugging_mvcc_events_total (\S+)", self.cluster.page("m1"))[0])

    def test_a_large_deletion_is_sent_once_and_a_large_backlog_not_at_all(self) -> None:
        self.start_cluster()
        port = self.cluster.ports["m1"]
        # The free pages hide the backlog from the size of the file, and so from that of the backup.
        bulk.overwrite(port, b"/status", b"x" * 300_000, 300)
        self.ctl("compaction", "--physical", str(self.put("first")))
        bulk.put_keys(port, [b"/jobs/%0100d" % number for number in range(40_000)])
        self.configure(on_deletion={"enabled": False}, changes={"enabled": True, "interval": "1s"})
        self.config.write_text(json.dumps(json.loads(self.config.read_text()) | {"key_usage": {"interval": 0}}))
        self.start_monitor()
        self.await_covered(2)
        self.wait("the note on the room", lambda: re.search(r"the change log is new.*up to .*twelve times the largest backup", self.monitor_log()))
        self.ctl("del", "--prefix", "/jobs/")
        self.await_covered(self.put("after the deletion"))
        self.assertLess(self.sent_events(), 41_000)

        self.monitor.stop()
        before = self.sent_events()
        bulk.overwrite(port, b"/status", b"x" * 300_000, 260)
        self.start_monitor()
        self.wait("the extra backup", lambda: any(each.get("for_change_log") for each in self.api("backups")["backups"]))
        self.await_covered(self.put("after the backlog"), gaps=1)
        self.assertIn("would have slowed etcd down", self.log()["gaps"][0]["why"])
        self.assertLess(self.sent_events() - before, 10)


class SmallVolume(CaptureCase):
    def test_the_log_gives_way_and_the_loss_of_the_volume_is_an_alert(self) -> None:
        volume, mounted = self.folder / "volume", self.folder / "backups"
        for folder in (volume, mounted):
            folder.mkdir()
        for command in (["-t", "tmpfs", "-o", "size=4m", "tmpfs", volume], ["--bind", volume, mounted]):
            subprocess.run(["mount", *command], check=True)
            self.addCleanup(subprocess.run, ["umount", "--lazy", command[-1]])
        self.start_cluster()
        self.configure(interval=0, keep_count=2, min_free_space="1B")
        self.put("first")
        self.start_monitor()
        self.wait("the watch", lambda: self.log()["member"])
        self.backup("now")
        os.kill(self.capture_pid(), signal.SIGHUP)
        self.await_covered(2)
        self.wait("the room that the volume leaves", lambda: self.log()["max_bytes"] < 4 << 20)
        self.assertRegex(self.backup("list"), r"of at most [34](\.\d)? MB")

        for _ in range(3):
            last = self.put("large", os.urandom(200_000))
            self.await_covered(last)
        self.ctl("compaction", "--physical", str(last))
        self.ctl("defrag")
        self.monitor.stop()
        filler = volume / "another program"
        filler.write_bytes(bytes(shutil.disk_usage(volume).free - 100_000))
        self.assertIn("not enough disk space", self.backup("now", code=1))
        self.assertEqual(len(self.segments()), 3, "the log since the last backup stays")
        filler.unlink()
        self.backup("now")
        filler.write_bytes(bytes(shutil.disk_usage(volume).free - 100_000))
        self.put("small")
        # Otherwise the commit of this write doubles the database, perhaps after the backup has made room for it.
        self.ctl("defrag")
        self.backup("now")
        self.assertEqual(len(self.segments()), 1, "the log before the last backup gives way")
        filler.unlink()

        self.start_monitor()
        self.wait("both backups", lambda: len(self.api("backups")["backups"]) == 2 and self.log()["state"] == "capturing")
        subprocess.run(["umount", "--lazy", mounted], check=True)
        self.put("unmounted")
        self.wait("the alert", lambda: ("BackupsMissing", "firing") in self.alerts())
        self.assertIsNone(self.api("backups")["rpo_seconds"])
        self.backup("now")
        self.monitor.stop()
        self.start_monitor()
        self.wait("the new backup", lambda: self.api("backups")["backups"])
        self.assertIn(("BackupsMissing", "firing"), self.alerts())
        subprocess.run(["mount", "--bind", volume, mounted], check=True)
        self.monitor.signal(signal.SIGHUP)
        self.wait("the end of the alert", lambda: "BackupsMissing" not in dict(self.alerts()))

    def test_backups_give_way_to_the_log_and_keep_their_retention(self) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", "/var/lib"], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", "/var/lib"])
        settings = {"directory": "/var/lib/backups", "interval": 0, "min_free_space": "1B"}

        def page() -> Dict[str, Any]:
            return json.loads(self.backup("list", "-w=json"))
        self.start_cluster()
        self.configure(**settings, keep_count=2)
        self.put("large", os.urandom(300_000))
        self.backup("now")
        self.assertFalse(page()["disk"]["has_kubelet"])
        os.mkdir("/var/lib/kubelet")
        self.assertTrue(page()["disk"]["has_kubelet"])

        # The monitor states the default, which replaces the recorded limit.
        self.configure(**settings, keep_count=28)
        self.start_monitor()
        self.wait("the watch", lambda: self.log()["member"])
        self.configure(**settings)
        for _ in range(5):
            self.put("small")
            self.assertIn("used the retention recorded in this folder: keep_count: 28", self.backup("now"))
        names = [each["name"] for each in page()["backups"]]
        self.assertEqual(len(names), 6, page()["backups"][0]["bytes"])
        self.assertIn("is not deleted", self.backup("delete", names[0], "--yes", code=1))
        self.assertIn("pass --yes", self.backup("delete", names[1], code=2))
        self.assertEqual(len(page()["backups"]), 6)
        self.backup("delete", names[1], "--yes")
        self.assertEqual(page()["deleted"], [names[1]])

        os.kill(self.capture_pid(), signal.SIGHUP)
        self.await_covered(self.put("small"))
        first = self.log()["covered"][0]["first_revision"]
        Path("/var/lib/another program").write_bytes(bytes(shutil.disk_usage("/var/lib").free - 900_000))
        for _ in range(6):
            self.await_covered(self.put("large", os.urandom(120_000)))
        self.assertLess(len(page()["backups"]), 5)
        self.assertEqual(page()["changes"]["covered"][0]["first_revision"], first)


class SharedDisk(CaptureCase):
    def test_etcd_survives_more_backups_than_its_disk_can_hold(self) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=600m", "tmpfs", self.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.folder])
        self.start_cluster()
        self.configure(scratch_directory="", verify={"etcd_dir": [os.path.dirname(self.version.etcd)]})
        for number in range(25):
            self.put(f"/app/{number}", os.urandom(1_000_000))
        self.start_monitor()

        def restored() -> List[Dict[str, Any]]:
            return [each for each in self.api("backups")["backups"] if each["verification"]["state"] == "restored"]
        self.wait("the first verified backup", restored)
        size, free = restored()[0]["bytes"], shutil.disk_usage(self.folder).free
        self.assertLess(free, 27 * size, "the default retention would not fill the disk")
        self.await_covered(self.put("/app/steady", os.urandom(100_000)))
        for _ in range(free // size + 2):
            self.put("/app/steady", os.urandom(10_000))
            newest = json.loads(self.backup("now", "--no-verify", "-w=json"))["name"]
            self.assertGreater(shutil.disk_usage(self.folder).free, size + 256_000_000)

        self.monitor.signal(signal.SIGHUP)
        self.wait("the newest backup to be verified", lambda: newest in [each["name"] for each in restored()])
        self.assertIn(len(self.api("backups")["backups"]), range(2, 8))
        self.wait("the alert", lambda: ("BackupDiskLow", "firing") in self.alerts())
        alert = next(each for each in self.api("alerts")["alerts"] if each["rule"] == "BackupDiskLow")
        self.assertRegex(alert["summary"], r"^The backups of prod are limited by disk space: .* has only \d+ MB of 629 MB free")
        self.ctl("defrag")
        self.put("/app/steady")


class StorageNightly(CaptureCase):
    def test_a_bucket_that_hangs_takes_bounded_memory_and_leaves_a_reported_gap(self) -> None:
        self.start_cluster()
        service = self.start_bucket()
        self.put("first")
        self.start_monitor()
        self.await_covered(2)
        answers = threading.Event()
        self.addCleanup(answers.set)
        service.refuse = lambda method, key: None if "/changes/" not in key or answers.wait() else None
        for _ in range(200):
            last = self.put("large", os.urandom(1_000_000))
        self.wait("the stall", lambda: self.log()["state"] == "stalled" and self.metric("whole") == 0)
        self.assertLess(self.log()["revision"], last - 100)
        self.assertLess(memory_mb(self.capture_pid())["VmHWM"], 190)
        self.ctl("compaction", "--physical", str(last))
        self.ctl("defrag")
        self.backup("now")
        self.assertRegex(self.backup("list"), r"WARNING: the change log has stalled: .*The bucket is full(?s:.*)covered")
        self.wait("the pending alert", lambda: ("ChangeLogStalled", "pending") in self.alerts())
        wait_for(lambda: ("ChangeLogStalled", "firing") in self.alerts(), 180, "the alert", pause=1)
        answers.set()
        self.await_covered(last, gaps=1)
        self.assertEqual(self.log()["gaps"][0]["why"], "the changes could not be stored")
        self.wait("the end of the alert", lambda: "ChangeLogStalled" not in dict(self.alerts()))

    def test_a_member_that_hangs_is_replaced(self) -> None:
        self.start_cluster(members=3, flags=[])
        self.configure()
        self.etcdctl[1] = f"--endpoints={self.cluster.url(self.cluster.leader())}"
        self.put("first")
        self.start_monitor()
        self.await_covered(2)
        self.cluster.programs[self.log()["member"]].signal(signal.SIGSTOP)
        self.await_covered(self.put("second"))


class Unwritable(CaptureCase):
    def test_a_deletion_gets_a_backup_while_the_log_is_stalled(self) -> None:
        self.start_cluster()
        service = self.start_bucket()
        self.ctl("txn", stdin=b"\n" + b"".join(b"put /shop/%d paid\n" % number for number in range(100)) + b"\n\n")
        self.start_monitor()
        self.await_covered(2)
        service.refuse = lambda method, key: (403, "QuotaExceeded", "The bucket is full.") if "/changes/" in key else None
        self.put("/shop/late")
        self.wait("the stall", lambda: "The bucket is full" in (self.log()["why"] or ""))
        self.wait("the pending alert", lambda: "ChangeLogStalled" in json.dumps(self.api("alerts")))
        self.wait("the keys", lambda: self.api("metrics/current")["totals"]["keys"] == 101)
        self.ctl("del", "--prefix", "/shop/")
        self.wait("the backup", lambda: any(each["backup"] for each in self.api("kv/deletions")["deletions"]))
        self.assertGreater(self.log()["lag_seconds"], 1)
        service.refuse = lambda method, key: None
        self.await_covered(4)
        self.assertNotIn("stalled", self.backup("list"))

    def test_waiting_changes_survive_a_reload_with_new_credentials(self) -> None:
        self.start_cluster()
        service = self.start_bucket()
        self.put("first")
        self.start_monitor()
        self.await_covered(2)
        service.accounts = {"NEW": ("secret", "")}
        good = self.put("config", b"good")
        last = self.put("config", b"bad")
        self.wait("the stall", lambda: self.log()["state"] == "stalled" and self.log()["revision"] == last)
        self.ctl("compaction", str(last))
        self.config.write_text(self.config.read_text().replace('"KEY"', '"NEW"'))
        self.monitor.signal(signal.SIGHUP)
        self.wait("the waiting changes", lambda: (self.log()["stored_revision"] or 0) >= last)
        self.assertEqual(self.value_at(good, "config"), "good")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
