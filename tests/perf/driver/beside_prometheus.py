"""The CPU and memory of the monitor, against a Prometheus that only scrapes the same members."""

import contextlib
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Dict, List, Sequence

from harness import Program, etcds

from .measuring import Spread, scratch, window
from .report import Section
from .scraping import Prometheus
from .sims import Sims
from .sizing import MOST, Load, await_members, has_full_rate, start

WARM_UP, MINUTES = 60, 3
FLEET = 1_000


@dataclass
class Cost:
    cpu: List[float]  # percent of a core, in each minute
    megabytes: float
    has_full_rate: bool  # of the monitor's scrapes

    @property
    def mean_cpu(self) -> float:
        return sum(self.cpu) / len(self.cpu)


def watch(folder: Path, load: Load, targets: Sequence[str], quick: bool) -> Dict[str, Cost]:
    """Without `targets`, the monitor runs alone."""
    place = folder / f"of-{load.members}"
    place.mkdir()
    with contextlib.ExitStack() as running:
        monitor = running.enter_context(start(place, "monitor", load.clusters))
        programs: Dict[str, Program] = {"monitor": monitor}
        if targets:
            programs["prometheus"] = running.enter_context(Prometheus(place, list(targets), 10))
        await_members(monitor, load.members)
        time.sleep(15 if quick else WARM_UP)
        seen = [window([each.pid for each in programs.values()], 10 if quick else 60) for _ in range(MINUTES)]
        keeps_pace = has_full_rate(monitor, load)
        return {name: Cost([100 * each.cpu[index] / each.seconds for each in seen], program.memory()["VmRSS"], keeps_pace)
                for index, (name, program) in enumerate(programs.items())}


def compare(section: Section, what: str, costs: Dict[str, Cost], cpu_goal: float, memory_goal: float) -> None:
    ours, theirs = costs["monitor"], costs["prometheus"]
    by_minute = Spread([a / b for a, b in zip(ours.cpu, theirs.cpu)])
    cpu, memory = ours.mean_cpu / theirs.mean_cpu, ours.megabytes / theirs.megabytes
    section.row(f"CPU for {what} ÷ Prometheus", f"≤ {cpu_goal}",
                f"{cpu:.2f} ({ours.mean_cpu:.2g} and {theirs.mean_cpu:.2g} % of a core; by minute {by_minute.text(2)})", cpu <= cpu_goal)
    section.row(f"memory for {what} ÷ Prometheus", f"≤ {memory_goal}", f"{memory:.2f} ({ours.megabytes:,.0f} and {theirs.megabytes:,.0f} MB)", memory <= memory_goal)


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    section = Section(
        "prometheus", "The monitor beside Prometheus",
        "Both watch the same members at the same time. The monitor has its default settings and a state directory, so it also checks each member every "
        "second, evaluates its rules and stores its history. Debian's Prometheus only scrapes every 10 s, and has no rules.\n\n"
        f"- The 3 members are an idle etcd {version.name}. The others are simulated, in clusters of five, and serve the `/metrics` page of a real member under load.\n"
        f"- CPU is the average of {MINUTES} minutes that begin a minute after all members were found. Memory is the RSS at their end.\n"
        f"- The monitor of {MOST:,} members runs without Prometheus.", quick=quick)
    with scratch() as top:
        folder = Path(top)
        with etcds.Cluster(version, folder) as cluster:
            idle = Load("3", 3, [{"name": "idle", "endpoints": cluster.urls.split(",")}])
            compare(section, "3 idle members", watch(folder, idle, [f"127.0.0.1:{port}" for port in cluster.ports.values()], quick), 1.0, 0.5)
        with Sims(folder, FLEET // 5) as sims:
            fleet = watch(folder, Load(f"{FLEET:,}", FLEET, sims.configured()), sims.targets(), quick)
        compare(section, f"{FLEET:,} members", fleet, 0.25, 0.05)
        with Sims(folder, MOST // 5) as sims:
            most = watch(folder, Load(f"{MOST:,}", MOST, sims.configured()), [], quick)["monitor"]
    growth = most.mean_cpu / MOST / (fleet["monitor"].mean_cpu / FLEET)
    section.row(f"CPU for each of {MOST:,} members ÷ for each of {FLEET:,}", "≤ 1.0 at the full rate",
                f"{growth:.2f} ({most.mean_cpu:.0f} % of a core, {'at the full rate' if most.has_full_rate else 'with slower scrapes'})", growth <= 1 and most.has_full_rate)
    return section
