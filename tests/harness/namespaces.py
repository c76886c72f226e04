"""Runs a test in its own network, mount and PID namespaces, whose end also ends all that it has started. Needs root."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from .processes import run_checked

UNSHARE = ["setpriv", "--pdeathsig=KILL", "unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
MARK = "ETCDMON_TEST_IS_ISOLATED"


def is_isolated():
    return MARK in os.environ


def run_isolated(*arguments, scratch_in=None, **options):
    """Runs this script again with these arguments, and with an empty TMPDIR below `scratch_in`. The options are those of subprocess.run()."""
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy") and not name.startswith("ETCD_")}
    with tempfile.TemporaryDirectory(dir=scratch_in) as scratch:
        os.chmod(scratch, 0o755)
        return subprocess.run([*UNSHARE, sys.executable, "-B", sys.argv[0], *arguments], env=environment | {MARK: "yes", "TMPDIR": scratch}, **options)


def memory_folder():
    """A new tmpfs, which ends with the namespaces. Hosts need one, because an overlay cannot have its upper layer on another overlay."""
    folder = Path(tempfile.mkdtemp())
    run_checked("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
    return folder
