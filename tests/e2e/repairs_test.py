#!/usr/bin/env python3
"""repairs_test.py ETCD_MONITOR [--newest] [-k TEST]: repairs of real clusters, while members die, the monitor restarts and
operators interfere. --newest: only on the newest installed etcd."""

import contextlib
import json
import signal
import socket
import sqlite3
import statistics
import subprocess
import sys
import time
import unittest
from typing import Any, Dict, List

from repair_case import MIB, MONITOR, RepairCase
from harness import Program, etcds, free_port, get_json

ONLY_NEWEST = "--newest" in sys.argv
if ONLY_NEWEST:
    sys.argv.remove("--newest")


class Repairs(RepairCase):
    def test_an_operator_approves_a_defragmentation(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        leader = self.cluster.leader()
        self.start_repairing({"mode": "approve"})
        proposed = self.wait_for_state("proposed")
        self.wait("the planned steps", lambda: len(self.repairs()["clusters"][0]["next_steps"]) == 4)
        self.assertEqual(self.repairs()["clusters"][0]["next_steps"][-1], f"defragment {leader}")
        time.sleep(6)
        self.assertGreater(min(self.sizes()), 10 * MIB, "nothing may change before the approval")
        self.assertIn("defragment: needed, but waiting: an operator has to approve it", self.command("repair", "plan").stdout)
        self.assertIn(f"to approve: etcd-monitor repair approve {proposed['id']}\n", self.command("repair", "list").stdout)
        self.assertEqual(self.alert("RepairProposed")["next"]["command"], f"etcd-monitor repair approve {proposed['id']} --api-port={self.port}")
        approved = self.command("repair", "approve", proposed["id"], "--comment=agreed with ben")
        self.assertEqual(approved.returncode, 0, approved.stderr)
        done = self.wait_for_state("done")
        self.assertIn({"cluster": proposed["cluster"], "kind": "defragment", "reason": "agreed with ben"},
                      [entry["details"] for entry in self.api("audit?type=operation")["entries"]])
        texts = [step["text"] for step in done["steps"]]
        self.assertEqual(len(texts), 4)
        self.assertTrue(texts[2].startswith("move the leader to "), texts)
        self.assertEqual(texts[3], f"defragment {leader}")
        self.assertLess(max(self.sizes()), 2 * MIB)
        self.assertEqual(self.command("repair", "approve", proposed["id"]).returncode, 1)
        listed = self.command("repair", "list")
        self.assertIn("All members were defragmented.", listed.stdout)
        self.assertEqual(self.saved_steps(), ["defragment", "move_leader", "defragment", "defragment"])
        self.wait("the end of the alert", lambda: not self.alert("RepairProposed"))

    def test_a_cluster_with_two_names_is_repaired_under_one(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_repairing({"mode": "auto", "only_monitor": True}, names=("prod", "also-prod"))
        self.wait("both names", lambda: len(self.repairs()["clusters"]) == 2)
        for arguments in (["resume"], ["move-leader", self.cluster.names[0]]):
            refused = self.command("repair", *arguments)
            self.assertEqual(refused.returncode, 2, refused.stdout)
            self.assertIn("with --cluster; known clusters: prod, also-prod", refused.stderr)
        self.wait("the refusal", lambda: "the same cluster as prod" in (self.repairs()["clusters"][-1]["waiting_for"] or ""))
        self.wait("a repair", lambda: self.newest()["state"] == "done")
        self.assertEqual({each["cluster"] for each in self.repairs()["repairs"] if each["steps"]}, {"prod"})

    def test_nothing_changes_while_it_observes_or_is_off(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_repairing({"mode": "observe"})
        observed = self.wait_for_state("proposed")
        self.assertNotIn("to approve", self.command("repair", "list").stdout)
        refused = self.command("repair", "approve", observed["id"])
        self.assertEqual(refused.returncode, 1)
        self.assertIn("observe, not approve", refused.stderr)
        time.sleep(6)
        self.assertEqual(self.newest()["steps"], [])
        self.monitor.stop()
        self.start_repairing({})
        self.wait("the end of the proposal", lambda: self.newest()["state"] == "cancelled")
        self.assertGreater(min(self.sizes()), 10 * MIB)

    def test_a_killed_monitor_continues_between_compact_and_disarm(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        self.fill()
        # Enough for the 3 MB that the compaction leaves, but not for the 16 MB before it.
        url = self.start_node_exporter({"free": 110 * MIB})
        self.start_repairing({"mode": "auto", "only_monitor": True}, node_exporter_url=url)
        # A compaction whose end is not saved yet is repeated.
        self.wait("the compaction", lambda: self.saved_steps() == ["compact"])
        self.monitor.process.send_signal(signal.SIGKILL)
        self.monitor.process.wait()
        self.assertIn("NOSPACE", self.cluster.ctl("alarm", "list"))
        self.start_repairing({"mode": "auto", "only_monitor": True}, node_exporter_url=url)
        done = self.wait_for_state("done", 120)
        texts = [step["text"] for step in done["steps"]]
        self.assertEqual(texts[-1], "disarm the NOSPACE alarm")
        self.assertEqual(len([text for text in texts if text.startswith("compact")]), 1, texts)
        self.assertEqual(self.cluster.ctl("alarm", "list").strip(), "")
        self.assertEqual(self.put("small", 100), 200)

    def test_a_disk_without_room_is_not_defragmented(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        disk = {"free": 10 * MIB}
        url = self.start_node_exporter(disk)
        self.start_repairing({"mode": "auto", "only_monitor": True}, node_exporter_url=url)
        self.wait("the reason", lambda: "10 MB of free space" in (self.repairs()["clusters"][0]["waiting_for"] or ""))
        self.assertIn("10 MB of free space", self.command("repair", "list").stdout)
        self.assertEqual(self.repairs()["repairs"], [])
        self.assertIn("`remediation.mode: auto` is experimental", (self.folder / "monitor.log").read_text())
        disk["free"] = 1 << 40
        self.wait("the first step", lambda: len(self.newest()["steps"]) >= 1)

    def test_a_full_database_is_backed_up_before_its_history_is_deleted(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        self.fill()
        backups = self.folder / "backups"
        self.start_repairing({"mode": "auto", "only_monitor": True}, backup={"directory": str(backups), "interval": "0s"},
                             tls={"insecure_skip_verify": True})
        done = self.wait_for_state("done", 120)
        self.assertRegex(done["backup"], r"^A backup was taken before the history was deleted\. Warning: cluster prod: server certificates")
        self.assertEqual(len(list(backups.glob("prod/*.db"))), 1)
        self.assertEqual(self.put("small", 100), 200)

    def test_a_backup_without_a_place_delays_no_recovery(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        self.fill()
        (self.folder / "file").write_text("")
        self.start_repairing({"mode": "auto", "only_monitor": True},
                             backup={"directory": str(self.folder / "file/backups"), "interval": "0s"})
        done = self.wait_for_state("done", 120)
        self.assertRegex(done["backup"], "^No backup was taken before the history was deleted: .+")

    def test_keys_that_fill_a_database_are_named_and_no_repair_is_tried(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={24 * MIB}")

        def add(first: int, keys: int) -> None:
            for key in range(first, first + keys):
                if self.put(f"/registry/events/payments/app.{key}", 100_000) != 200:
                    break
        # Without free pages, only the data fills the file.
        add(1000, 180)
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))
        self.cluster.ctl("--command-timeout=60s", "defrag")
        add(2000, 200)
        self.assertIn("NOSPACE", self.cluster.ctl("alarm", "list"))
        checked = subprocess.run([MONITOR, "check", f"--endpoints={self.cluster.urls}"], capture_output=True, text=True, timeout=60)
        self.assertRegex(" ".join(checked.stdout.split()),
                         "/registry/events/payments/ has about 2.* Next: .*would free little space: delete unneeded keys under /registry/events/payments/")
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the reason", lambda: "live keys do not fit" in (self.repairs()["clusters"][0]["waiting_for"] or ""))
        self.assertEqual([step for each in self.repairs()["repairs"] for step in each["steps"]], [])
        self.assertIn("/registry/events/payments/ has about 2", self.command("repair", "plan").stdout)
        self.wait("the next step", lambda: "/registry/events/payments/" in self.api("cluster/status")["next"]["text"])
        self.cluster.ctl("del", "--prefix", "/registry/events/")
        self.wait_for_state("done", 120)
        self.assertEqual(self.put("small", 100), 200)

    def test_a_recovery_fails_if_keys_turn_out_not_to_fit(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        # The monitor estimates the size of a prefix from its first keys.
        for key in range(20):
            self.put(f"/app/data/a{key}", 1)
        for key in range(200):
            if self.put(f"/app/data/b{key}", 100_000) != 200:
                break
        self.start_repairing({"mode": "auto", "only_monitor": True})
        failed = self.wait_for_state("failed", 120)
        self.assertEqual({step["action"] for step in failed["steps"]}, {"compact"})
        self.assertIn("The data does not fit", failed["result"])
        self.wait("the alert", lambda: bool(self.alert("RepairFailed")))
        alert = self.alert("RepairFailed")
        self.assertEqual((alert["cluster"], alert["severity"], alert["state"]), ("prod", "critical", "firing"))
        self.assertEqual(self.command("alerts", "ack", alert["id"], "--by=ann").returncode, 0)
        self.assertIn("recover_space until", self.command("repair", "list").stdout)
        self.cluster.ctl("del", "--prefix", "/app/")
        self.assertEqual(self.command("repair", "resume", "--reason=keys were deleted").returncode, 0)
        self.wait_for_state("done", 120)
        self.assertEqual(self.put("small", 100), 200)

    def test_all_repairs_are_stopped_also_after_a_restart(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the first step", lambda: len(self.newest()["steps"]) >= 1)
        for command in ("stop-all", "start-all"):
            refused = self.command("repair", command, "--cluster=prod")
            self.assertEqual(refused.returncode, 2, refused.stdout)
            self.assertIn(f"`{command}` applies to all clusters", refused.stderr)
        self.assertNotIn("All repairs were stopped", self.command("repair", "list").stdout)
        stopped = self.command("repair", "stop-all", "--reason=maintenance")
        self.assertEqual(stopped.returncode, 0, stopped.stderr)
        self.wait_for_state("cancelled")
        steps = len(self.newest()["steps"])
        self.assertLess(steps, 4)
        self.monitor.process.send_signal(signal.SIGKILL)
        self.monitor.process.wait()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the reason", lambda: "stopped all repairs: maintenance" in (self.repairs()["clusters"][0]["waiting_for"] or ""))
        self.assertIn("All repairs were stopped at", self.command("repair", "list").stdout)
        time.sleep(6)
        self.assertEqual(len(self.repairs()["repairs"]), 1)
        self.assertEqual(self.command("repair", "start-all").returncode, 0)
        # The first repair has ended only now.
        self.wait("the pause", lambda: "paused: defragment until" in self.command("repair", "list").stdout)
        self.assertIn("defragment: needed, but waiting: the last repair ended recently", self.command("repair", "plan").stdout)
        self.assertEqual(self.command("repair", "resume", "--reason=at once").returncode, 0)
        self.wait_for_state("done")
        self.assertLess(max(self.sizes()), 2 * MIB)

    def test_a_bucket_that_does_not_answer_delays_no_repair(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        bucket = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(bucket.close)
        secret = self.folder / "secret"
        secret.write_text("secret")
        self.start_repairing({"mode": "approve"}, backup={"s3": {
            "bucket": "backups", "endpoint": f"http://127.0.0.1:{bucket.getsockname()[1]}", "access_key": "key",
            "secret_key_file": str(secret)}})
        self.wait_for_state("proposed")

    def test_a_member_that_dies_between_two_steps_pauses_the_repair(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the first step", lambda: len(self.done_steps()) >= 1)
        dead = next(name for name in self.cluster.names if f"defragment {name}" not in self.done_steps())
        self.cluster.kill(dead)
        self.wait("a pause", lambda: bool(self.repairs()["clusters"][0]["waiting_for"]))
        before = self.done_steps()
        time.sleep(12)
        self.assertEqual(self.done_steps(), before, "a step began while a member was down")
        self.cluster.start(dead)
        done = self.wait_for_state("done", 120)
        self.assertEqual(len([step for step in done["steps"] if step["action"] == "defragment"]), 3)

    def test_the_leader_dies_during_a_defragmentation(self) -> None:
        self.start_cluster(slow_disks=True)
        self.leave_free_space()
        leader = self.cluster.leader()
        slow = next(name for name in self.cluster.names if name != leader)
        # A defragmentation of a small file takes seconds if its disk does.
        self.cluster.disk(slow).slow_down(1.5)
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the defragmentation of the slow member", lambda: any(
            step["text"] == f"defragment {slow}" and not step["ended_at"] for step in self.newest()["steps"]))
        self.cluster.kill(leader)
        self.cluster.disk(slow).recover()
        time.sleep(10)
        self.assertEqual(self.put_somewhere(leader), 200, "the other members have a quorum")
        self.assertNotIn(f"defragment {leader}", self.done_steps())
        self.cluster.start(leader)
        done = self.wait_for_state("done", 150)
        self.assertEqual(len([step for step in done["steps"] if step["action"] == "defragment"]), 3)
        self.assertLess(max(self.sizes()), 2 * MIB)

    def put_somewhere(self, dead: str) -> int:
        self.cluster.names.sort(key=lambda name: name == dead)
        return self.put("after", 100)

    def test_a_missing_permission_or_a_wrong_password_blocks_repairs(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        for command in (["user", "add", "root:secret"], ["user", "grant-role", "root", "root"], ["role", "add", "watch"],
                        ["role", "grant-permission", "watch", "read", "health"], ["user", "add", "mon:secret"],
                        ["user", "grant-role", "mon", "watch"]):
            try:
                self.cluster.ctl(*command)
            except OSError:
                self.cluster.ctl("role", "add", "root")
                self.cluster.ctl(*command)
        self.cluster.ctl("auth", "enable")
        for login, reason in (({}, "does not have the root role"),
                              ({"privileged": {"user": "root", "password": "wrong"}}, "etcd rejects the credentials")):
            self.start_repairing({"mode": "auto", "only_monitor": True}, user="mon", password="secret", **login)
            self.wait("the warning", lambda: reason in self.alert("RepairBlocked").get("summary", ""))
            self.assertIn("`privileged`", self.alert("RepairBlocked")["next"]["text"])
            self.assertRegex(self.command("repair", "plan").stdout, f"recover_space: not needed, and could not start anyway: .*{reason}")
            self.assertEqual(self.repairs()["repairs"], [])
            self.monitor.stop()
        self.start_repairing({"mode": "auto", "only_monitor": True}, user="mon", password="secret",
                             privileged={"user": "root", "password": "secret"})
        self.wait("the first step", lambda: len(self.done_steps()) >= 1)

    def test_an_operator_disarms_at_the_same_time(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        self.fill()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the first defragmentation", lambda: len(self.done_steps()) >= 2)
        self.cluster.ctl("alarm", "disarm")
        done = self.wait_for_state("done", 120)
        self.assertNotIn("disarm the NOSPACE alarm", [step["text"] for step in done["steps"]])

    def test_an_operator_stops_a_repair(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait("the first step", lambda: len(self.newest()["steps"]) >= 1)
        self.assertEqual(self.command("repair", "reject", self.newest()["id"]).returncode, 0)
        rejected = self.wait_for_state("rejected")
        self.assertLess(len(rejected["steps"]), 4)
        time.sleep(6)
        self.assertEqual(len(self.repairs()["repairs"]), 1, "it must not begin again")


class FullDatabase(RepairCase):
    """With `mode: auto`, in clusters that have another problem too."""

    QUOTA = f"--quota-backend-bytes={16 * MIB}"

    def start(self) -> None:
        self.start_repairing({"mode": "auto", "only_monitor": True, "defragment": {}})
        self.wait_until_healthy()

    def next_step(self) -> Dict[str, Any]:
        return self.alert("AlarmNospace").get("next") or {"text": "", "command": ""}

    def approve(self, risk: str) -> None:
        """With the command that the alert about the full database prints."""
        self.wait("the request for an approval", lambda: "repair approve" in (self.next_step()["command"] or ""))
        self.assertIn(risk, self.next_step()["text"])
        self.assertEqual(self.newest()["steps"], [])
        approved = self.command(*self.next_step()["command"].split()[1:])
        self.assertEqual(approved.returncode, 0, approved.stderr)

    def expect_recovery(self) -> List[str]:
        done = self.wait_for_state("done", 120)
        for _ in range(3):
            self.assertEqual(self.put("small", 100_000), 200)
            time.sleep(0.3)
        self.assertEqual(self.cluster.ctl("alarm", "list").strip(), "")
        return [step["text"] for step in done["steps"]]

    def test_one_dead_member_of_five_and_a_replaced_address(self) -> None:
        self.start_cluster(self.QUOTA, members=6)
        self.start()
        self.cluster.names.sort(key=self.cluster.leader().__eq__)
        replaced, dead = self.cluster.names[-2:]
        member_id = self.cluster.member_id(replaced)
        # The command fails if it reaches the member that it removes.
        def remove() -> bool:
            return member_id not in self.cluster.ctl("member", "list") or bool(self.cluster.ctl("member", "remove", member_id))
        self.wait("the removal", remove)
        self.cluster.names.remove(replaced)
        self.fill()
        self.cluster.kill(dead)
        self.wait("the next step", lambda: self.next_step()["text"].startswith("The monitor is repairing the database."))
        steps = self.expect_recovery()
        self.assertEqual(len([step for step in steps if step.startswith("defragment")]), 4, steps)

    def test_a_locked_state_file_is_reported_before_the_repair_waits_for_it(self) -> None:
        self.start_cluster(self.QUOTA)
        self.start()
        with contextlib.closing(sqlite3.connect(self.folder / "monitor-state" / "state.db", timeout=30)) as state:
            state.execute("BEGIN IMMEDIATE")
            self.command("alerts", "silence", "add", "rule=BenchmarkRegression", "--for=1h")
            self.wait("the alert", lambda: self.alert("StateNotSaved").get("state") == "firing")
            self.fill()
            self.wait("the reason", lambda: "cannot be saved" in self.next_step()["text"])
            self.assertEqual(self.done_steps(), [])
        self.expect_recovery()

    def test_a_learner_is_promoted_after_an_approval(self) -> None:
        self.start_cluster(self.QUOTA)
        self.add_learner("m4")
        self.start()
        self.wait("the warning", lambda: "the learner m4" in self.alert("RepairBlocked").get("summary", ""))
        self.fill()
        self.approve("the learner m4 must be promoted to a voter")
        steps = self.expect_recovery()
        self.assertLess(steps.index("promote m4 to a voter"), steps.index("defragment m4"))

    def test_one_dead_member_of_three_needs_an_approval(self) -> None:
        self.start_cluster(self.QUOTA)
        self.start()
        self.cluster.kill(next(name for name in self.cluster.names[1:] if name != self.cluster.leader()))
        self.fill()
        self.approve("only 2 of 3 voters are up")
        self.expect_recovery()

    def test_a_single_member_needs_an_approval(self) -> None:
        self.start_cluster(self.QUOTA, members=1)
        self.start()
        self.fill()
        self.approve("the only voter")
        self.expect_recovery()


class OtherRepairs(RepairCase):
    """Repairs that the configuration has to name."""

    def start(self, repair: str, **remediation: Any) -> None:
        self.start_repairing({"mode": "auto", "only_monitor": True, "repairs": [repair], **remediation})

    def write_for(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self.put("small", 10)
            time.sleep(0.05)

    def test_the_leader_leaves_a_slow_disk(self) -> None:
        # Otherwise the followers of a busy machine elect another leader by themselves.
        self.start_cluster("--heartbeat-interval=500", "--election-timeout=20000", slow_disks=True)
        leader = self.cluster.leader()
        self.start("move_leader", move_leader={"window": "1m"}, cool_down="1m")
        self.wait_until_healthy()
        with self.writers() as times:
            self.cluster.disk(leader).slow_down(0.6)
            time.sleep(20)
            slow = statistics.median(times[-10:])
            done = self.wait_for_state("done", 420)
            self.assertEqual([step["action"] for step in done["steps"]], ["move_leader"])
            self.assertIn(f"of the leader {leader} is slow", done["reason"])
            successor = self.cluster.leader()
            self.assertNotEqual(successor, leader)
            time.sleep(15)
            fast = statistics.median(times[-50:])
            print(f"\n{done['reason']} Writes took {slow:.2f} s before the move, {fast:.2f} s afterwards.", file=sys.stderr)
            self.assertLess(fast, slow / 2)
            time.sleep(20)
            self.assertEqual((self.cluster.leader(), len(self.repairs()["repairs"])), (successor, 1), "it moved again")

    def test_the_leader_leaves_a_member_before_its_restart(self) -> None:
        self.start_cluster()
        leader = self.cluster.leader()
        self.start_repairing({"mode": "approve"})
        self.wait_until_healthy()
        moved = self.command("repair", "move-leader", leader, timeout=180)
        self.assertEqual(moved.returncode, 0, moved.stdout + moved.stderr)
        self.assertNotEqual(self.cluster.leader(), leader)
        self.assertEqual(self.newest()["approved_by"], "an operator")
        again = self.command("repair", "move-leader", leader)
        self.assertEqual(again.returncode, 0, again.stderr)
        self.assertEqual(self.newest()["steps"], [], "it does not lead any more")
        unknown = self.command("repair", "move-leader", "m9")
        self.assertEqual(unknown.returncode, 2)
        self.assertIn('there is no member "m9"', unknown.stderr)

    def test_an_interrupted_request_is_withdrawn(self) -> None:
        self.start_cluster()
        leader = self.cluster.leader()
        self.start_repairing({"mode": "approve"})
        self.wait_until_healthy()
        self.cluster.kill(next(name for name in self.cluster.names if name != leader))
        for number in (signal.SIGINT, signal.SIGHUP, signal.SIGKILL):
            with subprocess.Popen([MONITOR, "repair", "move-leader", leader, f"--server=http://127.0.0.1:{self.port}"],
                                  stderr=subprocess.PIPE, text=True) as asked:
                self.assertIn("prod waits", asked.stderr.readline())
                asked.send_signal(number)
                output = asked.stderr.read()
            if number == signal.SIGINT:
                self.assertIn("The request was withdrawn.", output)
                self.assertEqual((asked.returncode, self.newest()["state"]), (130, "rejected"))
            self.assertEqual(self.wait_for_state("rejected", 30)["steps"], [])
        self.assertEqual(len(self.repairs()["repairs"]), 3)

    def test_a_learner_that_has_caught_up_is_promoted(self) -> None:
        self.start_cluster()
        cluster = self.cluster
        self.add_learner("m4")
        self.start("promote")
        done = self.wait_for_state("done")
        self.assertEqual([step["text"] for step in done["steps"]], ["promote m4 to a voter"])
        members = json.loads(cluster.ctl("member", "list", "-w", "json"))["members"]
        self.assertEqual([member for member in members if member.get("isLearner")], [])

    def test_an_alarm_is_disarmed_when_there_is_space_again(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={16 * MIB}")
        self.fill()
        self.start("disarm")
        time.sleep(12)
        self.assertEqual(self.repairs()["repairs"], [], "the database is still full")
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))
        for name in self.cluster.names:
            self.cluster.ctl(f"--endpoints={self.cluster.url(name)}", "--command-timeout=60s", "defrag")
        done = self.wait_for_state("done")
        self.assertEqual([step["action"] for step in done["steps"]], ["disarm"])
        self.assertEqual(self.put("small", 100), 200)

    def test_a_history_is_compacted_if_no_other_program_does(self) -> None:
        self.start_cluster()
        self.start("compact", compact={"after": "1m", "keep": "5s", "min_revisions": 100})
        self.write_for(50)
        self.assertEqual(self.repairs()["repairs"], [])
        self.write_for(20)
        done = self.wait_for_state("done")
        compacted = done["steps"][0]["revision"]
        with self.assertRaisesRegex(OSError, "compacted"):
            self.cluster.ctl("get", "small", f"--rev={compacted - 1}")
        self.cluster.ctl("get", "small", f"--rev={compacted}")
        events = self.api("events?type=compacted")["events"]
        self.assertEqual(len(events), 1)


class TwoMonitors(RepairCase):
    """Two monitors repair a cluster, and share a Redis."""

    def setUp(self) -> None:
        super().setUp()
        self.redis_port = free_port()
        self.ports: Dict[str, int] = {}
        self.monitors: Dict[str, Program] = {}
        self.start_redis()

    def start_redis(self) -> None:
        self.redis = Program(["redis-server", "--port", str(self.redis_port), "--bind", "127.0.0.1", "--save", "",
                              "--dir", str(self.folder)], self.folder / "redis.log")
        self.addCleanup(self.redis.stop)

    def start_both(self, mode: str) -> None:
        for name in ("monitor-a", "monitor-b"):
            self.start_repairing({"mode": mode}, name, {"type": "redis", "redis": {
                "url": f"redis://127.0.0.1:{self.redis_port}", "monitor": name}})
            self.ports[name], self.monitors[name] = self.port, self.monitor

    def holder(self) -> str:
        """The monitor that repairs, as the other one names it."""
        def named() -> List[str]:
            found = []
            for port in self.ports.values():
                try:
                    found += [each["repaired_by"] for each in get_json(port, "/api/v1/repairs")["clusters"]]
                except OSError:
                    pass
            return [name for name in found if name]
        self.wait("one of them to repair", lambda: len(named()) == 1)
        return named()[0]

    def test_the_other_one_continues_when_a_monitor_is_killed_during_a_step(self) -> None:
        self.start_cluster(slow_disks=True)
        self.leave_free_space()
        leader = self.cluster.leader()
        slow = next(name for name in self.cluster.names if name != leader)
        self.cluster.disk(slow).slow_down(1.5)
        self.start_both("auto")
        holder = self.holder()
        self.port = self.ports[holder]

        def begins() -> bool:
            steps = self.api("events?type=repair_step")["events"]
            return any(f"defragment {slow}" in step["text"] for step in steps)
        self.wait("the defragmentation of the slow member", begins)
        time.sleep(0.5)
        begun = self.newest()
        self.assertIsNone(begun["steps"][-1]["ended_at"])
        self.monitors[holder].process.kill()
        self.monitors[holder].process.wait()
        self.cluster.disk(slow).recover()
        other = next(name for name in self.ports if name != holder)
        self.port = self.ports[other]
        time.sleep(15)
        self.assertEqual(len(self.newest()["steps"]), len(begun["steps"]), "the lock of the killed monitor has not ended")
        done = self.wait_for_state("done", 180)
        self.assertEqual(done["id"], begun["id"], "it is the same repair")
        defragmented = sorted(step["member"] for step in done["steps"] if step["action"] == "defragment")
        self.assertEqual(defragmented, self.cluster.names, "each member once")
        self.assertLess(max(self.sizes()), 2 * MIB)
        self.assertEqual(len(self.repairs()["repairs"]), 1)

    def test_no_step_begins_without_redis(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_both("auto")
        self.port = self.ports[self.holder()]
        self.wait("the first step", lambda: len(self.done_steps()) >= 1)
        self.redis.process.kill()
        self.redis.process.wait()
        self.wait("a pause", lambda: "Redis" in (self.repairs()["clusters"][0]["waiting_for"] or ""))
        before = len(self.newest()["steps"])
        time.sleep(40)
        for self.port in self.ports.values():
            self.assertLessEqual(len(self.newest()["steps"]), before, "a step began without Redis")
        self.start_redis()
        for self.port in self.ports.values():
            done = self.wait_for_state("done", 180)
        self.assertEqual(len([step for step in done["steps"] if step["action"] == "defragment"]), 3)

    def stopped(self, monitor: str) -> bool:
        return get_json(self.ports[monitor], "/api/v1/repairs")["stopped"] is not None

    def decide_at(self, monitor: str, command: str) -> None:
        self.port = self.ports[monitor]
        done = self.command("repair", command, "--reason=maintenance")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_all_repairs_are_stopped_on_both_monitors(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_both("auto")
        self.decide_at("monitor-a", "stop-all")
        self.wait("the stop at the other monitor", lambda: self.stopped("monitor-b"), 10)
        self.port = self.ports["monitor-b"]
        self.assertIn("All repairs were stopped at", self.command("repair", "list").stdout)
        self.decide_at("monitor-b", "start-all")
        self.wait("the permission at the other monitor", lambda: not self.stopped("monitor-a"), 10)
        # No step may begin before the other monitor has learned of a stop during an outage of Redis.
        holder = self.holder()
        other = next(name for name in self.ports if name != holder)
        self.redis.process.kill()
        self.redis.process.wait()
        self.decide_at(other, "stop-all")
        time.sleep(3)
        self.assertFalse(self.stopped(holder), "without Redis")
        self.start_redis()
        self.wait("the stop at the other monitor", lambda: self.stopped(holder), 10)
        time.sleep(35)
        for self.port in self.ports.values():
            self.assertEqual([each["steps"] for each in self.repairs()["repairs"] if each["steps"]], [])
        self.decide_at(holder, "start-all")
        self.wait_for_state("done", 180)
        self.assertFalse(self.stopped(other))

    def test_an_operator_reads_at_once_why_the_other_monitor_refuses(self) -> None:
        self.start_cluster()
        leader = self.cluster.leader()
        self.start_both("approve")
        holder = self.holder()
        for self.port in self.ports.values():
            self.wait_until_healthy()
        self.port = self.ports[next(name for name in self.ports if name != holder)]
        began = time.monotonic()
        # The second request arrives while the repair of the first one waits or runs.
        asked = [subprocess.Popen([MONITOR, "repair", "move-leader", leader, f"--server=http://127.0.0.1:{self.port}"],
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) for _ in range(2)]
        for process in asked:
            self.addCleanup(process.kill)
        self.wait("the refusal", lambda: any(process.poll() is not None for process in asked), 30)
        refused, accepted = sorted(asked, key=lambda process: process.poll() is None)
        self.assertLess(time.monotonic() - began, 15)
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.communicate()[0], "repair [0-9a-f]+ is running")
        self.assertEqual(accepted.wait(150), 0, accepted.communicate()[0])
        self.assertNotEqual(self.cluster.leader(), leader)

    def test_an_operator_approves_on_either_monitor(self) -> None:
        self.start_cluster()
        self.leave_free_space()
        self.start_both("approve")
        holder = self.holder()
        self.port = self.ports[next(name for name in self.ports if name != holder)]
        proposed = self.wait_for_state("proposed", 120)
        approved = self.command("repair", "approve", proposed["id"])
        self.assertEqual(approved.returncode, 0, approved.stderr)
        done = self.wait_for_state("done", 120)
        self.assertEqual(done["approved_by"], "an operator")
        self.port = self.ports[holder]
        self.assertEqual(self.newest()["id"], proposed["id"])


def load_tests(loader: unittest.TestLoader, _: Any, __: Any) -> unittest.TestSuite:
    """Every test on every installed version of etcd."""
    suite = unittest.TestSuite()
    for version in etcds.versions()[-1 if ONLY_NEWEST else 0:]:
        for case in (Repairs, FullDatabase, OtherRepairs, TwoMonitors):
            suite.addTests(loader.loadTestsFromTestCase(
                type(f"{case.__name__}{version.minor.replace('.', '_')}", (case,), {"version": version})))
    return suite


if __name__ == "__main__":
    unittest.main(warnings="ignore")
