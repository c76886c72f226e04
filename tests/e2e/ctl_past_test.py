#!/usr/bin/env python3
"""ctl_past_test.py ETCD_MONITOR [TEST...]: `ctl revert`, and the commands of `ctl` that read the change log of a real monitor."""

import base64
import json
import os
import random
import re
import shutil
import signal
import subprocess
import threading
import sys
import time
import unittest
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Dict, List, Optional

import ctl_files_test as files
from ctl_files_test import MONITOR, NAMESPACE, OTHERS, SECRET, SHOP, WIDGET, encoded, stored
from harness import ROOT, MonitorCase, etcds, free_port, processes
from harness.s3_service import REGION, S3Service

# LongLog checks the search on the generated change log that `make perf` measures.
sys.path.append(str(ROOT / "tests/perf"))
from driver import past  # noqa: E402

CONFIG = "--config=monitor.yaml"
MAP = "/registry/configmaps/shop/settings"


def now() -> str:
    """Before all later changes."""
    text = datetime.now(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    time.sleep(0.01)
    return text


class PastCase(files.CtlCase, MonitorCase):
    program, patience, pause = MONITOR, 60.0, 0.1

    def setUp(self) -> None:
        super().setUp()
        self.config = self.folder / "monitor.yaml"

    def run_ctl(self, *words: str) -> subprocess.CompletedProcess:
        return subprocess.run(self.command(*words), env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                              cwd=self.folder)

    def revision(self) -> int:
        return int(self.call("kv/range", key=encoded("tick"))["header"]["revision"])

    def start_capture(self, **backup: Any) -> None:
        """Starts a monitor that keeps a change log, and returns when its first backup exists."""
        self.port = free_port()
        self.configure(backup={"changes": {"interval": "1s"}, "verify": {"enabled": False}} | (backup or {"directory": str(self.folder / "backups")}))
        self.start_monitor()
        self.wait("the first backup", lambda: "prod-" in subprocess.run([MONITOR, "backup", "list", CONFIG], env=self.environment, cwd=self.folder,
                                                                        capture_output=True, text=True).stdout)

    def segments(self) -> List[Path]:
        return sorted(self.folder.glob("backups/prod/changes/*.log.gz"), key=lambda path: int(re.findall(r"-r(\d+)-r", path.name)[0]))

    def stored_names(self) -> List[str]:
        return [path.name for path in self.segments()]

    def moment(self) -> str:
        """A time after the stored changes, and before all later ones."""
        revision = self.revision()
        self.wait(f"the segment with revision {revision}", lambda: any(f"-r{revision}-2" in name for name in self.stored_names()))
        return now()

    def forget(self) -> None:
        """Afterwards only the monitor's files have the history."""
        self.compact()
        self.moment()
        shutil.rmtree(self.snapshots, ignore_errors=True)

    def listed(self, *words: str) -> List[Dict[str, Any]]:
        return json.loads(self.ctl("deletions", CONFIG, "-w=json", *words))["deletions"]

    def bursts(self, *words: str, **expected: Any) -> List[Dict[str, Any]]:
        return [json.loads(line) for line in self.ctl("history", "-w=json", *words, **expected).splitlines()]

    def undo(self, burst: Dict[str, Any]) -> None:
        self.type_commands("".join(f"  {command} --yes\n" for command in burst["commands"]))

    def value_at(self, moment: str, key: str, **expected: Any) -> str:
        return self.ctl("get", key, f"--at={moment}", "--print-value-only", CONFIG, **expected).strip()


class ChangeLog(PastCase):
    def test_all_commands_agree(self) -> None:
        self.put({"/app/config": "first", "/app/kept": "1", "/app/gone": "first", MAP: stored("ConfigMap", "map", size=1)})
        self.start_capture()
        good = self.put({"/app/gone": "last", "/app/config": "good", MAP: stored("ConfigMap", "map", size=2)})
        before, moment = self.ctl("get", "/", "--prefix", "-w=json"), self.moment()
        self.delete("/app/gone")
        self.put({"/app/config": "bad", "/app/new": "1", MAP: stored("ConfigMap", "map", size=3)})
        self.forget()
        for at in (moment, f"r{good}"):
            self.assertEqual(json.loads(self.ctl("get", "/", "--prefix", "-w=json", f"--at={at}", CONFIG))["kvs"], json.loads(before)["kvs"])
        self.ctl("decode", "configmap/settings", "-n", "shop", f"--at={moment}", CONFIG, says='"size": 2')
        self.ctl("du", "/app/", "-w=json", f"--at={moment}", CONFIG, says='"keys":3')
        self.ctl("diff", "--prefix=/app/", f"--at={moment}", CONFIG, code=1, says="lose 1 new (+) and 1 changed (~) keys, and bring back 1 deleted")
        self.assertEqual(self.value_at("0s", "/app/config"), "bad", "an idle cluster stores no segment")
        self.value_at("2020-01-01T00:00Z", "/app/config", code=1, says="Usable times")
        history = self.run_ctl("history", "/app/config", CONFIG)
        self.assertRegex(history.stdout, r'(?s)"first".*"good"  at \S+Z\n.*"bad"  at \S+Z\n')
        self.assertEqual(self.type_commands(history.stderr), ["/app/config\ngood\n"])
        [deletion] = self.listed()
        self.assertEqual(deletion["time_margin_seconds"], 0)
        self.ctl("undelete", "/app/gone", f"--rev={good}", "--dry-run", CONFIG, says="Will write 1 key")
        self.ctl("undelete", "/app/", CONFIG, says="From the change log")
        self.ctl("revert", "/app/", f"--to={moment}", "--yes", CONFIG, says="Reverted 1 key")
        self.assertEqual([self.contents()[key] for key in ("/app/gone", "/app/config", "/app/new")], ["last", "good", "1"])

        self.moment()
        self.cluster.kill("m1")
        self.addCleanup(self.cluster.await_healthy, "m1")
        self.addCleanup(self.cluster.start, "m1")
        self.assertEqual(self.value_at(moment, "/app/config"), "good")
        self.value_at("0s", "/app/config", code=1, says="The newest stored state")
        self.assertIn('"bad"', self.ctl("history", "/app/config", CONFIG, "--command-timeout=300ms", code=1, says="the cluster cannot be read"))
        self.assertIn('"/app/gone"', self.ctl("history", "/app/", CONFIG, "--command-timeout=300ms", code=1, says="the cluster cannot be read"))
        self.assertIn('"/app/gone"', self.ctl("deletions", CONFIG, "--command-timeout=300ms", code=1, says="the cluster cannot be read"))

    def test_a_prune_is_one_deletion(self) -> None:
        pruned = {f"/registry/configmaps/{name}/old": stored("ConfigMap", name) for name in ("shop", "default")} | {
            "/registry/clusterroles/old": stored("ClusterRole", "role"), "/app/old": ""}
        self.put(OTHERS | {NAMESPACE: SHOP[NAMESPACE], "/app/intended": ""} | pruned)
        self.start_capture()
        self.delete("/app/intended")
        before = self.contents()
        self.separate_deletions()
        time.sleep(5.5)
        for key in pruned:
            self.delete(key)
            self.separate_deletions()
        self.moment()
        self.assertEqual([each["keys"] for each in self.listed()], [1, 4], "with times from the log")
        self.forget()
        intended, prune = self.listed()
        self.assertEqual((intended["keys"], prune["keys"]), (1, 4))
        self.assertEqual(len(json.loads(self.ctl("undelete", "", "--prefix", "--yes", "--dry-run", "-w=json", CONFIG))["keys"]), 4)
        self.type_commands(f"  {prune['command']} --yes")
        self.assertEqual(self.contents(), before)

    def test_a_newer_backup_does_not_hide_the_open_segment(self) -> None:
        self.start_capture(directory=str(self.folder / "backups"), changes={"interval": "1h"})
        # The monitor closes a segment after a backup of its own.
        self.wait("the first segment", lambda: self.segments() and "was created" in self.monitor_log())
        time.sleep(2)
        self.put({"/orders/1": "paid"})
        self.delete_prefix("/orders/")
        self.put({"tick": ""})
        time.sleep(1)
        self.compact()
        subprocess.run([MONITOR, "backup", "now", CONFIG], env=self.environment, cwd=self.folder, check=True, capture_output=True)
        self.ctl("undelete", "/orders/1", CONFIG, "--yes", says="Restored 1 key")
        self.assertEqual(self.contents()["/orders/1"], "paid")

    def test_wrong_arguments(self) -> None:
        for line, code in (("get /k --at=soon", 128), ("get /k --at=10m --rev=2", 128), ("get /k --at=10m", 1), ("diff --at=10m", 2),
                           ("get /k --at=r999999", 1), ("revert /k", 128), ("revert --to=10m", 128), ("revert /k --to=7", 128),
                           ("revert /k --to=10m", 1), ("revert /k --to=r1 -w=table", 4), ("undelete", 128), ("revert /k --from=r3 --to=r2", 128),
                           ("revert /k --from=soon", 128), ("history /k/ --from=1m --to=2m", 128), ("history /k/", 1), ("history /k/ /l/", 128),
                           ("deletions --from=soon", 128), ("diff -n shop pods", 128)):
            self.ctl(*line.split(), code=code)


class TypedAgain(PastCase):
    ZONES = ("America/New_York", "Asia/Kathmandu", "UTC")
    TIME = r"\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z| UTC| [+-]\d\d:\d\d)"

    def test_the_time_of_a_row_selects_that_row(self) -> None:
        self.put({"/k": "first"})
        self.start_capture()
        writers = [threading.Thread(target=self.put, args=({"/k": f"value-{number}"},)) for number in range(9)]
        for step in (threading.Thread.start, threading.Thread.join):
            for writer in writers:
                step(writer)
        last = self.contents()["/k"]
        self.delete("/k")
        self.moment()
        rows = re.findall(rf'"(value-\d)"  at ({self.TIME})\n', self.ctl("history", "/k", CONFIG))
        self.assertEqual(len(rows), len(writers))
        for (value, at), zone in zip(rows, self.ZONES * 3):
            self.environment["TZ"] = zone
            self.assertEqual(self.value_at(at, "/k"), value, at)
        self.environment["TZ"] = self.ZONES[0]
        [at] = re.findall(rf", ({self.TIME}): ", self.ctl("deletions", "/k", CONFIG))
        done = self.run_ctl("revert", "/k", f"--to={at}", CONFIG)
        self.assertRegex(done.stderr, rf"^--to is {at[:10]} {at[11:-1]} UTC \(.+ -0[45]:00 local time\), .+ ago\.\n")
        self.assertEqual(self.contents()["/k"], last, "the time of a deletion selects the state before it")

    def test_the_time_of_a_backup_selects_its_state(self) -> None:
        self.put({"/k": "saved"})
        self.start_capture()
        self.put({"/k": "later"})
        self.moment()
        for zone in self.ZONES:
            self.environment["TZ"] = zone
            plan = subprocess.check_output([MONITOR, "backup", "restore-plan", CONFIG], env=self.environment, cwd=self.folder, text=True)
            [at] = re.findall(rf"All changes after ({self.TIME})", plan)
            self.assertEqual(self.value_at(at, "/k"), "saved", at)

    def test_a_shell_passes_on_every_key(self) -> None:
        parts = [b"\0", b"\n", b"\xff", b"-", b"--yes", b"'", b'"', b"\\", b"\\x41", b"$(true)", b" ", b"\xe2\x80\xae", "ä".encode(), b"a"]
        choose = random.Random(1)
        for part in parts:
            key = part + b"".join(choose.choices(parts, k=choose.randrange(3)))
            with self.subTest(key):
                named = {"key": base64.b64encode(key).decode()}
                escaped = "".join(f"\\x{byte:02x}" for byte in key)

                def type_in(text: str, more: str) -> bytes:
                    """Runs the last command in `text`, and returns its output."""
                    command = re.findall(r"^  etcd-monitor (.*)", text, re.M)[-1]
                    typed = subprocess.run(["sh", "-c", f'"$0" {command} {more}', MONITOR], env=self.environment, cwd=self.folder, check=True,
                                           stdin=subprocess.DEVNULL, capture_output=True)
                    return typed.stdout

                def value() -> str:
                    return base64.b64decode(self.call("kv/range", **named)["kvs"][0]["value"]).decode()

                self.compact()
                shutil.rmtree(self.snapshots, ignore_errors=True)
                old = self.call("kv/put", **named, value=encoded("old"))["header"]["revision"]
                self.call("kv/put", **named, value=encoded("new"))
                self.assertEqual(type_in(self.run_ctl("history", "--escaped", escaped).stderr, ""), key + b"\nold\n")
                reverted = self.ctl("revert", "--escaped", escaped, f"--to=r{old}", "--yes")
                self.assertEqual(value(), "old")
                type_in(reverted, "--yes")
                self.assertEqual(value(), "new")
                self.call("kv/deleterange", **named)
                type_in(self.ctl("deletions"), "--yes")
                self.assertEqual(value(), "new")
                self.call("kv/deleterange", **named)
        self.ctl("get", "--escaped", "\\q", code=128, says="invalid escape")


class DamagedLog(PastCase):
    def test_names_the_segment_and_the_usable_times(self) -> None:
        self.start_capture()
        moments = []
        for number in range(4):
            self.put({"/k": str(number), f"/gone/{number}": ""})
            self.delete(f"/gone/{number}")
            moments.append(self.moment())
        self.forget()
        self.monitor.stop()
        first, *_, broken, _, _ = self.segments()
        intact = broken.read_bytes()
        for name, content, says in (("damaged", intact[:-9], broken.name), ("foreign", first.read_bytes(), broken.name), ("missing", None, "is missing")):
            with self.subTest(name):
                broken.unlink() if content is None else broken.write_bytes(content)
                self.assertEqual(self.value_at(moments[0], "/k"), "0", "it does not need that segment")
                for words in (["get", "/k", f"--at={moments[3]}"], ["history", "/k"], ["history", "/gone/"], ["deletions"], ["revert", "/k", f"--to={moments[3]}", "--yes"]):
                    done = self.run_ctl(*words, CONFIG)
                    self.assertEqual(done.returncode, 1, done)
                    self.assertIn(says, done.stderr)
                    self.assertRegex(done.stderr, "Usable times|The change log covers")
                self.ctl("undelete", "/gone/0", CONFIG, code=1, says="refused: the values may be outdated; a file that could not be read")
        self.assertEqual(self.contents(), {"/k": "3"})

    def test_reads_only_the_segments_that_it_needs(self) -> None:
        self.start_capture()
        deleted = []
        for number in range(5):
            if number == 4:
                self.type_commands(f"  etcd-monitor backup now {CONFIG}")
                self.separate_deletions()
            self.put({f"/gone/{number}": "old"})
            deleted.append(self.delete(f"/gone/{number}"))
            self.moment()
            self.compact()
        self.forget()
        self.monitor.stop()
        for hour, path in enumerate(self.segments()):
            path.rename(path.with_name(re.sub(r"(-r\d+)-\d{8}T\d\d", rf"\1-21000101T{hour:02}", path.name)))
        [broken] = [path for path in self.segments() if int(re.findall(r"-r(\d+)-r", path.name)[0]) <= deleted[3]][-1:]
        broken.write_bytes(b"damaged")
        for words, key in ((["/gone/0", f"--deletion={deleted[0]}"], "/gone/0"), (["/gone/4"], "/gone/4")):
            done = self.run_ctl("undelete", *words, "-w=json", CONFIG)
            self.assertEqual((done.returncode, json.loads(done.stdout)["keys"]), (0, [key]), done)
            self.assertNotRegex(done.stderr, f"{broken.name}|compacted")
        self.ctl("undelete", "/gone/3", f"--deletion={deleted[3]}", CONFIG, code=1, says=broken.name)

    def test_ignores_the_log_of_another_history(self) -> None:
        self.cluster = etcds.Cluster(self.version, self.folder, members=1)
        with self.cluster:
            self.start_capture()
            self.put({"/k": "of the old cluster"})
            moment = self.moment()
            self.delete("/k")
            self.moment()
            self.monitor.stop()
            self.cluster.kill("m1")
            shutil.rmtree(self.folder / "m1")
            self.cluster.start("m1")
            self.cluster.await_healthy("m1")
            self.put({f"/other/{number}": "" for number in range(5)})
            self.compact()
            for command in ("history", "undelete"):
                self.assertEqual(self.ctl(command, "/k", CONFIG, code=1, says="another cluster with the same ID"), "")
            self.assertEqual(self.value_at(moment, "/k"), "of the old cluster")
            self.ctl("revert", "/k", f"--to={moment}", CONFIG, says="Reverted 1 key")


class SecuredLog(PastCase):
    def stored_names(self) -> List[str]:
        return list(self.service.objects)

    def test_encrypted_in_a_bucket(self) -> None:
        self.service = S3Service()
        self.addCleanup(self.service.server.server_close)
        self.addCleanup(self.service.server.shutdown)
        for name in ("age.key", "other.key"):
            subprocess.run(["age-keygen", "-o", self.folder / name], check=True, capture_output=True)
        recipient = subprocess.check_output(["age-keygen", "-y", self.folder / "age.key"], text=True).strip()
        self.put(OTHERS | SHOP)
        self.start_capture(s3={"bucket": "backups", "endpoint": self.service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"},
                           encryption={"enabled": True, "recipients": [recipient]})
        self.put({SECRET: SHOP[SECRET] + "rotated"})
        before, moment = self.contents(), self.moment()
        self.delete_shop()
        self.forget()
        for key, says in (("", "set AGE_KEY_FILE"), ("other.key", "cannot be read")):
            self.environment["AGE_KEY_FILE"] = key
            for words in (["get", SECRET, f"--at={moment}"], ["history", SECRET], ["history", "namespace/shop"], ["deletions"], ["undelete", "namespace/shop", "--yes"]):
                self.ctl(*words, CONFIG, code=1, says=says)
        self.environment["AGE_KEY_FILE"] = "age.key"
        self.assertEqual(self.value_at(moment, SECRET), before[SECRET])
        self.assertIn("undelete --deletion", self.bursts("namespace/shop", "--from=1h", CONFIG)[0]["commands"][0])
        [deletion] = [each for each in self.listed() if each["name"]]
        self.type_commands(f"  {deletion['command']} --yes")
        self.assertEqual(self.contents(), before)


class DoubtfulLog(PastCase):
    def test_a_late_time_is_read_with_a_warning_and_never_written(self) -> None:
        self.start_capture()
        first = self.put({"/k": "old"})
        self.moment()
        self.monitor.stop()
        good = self.put({"/k": "good", "/new": "good"})
        moment = now()
        last = self.put({"/k": "bad"})
        self.start_capture()
        self.moment()
        self.assertEqual(self.value_at(moment, "/k", says="Warning: The changes after"), "old")
        for words in ([f"--to={moment}"], [f"--from={moment}"], [f"--from=r{first}", f"--to={moment}"]):
            self.ctl("revert", "/", *words, "--delete-newer", "--yes", CONFIG, code=1, says=f"r{first} to r{last} instead")
        self.assertEqual(self.contents(), {"/k": "bad", "/new": "good"})
        self.ctl("revert", "/", f"--to=r{good}", "--yes", CONFIG, says="Reverted 1 key")

    def test_a_failed_proof_reaches_every_reader(self) -> None:
        self.start_capture()
        good = self.put({"/k": "good", "/gone": "good"})
        moment = self.moment()
        self.put({"/k": "bad"})
        self.delete("/gone")
        self.compact()
        self.type_commands(f"  etcd-monitor backup now {CONFIG}")
        self.forget()
        self.monitor.stop()
        newest = max(self.folder.glob("backups/prod/prod-*.json"), key=lambda path: json.loads(path.read_text())["revision"])
        record = json.loads(newest.read_text())
        record["verification"]["changes"] = {"state": "failed", "first_revision": good - 1, "last_revision": record["revision"], "why": "a key differs"}
        newest.write_text(json.dumps(record))
        for words in (["get", "/k", f"--at={moment}"], ["get", "/k", f"--at=r{good}"], ["history", "/k"], ["history", "/"], ["deletions"]):
            self.ctl(*words, CONFIG, says="a key differs")
        for words in (["revert", "/gone", f"--to={moment}"], ["revert", "/gone", f"--to=r{good}"], ["undelete", "/gone"]):
            self.ctl(*words, CONFIG, code=1, says="refused: the values may be wrong")
            self.assertEqual(self.contents(), {"/k": "bad"})
        for words in (["undelete", "/gone"], ["revert", "/k", f"--to={moment}"]):
            self.assertIn("a key differs", "".join(json.loads(self.ctl(*words, "--yes", "-w=json", CONFIG, code=1))["notes"]))
        self.assertEqual(self.contents(), {"/k": "good", "/gone": "good"})

    def test_a_time_that_is_not_stored_yet(self) -> None:
        self.start_capture(directory=str(self.folder / "backups"), changes={"interval": "1h"})
        self.put({"/other": "1"})
        self.put({"/app/a": "good", "/app/b": "good"})
        self.put({"/app/a": "bad"})
        self.delete("/app/b")
        self.undo(self.bursts("/app/", CONFIG)[0])
        self.assertEqual(self.contents(), {"/other": "1", "/app/a": "good", "/app/b": "good"})
        done = self.run_ctl("get", "/untouched", "--at=0s", CONFIG)
        self.assertEqual((done.returncode, "Waiting" in done.stderr), (0, False), done)

    def test_a_revision_that_is_compacted_and_not_stored_yet(self) -> None:
        self.start_capture(directory=str(self.folder / "backups"), changes={"interval": "1h"})
        self.put({"/k": "stored"})
        self.assertEqual(self.value_at("0s", "/k"), "stored")
        shutil.copytree(self.folder / "backups", self.folder / "copy")
        good = self.put({"/k": "good"})
        self.put({"/k": "bad"})
        time.sleep(1)
        self.compact()
        elsewhere = json.loads(self.config.read_text())
        elsewhere["storage"]["directory"], elsewhere["backup"]["directory"] = str(self.folder / "another host"), str(self.folder / "copy")
        (self.folder / "elsewhere.yaml").write_text(json.dumps(elsewhere))
        self.ctl("get", "/k", f"--at=r{good}", "--config=elsewhere.yaml", code=1, says="run the command again in 1 h")
        self.assertEqual(self.value_at(f"r{good}", "/k"), "good")


class LongLog(PastCase):
    def test_a_search_stops_when_it_has_an_answer(self) -> None:
        etcdutl = Path(self.version.etcd).with_name("etcdutl")
        if not etcdutl.exists():
            self.skipTest(f"etcd {self.version.name} has no etcdutl")
        processes.BIN = Path(MONITOR).parent
        minutes = 300
        archive = past.Archive(self.folder, int(self.call("kv/range", key=encoded("tick"))["header"]["cluster_id"]), minutes)
        ago: Dict[int, List[past.Change]] = {290: [(key, b"good") for key in (b"/old/a", b"/old/b", b"/app/a", b"/app/b")],
                                             250: [(b"/old/a", b"bad"), (b"/old/b", None)], 30: [(b"/app/a", b"bad"), (b"/app/b", None)]}
        for age in range(minutes, 0, -1):
            archive.add_minute([(b"/app/heartbeat", b"%d" % age), *ago.get(age, [])])
            if age == 100:
                archive.add_backup()
        past.load_last_state(self.cluster, archive, etcdutl)
        self.config.write_text(json.dumps({"clusters": [{"name": "perf", "endpoints": [self.cluster.urls]}],
                                           "api": {"host": "127.0.0.1", "port": free_port()}, "backup": {"directory": str(self.folder / "backups")}}))
        for words, deleted in ((["/"], ["/app/b"]), (["/old/"], ["/old/b"]), (["/", "--from=7d"], ["/app/b", "/old/b"]), (["/", "--to=4h"], ["/old/b"])):
            found = self.bursts(*words, CONFIG, says="Searched back to")
            self.assertEqual([each["first_keys"][0] for each in found if each["deleted"]], deleted, words)
        self.assertEqual(len(self.listed()), 2)
        self.assertIn("/old/b", self.ctl("deletions", "/old/", CONFIG))
        self.assertIn("/old/b", self.ctl("deletions", "--from=7d", CONFIG))
        archive.segments[100].write_bytes(b"damaged")
        for words in (["history", "/"], ["deletions"]):
            self.assertIn("/app/b", self.ctl(*words, CONFIG, says="--from searches further"))
            self.ctl(*words, "--from=7d", CONFIG, code=1, says=archive.segments[100].name)


class Period(PastCase):
    GOOD = {"/app/a": "good", "/app/again": "good", "/app/gone": "good", "/app/gone-again": "good", "/app/other": "good"}
    LATER = {"/app/again": "later", "/app/other": "later", "/app/added": "later"}

    def accident(self) -> List[str]:
        self.clear()
        first = self.put(self.GOOD) + 1
        self.put({"/app/a": "bad", "/app/again": "bad", "/app/new": "bad"})
        last = self.delete("/app/gone", "/app/gone-again")
        self.put(self.LATER | {"/app/gone-again": "later"})
        self.delete("/app/gone-again")
        return ["revert", "/app/", f"--from=r{first}", f"--to=r{last}", "--delete-newer"]

    def test_leaves_later_work_alone(self) -> None:
        words = self.accident()
        before = self.contents()
        self.ctl(*words, "--dry-run", says='"bad" -> "good"')
        result = json.loads(self.ctl(*words, "--yes", "-w=json"))
        self.assertEqual([each["key"] for each in result["changed_again"]], ["/app/again", "/app/gone-again"])
        self.assertEqual(self.contents(), {"/app/a": "good", "/app/gone": "good"} | self.LATER)
        self.ctl(*words, says="Nothing was written")
        self.put({"/app/other": "latest"})
        self.type_commands(f"  {result['undo_command']} --yes")
        self.assertEqual(self.contents(), before | {"/app/other": "latest"})
        self.ctl("revert", "/app/other", *words[2:4], code=1, says="was changed in that period")

    def test_a_concurrent_writer_wins(self) -> None:
        for key in ("/app/a", "/app/gone", "/app/new"):
            with self.subTest(key):
                self.assertEqual(self.answer(self.accident(), b"Change 3 keys?", {key: "theirs"}), 1)
                self.assertEqual(self.contents(), {"/app/a": "good", "/app/gone": "good"} | self.LATER | {key: "theirs"})

    def test_history_finds_the_accident_in_the_change_log(self) -> None:
        self.put(self.GOOD)
        self.start_capture()
        began = self.moment()
        self.put({"/app/a": "bad", "/app/new": "bad"})
        self.delete("/app/gone")
        ended = self.moment()
        time.sleep(5.2)
        self.put(self.LATER)
        self.forget()
        later, accident, *_ = self.bursts("/app", CONFIG, says="Searched back to")
        self.assertEqual([(each["created"], each["overwritten"], each["deleted"]) for each in (later, accident)], [(1, 2, 0), (1, 1, 1)])
        self.assertEqual(self.bursts("/app/", f"--from={began}", f"--to={ended}", CONFIG)[0], accident)
        self.assertEqual(len(self.bursts("/app/a", f"--from=r{accident['first_revision']}", CONFIG)), 1, "one version")
        self.ctl("revert", "/app/", f"--from={began}", f"--to={ended}", "--dry-run", CONFIG, says="Will change 2 keys")
        self.undo(accident)
        self.assertEqual(self.contents(), self.GOOD | self.LATER)

    def test_all_commands_take_the_same_names(self) -> None:
        node, other = "/registry/minions/a", "/registry/configmaps/default/settings"
        maps = {key: stored("ConfigMap", key, size=1) for key in (MAP, other, WIDGET, node)}
        revision = self.put(OTHERS | SHOP | maps | {"/app/1": "", "/app/10": "", "/apple": ""})
        keys = [*maps, "/app/1", "/app/10", "/apple"]
        self.delete(*keys)
        for words, code in ((["/app/", "--prefix=/app"], 128), (["127.0.0.1:1"], 128), (["/typo"], 2), (["typos", "-A"], 2)):
            self.ctl("diff", *words, f"--at=r{revision}", code=code)
        for name, expected in (("namespace/shop", [MAP, WIDGET]), ("ns/default", [other]), ("crd/widgets.example.com", [WIDGET]), ("node/a", [node]),
                               ("configmaps -n shop", [MAP]), ("cm settings -n default", [other]), ("configmaps -A", [MAP, other]),
                               ("/app/", ["/app/1", "/app/10"]), ("/app/1", ["/app/1"]), ("/app", ["/app/1", "/app/10", "/apple"])):
            with self.subTest(name):
                words = name.split()
                reverted = json.loads(self.ctl("revert", *words, f"--to=r{revision}", "--dry-run", "-w=json"))
                self.assertCountEqual(reverted["keys"] + [each["key"] for each in reverted["left_out"]], expected)
                self.assertCountEqual([json.loads(line)["key"] for line in self.ctl("diff", *words, f"--at=r{revision}", "-w=json", code=1).splitlines()], expected)
                self.assertCountEqual(json.loads(self.ctl("undelete", *words, f"--rev={revision}", "--dry-run", "-w=json"))["keys"], expected)
                listed = self.bursts(*words, f"--from=r{revision + 1}")
                self.assertEqual(sum(each.get("deleted", each.get("change") == "deleted") for each in listed), len(expected))


class Revert(PastCase):
    OLD = {"/app/changed": "old", "/app/deleted": "old", "/app/same": "old", "/apple": "old"}
    NEW = {"/app/changed": "new", "/app/newer": "new", "/app/same": "old", "/apple": "new"}

    def accident(self) -> str:
        self.clear()
        revision = self.put(self.OLD)
        self.put(self.NEW)
        self.delete("/app/deleted")
        return f"--to=r{revision}"

    def test_changes_only_what_was_asked(self) -> None:
        reverted = self.OLD | {"/apple": "new"}
        for words, code, expected in (("/app/", 1, self.NEW), ("/app/ --dry-run", 0, self.NEW), ("/app/ --yes", 0, reverted | {"/app/newer": "new"}),
                                      ("/app/ --yes --delete-newer", 0, reverted), ("/app/deleted", 0, self.NEW | {"/app/deleted": "old"}),
                                      ("/app --yes --delete-newer --prefix", 0, self.OLD), ("/app --yes --delete-newer", 1, self.NEW),
                                      ("/app --yes", 0, self.OLD | {"/app/newer": "new"}), ("/typo --yes", 1, self.NEW)):
            with self.subTest(words):
                result = self.ctl("revert", *words.split(), self.accident(), code=code)
                self.assertEqual(self.contents(), expected)
                self.compact()
                self.type_commands(result.replace("revert --undo", "revert --yes --undo"))
                self.assertEqual(self.contents(), self.NEW, "the printed command undoes it, even after a compaction")

    def test_the_undo_leaves_later_writes_alone(self) -> None:
        later = {"/app/same": "theirs", "/app/added": "theirs"}
        for is_compacted in (False, True):
            for theirs in ({}, {"/app/changed": "theirs"}, {"/app/deleted": "old"}, {"/app/newer": "theirs"}):
                with self.subTest(theirs, is_compacted=is_compacted):
                    done = self.run_ctl("revert", "/app/", self.accident(), "--delete-newer", "--yes", "-w=json")
                    self.put(later | theirs)
                    [finish] = re.findall(r"finish it with: (.*)", done.stderr)
                    if is_compacted:
                        self.compact()
                    else:
                        self.type_commands(f"  {finish} --yes")
                    [result] = self.type_commands(f"  {json.loads(done.stdout)['undo_command']} --yes -w=json")
                    self.assertEqual(self.contents(), self.NEW | later | theirs)
                    self.assertEqual([each["key"] for each in json.loads(result)["changed_again"]], list(theirs))

    def test_the_undo_refuses_another_history(self) -> None:
        undo = json.loads(self.ctl("revert", "/app/", self.accident(), "--yes", "-w=json"))["undo_command"].split()[3:]
        before = self.contents()
        for flag, code, says in ((re.sub("@.*", "@00000000", undo[1]), 1, "does not have that revert"), ("--undo=r5", 128, "--undo"), ("--to=r5", 128, "choose one")):
            self.ctl(*undo, flag, "--yes", code=code, says=says)
        self.compact()
        shutil.rmtree(self.snapshots)
        self.ctl(*undo, "--yes", code=1, says="etcd has compacted that revert")
        self.assertEqual(self.contents(), before)

    def test_printed_commands_refuse_another_cluster(self) -> None:
        to = self.accident()
        printed = self.ctl("history", "/app/") + self.ctl("deletions", "/app/") + self.ctl("revert", "/app/", to, "--yes")
        commands = [line.split()[3:] for line in printed.splitlines() if line.startswith("  etcd-monitor ")]
        self.assertEqual({words[0] for words in commands}, {"revert", "undelete"})
        [flag] = {word for words in commands for word in words if word.startswith("--cluster-id=")}
        with etcds.Cluster(self.version, self.folder, members=1) as other:
            for words in (*commands, ["compaction", "1", flag]):
                self.ctl(*words, "--yes", endpoint=other.urls, code=1, says="nothing was changed: this command is for the cluster")
        self.ctl("compaction", "1", "--cluster-id=prod", code=128)

    def test_only_the_replaced_values_are_kept(self) -> None:
        revision = self.put({"/app/untouched": "a live password", "/app/k": "good"})
        self.put({"/app/k": "replaced value"})
        undo = self.ctl("revert", "/app/", f"--to=r{revision}", "--yes", says="for 7 days")
        [file] = self.saved_files()
        self.assertEqual([text in file.read_bytes() for text in (b"a live password", b"replaced value")], [False, True])
        self.type_commands(undo.replace("--undo", "--yes --undo"))
        [of_undo] = self.saved_files()
        self.assertNotEqual(of_undo, file)
        os.utime(of_undo, (time.time() - 7.1 * 86400,) * 2)
        self.ctl("get", "/app/k")
        self.assertEqual(self.saved_files(), [])

    def test_no_file_is_kept_if_the_change_log_has_the_values(self) -> None:
        self.start_capture()
        to = self.accident()
        self.moment()
        undo = self.ctl("revert", "/app/", to, "--delete-newer", "--yes", CONFIG)
        self.assertEqual(self.saved_files(), [])
        self.moment()
        self.forget()
        self.type_commands(undo.replace("--undo", "--yes --undo"))
        self.assertEqual(self.contents(), self.NEW)

    def test_a_repeated_run_does_not_take_a_deleted_key_for_a_prefix(self) -> None:
        revision = self.put({"tick": ""})
        self.put({"/job": "new", "/jobs/1": "new"})
        for says in ("Reverted 1 key", "Nothing was written"):
            self.ctl("revert", "/job", f"--to=r{revision}", "--delete-newer", "--yes", says=says)
            self.assertEqual(self.contents(), {"/jobs/1": "new"})

    def test_json(self) -> None:
        to = self.accident()
        for flag in ("--dry-run", "--yes"):
            result = json.loads(self.ctl("revert", "/app/", to, "--delete-newer", flag, "-w=json"))
            self.assertEqual((result["keys"], result["deleted"], result["unchanged"], result["undo_command"] is None),
                             (["/app/changed", "/app/deleted"], ["/app/newer"], 1, flag == "--dry-run"))

    def test_a_concurrent_writer_wins(self) -> None:
        for meanwhile, code in (({"/app/changed": "theirs"}, 1), ({"/app/deleted": "theirs"}, 1), ({"/app/newer": "theirs"}, 1), ({"/app/changed": "old"}, 0)):
            with self.subTest(meanwhile):
                self.assertEqual(self.answer(["revert", "/app/", self.accident(), "--delete-newer"], b"Change 3 keys?", meanwhile), code)
                self.assertEqual(self.contents(), self.OLD | {"/apple": "new"} | meanwhile)
        self.assertEqual(self.answer(["revert", "/app/", self.accident()], b"Change 2 keys?", {"tick": ""}, b"n\n"), 1)
        self.assertEqual(self.contents(), self.NEW)

    def test_leases(self) -> None:
        kept, ended = (self.call("lease/grant", TTL=600)["ID"] for _ in range(2))
        self.put({"/l/kept": "old"}, lease=kept)
        self.put({"/l/ended": "old"}, lease=ended)
        revision = self.put({"/l/attached": "old"})
        self.put({"/l/kept": "new", "/l/attached": "new", "/l/lock": "new"}, lease=kept)
        self.call("lease/revoke", ID=ended)
        self.ctl("revert", "/l/", f"--to=r{revision}", "--delete-newer", "--yes", says="Will detach 1 key")
        self.assertEqual(self.contents(), {"/l/kept": "old", "/l/attached": "old", "/l/lock": "new"})
        self.call("lease/revoke", ID=kept)
        self.assertEqual(self.contents(), {"/l/attached": "old"})

    def test_kubernetes_objects_are_not_written(self) -> None:
        revision = self.put(OTHERS | SHOP | {MAP: stored("ConfigMap", "map", size=1)})
        self.put({MAP: stored("ConfigMap", "map", size=2)})
        self.delete(SECRET)
        before = self.contents()
        self.ctl("revert", "configmap/settings", "-n", "shop", f"--to=r{revision}", "--yes", code=1, says="spec.size: 2 -> 1")
        result = json.loads(self.ctl("revert", "/registry/", f"--to=r{revision}", "--yes", "-w=json", code=1))
        self.assertEqual(self.contents(), before)
        [changed], [deleted] = result["objects"], result["left_out"]
        self.assertEqual(changed["fields"], ["spec.size"], "revert_objects_test.py types the command")
        self.assertEqual((changed["manifest"]["metadata"], changed["manifest"]["spec"]), ({}, {"size": 1}))
        self.type_commands(f"  {deleted['command']} --yes")
        self.assertEqual(self.contents()[SECRET], SHOP[SECRET])


class InterruptedRevert(PastCase):
    flags = ["--max-txn-ops=2"]

    def interrupt_each_step(self, after: bool, how: Optional[int], is_period: bool = False) -> None:
        """`how`: a signal, or None for a connection that breaks."""
        old = {f"/app/{number}": "old" for number in range(5)}
        states = set()
        for step in range(1, 100):
            self.clear()
            revision = self.put(old)
            self.put(dict.fromkeys([*old, "/app/newer"], "new"))
            last = self.delete("/app/0")
            words = ["revert", "/app/", f"--to=r{revision}", "--delete-newer", "--yes"]
            later = {"/app/4": "later", "/app/added": "later"} if is_period else {}
            if is_period:
                self.put(later)
                words[2:3] = [f"--from=r{revision + 1}", f"--to=r{last}"]
            runs: List[subprocess.Popen] = []
            started = threading.Event()
            proxy = files.Tripwire(self.cluster.ports["m1"], step, after, lambda: started.wait() and how and runs[0].send_signal(how))
            runs.append(subprocess.Popen(self.command(*words, endpoint=proxy.address), env=self.environment, stdin=subprocess.DEVNULL,
                                         stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            started.set()
            code = runs[0].wait(30)
            proxy.close()
            self.assertTrue(code != 0 or self.contents() == old | later, f"step {step}: an unfinished run succeeded")
            reverted = list(self.contents().values()).count("old")
            states.add(reverted)
            # A finished run keeps only what undoes it.
            if reverted and self.contents() != old | later:
                self.compact()
            self.ctl(*words)
            self.assertEqual(self.contents(), old | later, f"step {step}")
            if proxy.steps_left > 0:
                break
        if how:
            self.assertGreaterEqual(len(states), 3 if is_period else 4, "the run was not interrupted at each transaction")


class RevertInterruptions(InterruptedRevert):
    def test_the_undo_leaves_writes_between_the_transactions_alone(self) -> None:
        keys = [f"/app/{number}" for number in range(40)]
        revision = self.put(dict.fromkeys(keys, "old"))
        self.delete(*keys)
        theirs = {}
        with subprocess.Popen(self.command("revert", "/app/", f"--to=r{revision}", "--yes", "-w=json"), env=self.environment,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
            while run.poll() is None:
                theirs[key := f"/app/client/{len(theirs)}"] = "theirs"
                self.put({key: "theirs"})
            undo = json.load(run.stdout)["undo_command"]
        self.type_commands(f"  {undo} --yes")
        self.assertEqual(self.contents(), theirs)

    def test_killed_after_each_request(self) -> None:
        self.interrupt_each_step(True, signal.SIGKILL)

    def test_a_period_killed_after_each_request(self) -> None:
        self.interrupt_each_step(True, signal.SIGKILL, is_period=True)


class Nightly(InterruptedRevert):
    def test_other_interruptions(self) -> None:
        for after, how in ((False, signal.SIGKILL), (True, signal.SIGINT), (False, None), (True, None)):
            for is_period in (False, True):
                with self.subTest(after=after, how=how, is_period=is_period):
                    self.interrupt_each_step(after, how, is_period)

    def test_waits_for_the_open_segment(self) -> None:
        self.start_capture(directory=str(self.folder / "backups"), changes={"interval": "8s"})
        self.put({"/k": "stored"})
        self.moment()
        self.put({"/k": "good"})
        time.sleep(1)
        self.assertEqual(self.value_at("0s", "/k", says="Waiting for the monitor"), "good")

    def test_undelete_gets_values_that_were_compacted_before_their_segment(self) -> None:
        self.start_capture(directory=str(self.folder / "backups"), changes={"interval": "1m"})
        self.put({"/users/7": "old"})
        self.put({"/users/7": "newest", "/users/13": "new"})
        self.delete_prefix("/users/")
        self.put({"tick": ""})
        time.sleep(1)
        self.compact()
        self.ctl("undelete", "/users/", CONFIG, "--yes", says="Restored 2 keys")
        self.assertEqual(self.contents()["/users/7"], "newest")

    def test_more_changes_than_fit_into_memory(self) -> None:
        self.start_capture()
        values = {f"/big/{number}": str(number % 10) * 500_000 for number in range(40)}
        self.put(values)
        self.delete_prefix("/big/")
        self.forget()
        self.ctl("undelete", "/big/", CONFIG, says="Restored 40 keys")
        self.assertTrue(self.contents() == values)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
