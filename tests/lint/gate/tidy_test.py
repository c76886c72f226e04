"""scripts/lint/tidy.sh with the project's .clang-tidy and the real clang-tidy, on a small repository."""

import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FINDING = "int BadName();\n"
RELEASE = "tests/data/released/0.10.0/commit.txt"
FILES = {
    ".gitignore": "/build/\n__pycache__/\n",
    "include/etcdmon/api.hpp": "#pragma once\n",
    "src/group/a/a.cpp": '#include "etcdmon/api.hpp"\n#include "a/rows.def"\n',
    "src/group/a/rows.def": "",
    "src/group/a/a.hpp": "#pragma once\n",  # the source beside it does not include it
    "src/group/a/second.cpp": "",
    "src/foundations/os/windows/file.cpp": "#include <windows.h>\n",  # no unit reads it
    "tests/b_test.cpp": '#include "a/a.hpp"\n#include "fixture.hpp"\n#ifdef ETCDMON_BAD\n' + FINDING + "#endif\n",
    "tests/fixture.hpp": "#pragma once\n",
    "tests/fuzz/c_fuzz.cpp": "",
    "examples/example.cpp": "#include <etcdmon/api.hpp>\n",
}
ALL_UNITS = {"unity_a.cxx", "b_test.cpp", "c_fuzz.cpp", "example.cpp"}


class Tidy(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with space "))).resolve()
        for name, text in FILES.items():
            self.append(name, text)
        (self.root / "scripts/lint").mkdir(parents=True)
        for name in ("lint/tidy.sh", "lint/tidy.py", "lint/compile_commands.py", "lint/cpp_source.py", "with-large-heap.sh"):
            shutil.copy(ROOT / "scripts" / name, self.root / "scripts" / name)
        shutil.copy(ROOT / ".clang-tidy", self.root)
        self.append("build/release/unity_a.cxx", f'#include "{self.root}/src/group/a/a.cpp"\n#include "{self.root}/src/group/a/second.cpp"\n')
        self.configure()
        self.git("init", "-q")
        self.append("tests/data/released/0.9.0/commit.txt", "2" * 40)
        self.append(RELEASE, self.commit())
        self.commit()

    def configure(self, *flags):
        entries = [{"directory": f"{self.root}/build/release", "file": f"{self.root}/{source}",
                    "command": shlex.join(["/usr/bin/clang++-19", f"-I{self.root}/src/group", f"-I{self.root}/include", *flags, "-c", f"{self.root}/{source}"])}
                   for source in ("build/release/unity_a.cxx", "tests/b_test.cpp")]
        (self.root / "build/release/compile_commands.json").write_text(json.dumps(entries))

    def append(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        with (self.root / name).open("a") as file:
            file.write(text)

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments], cwd=self.root, text=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "-q", "--allow-empty", "-m", "change")
        return self.git("rev-parse", "HEAD").strip()

    def tidy(self, argument, **variables):
        """The exit code, and the units that were read."""
        environment = {name: value for name, value in os.environ.items() if not name.startswith("TIDY_")}
        done = subprocess.run([self.root / "scripts/lint/tidy.sh", argument], cwd=self.root, env={**environment, "XDG_CACHE_HOME": f"{self.root}/build", **variables},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.output = done.stdout
        self.assertNotIn("Traceback", self.output)
        return done.returncode, set(re.findall(r"^tidy: (\S+) (?:passed|failed)", self.output, re.MULTILINE))

    def test_a_finding_fails_in_every_kind_of_file(self):
        for name in FILES.keys() - {".gitignore", "src/foundations/os/windows/file.cpp"}:
            with self.subTest(name):
                self.append(name, FINDING)
                code, units = self.tidy("--changed")
                self.git("checkout", "--", name)
                self.assertEqual((code, len(units)), (1, 1), self.output)
                self.assertRegex(self.output, re.escape(name) + ":.*BadName")

    def test_a_file_that_no_unit_reads_fails(self):
        self.append("tests/lint/samples/sample.cpp", FINDING)
        (self.root / "examples/example.cpp").unlink()
        self.assertEqual(self.tidy("--changed"), (0, set()))
        for name in ("src/group/a/unused.hpp", "src/group/a/not_compiled.cpp"):
            self.append(name, "")
            for argument in ("--changed", "--all", name):
                self.assertEqual(self.tidy(argument)[0], 1)
                self.assertIn(f"{name} is not compiled or included", self.output)

    def test_a_pass_is_cached_until_an_input_changes(self):
        self.assertEqual(self.tidy("--all"), (0, ALL_UNITS))
        (self.root / "src/group/a/a.hpp").touch()
        self.assertEqual(self.tidy("--all"), (0, set()))
        self.append("include/etcdmon/api.hpp", "int good_name();\n")
        self.assertEqual(self.tidy("--all"), (0, {"unity_a.cxx", "example.cpp"}))
        self.append(".clang-tidy", "# changed\n")
        self.assertEqual(self.tidy("--changed"), (0, ALL_UNITS))
        self.configure("-DETCDMON_BAD")
        self.assertEqual(self.tidy("--all"), (1, ALL_UNITS))
        self.assertEqual(self.tidy("--all"), (1, {"b_test.cpp"}))

    def test_another_clang_tidy_reads_everything_again(self):
        self.assertEqual(self.tidy("--all"), (0, ALL_UNITS))
        for name in ("clang-tidy-22", "clang-tidy-19"):
            if program := shutil.which(name):
                self.append(f"build/bin/{name}", f'#!/bin/sh\nexec {program} "$@"\n')
                (self.root / "build/bin" / name).chmod(0o755)
        self.assertEqual(self.tidy("--all", PATH=f"{self.root}/build/bin:{os.environ['PATH']}"), (0, ALL_UNITS))

    def test_the_base(self):
        self.append("src/group/a/second.cpp", FINDING)
        bad = self.commit()
        self.git("update-ref", "refs/remotes/origin/main", self.commit())
        self.assertEqual(self.tidy("--changed"), (1, {"unity_a.cxx"}), "a fresh clone of main uses the newest release")
        self.assertEqual(self.tidy("--changed", TIDY_BASE=bad), (0, set()))
        self.assertEqual(self.tidy("--changed", TIDY_BASE="unknown"), (2, set()))
        self.append("tests/fixture.hpp", "int good_name();\n")
        self.commit()
        self.assertEqual(self.tidy("--changed"), (0, {"b_test.cpp"}), "a branch uses its merge base")

    def test_a_commit_that_has_passed_counts_until_the_next_release(self):
        self.append("src/group/a/second.cpp", "int one_name();\n")
        self.append(".ci/tidy-passed", self.commit())
        self.append("tests/fixture.hpp", "int good_name();\n")
        release = self.commit()
        self.assertEqual(self.tidy("--changed"), (0, {"b_test.cpp"}))
        (self.root / RELEASE).write_text(release)
        self.tidy("--changed")
        self.assertIn("ok (no files)", self.output)

    def test_a_file_that_was_only_renamed_has_not_changed(self):
        self.append("src/group/a/unused.hpp", FINDING)
        base = self.commit()
        self.git("mv", "src/group/a/unused.hpp", "src/group/a/renamed.hpp")
        self.assertEqual(self.tidy("--changed", TIDY_BASE=base), (0, set()))
        self.append("src/group/a/renamed.hpp", "int good_name();\n")
        self.assertEqual(self.tidy("--changed", TIDY_BASE=base)[0], 1)

    def test_without_the_newest_release_everything_is_read(self):
        (self.root / RELEASE).write_text("1" * 40)
        self.assertEqual(self.tidy("--changed"), (0, ALL_UNITS))

    def test_a_missing_header_fails(self):
        (self.root / "src/group/a/rows.def").unlink()
        self.assertEqual(self.tidy("--all"), (2, set()))
