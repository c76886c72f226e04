"""The CPU and memory for a thousand members and for one idle cluster, beside an earlier release that watches the same members."""

import contextlib
import os
import time
from pathlib import Path

from harness import Missing, etcds

from .fleet import ALL, CLUSTERS, MEMBERS, await_fleet
from .measuring import Spread, scratch, window
from .monitor import Monitor, config_file
from .report import Section
from .scraping import Prometheus
from .sims import Sims

# The history in memory is full after about 8 minutes, and the first alerts about slow disks fire after 10.
MINUTES, LATE = 13, 9


def released_program() -> str:
    earlier = os.environ.get("ETCDMON_RELEASED_PROGRAM")
    if not earlier:
        raise Missing("ETCDMON_RELEASED_PROGRAM does not name the program of the previous release")
    return earlier


def measure(quick: bool) -> Section:
    earlier = released_program()
    section = Section(
        "previous", "A thousand members, against the previous release",
        f"Both programs watch the same {CLUSTERS} clusters of {MEMBERS} simulated members at the same time, with default settings. "
        f"`ETCDMON_RELEASED_PROGRAM` names the previous one. From minute {LATE + 1}, the history in memory is full, and alerts about "
        "slow disks fire.", quick=quick)
    with scratch() as top, Sims(Path(top), CLUSTERS, MEMBERS) as sims:
        flags = ["--config=" + config_file(Path(top) / "fleet.yaml", sims.configured())]
        with (Monitor(flags, Path(top), read_stdout=False, name="previous", program=earlier) as old,
              Monitor(flags, Path(top), read_stdout=False) as new):
            await_fleet(old)
            await_fleet(new)
            minutes = [window([old.pid, new.pid], 1 if quick else 60) for _ in range(MINUTES)]
            more = new.memory()["VmRSS"] - old.memory()["VmRSS"]
    for what, part in ((f"minutes 1 to {LATE}", minutes[:LATE]), (f"minutes {LATE + 1} to {MINUTES}", minutes[LATE:])):
        ratio = sum(each.cpu[1] for each in part) / sum(each.cpu[0] for each in part)
        each_minute = Spread([each.cpu[1] / each.cpu[0] for each in part])
        section.row(f"CPU for {ALL} members ÷ the previous release, {what}", "≤ 1.1",
                    f"{ratio:.2f} (by minute {each_minute.text(3)})", ratio <= 1.1)
    section.row("additional RSS at the end", "≤ about 32 MB, the size of the history", f"{more:.0f} MB", more <= 32 * 1.05)
    return section


def measure_idle(quick: bool) -> Section:
    programs = {"previous": released_program(), "this": ""}
    version = etcds.versions()[-1]
    minutes = 1 if quick else 4
    section = Section(
        "idle", "One idle cluster, against the previous release",
        f"Both programs watch the same three members of etcd {version.name} at the same time, with default settings and a state directory. "
        f"The CPU is that of {minutes} minutes, which begin a minute after the start. Prometheus only scrapes the members, every 10 s.", quick=quick)
    with scratch() as top, etcds.Cluster(version, Path(top)) as cluster, contextlib.ExitStack() as running:
        folder = Path(top)
        pids = []
        for name, program in programs.items():
            config = config_file(folder / f"{name}.yaml", [{"name": "idle", "endpoints": cluster.urls.split(",")}], {"storage": {"directory": str(folder / name)}})
            monitor = running.enter_context(Monitor([f"--config={config}"], folder, read_stdout=False, name=name, program=program))
            monitor.await_whole(3)
            pids.append(monitor.pid)
        pids.append(running.enter_context(Prometheus(folder, [f"127.0.0.1:{port}" for port in cluster.ports.values()], 10)).pid)
        time.sleep(10 if quick else 60)
        seen = [window(pids, 60) for _ in range(minutes)]
    old, new, prometheus = (100 * sum(each.cpu[index] for each in seen) / sum(each.seconds for each in seen) for index in range(3))
    each_minute = Spread([each.cpu[1] / each.cpu[0] for each in seen])
    section.row("CPU ÷ the previous release", "≤ 0.7", f"{new / old:.2f} (by minute {each_minute.text(2)})", new / old <= 0.7)
    for name, share in (("this release", new), ("the previous release", old), ("Prometheus", prometheus)):
        section.row(f"CPU of {name}", "reported", f"{share:.2f} % of a core", True)
    return section
