"""The CPU and memory for a thousand members, beside an earlier release that watches the same members."""

import os
from pathlib import Path

from .fleet import ALL, CLUSTERS, MEMBERS, await_fleet
from .machine import Missing, Spread, scratch, window
from .monitor import Monitor, config_file
from .report import Section
from .sims import Sims

# The history in memory is full after about 8 minutes, and the first alerts about slow disks fire after 10.
MINUTES, LATE = 13, 9


def measure(quick: bool) -> Section:
    earlier = os.environ.get("ETCDMON_RELEASED_PROGRAM")
    if not earlier:
        raise Missing("ETCDMON_RELEASED_PROGRAM does not name the program of the previous release")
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
