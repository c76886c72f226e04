"""scripts/test/test.sh and check_skips.py, with real ctest, GoogleTest and unittest."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "scripts/test"))
import check_skips

CASES = """
#include <gtest/gtest.h>
TEST(Passes, Skipped) { puts("3 members were skipped"); }
TEST(Skips, Early) { GTEST_SKIP() << "no network namespaces"; }
TEST(Skips, ThenWritesMuch) { for (int i = 0; i < 50000; ++i) puts("a line of a log"); }
TEST(Silent, NoMessage) { GTEST_SKIP(); }
TEST(Listed, Allowed) { GTEST_SKIP() << "a sanitizer allocates here"; }
TEST(Off, DISABLED_Case) {}
"""
PYTHON = """
import unittest
class Cases(unittest.TestCase):
    def test_passes(self): pass
    def test_skips(self): self.skipTest("no server")
unittest.main()
"""
TESTS = r"""
add_test(passes CASES --gtest_brief=1 --gtest_filter=Passes.*)
add_test(python_passes PYTHON -k passes)
add_test(small_test.6 CASES --gtest_brief=1 --gtest_filter=None.*)
add_test(fails false)
add_test(bench_run_test.1 CASES --gtest_brief=1 --gtest_filter=Listed.*)
add_test(bench_run_test.2 CASES --gtest_brief=1 --gtest_filter=Skips.Early)
add_test(other_name CASES --gtest_brief=1 --gtest_filter=Listed.*)
add_test(among_others CASES --gtest_brief=1 --gtest_filter=Skips.*)
add_test(without_message CASES --gtest_brief=1 --gtest_filter=Silent.*)
add_test(discovered CASES --gtest_filter=Skips.Early)
set_tests_properties(discovered PROPERTIES SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]")
add_test(disabled_case CASES --gtest_brief=1 --gtest_filter=Passes.*:Off.*)
add_test(no_cases CASES --gtest_filter=None.*)
add_test(python_skips PYTHON)
add_test(python_no_cases PYTHON -k nothing)
add_test(exit_code sh -c "echo needs root; exit 77")
set_tests_properties(exit_code PROPERTIES SKIP_RETURN_CODE 77)
add_test(disabled_test true)
set_tests_properties(disabled_test PROPERTIES DISABLED ON)
add_test(vitest printf "\\033[2m      Tests \\033[22m \\033[32m2 passed\\033[39m | \\033[33m1 skipped\\033[39m (3)\\n")
"""


class Skips(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for folder in ("scripts/test", "scripts/fetch"):
            (cls.root / folder).mkdir(parents=True)
        for name in ("test.sh", "ctest.sh", "check_skips.py"):
            shutil.copy(ROOT / "scripts/test" / name, cls.root / "scripts/test")
        for name in ("build.sh", "fetch/get-etcd-3.5.sh", "fetch/get-test-issuer.sh", "get-conda.sh"):
            (cls.root / "scripts" / name).symlink_to(shutil.which("true"))
        subprocess.run(["clang++-19", "-x", "c++", "-", "-lgtest_main", "-lgtest", "-o", cls.root / "cases"], input=CASES, text=True, check=True)
        (cls.root / "cases.py").write_text(PYTHON)
        for preset in ("release", "tsan"):
            (cls.root / "build" / preset).mkdir(parents=True)
            (cls.root / "build" / preset / "CTestTestfile.cmake").write_text(
                TESTS.replace("CASES", f"{cls.root}/cases").replace("PYTHON", f"{sys.executable} {cls.root}/cases.py"))

    def run_tests(self, names, preset="release", ci="true"):
        """Whether the run passed, and the lines that report skips."""
        done = subprocess.run([self.root / "scripts/test/test.sh", preset, "-R", f"^({names})$"], env={**os.environ, "CI": ci},
                              capture_output=True, text=True)
        return done.returncode == 0, [line for line in done.stdout.splitlines() if line.startswith("skipped")]

    def test_tests_that_ran_keep_their_result(self):
        self.assertEqual(self.run_tests("passes|python_passes|small_test.6"), (True, []))
        self.assertEqual(self.run_tests("passes|fails"), (False, []))

    def test_every_kind_of_skip_fails_in_ci(self):
        for name, message in {
            "among_others": "no network namespaces",
            "without_message": "",
            "discovered": "no network namespaces",
            "disabled_case": "YOU HAVE 1 DISABLED TEST",
            "no_cases": "0 tests from 0 test suites ran",
            "python_skips": "skipped=1",
            "python_no_cases": "Ran 0 tests",
            "exit_code": "needs root",
            "disabled_test": "disabled",
            "vitest": "1 skipped",
        }.items():
            with self.subTest(name):
                self.assertEqual(self.run_tests(f"passes|{name}"), (False, [f"skipped: {name}: {message}"]))

    def test_outside_ci_a_skip_is_only_reported(self):
        self.assertEqual(self.run_tests("among_others", ci=""), (True, ["skipped: among_others: no network namespaces"]))

    def test_an_entry_allows_one_message_of_one_test_in_one_preset(self):
        self.assertEqual(self.run_tests("bench_run_test.1", "tsan"), (True, ["skipped (allowed): bench_run_test.1: a sanitizer allocates here"]))
        self.assertFalse(self.run_tests("bench_run_test.1", "release")[0])
        self.assertFalse(self.run_tests("bench_run_test.2", "tsan")[0])
        self.assertFalse(self.run_tests("other_name", "tsan")[0])

    def test_no_entry_is_stale(self):
        for entry in check_skips.ALLOWED:
            found = subprocess.run(["git", "grep", "-qF", entry.message, "--", "src", "tests", ":!tests/lint"], cwd=ROOT)
            self.assertEqual(found.returncode, 0, f"no test skips with this message: {entry.message}")
