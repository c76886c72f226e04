"""The commands that search etcd's own history, against `etcdctl watch --rev` over all of it."""

import os
import subprocess
import time
from pathlib import Path
from typing import Dict, List

from harness import etcds, tool

from .ctl import must, ours, theirs
from .looking import GOAL_MS, Client, Wait
from .measuring import Spread, ratios, scratch
from .report import Section

LAST_KEY = "/the-last-key"
COMMANDS = ["deletions", "history /perf/", "history /orders/1"]


def watch_everything(cluster: etcds.Cluster) -> float:
    """Seconds until etcdctl has printed the last revision. `grep` reads its output, which is faster than Python."""
    began = time.monotonic()
    with subprocess.Popen(theirs(cluster, "watch", "--prefix", "/", "--rev=1"), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as watch:
        try:
            subprocess.run(["grep", "-qaxF", LAST_KEY], stdin=watch.stdout, env={**os.environ, "LC_ALL": "C"}, check=True, timeout=300)
            return time.monotonic() - began
        finally:
            watch.kill()


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    revisions, rounds = (20_000, 1) if quick else (300_000, 3)
    section = Section(
        "revisions", "Searches of etcd's history",
        f"Whole processes in turn, on one member of etcd {version.name} that does not sync its disk. It has {revisions:,} revisions of 1,000 keys with values of "
        "256 bytes, and the deleted key is older than these. Each command begins without a saved history. The reference ends when it has printed the last revision. "
        "A client writes every 10 ms during the commands; its wait is the total time of the writes that took over 20 ms.", quick=quick)
    found: Dict[str, List[Wait]] = {line: [] for line in COMMANDS}
    watches = []
    with scratch() as folder, etcds.Cluster(version, Path(folder), 1, flags=["--unsafe-no-fsync"]) as cluster:
        cluster.ctl("put", "/orders/1", "paid")
        cluster.ctl("del", "/orders/1")
        must([tool("etcd-monitor"), "bench", "write", f"--endpoints={cluster.urls}", f"--ops={revisions}", "--key-space=1000", "--value-size=256",
              "--prefix=/perf/", "--clients=64", "--clean-up=false", "--test-cluster", "--force", "--progress=none"], 600)
        cluster.ctl("put", LAST_KEY, "")
        for _ in range(rounds):
            watches.append(watch_everything(cluster))
            for line in COMMANDS:
                with scratch() as home:
                    found[line].append(Client(cluster).write_during(ours(cluster, *line.split()), 0, Path(home)))
    for line, name in zip(COMMANDS, ("`ctl deletions`", "`ctl history PREFIX`", "`ctl history` of a deleted key")):
        ratio, waited = ratios([each.seconds for each in found[line]], watches), Spread([each.waited_ms for each in found[line]])
        section.row(f"{name}, time ÷ `etcdctl watch --rev`", "≤ 0.5", ratio.text(2), ratio.median <= 0.5)
        section.row("the same, wait of a client's writes", f"≤ {GOAL_MS} ms", waited.text(2, "ms"), waited.median <= GOAL_MS)
    section.table("Times", ["", "time, s"], [["`etcdctl watch --rev`", Spread(watches).text(2)],
                                             *([f"`ctl {line}`", Spread([each.seconds for each in found[line]]).text(2)] for line in COMMANDS)])
    return section
