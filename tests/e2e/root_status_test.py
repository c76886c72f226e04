#!/usr/bin/python3
"""root_status_test.py ETCD_MONITOR: an etcd that answers Status only to the root role, as 3.5.28 to 3.5.31 do."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS))
from harness import etcds  # noqa: E402

MONITOR = sys.argv.pop(1)
USERS = ("user add root:secret", "user grant-role root root", "user add reader:plain", "role add reader",
         "role grant-permission reader read health", "user grant-role reader reader", "auth enable")


class RootStatus(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.cluster = etcds.Cluster(etcds.versions()[-1], cls.folder, members=1, flags=["--bcrypt-cost=4"])
        proxy = cls.enterClassContext(subprocess.Popen(
            [sys.executable, "-B", TESTS / "kit/python/picky_proxy.py", f"127.0.0.1:{cls.cluster.ports['m1']}", "Status=ROOT_ONLY"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        cls.url = f"http://127.0.0.1:{json.loads(proxy.stdout.readline())['grpc']}"
        cls.cluster.flags.append(f"--advertise-client-urls={cls.url}")
        cls.enterClassContext(cls.cluster)
        for words in USERS:
            cls.cluster.ctl(*words.split())

    def run_with(self, has_privileged_user: bool, *arguments: str) -> subprocess.CompletedProcess:
        cluster = {"name": "prod", "endpoints": [self.url], "user": "reader", "password": "plain"}
        if has_privileged_user:
            cluster["privileged"] = {"user": "root", "password": "secret"}
        config = self.folder / "config.yaml"
        config.write_text(json.dumps({"clusters": [cluster]}))
        config.chmod(0o600)
        return subprocess.run([MONITOR, *arguments, f"--config={config}"], capture_output=True, text=True)

    def test_the_privileged_user_reads_the_version(self) -> None:
        version = self.cluster.version
        said = self.run_with(True, "check", "upgrade", f"--to={version.minor}")
        self.assertIn(f"from etcd {version.name}", said.stdout, said)

    def test_the_two_users_have_all_permissions(self) -> None:
        said = self.run_with(True, "check", "permissions")
        self.assertEqual(said.returncode, 0, said)
        self.assertRegex(said.stdout, r"Maintenance.Status +denied +allowed")

    def test_the_missing_permission_is_named(self) -> None:
        for arguments, text in {
            ("check", "upgrade", "--to=3.7"): "check permissions",
            ("check", "permissions"): "configure a `privileged` user",
            ("member", "add", "m2", "--peer-urls=http://127.0.0.2:2380", "--dry-run"): "requires a user with the root role",
        }.items():
            with self.subTest(arguments):
                said = self.run_with(False, *arguments)
                self.assertNotEqual(said.returncode, 0, said)
                self.assertIn(text, said.stdout + said.stderr)
                self.assertNotRegex(said.stdout + said.stderr, "no member responded|no quorum")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
