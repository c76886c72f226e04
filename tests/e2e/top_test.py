#!/usr/bin/env python3
"""top_test.py ETCD_MONITOR: `top` in a real terminal (tmux), from a running monitor. A member dies, the screen names it, and the
terminal is as before when `top` ends."""

import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

MONITOR = Path(sys.argv.pop(1)).resolve()
TMUX = ["tmux", "-L", f"etcd-monitor-top-{os.getpid()}", "-f", "/dev/null"]


def tmux(*words: str) -> str:
    return subprocess.run([*TMUX, *words], check=True, capture_output=True, text=True, timeout=10).stdout


def screen() -> str:
    return tmux("capture-pane", "-p")


class Top(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        log = Path(folder.name) / "log"
        command = [str(MONITOR), "demo", "--api-port=0", "--metrics-interval=1s", f"--storage-directory={folder.name}/data"]
        with log.open("w") as output:
            demo = subprocess.Popen(command, stdout=output, stderr=output)
        self.addCleanup(demo.wait, 20)
        self.addCleanup(demo.send_signal, signal.SIGINT)
        self.wait_for(lambda: "Ctrl-C" in log.read_text(), log.read_text, 40)
        text = log.read_text()
        self.url = re.findall(r"^Open +(\S+)/ui/$", text, re.MULTILINE)[0]
        self.pids = {name: int(pid) for name, pid in re.findall(r"^ +(m\d) .* pid (\d+)$", text, re.MULTILINE)}

    def wait_for(self, condition, show, seconds: float = 15) -> None:
        end = time.monotonic() + seconds
        while not condition():
            self.assertLess(time.monotonic(), end, show())
            time.sleep(0.1)

    def expect(self, *texts: str) -> None:
        self.wait_for(lambda: all(text in screen() for text in texts), screen)

    def test_shows_a_dead_member_and_restores_the_terminal(self) -> None:
        top = f"LC_ALL=C.UTF-8 {shlex.quote(str(MONITOR))} top --server={self.url}"
        tmux("new-session", "-d", "-x", "80", "-y", "24", f"echo before; {top}; echo code $?; sleep 60")
        self.addCleanup(tmux, "kill-server")
        self.expect("Healthy. Tolerates the loss of 1 member.", "LEADER", "m1", "m2", "m3", "q quit")
        os.kill(self.pids["m3"], signal.SIGKILL)
        self.expect("██│░ demo  One more failure stops the cluster.", "next  Start m3", "✗ m3", "refused", "m3 is down.")
        tmux("resize-window", "-x", "60", "-y", "15")
        self.wait_for(lambda: len(screen().rstrip("\n").split("\n")) == 15 and "quit" in screen(), screen)
        self.assertIn("One more failure stops the cluster.", screen())
        tmux("send-keys", "q")
        self.expect("before", "code 0")
        self.assertNotIn("MEMBER", screen())


if __name__ == "__main__":
    unittest.main()
