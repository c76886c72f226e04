"""Thousands of alerts that begin at once."""

import time
from pathlib import Path

from harness import wait_for

from .dashboards import probe
from .measuring import Spread, scratch
from .monitor import AlertingMonitor
from .report import Section
from .sims import Sims

MEMBERS = 5
RULES = 1000
WAIT_SECONDS = 8
PROBE_EVERY = 0.005


def longest_wait(folder: Path, sims: Sims, name: str) -> float:
    """Of a request while the alerts begin to fire, in seconds."""
    with AlertingMonitor(folder, sims.configured(), MEMBERS, RULES, name=name, wait=f"{WAIT_SECONDS}s") as monitor:
        wait_for(lambda: monitor.clusters()[0]["healthy"], 30, "the cluster to be healthy")
        time.sleep(WAIT_SECONDS / 2)
        if monitor.firing() >= RULES:
            raise OSError("the alerts fired before the measurement began")
        latencies = probe(monitor.port, 2 * WAIT_SECONDS, PROBE_EVERY)
        if monitor.firing() < monitor.expected:
            raise OSError("the alerts did not all fire during the measurement")
        return max(latencies)


def measure(quick: bool) -> Section:
    section = Section(
        "burst", "Thousands of alerts that begin at once",
        f"One cluster of {MEMBERS} simulated members has {RULES} own rules, whose `for` ends at the same moment. `/health` is requested every "
        f"{PROBE_EVERY * 1000:.0f} ms on a new connection, and its latency counts from when the request was due. The longest latency "
        "of a round is an upper limit of the time for which the event loop was held.", quick=quick)
    with scratch() as top, Sims(Path(top), 1, MEMBERS) as sims:
        longest = Spread([longest_wait(Path(top), sims, f"burst-{n}") * 1000 for n in range(1 if quick else 5)])
    section.row(f"{MEMBERS * RULES} alerts begin at once: longest wait for the event loop", "≤ 20 ms", longest.text(2, "ms"), longest.median <= 20)
    section.notes.append("Alerts begin in batches of about 64, with requests served in between. In a profile on a 2 GHz Xeon, a batch takes about 15 ms, "
                         "and a request on a new connection may wait for several. In the longest busy period, routing and saving the alerts take 48 %, "
                         "evaluating the rules 15 %, and listing the active alerts 10 %.")
    return section
