"""What a monitor says that lacks CPU time."""

import contextlib
import signal
import threading
import time
from collections import Counter
from pathlib import Path
from typing import Dict, List, Optional, Set, Tuple

from harness import Program, etcds, wait_for
from harness.receiver import Receiver

from .measuring import scratch, window
from .monitor import Monitor, config_file
from .report import Section
from .sims import Sims

CLUSTERS, MEMBERS = 40, 5
SHARE_OF_DEMAND = 0.4
PERIOD = 0.1  # of Linux's CPU limits
TICK = 0.004  # Linux stops a process at most this late; this thread may be much later


class CpuLimit(threading.Thread):
    """Stops a process for the rest of each period in which it has used its share, as the CPU limit of a container does."""

    def __init__(self, program: Program, cores: float):
        super().__init__(daemon=True)
        self._program, self._quota, self._ends = program, cores * PERIOD, threading.Event()

    def run(self) -> None:
        allowed = self._program.cpu()
        while not self._ends.is_set():
            end = time.monotonic() + PERIOD
            # What it has used too much is taken from the next periods, and what it has left is lost.
            used = self._program.cpu()
            allowed = min(max(allowed, used - TICK), used) + self._quota
            while time.monotonic() < end and (left := allowed - self._program.cpu()) > 0:
                self._program.signal(signal.SIGCONT)
                time.sleep(min(max(left, 0.001), 0.01))
            if time.monotonic() < end:
                self._program.signal(signal.SIGSTOP)
                time.sleep(max(0.0, end - time.monotonic()))
        self._program.signal(signal.SIGCONT)

    def __enter__(self) -> "CpuLimit":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ends.set()
        self.join()


def alerts_of(monitor: Monitor) -> List[Dict]:
    return list(monitor.api.json("/api/v1/alerts")["alerts"])


def notified(receiver: Receiver) -> List[Tuple[float, str, str, str]]:
    """The time, cluster, rule and summary of each alert in each message."""
    return [(request.at, alert["cluster"], alert["rule"], alert["summary"]) for request in receiver.requests for alert in request.body.get("alerts", [])]


def measure(quick: bool) -> Section:
    section = Section(
        "overload", "A monitor with too little CPU",
        f"The monitor watches {CLUSTERS * MEMBERS} simulated members and a real cluster of three, with default settings. After 30 s, it is limited to "
        f"{SHARE_OF_DEMAND:.0%} of the CPU time that it has used so far: it is stopped for the rest of each 100 ms, as in a container. A minute later, a "
        "real follower is suspended (SIGSTOP), which only timeouts can reveal. Pending alerts are read every 10 s.", quick=quick)
    with scratch() as top, Receiver() as receiver, Sims(Path(top), CLUSTERS, MEMBERS) as sims, etcds.Cluster(etcds.versions()[-1], Path(top)) as cluster:
        clusters = [{"name": "real", "endpoints": cluster.urls.split(",")}, *sims.configured()]
        config = config_file(Path(top) / "overload.yaml", clusters,
                             {"alerts": {"webhook": {"enabled": True, "url": receiver.url}}, "storage": {"directory": f"{top}/state"}})
        with Monitor([f"--config={config}"], Path(top), read_stdout=False, name="overload") as monitor:
            wait_for(lambda: all(row["healthy"] for row in monitor.clusters()), 60, "all clusters to be healthy", 1)
            time.sleep(20)
            demand = window([monitor.pid], 10)
            before = {(alert["cluster"], alert["rule"]) for alert in alerts_of(monitor)}
            raised: Set[Tuple[str, str]] = set()
            hung_at: Optional[float] = None
            with CpuLimit(monitor, SHARE_OF_DEMAND * demand.cpu[0] / demand.seconds):
                began = time.monotonic()
                while time.monotonic() - began < (170 if quick else 300):
                    time.sleep(10)
                    if hung_at is None and time.monotonic() - began >= 60:
                        cluster.programs[next(name for name in cluster.names if name != cluster.leader())].signal(signal.SIGSTOP)
                        hung_at = time.monotonic()
                    with contextlib.suppress(OSError):  # the API is slow too
                        raised |= {(alert["cluster"], alert["rule"]) for alert in alerts_of(monitor)} - before
                healthy = sum(row["healthy"] is True for row in monitor.clusters() if row["name"] != "real")
    sent = notified(receiver)
    blamed = Counter(rule for name, rule in raised if name != "real" and not rule.startswith("Monitor"))
    overloaded = [summary for _, _, rule, summary in sent if rule == "MonitorOverloaded"]
    hung = [at - hung_at for at, name, rule, _ in sent if hung_at and name == "real" and rule in ("MemberHung", "MemberUnreachable")]
    section.row("alerts about healthy members, also pending ones", "0", f"{sum(blamed.values())}", not blamed)
    section.row("healthy clusters that are shown as healthy at the end", "all", f"{healthy} of {CLUSTERS}", healthy == CLUSTERS)
    section.row("messages that say that the monitor is overloaded", "1", f"{len(overloaded)}", len(overloaded) == 1)
    section.row("member suspended → notification; its rule waits 60 s", "≤ 120 s", f"{hung[0]:.0f} s" if hung else "none", bool(hung) and hung[0] <= 120)
    section.notes.append(f"Alerts since the limit, with the number of their clusters: {dict(Counter(rule for _, rule in raised))}.")
    section.notes += [f"{at - began:.0f} s after the limit: {summary}" for at, _, _, summary in sent]
    return section
