"""What processes cost over time, and figures with their spread."""

import os
import statistics
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import List, Sequence

from harness.processes import cpu_seconds


def scratch() -> tempfile.TemporaryDirectory:
    return tempfile.TemporaryDirectory(prefix="perf-", ignore_cleanup_errors=True)


def busy_seconds() -> float:
    """Of all cores together since boot, stolen time included."""
    fields = [int(x) for x in Path("/proc/stat").read_text().splitlines()[0].split()[1:]]
    idle = fields[3] + fields[4]
    return (sum(fields[:8]) - idle) / os.sysconf("SC_CLK_TCK")


@dataclass
class Window:
    """CPU over a stretch of time, and what the rest of the machine did meanwhile."""

    seconds: float
    cpu: List[float]  # of each process, in the order given
    others: float  # cores used by other processes


def window(pids: Sequence[int], seconds: float) -> Window:
    busy, began, before = busy_seconds(), time.monotonic(), [cpu_seconds(p) for p in pids]
    time.sleep(seconds)
    cpu = [cpu_seconds(p) - b for p, b in zip(pids, before)]
    took = time.monotonic() - began
    return Window(took, cpu, max(0.0, (busy_seconds() - busy - sum(cpu)) / took))


# --- figures -------------------------------------------------------------------------------------


@dataclass
class Spread:
    """Several measurements of one thing."""

    values: List[float]

    @property
    def median(self) -> float:
        return statistics.median(self.values)

    def text(self, digits: int = 2, unit: str = "") -> str:
        unit = f" {unit}" if unit else ""
        low, mid, high = (round_to(v, digits) for v in (min(self.values), self.median, max(self.values)))
        return f"{mid}{unit} [{low}–{high}]"


def round_to(value: float, digits: int) -> str:
    """To so many significant digits, without an exponent."""
    if value == 0:
        return "0"
    places = digits - 1 - int(f"{value:e}".split("e")[1])
    return f"{round(value, places):.{max(0, places)}f}"


def ratios(ours: Sequence[float], theirs: Sequence[float]) -> Spread:
    """Paired within a round."""
    return Spread([a / b for a, b in zip(ours, theirs)])
