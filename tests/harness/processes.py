"""Commands and servers, which end with the test that started them."""

import ctypes
import os
import signal
import subprocess
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Dict, List, Optional, Sequence, Tuple

from .waiting import HarnessError

ROOT = Path(__file__).resolve().parents[2]
BIN = ROOT / "build/release/bin"

# Most tests are not about access, and ask a monitor without a credential. The others pass DEFAULT_ACCESS.
OPEN_ACCESS = {"ETCD_MONITOR_API_ANONYMOUS_ROLE": "admin"}
DEFAULT_ACCESS = {"ETCD_MONITOR_API_ANONYMOUS_ROLE": ""}

_libc = ctypes.CDLL(None)
_PR_SET_PDEATHSIG = 1


class Missing(Exception):
    """A program is not installed or not built."""


def tool(name: str) -> str:
    """The path of one of our own programs, or of an installed one."""
    own = BIN / name
    if own.exists():
        return str(own)
    for folder in os.environ.get("PATH", "").split(":") + ["/usr/sbin", "/sbin"]:
        if os.access(os.path.join(folder, name), os.X_OK):
            return os.path.join(folder, name)
    raise Missing(f"{name} is not here")


def cpu_seconds(pid: int) -> float:
    """User and system time of all threads so far, with the scheduler's precision (CPUCLOCK_SCHED)."""
    return time.clock_gettime((~pid << 3) | 2)


def memory_mb(pid: int) -> Dict[str, float]:
    """VmRSS, RssAnon and VmHWM in 10^6 bytes."""
    out = {}
    for line in Path(f"/proc/{pid}/status").read_text().splitlines():
        name, _, value = line.partition(":")
        if name in ("VmRSS", "RssAnon", "VmHWM"):
            out[name] = int(value.split()[0]) * 1024 / 1e6
    return out


def die_with_parent() -> None:
    _libc.prctl(_PR_SET_PDEATHSIG, signal.SIGTERM)


@dataclass
class Ran:
    code: int
    out: str
    err: str
    seconds: float
    cpu: float
    peak_mb: float


def run(argv: Sequence[str], timeout: float = 120) -> Ran:
    """Runs a whole process to its end: its CPU is what wait4 says."""
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        began = time.monotonic()
        process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=out, stderr=err, preexec_fn=die_with_parent)
        watchdog = threading.Timer(timeout, process.kill)
        watchdog.start()
        _, status, usage = os.wait4(process.pid, 0)
        watchdog.cancel()
        took = time.monotonic() - began
        process.returncode = os.waitstatus_to_exitcode(status)
        out.seek(0)
        err.seek(0)
        return Ran(process.returncode, out.read().decode(errors="replace"), err.read().decode(errors="replace"), took,
                   usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6)


def run_checked(*command, stdin=None, timeout=120) -> str:
    """Runs a command that sets the test up and must succeed. Returns its output."""
    result = subprocess.run([str(word) for word in command], input=stdin or "", capture_output=True, text=True, timeout=timeout)
    if result.returncode:
        raise HarnessError(f"{' '.join(map(str, command))}: {result.stderr.strip()[-500:]}")
    return result.stdout


class Program:
    """A server: runs until stop(). Its output is stamped line by line when it arrives.

    `env` adds to the environment of the test, or replaces it if `inherit_env` is false."""

    def __init__(self, argv: Sequence[str], log: Path, read_stdout: bool = False, env: Optional[Dict[str, str]] = None, inherit_env: bool = True):
        self.argv = list(argv)
        self.lines: List[Tuple[float, str]] = []
        self._arrived = threading.Condition()
        self._log = open(log, "ab")
        self.began = time.monotonic()
        self.process = subprocess.Popen(self.argv, stdin=subprocess.DEVNULL, preexec_fn=die_with_parent,
                                        stdout=subprocess.PIPE if read_stdout else self._log, stderr=self._log,
                                        env={**(os.environ if inherit_env else {}), **OPEN_ACCESS, **(env or {})})
        self.pid = self.process.pid
        if read_stdout:
            threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        rest = b""
        fd = self.process.stdout.fileno()
        while True:
            piece = os.read(fd, 65536)
            now = time.monotonic()
            if not piece:
                return
            *whole, rest = (rest + piece).split(b"\n")
            with self._arrived:
                self.lines += [(now, line.decode(errors="replace")) for line in whole]
                self._arrived.notify_all()

    def wait_line(self, wanted: Callable[[str], bool], since: float, timeout: float) -> Optional[Tuple[float, str]]:
        """The first line after `since` that is wanted, with its moment; None when none came."""
        deadline = time.monotonic() + timeout
        seen = 0
        with self._arrived:
            while True:
                for at, line in self.lines[seen:]:
                    if at >= since and wanted(line):
                        return at, line
                seen = len(self.lines)
                left = deadline - time.monotonic()
                if left <= 0:
                    return None
                self._arrived.wait(left)

    def alive(self) -> bool:
        return self.process.poll() is None

    def cpu(self) -> float:
        return cpu_seconds(self.pid)

    def memory(self) -> Dict[str, float]:
        return memory_mb(self.pid)

    def signal(self, number: int) -> None:
        os.kill(self.pid, number)

    def stop(self) -> None:
        if self.alive():
            self.process.terminate()
            try:
                self.process.wait(10)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
        self._log.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()
