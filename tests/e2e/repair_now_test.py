#!/usr/bin/env python3
"""repair_now_test.py ETCD_MONITOR [-k TEST]: `repair now` on real clusters. RepairNow is part of the gate; `make nightly` runs the rest."""

import json
import signal
import subprocess
import unittest
from typing import List

from repair_case import MIB, MONITOR, RepairCase
from harness import certificates, free_port


class Case(RepairCase):
    QUOTA = f"--quota-backend-bytes={16 * MIB}"

    def argv(self, *flags: str) -> List[str]:
        return [MONITOR, "repair", "now", f"--endpoints={self.cluster.urls}", *flags]

    def environment(self):
        return {"HOME": str(self.folder), "ETCD_MONITOR_SERVER": f"http://127.0.0.1:{self.port}"}

    def repair(self, *flags: str, code: int = 0) -> str:
        done = subprocess.run(self.argv(*flags), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=200, env=self.environment())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if "json" in flags else done.stdout + done.stderr

    def start_repair(self) -> subprocess.Popen:
        process = self.enterContext(subprocess.Popen(self.argv("--yes"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                                     env=self.environment()))
        self.addCleanup(process.kill)
        return process

    def assert_freed(self) -> None:
        self.assertEqual(self.cluster.ctl("alarm", "list").strip(), "")
        # The members' files differ, and one that is well below the quota is left alone.
        self.assertLess(min(self.sizes()), 8 * MIB)
        self.assertLess(max(self.sizes()), 14.5 * MIB)
        self.assertEqual(self.cluster.ctl("get", "--prefix", "big", "--keys-only").split(), ["big0", "big1", "big2"])
        self.assertEqual(self.put("small", 100), 200)

    def assert_unchanged(self) -> None:
        self.assertIn("NOSPACE", self.cluster.ctl("alarm", "list"))
        self.assertTrue(self.cluster.ctl("get", "--prefix", "big", "--rev=2", "--keys-only").strip())


class RepairNow(Case):
    def test_a_full_database_is_freed_after_one_question(self) -> None:
        self.start_cluster(self.QUOTA)
        self.fill()
        self.assertRegex(self.repair(code=2), r"(?s)1\. compact.*disarm the NOSPACE alarm\n.*lost for good.*free disk space.*pass --yes")
        self.assert_unchanged()
        report = json.loads(self.repair("--yes", "-o", "json"))
        self.assertEqual((report["done"], report["error"], report["started_steps"][-1]), (True, None, "disarm the NOSPACE alarm"))
        self.assert_freed()
        self.assertRegex(self.repair("--dry-run"), "^(Nothing to do|default: The database is nearly full)")


class RepairNowNightly(Case):
    def test_a_nearly_full_database_is_freed_while_clients_write(self) -> None:
        self.start_cluster(f"--quota-backend-bytes={32 * MIB}")
        while min(self.sizes()) < 22 * MIB:
            for key in range(3):
                self.assertEqual(self.put(f"big{key}", MIB // 4), 200)
        self.assertIn("The database is nearly full.", self.repair("--dry-run"))
        self.assertGreater(min(self.sizes()), 21 * MIB)
        with self.writers(1):
            self.assertIn("Done. All members were defragmented.", self.repair("--yes"))
        self.assertIn("Nothing to do", self.repair("--yes"))
        self.assert_freed()

    def test_the_same_command_continues_after_each_step(self) -> None:
        self.start_cluster(self.QUOTA)
        self.fill()
        for run in range(10):
            process = self.start_repair()
            if not any(line.startswith("[2/") for line in process.stdout):
                break
            process.send_signal((signal.SIGINT, signal.SIGKILL)[run % 2])
            self.assertIn(process.wait(), (130, -signal.SIGKILL))
        self.assertGreater(run, 1)
        self.assertEqual(process.wait(), 0)
        self.assert_freed()

    def test_two_commands_run_at_the_same_time(self) -> None:
        self.start_cluster(self.QUOTA)
        self.fill()
        outputs = [process.communicate(timeout=200)[0] for process in [self.start_repair(), self.start_repair()]]
        self.assertIn("Done.", "".join(outputs))
        self.assert_freed()

    def test_it_does_not_start_beside_the_repair_of_a_monitor(self) -> None:
        self.start_cluster(self.QUOTA)
        self.fill()
        self.start_repairing({"mode": "auto", "only_monitor": True})
        self.wait_for_state("running")
        self.assertIn("refused: the monitor is repairing this cluster", self.repair("--yes", code=1))

    def test_live_keys_are_named_and_nothing_is_changed(self) -> None:
        self.start_cluster(self.QUOTA)
        for key in range(400):
            if self.put(f"big/orders/{key}", 100_000) != 200:
                break
        self.assertRegex(self.repair("--yes", code=1), "do not fit in the quota. big/.*Stop the client")
        self.assert_unchanged()

    def test_no_member_is_defragmented_after_one_has_crashed(self) -> None:
        self.start_cluster(self.QUOTA)
        # In the other order, the member that stops may be the only full one. m1 receives the writes.
        self.cluster.kill(next(name for name in self.cluster.names[1:] if name != self.cluster.leader()))
        self.fill()
        self.assertIn("make room on all disks", self.repair("--yes", code=1))
        self.assertTrue(self.cluster.ctl("get", "big0", "--rev=2", "--keys-only").strip())

    def test_a_backup_comes_first_with_tls_and_a_login(self) -> None:
        tls = certificates.make(self.folder)
        super(RepairCase, self).start_cluster(1, flags=[self.QUOTA], tls=tls)
        self.etcdctl.append(f"--cacert={tls['ca']}")
        for words in ("role add root", "user add root:secret", "user grant-role root root", "user add ann:secret", "auth enable"):
            self.ctl(*words.split())
        self.etcdctl.append("--user=root:secret")
        with self.assertRaises(subprocess.CalledProcessError):
            for _ in range(40):
                self.ctl("put", "big", stdin=b"x" * MIB)
        self.assertIn("the root role", self.repair("--yes", f"--cacert={tls['ca']}", "--user=ann:secret", code=1))
        self.config.write_text(json.dumps({"api": {"port": free_port()}, "backup": {"directory": str(self.folder / "backups")}}))
        output = self.repair("--yes", f"--config={self.config}", f"--cacert={tls['ca']}", "--user=root:secret")
        self.assertRegex(output, r"(?s)Risk: the only voter.*A backup was taken.*\[1/3\] compact.*Done\.")
        self.assertEqual(len(list(self.folder.glob("backups/*/*.db"))), 1)
        self.ctl("put", "small", "1")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
