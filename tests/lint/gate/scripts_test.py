"""check_scripts.py on small repositories."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECK = Path(__file__).resolve().parents[3] / "scripts/lint/check_scripts.py"
UNQUOTED = "#!/bin/sh\nls $1\n"
UNTYPED = "def f(x):\n    return x\n"


class Scripts(unittest.TestCase):
    def check(self, files):
        """The exit code, and the files with findings."""
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run(["git", "init", "-q", folder], check=True)
            for name, text in files.items():
                Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
                Path(folder, name).write_text(text)
            done = subprocess.run([sys.executable, "-B", CHECK, folder], capture_output=True, text=True)
        self.assertEqual(done.stderr, "")
        return done.returncode, {name for name in files if f"\n{name}:" in f"\n{done.stdout}"}

    def test_new_shell_scripts_get_shellcheck(self):
        files = {"scripts/new.sh": UNQUOTED, "tests/new.sh": UNQUOTED, ".ci/without-suffix": UNQUOTED}
        self.assertEqual(self.check(files), (1, set(files)))

    def test_new_python_needs_types(self):
        files = {"scripts/new.py": UNTYPED, "tools/without_suffix": "#!/usr/bin/env python3\n" + UNTYPED}
        self.assertEqual(self.check(files), (1, set(files)))

    def test_all_python_gets_pyflakes(self):
        files = {"tests/new.py": "import os\n", "scripts/package/man_pages.py": "import os\n"}
        self.assertEqual(self.check(files), (1, set(files)))

    def test_exemptions(self):
        files = {"scripts/test/fuzz.sh": UNQUOTED, "scripts/package/man_pages.py": UNTYPED, "tests/new.py": UNTYPED, ".gitignore": "/build/\n",
                 "build/generated.sh": UNQUOTED}
        self.assertEqual(self.check(files), (0, set()))
