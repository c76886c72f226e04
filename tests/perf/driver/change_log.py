"""What the capture of the change log costs the follower that it watches, and the monitor's host."""

import json
import re
import signal
import time
from pathlib import Path
from typing import Dict, List

from harness import Program, etcds, tool, wait_for

from .measuring import Spread, ratios, scratch
from .report import Section

RATE = 1_000
VALUE_BYTES = 256
GOAL = 1.15


def count(cluster: etcds.Cluster, member: str, metric: str) -> float:
    return float(re.findall(rf"\n{metric} (\S+)".encode(), cluster.page(member))[0])


def start_capture(cluster: etcds.Cluster, folder: Path, name: str) -> Program:
    """Alone, so that the monitor's other requests are not counted. Each has its own folder, and so has nothing to catch up."""
    return Program([tool("etcd-monitor"), "backup", "capture", f"--endpoints={cluster.urls}", f"--backup-directory={folder / name}"], folder / f"{name}.log",
                   read_stdout=True)


def watched_member(capture: Program) -> str:
    found = capture.wait_line(lambda line: bool(json.loads(line)["member"]), 0, 30)
    if not found:
        raise TimeoutError("the capture did not start")
    return str(json.loads(found[1])["member"])


def cpu_per_write(cluster: etcds.Cluster, programs: Dict[str, Program], seconds: float) -> Dict[str, float]:
    """In microseconds."""
    writes = count(cluster, "m1", "etcd_debugging_mvcc_current_revision")
    before = {name: program.cpu() for name, program in programs.items()}
    time.sleep(seconds)
    used = {name: program.cpu() - before[name] for name, program in programs.items()}
    writes = count(cluster, "m1", "etcd_debugging_mvcc_current_revision") - writes
    if writes < 0.9 * RATE * seconds:
        raise OSError(f"only {writes / seconds:.0f} writes a second")
    return {name: cpu / writes * 1e6 for name, cpu in used.items()}


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    rounds, seconds = (2, 8) if quick else (7, 20)
    section = Section(
        "change_log", "The change log",
        f"Three members of etcd {version.name}, and {RATE:,} writes a second of {VALUE_BYTES} bytes at the leader. The watched follower is compared "
        "with the other one at the same time.", quick=quick)
    costs: Dict[str, List[float]] = {"watched follower": [], "other follower": [], "capture": []}
    with scratch() as name, etcds.Cluster(version, Path(name)) as cluster:
        folder, leader = Path(name), cluster.leader()
        with start_capture(cluster, folder, "backups") as capture:
            watched = watched_member(capture)
            other = next(each for each in cluster.names if each not in (leader, watched))
            idle = capture.cpu()
            time.sleep(seconds)
            idle, idle_memory = (capture.cpu() - idle) / seconds, capture.memory()
            with Program([tool("etcd-monitor"), "bench", "write", f"--endpoints={cluster.url(leader)}", f"--rate={RATE}", f"--value-size={VALUE_BYTES}",
                          "--duration=1h", "--force"], folder / "bench.log") as load:
                wait_for(lambda: count(cluster, leader, "etcd_debugging_mvcc_current_revision") > 3 * RATE, 60, "the load")
                programs = dict(zip(costs, (cluster.programs[watched], cluster.programs[other], capture)))
                for _ in range(rounds):
                    for part, cost in cpu_per_write(cluster, programs, seconds).items():
                        costs[part].append(cost)
                memory = capture.memory()
                load.signal(signal.SIGKILL)
            if cluster.leader() != leader or count(cluster, watched, "etcd_debugging_mvcc_watcher_total") != 1:
                raise OSError("the leader or the watched member has changed")
    ratio = ratios(costs["watched follower"], costs["other follower"])
    section.row("CPU of the watched follower, against the other one", f"≤ {GOAL}", ratio.text(3), ratio.median <= GOAL)
    section.row("CPU of the capture's process", "reported", f"{Spread(costs['capture']).median * RATE / 1e4:.1f} % of a core", True)
    section.row("its peak memory", "reported", f"{memory['VmHWM']:.1f} MB", True)
    section.table("CPU for each write, µs", ["process", ""], [[part, Spread(each).text(3)] for part, each in costs.items()])
    section.table("The capture's process", ["", "CPU, % of a core", *(f"{kind}, MB" for kind in memory)], [
        ["idle", f"{100 * idle:.2f}", *(f"{each:.1f}" for each in idle_memory.values())],
        ["under load", f"{Spread(costs['capture']).median * RATE / 1e4:.1f}", *(f"{each:.1f}" for each in memory.values())]])
    return section
