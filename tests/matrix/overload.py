"""Measures the scheduling delay: how much later than on an idle machine a process finishes a small periodic task."""

import subprocess
import sys
import threading
import time
from typing import NamedTuple

# Linux wakes a process that only sleeps on time even at a load of 80, so the task needs CPU, about as much as a scrape.
PAUSE, WORK = 0.25, 0.005
# etcd's heartbeat interval. It logs a heartbeat that is this late, and three such delays make an answer slow for the monitor (250 ms).
LATE = 0.1
# The machine is overloaded if the task was late in more than TOLERATED of any WINDOW seconds. Less is a spike.
TOLERATED, WINDOW = 10, 60
# The seconds that decide whether another cell may start.
RECENT = 10


class Sample(NamedTuple):
    at: float  # when the task ended, in Unix seconds
    delay: float


def late_seconds(samples, began, ended):
    """The seconds in which the task was late, in the worst WINDOW of this time."""
    late = {second for at, delay in samples if delay > LATE for second in range(int(at - delay + LATE), int(at) + 1) if began <= second <= ended}
    return max((len(late.intersection(range(first, first + WINDOW))) for first in late), default=0)


def has_room(samples, now, alone):
    """Beside other cells, a new one needs a margin, since its load could cost them their results."""
    delays = sorted(delay for at, delay in samples if at > now - RECENT)
    return bool(delays) and delays[len(delays) * 9 // 10] <= (LATE if alone else LATE / 2)


class Probe:
    """Runs the task outside all cells. Like each etcd it has its own session, since Linux may share the CPU by session."""

    def __enter__(self):
        self._samples = []
        self._process = subprocess.Popen(["setpriv", "--pdeathsig=KILL", sys.executable, __file__], stdout=subprocess.PIPE, start_new_session=True)
        threading.Thread(target=self._read, daemon=True).start()
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()

    def _read(self):
        for line in self._process.stdout:
            self._samples.append(Sample(*map(float, line.split())))

    def samples(self):
        if self._process.poll() is not None:
            sys.exit(f"run.py: the process that measures the scheduling delay ended with code {self._process.returncode}; --resume continues")
        return list(self._samples)


def measure():
    ended = time.monotonic()
    while True:
        time.sleep(PAUSE)
        enough = time.thread_time() + WORK
        while time.thread_time() < enough:
            pass
        began, ended = ended, time.monotonic()
        print(time.time(), ended - began - PAUSE - WORK, flush=True)


if __name__ == "__main__":
    measure()
