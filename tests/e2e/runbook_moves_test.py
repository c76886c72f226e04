#!/usr/bin/env python3
"""runbook_moves_test.py: after each command of the manual that moves a member's data, etcd starts empty, and the old data is intact.

etcd runs as an unprivileged user, in namespaces with an empty /var/lib. Needs root."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Dict, List

if os.environ.get("IN_NAMESPACE") != "yes":
    os.environ["IN_NAMESPACE"] = "yes"
    os.execvp("unshare", ["unshare", "--net", "--mount", sys.executable, "-B", *sys.argv])

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Http, Program, etcds, wait_for  # noqa: E402

ETCD = etcds.versions()[-1]
DATA = "/var/lib/etcd"
URL = "http://127.0.0.1:2379"
USER = 65534
VALUES = ("before the first repair", "before the second repair")
INSTALL = f"install -d -m 700 -o {USER}"


def moves_by_page() -> Dict[str, List[str]]:
    """The lines of code blocks, and the inline commands, that run `mv`."""
    pages = {}
    for page in sorted((ROOT / "docs").rglob("*.md")):
        parts = page.read_text().split("```")
        commands = [line for block in parts[1::2] for line in block.splitlines()] + re.findall(r"`([^`]+)`", "".join(parts[::2]))
        if moves := [command for command in commands if re.search(r"\bmv .*(/var/lib/etcd\b(?!-)|WAL_DIR)", command)]:
            pages[str(page.relative_to(ROOT))] = moves
    # A page may leave the separate WAL to the section that it links to.
    for name, moves in pages.items():
        if "WAL_DIR" not in "".join(moves) and "README.md#setting-data-aside" in (ROOT / name).read_text():
            moves += [command for command in pages["docs/runbooks/README.md"] if "WAL_DIR" in command]
    return pages


def shell(script: str, check: bool = True) -> None:
    subprocess.run(["bash", "-c", script], check=check)


class RunbookMoves(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.folder = Path(scratch.name)
        shell("ip link set lo up")

    def ctl(self, *arguments: str) -> str:
        return subprocess.check_output([ETCD.etcdctl, f"--endpoints={URL}", *arguments], text=True)

    def start(self, wal: str) -> Program:
        command = ETCD.command("m1", DATA, URL, {"m1": "http://127.0.0.1:2380"}, f"--wal-dir={wal}", "--heartbeat-interval=10", "--election-timeout=50")
        # The user may not be allowed to enter the folder of the program, so root opens the file.
        as_user = f'exec setpriv --reuid={USER} --regid={USER} --clear-groups --pdeathsig=TERM /proc/self/fd/3 "$@" 3<"$0"'
        etcd = Program(["bash", "-c", as_user, *command], self.folder / "etcd.log")
        self.addCleanup(etcd.stop)
        wait_for(lambda: not etcd.alive() or Http("127.0.0.1", 2379).get("/health")[0] == 200, 30, "etcd")
        self.assertTrue(etcd.alive(), (self.folder / "etcd.log").read_text()[-1000:])
        return etcd

    def type_twice(self, commands: List[str], etcd: Program, wal: str) -> None:
        stop = f'kill {etcd.pid}; while grep -qs "^State:.[^Z]" /proc/{etcd.pid}/status; do sleep 0.01; done'
        # Each run of etcd has its own time, so the test need not wait for the next second.
        functions = f'systemctl() {{ [ "$*" = "stop etcd" ] && {{ {stop}; }}; }}; date() {{ echo {etcd.pid}; }}'
        for is_first in (True, False):
            for command in commands:
                if wal or "WAL_DIR" not in command:
                    shell(f"{functions}; {command.replace('WAL_DIR', wal)}", check=is_first)

    def follow(self, commands: List[str], layout: str, wal: str) -> None:
        shell(f"mount -t tmpfs -o mode=755 tmpfs /var/lib && {INSTALL} {DATA} && {layout}")
        try:
            for value in VALUES:
                etcd = self.start(wal)
                self.assertEqual(self.ctl("get", "key"), "")
                self.ctl("put", "key", value)
                self.type_twice(commands, etcd, wal)
                wait_for(lambda: not etcd.alive(), 5, "the commands to have stopped etcd")
            kept = {value for db in Path("/var/lib").rglob("snap/db") for value in VALUES if value.encode() in db.read_bytes()}
            self.assertEqual(kept, set(VALUES))
            self.assertEqual(len(list(Path("/var/lib").rglob("*.wal"))), 2)
        finally:
            self.doCleanups()
            shell("umount --lazy /var/lib")

    def test_etcd_starts_empty_and_the_old_data_is_kept(self) -> None:
        layouts = {"a directory that etcd cannot create": ("true", ""),
                   "a mount point": (f"mount -t tmpfs -o mode=700,uid={USER} tmpfs {DATA}", ""),
                   "a separate WAL": (f"{INSTALL} /var/lib/fast && mount -t tmpfs -o mode=700,uid={USER} tmpfs /var/lib/fast", "/var/lib/fast/wal")}
        pages = moves_by_page()
        self.assertIn("docs/runbooks/README.md", pages)
        for commands in sorted(set(map(tuple, pages.values()))):
            for name, (layout, wal) in layouts.items():
                with self.subTest(name, pages=[page for page in pages if tuple(pages[page]) == commands]):
                    self.follow(list(commands), layout, wal)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
