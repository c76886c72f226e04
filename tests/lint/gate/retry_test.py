"""scripts/test/retry_tests.py with real ctest."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


class Retries(unittest.TestCase):
    def gate(self, first_runs, label, earlier):
        """Each test runs its command the first time, and passes the second time."""
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("scripts/test", "build/release"):
            (root / folder).mkdir(parents=True)
        for name in ("retry_tests.py", "check_skips.py"):
            shutil.copy(ROOT / "scripts/test" / name, root / "scripts/test")
        shutil.copy(ROOT / "scripts/test/ctest.sh", root / "scripts/test/test.sh")
        (root / "build/release/CTestTestfile.cmake").write_text("".join(
            f"add_test(a/t{n} sh -c [=[mkdir {n} || exit 0; ulimit -c 0; {command}]=])\nset_tests_properties(a/t{n} PROPERTIES LABELS {label})\n"
            for n, command in enumerate(first_runs)))
        (root / "retried").write_text("cell\n" * earlier)
        return subprocess.run([root / "scripts/test/retry_tests.py", root / "retried", "release", "-L", label], capture_output=True, text=True)

    def test_what_is_retried(self):
        for first_runs, label, earlier, error in (
                (["true", "false", "false", "false"], "e2e", 0, ""),
                (["false"] * 4, "e2e", 0, "more than 3"),
                (["false"], "chaos", 3, "more than 3"),
                (["true"], "chaos", 4, "more than 3"),
                (['echo part >>"$ETCDMON_RETRY_LOG"'], "e2e", 2, ""),
                (['echo part >>"$ETCDMON_RETRY_LOG"'], "e2e", 3, "more than 3"),
                (["false"], "unit", 0, "only tests on real servers"),
                (["rmdir 0; false"], "e2e", 0, "failed too"),
                (["kill -SEGV $$"], "e2e", 0, "never retried"),
                (["kill -ABRT $$"], "e2e", 0, "never retried"),
                (["echo ==1==ERROR: LeakSanitizer: detected memory leaks; false"], "integration", 0, "never retried"),
                (["echo a.cpp:1:2: runtime error: overflow; false"], "integration", 0, "never retried"),
                (['echo crashed >>"$ETCDMON_CRASH_LOG"'], "e2e", 0, "never retried")):
            with self.subTest(first_runs=first_runs, label=label):
                done = self.gate(first_runs, label, earlier)
                self.assertEqual(done.returncode, int(bool(error)), done.stdout + done.stderr)
                self.assertIn(error, done.stderr)
