"""install-deps.sh against stand-ins for apt. Nothing is installed."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "scripts/install-deps.sh"
STAND_INS = {
    "id": "echo 1000",
    "sudo": 'if [ "$1" = env ]; then exec "$@"; elif [ "$1" = tee ]; then cat; fi',
    "sleep": "",
    "dpkg-query": 'case $4 in libboost*) exit 1 ;; *) printf "ii " ;; esac',
    # As on Debian 13, where other packages still mention libboost1.81-dev.
    "apt-cache": 'for name; do case $name in libboost1.83-dev | libboost-dev) echo "Package: $name" ;; esac; done',
    "apt-get": 'if rm lock 2>/dev/null; then echo "E: Could not get lock /var/lib/dpkg/lock-frontend" >&2; exit 100; fi; echo "apt-get $*"',
}


class InstallDeps(unittest.TestCase):
    def install(self, locked=False):
        with tempfile.TemporaryDirectory() as folder:
            for name, text in STAND_INS.items():
                Path(folder, name).write_text(f"#!/bin/sh\n{text}\n")
                Path(folder, name).chmod(0o755)
            if locked:
                Path(folder, "lock").touch()
            done = subprocess.run([SCRIPT, "--build"], cwd=folder, env={"PATH": f"{folder}:/usr/bin:/bin"}, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def test_installs_the_first_alternative_that_exists(self):
        self.assertRegex(self.install().stdout, r"install --no-install-recommends libboost1.83-dev\n$")

    def test_waits_for_the_lock(self):
        done = self.install(locked=True)
        self.assertIn("waiting for another program", done.stderr)
        self.assertNotIn("once more", done.stderr)
