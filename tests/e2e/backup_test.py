#!/usr/bin/env python3
"""backup_test.py ETCD_MONITOR Restore|Failures|Renamed|BadDays|Encryption|Compression|Proof [TEST...]: backups of real clusters, restored as an operator would."""

import base64
import hashlib
import json
import os
import pty
import select
import shutil
import signal
import subprocess
import sys
import termios
import time
import unittest
import urllib.request
import zipfile
from pathlib import Path
from typing import Any, Dict, List, Sequence, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, api_flags, etcds, get_json, wait_for  # noqa: E402

MONITOR = sys.argv.pop(1)
SUITE = sys.argv.pop(1)

# The hosts of the plan are folders of this machine.
HOST = """
set -e
systemctl() { :; }
scp() { cp "$1" "${2#*:}"; }
etcd-monitor() { "$MONITOR" "$@"; }
"""


def on_terminal(command: Sequence[str], *answers: str) -> Tuple[int, str, bool]:
    """Types an answer at each prompt for a passphrase. Returns the exit code, the screen, and whether the echo is on afterwards."""
    ours, theirs = pty.openpty()
    shown, typed, end = b"", 0, time.monotonic() + 60
    with subprocess.Popen(["setsid", "--ctty", *command], stdin=theirs, stdout=theirs, stderr=theirs) as process:
        while time.monotonic() < end:
            has_ended = process.poll() is not None
            if select.select([ours], [], [], 0.02)[0]:
                shown += os.read(ours, 4096)
            elif has_ended:
                break
            is_hidden = not termios.tcgetattr(theirs)[3] & termios.ECHO
            if is_hidden and typed < min(len(answers), shown.count(b"passphrase")):
                os.write(ours, answers[typed].encode())
                typed += 1
        process.kill()
    has_echo = bool(termios.tcgetattr(ours)[3] & termios.ECHO)
    os.close(ours)
    os.close(theirs)
    return process.returncode, shown.decode(errors="replace"), has_echo


class BackupCase(MonitorCase):
    program = MONITOR

    def setUp(self) -> None:
        super().setUp()
        self.backups = self.folder / "backups" / "prod"

    def start_cluster(self, members: int, *flags: str) -> None:
        super().start_cluster(members, flags=flags)
        self.write_config()

    def write_config(self, **backup: Any) -> None:
        self.configure({"data_dir": str(self.folder / "here/etcd")},
                       backup={"directory": str(self.backups.parent), "verify": {"etcd_dir": [os.path.dirname(self.version.etcd)]}, **backup})

    def backup(self, *arguments: str, before: Sequence[str] = ()) -> subprocess.CompletedProcess:
        return subprocess.run([*before, MONITOR, "backup", *arguments, f"--config={self.config}"],
                              capture_output=True, text=True, timeout=60)

    def backup_json(self, *arguments: str, code: int = 0) -> Dict[str, Any]:
        done = self.backup(*arguments, "-w=json")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def put_megabytes(self, count: int) -> None:
        value = base64.b64encode(b"x" * 1_000_000).decode()
        for number in range(count):
            key = base64.b64encode(str(number).encode()).decode()
            body = json.dumps({"key": key, "value": value}).encode()
            urllib.request.urlopen(f"{self.cluster.url('m1')}/v3/kv/put", body, timeout=20).close()

    def page(self, path: str) -> Dict[str, Any]:
        """Empty while the monitor does not answer."""
        try:
            return get_json(self.port, path)
        except OSError:
            return {}

    def names(self) -> List[str]:
        return [each["name"] for each in self.backup_json("list")["backups"]]

    def unfinished(self) -> List[str]:
        return [each.name for each in (self.backups / ".unfinished").iterdir() if each.name != "lock"]


class Restore(BackupCase):
    def run_on(self, member: str, commands: List[str]) -> None:
        """`here` is the file system of the member."""
        here = self.folder / "here"
        here.unlink(missing_ok=True)
        here.symlink_to(self.folder / "hosts" / member)
        script = " &&\n".join(f"{{ {line}; }}" for line in commands).replace("/var/lib/etcd-restores", f"{here}/restores")
        path = f"{os.path.dirname(self.version.etcd)}:{os.environ['PATH']}"
        done = subprocess.run(["bash", "-c", HOST + script], capture_output=True, text=True, timeout=60,
                              env={**os.environ, "PATH": path, "MONITOR": MONITOR})
        self.assertEqual(done.returncode, 0, f"{commands}\n{done.stdout}{done.stderr}")

    def lose_all_members(self) -> None:
        self.cluster.kill(*self.cluster.names)
        for name in self.cluster.names:
            shutil.rmtree(self.folder / name)
            (self.folder / "hosts" / name / "etcd").mkdir(parents=True)
            (self.folder / name).symlink_to(self.folder / "hosts" / name / "etcd")

    def test_the_directory_may_have_a_longer_path_than_a_socket(self) -> None:
        self.start_cluster(1)
        self.write_config(directory=str(self.folder / ("long" * 30)))
        done = self.backup("now")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn("verified: restored", done.stdout)

    def test_every_success_names_the_v2_keys_that_it_lacks(self) -> None:
        if self.version.minor not in ("3.4", "3.5"):
            self.start_cluster(1)
            self.assertIs(self.backup_json("now", "--no-verify")["lacks_v2_data"], False)
            return
        self.start_cluster(1, "--enable-v2=true")
        self.assertIs(self.backup_json("now", "--no-verify")["lacks_v2_data"], False)
        urllib.request.urlopen(urllib.request.Request(f"{self.cluster.url('m1')}/v2/keys/old", b"value=1", method="PUT"), timeout=20).close()
        warning = "The cluster has keys of the v2 API"
        self.assertIn(warning, " ".join(self.backup_json("restore-plan")["notes"]), "they were written after the backup")
        self.cluster.ctl("put", "a", "1")
        self.assertIn(warning, self.backup("now", "--no-verify").stderr)
        self.assertIn(warning, self.backup("list").stdout)
        checked = subprocess.run([MONITOR, "check", "restore", f"--config={self.config}", "--revision=2", "--keys=1"],
                                 capture_output=True, text=True, timeout=60)
        self.assertIn("Keys of the v2 API were NOT restored", checked.stdout)
        self.cluster.kill("m1")
        self.assertIn(warning, " ".join(self.backup_json("restore-plan")["notes"]))

    def test_the_privileged_login_is_enough(self) -> None:
        """Some releases of etcd give their status only to root, so the ordinary login must not matter."""
        self.start_cluster(1)
        for words in ("user add root:secret", "user grant-role root root", "auth enable"):
            self.cluster.ctl(*words.split())
        settings = json.loads(self.config.read_text())
        settings["clusters"][0].update(user="unknown", password="wrong", privileged={"user": "root", "password": "secret"})
        self.config.write_text(json.dumps(settings))
        done = self.backup("now")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn("verified: restored", done.stdout)

    def test_the_plan_restores_a_cluster_that_lost_all_members(self) -> None:
        self.start_cluster(3)
        for number in range(20):
            self.cluster.ctl("put", f"/registry/pods/{number % 15}", str(number))
        self.cluster.ctl("del", "/registry/pods/3")
        self.cluster.ctl("put", "/registry/namespaces/default", "1")
        made = self.backup_json("now")
        self.assertNotEqual(made["member"], self.cluster.leader())
        self.assertEqual((made["keys"], made["verification"]["state"]), (15, "restored"))
        verified = self.backup_json("verify")["verification"]
        self.assertEqual(verified["state"], "restored", verified)
        listed = self.backup_json("list")
        self.assertNotIn("RTO", self.backup("list").stdout, "the time of a test restore lacks the steps of a real one")
        self.assertEqual(listed["rto_seconds"], verified["restore_seconds"])
        self.cluster.ctl("put", "lost", "because it is newer than the backup")

        self.lose_all_members()
        plan = self.backup_json("restore-plan", "--distribution=systemd")
        self.assertIn("Several members share a host", " ".join(plan["notes"]))
        copy = Path("/var/tmp") / made["name"]
        self.addCleanup(lambda: copy.unlink(missing_ok=True))
        for step in plan["steps"]:
            for part in step["run"]:
                self.run_on(part["member"] or "m1", part["commands"])
            if any("systemctl start" in line for part in step["run"] for line in part["commands"]):
                for name in self.cluster.names:
                    self.cluster.start(name)
                for name in self.cluster.names:
                    self.cluster.await_healthy(name)
        self.assertEqual(self.cluster.ctl("get", "/registry/pods/4").split(), ["/registry/pods/4", "19"])
        self.assertEqual(self.cluster.ctl("get", "lost"), "")
        status = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))
        self.assertEqual(len(status), 3)
        is_raised = status[0]["Status"]["header"]["revision"] > 1_000_000_000
        self.assertEqual(is_raised, self.version.minor != "3.4", "informers must notice the restore")


class Failures(BackupCase):
    def test_the_monitor_logs_the_warnings_of_a_successful_backup(self) -> None:
        self.start_cluster(3)
        self.write_config(interval="1m")
        for name in ("m2", "m3"):
            self.cluster.kill(name)
        self.start_monitor()
        log = self.folder / "monitor.log"
        wait_for(lambda: "backup created" in log.read_text(), 60, "a backup")
        self.assertRegex(log.read_text(), "succeeded with a warning.*taken from m1: ")

    def test_the_second_failure_in_a_row_is_an_alert(self) -> None:
        self.start_cluster(1)
        self.write_config(interval="1m")
        self.backups.mkdir(parents=True)
        (self.backups / ".unfinished").touch()

        def state_after_start(wanted: Any) -> Dict[str, Any]:
            """A start makes the next attempt at once."""
            self.start_monitor()

            def alert() -> Dict[str, Any]:
                return next((each for each in self.page("/api/v1/alerts").get("alerts", []) if each["rule"] == "BackupFailing"), {})
            wait_for(lambda: self.page("/health") and alert().get("state") == wanted, 40, f"the state {wanted}")
            found = alert()
            self.monitor.stop()
            return found
        state_after_start("pending")
        self.assertRegex(state_after_start("firing")["summary"], r"^The last 2 backups of prod failed: .*\.unfinished")
        (self.backups / ".unfinished").unlink()
        state_after_start(None)


class Renamed(BackupCase):
    def test_a_cluster_that_answered_for_a_while_is_not_the_newer_state(self) -> None:
        def monitor_until(what: str, condition: Any) -> None:
            self.start_monitor()
            self.wait(what, lambda: condition([each["verification"]["state"] for each in self.page("/api/v1/backups").get("backups", [])]))
            self.wait("the member", lambda: self.api("cluster/status")["healthy"] is not None)

        def replace_data(old: str, new: str) -> None:
            self.monitor.stop()
            self.cluster.kill("m1")
            (self.folder / "m1").rename(self.folder / old)
            (self.folder / new).mkdir(exist_ok=True)
            (self.folder / new).rename(self.folder / "m1")
            self.cluster.flags = [f"--initial-cluster-token={new}"]
            self.cluster.start("m1")
            self.cluster.await_healthy("m1")

        self.start_cluster(1)
        for number in range(16):
            self.cluster.ctl("put", "prod", str(number))
        monitor_until("the backup of prod", lambda states: states == ["restored"])
        replace_data("prod", "staging")
        for number in range(18):
            self.cluster.ctl("put", "staging", str(number))
        monitor_until("the backup of staging", lambda states: states == 2 * ["restored"])
        self.wait("the alert", lambda: "restored or replaced" in json.dumps(self.api("alerts")))
        foreign = self.names()[0]
        replace_data("staging", "prod")
        self.start_monitor()
        self.wait("the return", lambda: "has its earlier data again" in json.dumps(self.page("/api/v1/events")))
        self.wait("the next backup", lambda: len(self.names()) == 2 and foreign not in self.names())
        self.assertEqual({each["rule"] for each in self.api("alerts")["alerts"] if each["state"] != "resolved"} & {"DataRolledBack", "DataLost", "BackupsMissing"}, set())
        plan = self.backup("restore-plan", "--at=latest", "--distribution=systemd")
        self.assertEqual(plan.returncode, 0, plan.stderr)
        self.assertNotRegex(plan.stdout + plan.stderr, f"{foreign}|earlier restore")

    def test_old_backups_are_recognised_and_taken_over(self) -> None:
        self.start_cluster(1)
        self.ctl("put", "order", "paid")
        old = self.backup_json("now")["name"]
        self.config.write_text(self.config.read_text().replace('"prod"', '"live"'))
        self.ctl("del", "order")
        self.assertIn("If the cluster was renamed from prod", self.backup("now", "-w=json").stderr)

        listed = self.backup("list")
        self.assertIn(f"{self.backups} has 1 earlier backup with this cluster's ID", listed.stderr)
        record = self.backups / f"{old}.json"
        original = record.read_text()
        record.write_text(original.replace(json.loads(original)["cluster_id"], "1234abcd"))
        self.assertEqual(self.backup("list").stderr, "")
        record.write_text(original)

        subprocess.run(["sh", "-c", listed.stderr.splitlines()[-1]], check=True)
        self.assertEqual(self.backup("list").stderr, "")
        self.assertEqual(self.names()[1:], [old])
        restored = self.backup_json("verify", old)
        self.assertEqual((restored["verification"]["state"], restored["keys"]), ("restored", 1))
        read = subprocess.run([MONITOR, "ctl", f"--config={self.config}", f"--file={old}", "get", "order"], capture_output=True, text=True)
        self.assertEqual(read.stdout, "order\npaid\n", read.stderr)


class BadDays(BackupCase):
    def test_a_full_disk_costs_no_backup(self) -> None:
        self.start_cluster(1)
        made = self.backup_json("now")
        full = self.backup("now", before=["bash", "-c", 'trap "" XFSZ; ulimit -f 8; exec "$@"', "bash"])
        self.assertEqual(full.returncode, 1, full.stdout)
        self.assertIn("File too large", full.stderr)
        self.assertEqual(self.names(), [made["name"]])
        self.assertEqual(self.unfinished(), [])

    def test_a_damaged_backup_is_never_good(self) -> None:
        self.start_cluster(1)
        good = self.backup_json("now")
        self.backup_json("verify")
        self.cluster.ctl("put", "a", "1")
        damaged = self.backup_json("now")
        with open(self.backups / damaged["name"], "r+b") as file:
            file.seek(9_000)
            file.write(b"damage")
        self.assertEqual(self.backup_json("verify", code=1)["verification"]["state"], "failed")
        backups = self.backup_json("list")["backups"]
        self.assertEqual([each["verification"]["state"] for each in backups], ["failed", "restored"])
        self.assertEqual(self.backup_json("restore-plan")["backup"]["name"], good["name"])
        with open(self.backups / good["name"], "r+b") as file:
            file.seek(9_000)
            file.write(b"damage")
        backups = self.backup_json("list")["backups"]
        self.assertEqual([each["verification"]["state"] for each in backups], ["failed", "pending"], "it changed since")
        self.assertEqual(self.backup_json("verify", good["name"], code=1)["verification"]["state"], "failed")

    def test_without_the_programs_it_is_neither_good_nor_bad(self) -> None:
        self.start_cluster(1)
        self.backup_json("now", "--no-verify")
        record = next(self.backups.glob("*.json"))
        record.write_text(record.read_text().replace(self.version.name, "3.9.1"))
        verification = self.backup_json("verify", code=2)["verification"]
        self.assertEqual((verification["state"], verification["why"]), ("not_verified", "needs etcd 3.9"))

    def test_a_test_restore_without_memory_leaves_the_backup_good(self) -> None:
        self.start_cluster(1)
        good = self.backup_json("now")["name"]
        programs = self.folder / "limited"
        programs.mkdir()
        for name in ("etcd", "etcdctl", "etcdutl"):
            if (real := Path(self.version.etcd).with_name(name)).exists():
                (programs / name).write_text(f'#!/bin/bash\n[[ $1 == *version ]] || [[ {name} != $LIMITED ]] || ulimit -v $KILOBYTES\nexec {real} "$@"\n')
                (programs / name).chmod(0o755)
        self.write_config(verify={"etcd_dir": [str(programs)]})
        for limited, kilobytes in (("etcd?tl", 3_000_000), ("etcd", 500_000)):
            done = self.backup("verify", before=["env", f"LIMITED={limited}", f"KILOBYTES={kilobytes}"])
            self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
            self.assertRegex(done.stdout, "memory|failed to open database", "the reason, not the end of the stack trace")
            self.assertEqual(self.backup_json("restore-plan")["backup"]["verification"]["state"], "restored")
        self.cluster.ctl("put", "a", "1")
        self.backup_json("now")
        self.assertIn(good, self.names())

    def test_a_limit_that_was_removed_from_the_configuration_is_shown(self) -> None:
        self.start_cluster(1)
        self.write_config(keep_count=2)
        self.backup_json("now", "--no-verify")
        self.write_config()
        shown, checked = (subprocess.run([MONITOR, "config", command, f"--config={self.config}", "-o=json"], capture_output=True, text=True, check=True)
                          for command in ("show", "check"))
        self.assertEqual(json.loads(shown.stdout)["backup"]["keep_count"], 2)
        for text in (shown.stderr, checked.stdout):
            self.assertIn(f"{self.backups}/meta/retention.yaml", text)
        self.assertIn("keep_count: 2", self.backup("list").stdout)
        self.start_monitor()
        self.wait("the listing", lambda: self.page("/api/v1/backups").get("recorded_retention") == {"keep_count": "2"})
        settings = self.api("config")
        self.assertIn("\n  keep_count: 2\n", settings["text"])
        self.assertIn("meta/retention.yaml", settings["non_default_text"])

    def test_members_that_are_down_are_not_called_learners(self) -> None:
        self.start_cluster(1)
        self.cluster.kill("m1")
        failed = self.backup("now")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("refuse", failed.stderr)
        self.assertNotIn("learner", failed.stderr)

    def test_another_user_learns_that_the_records_cannot_be_read(self) -> None:
        self.start_cluster(1)
        self.backup_json("now")
        self.folder.chmod(0o755)
        for command in ("list", "restore-plan"):
            refused = self.backup(command, before=["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"])
            self.assertEqual(refused.returncode, 1, refused.stdout)
            self.assertIn("this user cannot read the backup records", refused.stderr)

    def test_every_command_names_a_backup_that_it_leaves_out(self) -> None:
        self.start_cluster(1)
        self.backup_json("now", "--no-verify")
        self.cluster.ctl("put", "a", "1")
        newest = self.backup_json("now", "--no-verify")
        (self.backups / f"{newest['name']}.json").write_text("{")
        for code, *arguments in ((0, "list"), (0, "verify"), (0, "restore-plan"), (0, "fetch", f"--file={self.folder / 'copy.db'}"),
                                 (1, "extract", f"--rev={newest['revision']}", f"--file={self.folder / 'extracted.db'}"),
                                 (2, "check", "--max-age=1ms"), (1, "delete", newest["name"], "--yes")):
            with self.subTest(arguments[0]):
                done = self.backup(*arguments)
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertEqual(done.stderr.count(f"cannot read the record {newest['name']}.json"), 1, done.stderr)
        by_path = self.backup_json("restore-plan", str(self.backups / newest["name"]))
        self.assertEqual(by_path["backup"]["revision"], newest["revision"])
        self.assertIn(newest["name"], self.backup_json("list")["unread"])
        self.cluster.ctl("put", "a", "2")
        self.cluster.ctl("compaction", str(newest["revision"] + 1))
        for source, says in ((f"--at=r{newest['revision']}", "some of the monitor's files cannot be read"), (f"--file={newest['name']}", "")):
            done = subprocess.run([MONITOR, "ctl", f"--config={self.config}", "get", "a", source], capture_output=True, text=True)
            self.assertEqual(done.stderr.count(f"cannot read the record {newest['name']}.json"), 1, done.stderr)
            self.assertIn(says, done.stderr)

    def test_files_of_others_stay(self) -> None:
        self.start_cluster(1)
        self.write_config(keep_count=1)
        first = self.backup_json("now")
        (self.backups / "mine.db").write_bytes(b"x")
        (self.backups / "notes.json").write_text("{}")
        copy = self.backups / "copy.db"
        shutil.copy(self.backups / first["name"], copy)
        self.cluster.ctl("put", "a", "1")
        second = self.backup_json("now")
        self.assertEqual(self.names(), [second["name"]])
        self.assertEqual(sorted(each.name for each in self.backups.iterdir()),
                         sorted([".unfinished", "copy.db", "meta", "mine.db", "notes.json", second["name"], f"{second['name']}.json"]))

    def test_another_member_takes_over_from_one_that_dies(self) -> None:
        self.start_cluster(3)
        self.put_megabytes(40)
        first = self.backup_json("now", "--no-verify")
        running = subprocess.Popen([MONITOR, "backup", "now", "-w=json", f"--config={self.config}"],
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        while running.poll() is None and not list((self.backups / ".unfinished").glob("*.part.*")):
            time.sleep(0.001)
        self.cluster.kill(first["member"])
        output, errors = running.communicate(timeout=60)
        self.assertEqual(running.returncode, 0, errors)
        second = json.loads(output)
        self.assertRegex(errors, f"{first['member']} failed to send a snapshot, trying {second['member']}: ")
        self.assertEqual(second["revision"], first["revision"])
        self.assertEqual(self.unfinished(), [])

    def test_sigterm_leaves_nothing(self) -> None:
        self.start_cluster(1)
        self.put_megabytes(60)
        # The member stands still in the middle of the transfer. On a fast machine the first tries may come too late.
        for _ in range(20):
            running = subprocess.Popen([MONITOR, "backup", "now", "--no-verify", f"--config={self.config}"], stderr=subprocess.PIPE)
            while running.poll() is None and not list((self.backups / ".unfinished").glob("*.part.*")):
                time.sleep(0.001)
            self.cluster.programs["m1"].signal(signal.SIGSTOP)
            time.sleep(0.3)
            stopped = running.poll() is None
            running.terminate()
            running.communicate(timeout=10)
            self.cluster.programs["m1"].signal(signal.SIGCONT)
            if stopped:
                break
        self.assertEqual(running.returncode, 130)
        self.assertEqual(self.unfinished(), [])

    def test_a_killed_verification_is_cleaned_up_when_the_monitor_starts(self) -> None:
        self.start_cluster(1)
        self.put_megabytes(30)
        self.backup_json("now")
        running = subprocess.Popen([MONITOR, "backup", "verify", f"--config={self.config}"], stdout=subprocess.DEVNULL)
        wait_for(lambda: list(self.backups.glob(".unfinished/etcdmon-scratch/*/data/member/snap/db")), 30, "a restored database")
        running.kill()
        running.wait()
        self.assertNotEqual(self.unfinished(), [])
        self.write_config(interval="0", verify={"enabled": False})
        self.start_monitor()
        wait_for(lambda: not self.unfinished(), 20, "the clean-up")

    def test_an_older_backup_is_verified_again(self) -> None:
        self.start_cluster(1)
        first = self.backup_json("now")
        self.backup_json("verify")
        self.cluster.ctl("put", "a", "1")
        self.backup_json("now")
        self.backup_json("verify")
        record = self.backups / f"{first['name']}.json"
        content = json.loads(record.read_text())
        content["taken_at"], content["verification"]["at"] = "2026-01-01T00:00:00Z", "2026-01-01T00:01:00Z"
        record.write_text(json.dumps(content))
        os.utime(self.backups / first["name"], (0, 0))
        self.write_config(interval="0")
        self.start_monitor()
        wait_for(lambda: (self.page("/api/v1/backups").get("backups") or [{}])[-1].get("verification", {}).get("at", "2026-01-01") > "2026-01-02", 40,
                 "the second verification")
        self.assertEqual([each["verification"]["state"] for each in self.page("/api/v1/backups")["backups"]], ["restored", "restored"])

    def test_the_monitor_makes_and_verifies_backups(self) -> None:
        self.start_cluster(1)
        self.start_monitor()
        wait_for(lambda: self.page("/api/v1/backups").get("rto_seconds") is not None, 60, "a verified backup")
        backups = self.page("/api/v1/backups")
        self.assertEqual([each["verification"]["state"] for each in backups["backups"]], ["restored"])
        self.assertIsNotNone(backups["next"])
        wait_for(lambda: self.page("/api/v1/cluster/status")["backup"]["verification"] == "restored", 20, "the status")


SECRET = "the-password-of-the-database"


class Encryption(BackupCase):
    def setUp(self) -> None:
        super().setUp()
        self.key = self.folder / "key.txt"
        subprocess.run(["age-keygen", "-o", self.key], check=True, capture_output=True)
        self.recipient = subprocess.run(["age-keygen", "-y", self.key], check=True, capture_output=True, text=True).stdout.strip()
        self.start_cluster(1)
        self.write_config(scratch_directory=str(self.folder / "scratch"), encryption={"enabled": True, "recipients": [self.recipient]})
        (self.folder / "scratch").mkdir()
        self.cluster.ctl("put", "/secrets/a", SECRET)

    def replace_age(self, script: str) -> None:
        """The program finds this script instead of age."""
        folder = self.folder / "bin"
        folder.mkdir(exist_ok=True)
        (folder / "age").write_text(f"#!/bin/bash\n{script}\n")
        (folder / "age").chmod(0o755)
        path = os.environ["PATH"]
        self.addCleanup(os.environ.__setitem__, "PATH", path)
        os.environ["PATH"] = f"{folder}:{path}"

    def assert_no_clear_text(self) -> None:
        found = [str(path) for path in self.folder.rglob("*") if path.is_file() and not path.is_relative_to(self.folder / "m1")
                 and SECRET.encode() in path.read_bytes()]
        self.assertEqual(found, [])

    def decrypt(self, copy: Path, command: str, **variables: str) -> subprocess.CompletedProcess:
        return subprocess.run(["bash", "-c", command], capture_output=True, text=True, env={"PATH": os.environ["PATH"], **variables}, timeout=60)

    def test_age_decrypts_a_verified_backup(self) -> None:
        made = self.backup_json("now")
        self.assertEqual((made["verification"]["state"], made["encryption"]["recipients"]), ("restored", [self.recipient]))
        self.assert_no_clear_text()
        self.assertEqual(self.backup_json("verify")["verification"]["state"], "restored")
        self.assertIn(f"{self.recipient[:12]}…", self.backup("list").stdout)

        plan = json.dumps(self.backup_json("restore-plan"))
        self.assertIn("age --decrypt", plan)
        lines = [line for step in json.loads(plan)["steps"] for part in step["run"] for line in part["commands"] if "age --decrypt" in line]
        copy = self.folder / "copy.db"
        command = lines[0].replace(f"/var/tmp/{made['name']}", str(copy))
        self.assertIn(f"set it to the file with the secret key for {self.recipient[:12]}", self.decrypt(copy, command).stderr)
        self.assertEqual(self.decrypt(copy, command, AGE_KEY_FILE=str(self.key)).returncode, 0)
        self.assertEqual(hashlib.sha256(copy.read_bytes()).hexdigest(), made["sha256"])
        self.assertEqual(copy.stat().st_mode & 0o777, 0o600)
        self.assertEqual(json.loads(plan)["steps"][-1]["run"][0]["commands"], [f"rm -f /var/tmp/{made['name']}"])

        beside_record = self.backups / made["name"]
        shutil.copy(copy, beside_record)
        for decrypted in (copy, beside_record):
            self.assertEqual(self.backup_json("verify", str(decrypted))["verification"]["state"], "restored")

        stored = self.backups / f"{made['name']}.age"
        for command in ("verify", "restore-plan"):
            self.assertIn("is encrypted. Decrypt it first: (umask 077 && age --decrypt", self.backup(command, str(stored)).stderr)
        with open(stored, "r+b") as file:
            file.seek(500)
            file.write(b"damage")
        self.assertIn("has changed since it was written", self.backup("restore-plan").stderr)
        self.assertEqual(self.backup_json("verify", code=1)["verification"]["state"], "failed")

    def test_verify_restores_only_with_the_right_key(self) -> None:
        self.write_config(compression="zstd", scratch_directory=str(self.folder / "scratch"), encryption={"enabled": True, "recipients": [self.recipient]})
        stored = self.backups / f"{self.backup_json('now')['name']}.zst.age"
        wrong = self.folder / "wrong.txt"
        subprocess.run(["age-keygen", "-o", wrong], check=True, capture_output=True)
        for key, arguments, code, says in ((wrong, [], 1, "cannot decrypt"), ("", [], 0, "Only the checksum was compared"),
                                           (self.key, [], 0, "their hash are as expected"), (self.key, [str(stored)], 0, "their hash are as expected")):
            with self.subTest(key=key, arguments=arguments):
                done = self.backup("verify", *arguments, before=["env", f"AGE_KEY_FILE={key}"])
                self.assertEqual(done.returncode, code, done.stdout + done.stderr)
                self.assertIn(says, done.stdout + done.stderr)
                self.assertEqual(self.backup_json("list")["backups"][0]["verification"]["state"], "restored")
        self.assert_no_clear_text()

    def store_changes(self, *recipients: str) -> None:
        """A backup, and a file of the change log for each of the revisions 3 and 4."""
        self.write_config(scratch_directory=str(self.folder / "scratch"), changes={"interval": "1s"},
                          encryption={"enabled": True, "recipients": [self.recipient, *recipients]})
        self.start_monitor()
        self.wait("a verified backup", lambda: list(self.backups.glob("*.db.age")))
        for revision in (3, 4):
            self.cluster.ctl("put", "a", f"value {revision}")
            self.wait("the change", lambda: list(self.backups.glob(f"changes/*-r{revision}-2*")))

    def test_the_passphrase_of_a_key_is_asked_for_once(self) -> None:
        phrase = "correct horse"
        ssh_key, age_key = self.folder / "ssh_key", self.folder / "key.age"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", phrase, "-f", ssh_key], check=True)
        self.assertEqual(on_terminal(["age", "--passphrase", "--output", str(age_key), str(self.key)], f"{phrase}\n", f"{phrase}\n")[0], 0)
        self.store_changes(ssh_key.with_suffix(".pub").read_text().strip())
        self.cluster.ctl("put", "a", "later")
        self.cluster.ctl("compact", "5")
        for key in (ssh_key, age_key):
            with self.subTest(key=key.name):
                before = key.read_bytes()
                program = ["env", f"AGE_KEY_FILE={key}", MONITOR]
                verify = [*program, "backup", "verify", f"--config={self.config}"]
                get = [*program, "ctl", "get", "a", "--at=r4", f"--config={self.config}"]
                for command, answer, expected in ((get, f"{phrase}\n", 0), (verify, f"{phrase}\n", 0), (verify, "wrong horse\n", 1), (verify, "\x03", 130)):
                    code, screen, has_echo = on_terminal(command, answer)
                    self.assertEqual((code, screen.count("Enter passphrase"), has_echo), (expected, 1, True), screen)
                    self.assertNotIn("horse", screen)
                    self.assertEqual("value 4" in screen, command == get)
                done = subprocess.run(verify, capture_output=True, text=True, timeout=60, start_new_session=True)
                self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
                self.assertEqual(key.read_bytes(), before)
        self.assertEqual(self.backup_json("list")["backups"][0]["verification"]["state"], "restored")

    def test_a_plan_that_is_not_run_keeps_nothing_readable(self) -> None:
        self.store_changes()
        plan = self.folder / "plan"
        done = self.backup("restore-plan", "--rev=4", f"--scripts={plan}", "-w=json", before=["env", f"AGE_KEY_FILE={self.key}"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_no_clear_text()
        command = next(line for step in json.loads(done.stdout)["steps"] for part in step["run"] for line in part["commands"] if "age --decrypt" in line)
        self.assertEqual(self.decrypt(plan, command).returncode, 0)
        self.assertIn(b"value 4", next(plan.glob("*.db")).read_bytes())

    def test_a_crash_of_age_is_no_damage(self) -> None:
        self.store_changes()
        self.replace_age("echo 'fatal error: out of memory' >&2; exit 2")
        done = self.backup("extract", "--rev=4", f"--file={self.folder}/past.db", before=["env", f"AGE_KEY_FILE={self.key}"])
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"\.age: age: fatal error: out of memory\n$", "no older state is offered instead")

    def test_earlier_files_are_encrypted_once_the_key_is_tested(self) -> None:
        def alert() -> Dict[str, Any]:
            return next((each for each in self.page("/api/v1/alerts").get("alerts", []) if each["rule"] == "BackupsUnencrypted"), {})

        def plain_files() -> List[Path]:
            return [*self.backups.glob("*.db"), *self.backups.glob("changes/*.log.gz")]

        self.write_config(changes={"interval": "1s"})
        self.start_monitor()
        self.wait("a backup", lambda: list(self.backups.glob("*.db")))
        self.cluster.ctl("put", "/secrets/b", "only in the change log")
        self.cluster.ctl("del", "/secrets/b")
        self.wait("the changes", lambda: list(self.backups.glob("changes/*-r4-2*")))
        unverified = self.backup_json("now", "--no-verify")["name"]
        self.cluster.ctl("put", "c", "1")
        self.backup_json("now")
        self.write_config(scratch_directory=str(self.folder / "scratch"), encryption={"enabled": True, "recipients": [self.recipient]})
        self.monitor.signal(signal.SIGHUP)
        self.wait("an encrypted backup", lambda: alert() and "backup now" not in alert()["next"]["command"])
        command = alert()["next"]["command"]
        self.assertIn("3 backups and", alert()["summary"])
        doctor = subprocess.run([MONITOR, "doctor", f"--config={self.config}", f"--server=http://127.0.0.1:{self.port}"],
                                capture_output=True, text=True, timeout=120)
        self.assertRegex(doctor.stdout, r"warning +encryption .*3 backups.*\n.*backup verify", doctor.stderr)

        before = plain_files()
        script = f'etcd-monitor() {{ "{MONITOR}" "$@"; }}; {command}'
        self.assertIn("Only the checksum", self.decrypt(self.key, script).stdout)
        self.assertEqual((self.backup_json("encrypt")["state"], plain_files()), ("untested_key", before))
        self.assertEqual(self.decrypt(self.key, script, AGE_KEY_FILE=str(self.key)).returncode, 0)
        self.monitor.signal(signal.SIGHUP)  # instead of waiting for a minute
        self.wait("the end of the alert", lambda: not plain_files() and alert().get("state") != "firing")
        self.assert_no_clear_text()
        self.assertNotIn("another monitor", self.monitor_log())
        states = {each["name"]: each["verification"]["state"] for each in self.backup_json("list")["backups"]}
        self.assertEqual((len(states), states[unverified]), (4, "restored"))
        past = self.folder / "past.db"
        done = self.backup("extract", "--rev=3", f"--file={past}", before=["env", f"AGE_KEY_FILE={self.key}"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"only in the change log", past.read_bytes())

    def test_memory_does_not_depend_on_the_size(self) -> None:
        self.put_megabytes(150)
        self.replace_age(f'exec /usr/bin/time --append --output={self.folder}/memory --format=%M /usr/bin/age "$@"')
        made = self.backup_json("now")
        self.assertGreater(made["bytes"], 150_000_000)
        copy = self.folder / "copy.db"
        subprocess.run(["age", "--decrypt", "--identity", self.key, "--output", copy, self.backups / f"{made['name']}.age"], check=True)
        self.assertEqual(hashlib.sha256(copy.read_bytes()).hexdigest(), made["sha256"])
        kilobytes = [int(line) for line in (self.folder / "memory").read_text().split()]
        self.assertEqual(len(kilobytes), 3, "the check of the key, the encryption and the decryption")
        self.assertLess(max(kilobytes), 50_000)

    def test_no_clear_text_stays_after_a_crash(self) -> None:
        self.replace_age('[[ "$*" == *--output* ]] || exec /usr/bin/age "$@"; exec sleep 30')
        running = subprocess.Popen([MONITOR, "backup", "now", f"--config={self.config}"])
        wait_for(lambda: "sleep" in subprocess.run(["ps", "--ppid", str(running.pid), "-o", "comm="], capture_output=True, text=True).stdout,
                 30, "the encryption")
        running.kill()
        running.wait()
        self.assertRaises(AssertionError, self.assert_no_clear_text)
        self.assertEqual(self.names(), [])
        self.assert_no_clear_text()

    def test_a_failed_encryption_stores_nothing(self) -> None:
        self.replace_age('[[ "$*" == *--output* ]] && { trap "" XFSZ; ulimit -f 8; }; exec /usr/bin/age "$@"')
        full = self.backup("now")
        self.assertEqual(full.returncode, 1)
        self.assertIn("file too large", full.stderr)
        self.assertEqual((self.names(), self.unfinished()), ([], []))
        self.assert_no_clear_text()

    def test_config_check_finds_wrong_keys(self) -> None:
        secret = self.key.read_text().split()[-1]
        for encryption, error in (({"enabled": True, "recipients": [self.recipient[:-1]]}, "malformed recipient"),
                                  ({"enabled": True, "recipients": [secret]}, "a secret key; use the public key"),
                                  ({"enabled": True}, "is required: a public key"),
                                  ({"recipients": [self.recipient]}, "set it to true, or remove them")):
            with self.subTest(error):
                self.write_config(encryption=encryption)
                done = subprocess.run([MONITOR, "config", "check", f"--config={self.config}"], capture_output=True, text=True)
                self.assertEqual(done.returncode, 2)
                self.assertIn(error, done.stderr)
                self.assertNotIn(secret, done.stdout + done.stderr)


class Compression(BackupCase):
    def setUp(self) -> None:
        super().setUp()
        self.start_cluster(1)

    def assert_the_plan_unpacks(self, made: Dict[str, Any], **variables: str) -> None:
        plan = self.backup_json("restore-plan")
        line = next(line for step in plan["steps"] for part in step["run"] for line in part["commands"] if made["compression"]["format"] in line)
        copies = self.folder / "copies"
        copies.mkdir()
        subprocess.run(["sh", "-c", line.replace(f"/var/tmp/{made['name']}", str(copies / "copy.db"))], check=True, timeout=60,
                       env={"PATH": os.environ["PATH"], **variables})
        self.assertEqual([(each.name, each.stat().st_mode & 0o777) for each in copies.iterdir()], [("copy.db", 0o600)])
        self.assertEqual(hashlib.sha256((copies / "copy.db").read_bytes()).hexdigest(), made["sha256"])

    def test_gzip_unpacks_it_and_damage_is_found(self) -> None:
        plain = self.backup_json("now")
        self.write_config(compression="gzip")
        self.put_megabytes(1)
        made = self.backup_json("now")
        stored = self.backups / f"{made['name']}.gz"
        self.assertEqual((stored.stat().st_size, stored.stat().st_mode & 0o777), (made["compression"]["bytes"], 0o600))
        self.assertLess(stored.stat().st_size, made["bytes"] / 10)
        self.assertEqual([(each["format"], each["verification"]["state"]) for each in self.backup_json("list")["backups"]],
                         [(2, "restored"), (1, "restored")])
        self.assertEqual(self.backup_json("verify")["verification"]["state"], "restored")
        self.assertEqual(self.unfinished(), [])
        self.assert_the_plan_unpacks(made)
        self.assertEqual(self.backup_json("verify", str(stored))["taken_at"], made["taken_at"], "its record is found")
        with open(stored, "r+b") as file:
            file.seek(500)
            file.write(b"damage")
        self.assertEqual(self.backup_json("verify", code=1)["verification"]["state"], "failed")
        self.assertEqual(self.backup_json("restore-plan")["backup"]["name"], plain["name"])

    def test_zstd_unpacks_it(self) -> None:
        self.write_config(compression="zstd")
        self.put_megabytes(1)
        made = self.backup_json("now")
        self.assertEqual(made["verification"]["state"], "restored")
        self.assertLess((self.backups / f"{made['name']}.zst").stat().st_size, made["bytes"] / 10)
        self.assert_the_plan_unpacks(made)
        self.assertEqual(self.backup("fetch", f"--file={self.folder}/fetched").returncode, 0)
        self.assertEqual(hashlib.sha256((self.folder / "fetched").read_bytes()).hexdigest(), made["sha256"])

    def ctl(self, *arguments: str) -> str:
        done = subprocess.run([MONITOR, "ctl", f"--endpoints={self.cluster.urls}", *arguments], capture_output=True, text=True, timeout=60,
                              env={"PATH": os.path.dirname(self.version.etcd), "TMPDIR": str(self.folder)})
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_every_command_recognises_a_database_by_its_content(self) -> None:
        self.cluster.ctl("put", "a", "1")
        self.ctl("snapshot", "save", str(self.folder / "saved"))
        snapshot, status = (self.folder / "saved").read_bytes(), self.ctl("snapshot", "status", str(self.folder / "saved"))
        # The database of a restored member has no free space after its pages.
        member, restored = (self.folder / "m1/member/snap/db").read_bytes(), snapshot[:-32]
        for content, packer in ((restored, "cat"), (snapshot, "gzip"), (snapshot, "zip"), (member, "zstd"), (restored, "xz")):
            with self.subTest(packer):
                file = self.folder / f"by-{packer}"
                file.write_bytes(subprocess.run([packer], input=content, capture_output=True, check=True).stdout)
                self.assertEqual(self.ctl("get", "a", f"--file={file}"), "a\n1\n")
                self.assertEqual(self.ctl("diff", f"--file={file}"), "")
                # Only its place distinguishes such a database from a truncated snapshot, which `status` refuses.
                placed = self.folder / packer / "snap/db"
                placed.parent.mkdir(parents=True)
                placed.write_bytes(file.read_bytes())
                self.assertEqual(self.ctl("snapshot", "status", str(placed if content == restored else file)), status)
                self.ctl("snapshot", "restore", str(file), f"--data-dir={file}.etcd", f"--skip-hash-check={content != snapshot}".lower())
                self.assertEqual(self.ctl("get", "a", f"--file={file}.etcd/member/snap/db"), "a\n1\n")
                plan = self.backup_json("restore-plan", str(file), "--distribution=systemd")
                self.assertEqual(plan["backup"]["sha256"], hashlib.sha256(content).hexdigest())
        self.assertEqual(self.backup_json("verify", str(self.folder / "by-zstd"))["verification"]["state"], "restored")

    def test_the_plan_unpacks_the_newest_file_and_names_unreadable_ones(self) -> None:
        others, saved = self.folder / "other's backups", self.folder / "saved"
        others.mkdir()
        self.ctl("snapshot", "save", str(others / "old"))
        self.cluster.ctl("put", "a", "1")
        self.ctl("snapshot", "save", str(saved))
        with zipfile.ZipFile(others / "new.zip", "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("etc/kubernetes/new.rkestate", "{}")
            archive.write(saved, "backup/new")
        for name, age in (("old", 5_000_000), ("new.zip", 1)):
            os.utime(others / name, (time.time() - age,) * 2)
        for number in range(12):
            (others / f"cut-{number}").write_bytes((others / "new.zip").read_bytes()[:300])
        self.config.write_text(json.dumps({"clusters": [
            {"name": name, "endpoints": [url], "distribution": "systemd", "backup_directory": str(others)}
            for name, url in (("prod", self.cluster.urls), ("second", "127.0.0.1:1"))]}))
        plan = self.backup_json("restore-plan", "--cluster=prod")
        self.assertEqual(sum("/cut-" in note for note in plan["notes"]), 12)
        line = next(line for step in plan["steps"] for part in step["run"] for line in part["commands"] if "backup fetch" in line)
        subprocess.run(["bash", "-c", HOST + line.replace(">/var/tmp/", f">{self.folder}/")], check=True, capture_output=True, timeout=60,
                       env={"MONITOR": MONITOR, "ETCD_MONITOR_CONFIG": str(self.config)})
        self.backup_json("restore-plan", "--cluster=prod", f"--scripts={self.folder}/scripts")
        for folder in (self.folder, self.folder / "scripts"):
            copy = folder / plan["backup"]["name"]
            self.assertEqual((copy.read_bytes(), copy.stat().st_mode & 0o777), (saved.read_bytes(), 0o600))

        fetched = self.folder / "fetched.db"
        fetch = [MONITOR, "backup", "fetch", f"--config={self.config}", others / "new.zip"]
        for code in (0, 2):  # the second time, the file exists
            done = subprocess.run([*fetch, f"--file={fetched}"], capture_output=True, timeout=60)
            self.assertEqual((done.returncode, done.stdout), (code, b""), done.stderr)
            self.assertEqual((fetched.read_bytes(), fetched.stat().st_mode & 0o777), (saved.read_bytes(), 0o600))
        get = [MONITOR, "ctl", "get", "", "--prefix", f"--file={saved}"]
        for command, earlier, mode in ((fetch, b"", 0o600), (get, b"", 0o600), ([*get, "--keys-only"], b"", 0o644), (get, b"a log", 0o644)):
            fetched.write_bytes(earlier)
            fetched.chmod(0o644)
            with fetched.open("ab") as redirected:
                subprocess.run(command, stdout=redirected, stderr=subprocess.DEVNULL, timeout=60, check=True)
            self.assertEqual(fetched.stat().st_mode & 0o777, mode, command)
        self.assertTrue(subprocess.check_output([*fetch, "--output=json"], stderr=subprocess.DEVNULL, timeout=60) == saved.read_bytes())

    def test_a_recent_file_with_old_data_does_not_displace_a_snapshot(self) -> None:
        others = self.folder / "others"
        others.mkdir()
        for name in ("old", "real"):
            self.cluster.ctl("put", name, "1")
            self.ctl("snapshot", "save", str(others / name))
        os.utime(others / "real", (time.time() - 10_000,) * 2)
        self.ctl("snapshot", "restore", str(others / "old"), f"--data-dir={others}/rehearsal")
        self.config.write_text(json.dumps({"clusters": [{"name": "prod", "endpoints": [self.cluster.urls], "backup_directory": str(others)}]}))
        plan = self.backup_json("restore-plan")
        self.assertEqual(plan["backup"]["name"], "real")
        for reason in ("/db .* it has no checksum", "/old .* its data is not newer"):
            self.assertRegex("\n".join(plan["notes"]), reason)
        # The cluster loses its data, and reaches the revision of `old` with other keys.
        self.cluster.kill("m1")
        shutil.rmtree(self.folder / "m1")
        self.cluster.start("m1")
        self.cluster.await_healthy("m1")
        self.cluster.ctl("put", "other", "1")
        self.ctl("snapshot", "save", str(others / "old"))
        self.cluster.kill("m1")
        self.assertIn(f"`backup restore-plan {others}/real`", self.backup("restore-plan").stderr)
        for name in ("old", "real"):
            (others / name).unlink()
        self.assertIn("has no checksum. To restore it anyway", self.backup("restore-plan").stderr)
        os.utime(others / "rehearsal/member/snap/db", (time.time() - 60,) * 2)
        self.start_monitor(*api_flags(self.port))
        wait_for(lambda: "does not count as a backup" in json.dumps(self.page("/api/v1/cluster/status")), 30, "the scan")
        self.assertIsNone(self.page("/api/v1/cluster/status")["backup"]["last"])

    def test_it_comes_before_the_encryption(self) -> None:
        key = self.folder / "key.txt"
        subprocess.run(["age-keygen", "-o", key], check=True, capture_output=True)
        recipient = subprocess.run(["age-keygen", "-y", key], check=True, capture_output=True, text=True).stdout.strip()
        self.write_config(compression="gzip", scratch_directory=str(self.folder / "scratch"), encryption={"enabled": True, "recipients": [recipient]})
        made = self.backup_json("now")
        self.assertLess((self.backups / f"{made['name']}.gz.age").stat().st_size, made["bytes"] / 2)
        self.assertEqual([each.name for each in self.folder.glob("scratch/*/*")], ["lock"])
        self.assertEqual(self.backup_json("verify")["verification"]["state"], "restored")
        self.assert_the_plan_unpacks(made, AGE_KEY_FILE=str(key))


class Proof(BackupCase):
    def check(self, *flags: str) -> int:
        return self.backup("check", *flags).returncode

    def test_a_backup_does_not_replace_one_of_the_same_second(self) -> None:
        self.start_cluster(1)
        names = [self.backup_json("now", "--no-verify")["name"] for _ in range(4)]
        self.assertEqual(len(set(names)), 4, names)

    def test_a_corrupt_member_is_not_the_source(self) -> None:
        self.start_cluster(3)
        self.cluster.ctl("put", "a", "value-as-written")
        first = self.backup_json("now", "--no-verify")
        self.assertTrue(first["hash_confirmed"])
        damaged = first["member"]
        self.cluster.ctl("put", "b", "1")
        self.cluster.kill(damaged)
        database = self.folder / damaged / "member/snap/db"
        self.assertIn(b"value-as-written", database.read_bytes())
        database.write_bytes(database.read_bytes().replace(b"value-as-written", b"value-is-damaged"))
        self.cluster.start(damaged)
        self.cluster.await_healthy(damaged)
        before_alarm = self.backup_json("now")
        self.assertEqual((before_alarm["hash_confirmed"], before_alarm["verification"]["state"]), (True, "restored"))
        self.assertNotIn(b"value-is-damaged", (self.backups / before_alarm["name"]).read_bytes())

        # As etcd 3.5 raises it: without a member.
        alarm = json.dumps({"action": "ACTIVATE", "memberID": "0", "alarm": "CORRUPT"}).encode()
        urllib.request.urlopen(f"{self.cluster.url(damaged)}/v3/maintenance/alarm", alarm, timeout=20).close()
        good = self.backup_json("now")
        self.assertEqual((good["majority"], good["verification"]["state"]), (True, "restored"))
        self.assertNotIn(b"value-is-damaged", (self.backups / good["name"]).read_bytes())

        self.cluster.kill(good["member"])
        doubtful = self.backup_json("now", code=1)
        self.assertEqual(doubtful["verification"]["state"], "doubtful")
        self.assertEqual(self.backup_json("verify", code=1)["verification"]["state"], "doubtful")
        self.cluster.kill(*(name for name in self.cluster.names if name != good["member"]))
        self.assertEqual(self.backup_json("restore-plan")["backup"]["name"], good["name"])
        self.assertIn("is doubtful", " ".join(self.backup_json("restore-plan", doubtful["name"])["notes"]))

    def test_two_members_that_differ_have_no_verified_backup(self) -> None:
        self.start_cluster(2)
        self.cluster.ctl("put", "a", "value-as-written")
        self.cluster.ctl("compaction", "2", "--physical")
        self.assertTrue(self.backup_json("now", "--no-verify")["hash_confirmed"], "the latest revision is compacted")
        self.cluster.kill("m2")
        database = self.folder / "m2/member/snap/db"
        self.assertIn(b"value-as-written", database.read_bytes())
        database.write_bytes(database.read_bytes().replace(b"value-as-written", b"value-is-damaged"))
        self.cluster.start("m2")
        for name in self.cluster.names:
            self.cluster.await_healthy(name)
        self.cluster.ctl("put", "b", "1")
        for command in ("now", "verify"):
            verification = self.backup_json(command, code=1)["verification"]
            self.assertEqual(verification["state"], "doubtful")
            self.assertIn("no majority shows which is right", verification["why"])

    def test_check_needs_a_test_restore_and_the_monitor_says_what_is_missing(self) -> None:
        self.start_cluster(1)
        self.write_config(interval="0", verify={}, changes={"enabled": False})
        self.monitor_environment = {"PATH": str(self.folder)}
        self.assertEqual(self.check(), 1)
        self.backup("now", before=["env", f"PATH={self.folder}"])
        server = f"--server=http://127.0.0.1:{self.port}"
        self.assertEqual((self.check(), self.check(server)), (1, 2))
        self.start_monitor()
        self.wait("the alert", lambda: "is not installed" in json.dumps(self.page("/api/v1/alerts")))
        self.assertEqual(self.check(server), 1)
        self.monitor.stop()
        self.write_config(interval="0", changes={"enabled": False})
        made = self.backup_json("now")
        self.start_monitor()
        self.wait("the list", lambda: self.page("/api/v1/backups").get("backups"))
        self.assertEqual((self.check(), self.check(server), self.check(server, "--max-age=1ms")), (0, 0, 1))
        self.assertIn(made["name"], self.backup("list", server).stdout)

    def test_a_compacted_deletion_of_all_keys_is_not_damage(self) -> None:
        self.start_cluster(1)
        for words in ("put a 1", "del a", "compact --physical 3"):
            self.cluster.ctl(*words.split())
        self.assertEqual(self.backup_json("now")["verification"]["state"], "restored")

    def test_a_new_copy_of_an_old_snapshot_is_old(self) -> None:
        self.start_cluster(1)
        others = self.folder / "others"
        others.mkdir()
        self.configure({"backup_directory": str(others)}, backup={"verify": {"etcd_dir": [os.path.dirname(self.version.etcd)]}})
        self.cluster.ctl("put", "a", "1")
        self.cluster.ctl("snapshot", "save", str(others / "old.db"))
        shutil.copy(others / "old.db", others / "copy.db")
        for name, age in (("old.db", 5 * 86_400), ("copy.db", 60)):
            os.utime(others / name, (time.time() - age,) * 2)
        self.assertEqual(self.check(), 0, "the cluster has not changed since")
        self.cluster.ctl("put", "a", "2")
        self.assertEqual(self.check(), 1)
        self.start_monitor()
        self.wait("the alert", lambda: "BackupAge" in json.dumps(self.page("/api/v1/alerts")))
        watched = self.page("/api/v1/backups")["watched"]
        self.assertEqual(watched["file"], str(others / "old.db"))
        self.assertIn("copy.db is a recent file with old data", watched["trouble"])


def load_tests(loader: unittest.TestLoader, _: Any, __: Any) -> unittest.TestSuite:
    """Every test on every installed version of etcd."""
    suite = unittest.TestSuite()
    chosen = {"Restore": Restore, "Failures": Failures, "Renamed": Renamed,
              "BadDays": BadDays, "Encryption": Encryption, "Compression": Compression, "Proof": Proof}[SUITE]
    for version in etcds.versions():
        suite.addTests(loader.loadTestsFromTestCase(
            type(f"Etcd{version.minor.replace('.', '_')}", (chosen,), {"version": version})))
    return suite


if __name__ == "__main__":
    unittest.main(warnings="ignore")
