"""The CPU time that all requests of the monitor add to an idle etcd."""

import contextlib
import time
from pathlib import Path
from typing import Callable, Dict, List

from harness import Program, etcds

from .measuring import Spread, scratch, window
from .monitor import Monitor
from .report import Section
from .scraping import Prometheus


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    minutes = 2 if quick else 5
    section = Section(
        "cost_to_etcd", "What the monitor costs an idle etcd",
        f"Idle clusters of three members of etcd {version.name} run at the same time, one for each row and one that nobody watches. The cost is the CPU time of a "
        f"cluster less that of the unwatched one, in {minutes} minutes that begin 90 s after the start. Prometheus scrapes the members every 10 s.", quick=quick)

    def monitor(*flags: str) -> Callable[[Path, etcds.Cluster], Program]:
        return lambda folder, cluster: Monitor([f"--endpoints={cluster.urls}", *flags], folder, read_stdout=False)

    watchers: Dict[str, Callable[[Path, etcds.Cluster], Program]] = {
        "the monitor": monitor(),
        "the monitor with `--latency-probe=false`": monitor("--latency-probe=false"),
        "the monitor with `--pulse-interval=0`": monitor("--pulse-interval=0"),
        "Prometheus": lambda folder, cluster: Prometheus(folder, [f"127.0.0.1:{port}" for port in cluster.ports.values()], 10)}
    with scratch() as top, contextlib.ExitStack() as running:
        pids: List[int] = []
        for index, watch in enumerate([*watchers.values(), None]):
            folder = Path(top) / str(index)
            folder.mkdir()
            cluster = running.enter_context(etcds.Cluster(version, folder))
            pids += cluster.pids
            if watch:
                running.enter_context(watch(folder, cluster))
        time.sleep(90)
        seen = [window(pids, 60) for _ in range(minutes)]
    added = {name: [100 * (sum(each.cpu[3 * index:3 * index + 3]) - sum(each.cpu[-3:])) / each.seconds for each in seen] for index, name in enumerate(watchers)}
    ratio = sum(added["the monitor"]) / sum(added["Prometheus"])
    section.row("added CPU ÷ that of Prometheus", "≤ 2.5", f"{ratio:.1f}", ratio <= 2.5)
    for name, shares in added.items():
        section.row(f"added CPU of the three members together, watched by {name}", "reported", f"{Spread(shares).text(2)} % of a core", True)
    section.notes.append(f"The unwatched cluster used {Spread([100 * sum(each.cpu[-3:]) / each.seconds for each in seen]).text(2)} % of a core.")
    return section
