#!/usr/bin/env python3
"""disaster_test.py ETCD_MONITOR: one bad day under load, with mutual TLS, a login and an encrypted bucket, on the hosts of restore_plan_test.py."""

import contextlib
import itertools
import json
import re
import shutil
import subprocess
import threading
import time
import unittest
from datetime import datetime, timezone
from typing import Dict, Iterator

import restore_plan_test as plans
from harness import ROOT, etcds, wait_for
from harness.s3_service import REGION, S3Service


class DisasterNightly(plans.SecuredCase):
    version = etcds.versions()[-1]

    @contextlib.contextmanager
    def load(self, prefix: str) -> Iterator[None]:
        """Writes 25 numbered keys a second, in order."""
        is_over = threading.Event()
        with subprocess.Popen([plans.MONITOR, "ctl", "shell", f"--endpoints={self.members[0].client_url()}", *self.login], stdin=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True, bufsize=1) as shell:
            def write() -> None:
                for number in itertools.takewhile(lambda _: not is_over.wait(0.04), itertools.count()):
                    print(f"put {prefix}{number:06} {number}", file=shell.stdin)
            writer = threading.Thread(target=write)
            writer.start()
            try:
                yield
            finally:
                is_over.set()
                writer.join()
                shell.kill()

    def everything(self, *flags: str, at: int = 0) -> Dict[str, str]:
        lines = self.ctl("get", "", "--prefix", *flags, at=at).splitlines()
        return dict(zip(lines[::2], lines[1::2]))

    def put_all(self, values: Dict[str, str]) -> None:
        self.execute(["bash", "-c", 'printf %s "$0" | etcdctl "$@" txn', "\n" + "".join(f"put {key} {value}\n" for key, value in values.items()) + "\n\n",
                      f"--endpoints={self.members[0].client_url()}", *self.login])

    def own_ctl(self, *words: str) -> str:
        return self.execute(["etcd-monitor", "ctl", f"--config={self.config}", "--cluster-name=prod", *words])

    def await_stored(self) -> None:
        revision = json.loads(self.ctl("get", "a", "-w", "json"))["header"]["revision"]
        wait_for(lambda: any(each["last_revision"] >= revision for each in self.backup("list")["changes"]["covered"][-1:]), 60, f"revision {revision} to be covered")

    def follow_the_guide(self, bucket: S3Service, key: str, files: list) -> None:
        """On a machine that has nothing of the monitor."""
        section = (ROOT / "docs/guide/recovery.md").read_text().split("\n## Only the bucket and the key are left\n")[1].split("\n## ")[0]
        [settings], [commands] = (re.findall(rf"(?s)```{kind}\n(.*?)```", section) for kind in ("yaml", "bash"))
        machine = self.folder / "new machine"
        machine.mkdir()
        (machine / "bucket.yaml").write_text(settings.replace("region: eu-west-1", f"region: {REGION}, endpoint: '{bucket.url}'"))
        for source, name in zip([key, *files], ["key.txt", "ca.pem", "client.pem", "client-key.pem"]):
            shutil.copy(source, machine / name)
        environment = {**self.environment, "HOME": str(machine), "AWS_ACCESS_KEY_ID": "KEY", "AWS_SECRET_ACCESS_KEY": "secret", "ETCD_MONITOR_PASSWORD": "secret"}
        del environment["AGE_KEY_FILE"]

        def type_in(text: str) -> subprocess.CompletedProcess:
            return subprocess.run(["bash", "-ec", text], input="y\n", capture_output=True, text=True, timeout=300, env=environment, cwd=machine)

        for incomplete, says in ((re.sub(r"--cacert=\S+", "", commands), "add --cacert"),
                                 (re.sub(r"--cert=\S+ --key=\S+", "", commands), "requires a client certificate"),
                                 ("unset ETCD_MONITOR_PASSWORD\n" + re.sub(r"--(cert|key|user)=\S+", "", commands), "a login"),
                                 (commands.replace("restore/restore.sh", "env -u ETCD_MONITOR_PASSWORD restore/restore.sh"), "needs ETCD_MONITOR_PASSWORD")):
            done = type_in(incomplete)
            self.assertIn(says, done.stderr)
            self.assertFalse((machine / "restore/.switching").exists(), "what the last step needs is checked before the first")
            shutil.rmtree(machine / "restore")
        done = type_in(commands)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("Using prod, the only cluster", done.stderr)

    def test_an_accident_a_restore_another_accident_and_the_loss_of_all_hosts(self) -> None:
        bucket = S3Service()
        bucket.page_size = 1000
        self.addCleanup(bucket.server.shutdown)
        key = self.environment["AGE_KEY_FILE"] = str(self.folder / "key.txt")
        self.execute(["age-keygen", "-o", key])
        files, _ = self.start_secured(self.members, {
            "changes": {"interval": "2s"}, "directory": "", "encryption": {"enabled": True, "recipients": [self.execute(["age-keygen", "-y", key]).strip()]},
            "s3": {"bucket": "backups", "endpoint": bucket.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}})
        settings = {f"/app/{number}": "good" for number in range(50)}
        self.put_all(settings)
        self.start_monitor()
        self.await_stored()

        with self.load("/first/"):
            time.sleep(3)
            good = datetime.now(timezone.utc).isoformat()
            self.ctl("del", "--prefix", "/app/")
            time.sleep(3)
            plan = self.backup("restore-plan", f"--at={good}", "--run-with=env ssh", f"--scripts={self.folder}/restore")
        expected = self.everything(f"--rev={plan['backup']['revision']}")
        written = self.everything()
        self.assertLess(settings.items(), expected.items())
        self.finish(plan["scripts"]["restore"])
        restored_at = time.monotonic()
        self.assertEqual([self.everything(at=member) for member in range(3)], [expected] * 3)

        with self.load("/second/"):
            time.sleep(restored_at + 30 - time.monotonic())
            self.put_all(dict.fromkeys(settings, "bad"))
            self.await_stored()
            self.ctl("compact", str(json.loads(self.ctl("get", "a", "-w", "json"))["header"]["revision"]))
            burst = json.loads(self.own_ctl("history", "/app/", "-w=json").splitlines()[0])
            self.execute(["bash", "-c", burst["commands"][0] + " --yes"])
            self.own_ctl("undelete", "/first/", "--yes")
            stored = self.everything()
            self.assertEqual({key: value for key, value in stored.items() if not key.startswith("/second/")}, written | settings)
            self.await_stored()
            self.monitor.process.kill()
            self.stop_all()
        self.lose_disks()
        shutil.rmtree(self.folder / "state")
        self.config.unlink()

        self.follow_the_guide(bucket, key, files)
        for member in range(3):
            found = self.everything(at=member)
            count = sum(key.startswith("/second/") for key in found)
            self.assertEqual(found, stored | {f"/second/{number:06}": str(number) for number in range(count)})


if __name__ == "__main__":
    unittest.main(warnings="ignore")
