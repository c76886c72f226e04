"""`ctl get --file` and `ctl du --file` against `etcdutl snapshot status`."""

import re
import subprocess
import time
from pathlib import Path
from typing import Dict, List, Sequence

from harness import Missing, etcds, tool

from .ctl import fill, must, ours
from .measuring import Spread, ratios, scratch
from .report import Section

VALUE_BYTES = 1024
# Three such entries fill a page of 4 KiB.
ENTRY_BYTES = 4096 / 3
PEER = "etcdutl snapshot status"


def own_memory_mb(argv: Sequence[str]) -> float:
    """The highest RssAnon: the peak that wait4 reports includes the mapped file."""
    peak = 0
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL) as process:
        while process.poll() is None:
            found = re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{process.pid}/status").read_text())
            peak = max(peak, int(found[1]) if found else 0)
            time.sleep(0.001)
    return peak * 1024 / 1e6


def compare(section: Section, etcdutl: Path, file: Path, key: str, rounds: int) -> List[List[str]]:
    ctl = [tool("etcd-monitor"), "ctl", f"--file={file}"]
    commands = {"ctl get": [*ctl, "get", key], "ctl get --prefix": [*ctl, "get", "", "--prefix", "--keys-only"], "ctl du": [*ctl, "du"],
                PEER: [str(etcdutl), "snapshot", "status", str(file)]}
    # These runs also fill the page cache.
    memory = {name: own_memory_mb(argv) for name, argv in commands.items()}
    seconds: Dict[str, List[float]] = {name: [] for name in commands}
    for number in range(rounds):
        for name in sorted(commands, reverse=number % 2 == 1):
            seconds[name].append(must(commands[name]).seconds)
    size = f"{file.stat().st_size / 1e6:,.0f} MB"
    for name in ("ctl get", "ctl du"):
        ratio = ratios(seconds[name], seconds[PEER])
        section.row(f"`{name} --file` of {size}, time ÷ `{PEER}`", "≤ 1", ratio.text(2), ratio.median <= 1)
        section.row("the same, memory besides the mapped file", "≤ 200 MB", f"{memory[name]:.0f} MB", memory[name] <= 200)
    ratio = ratios(seconds["ctl get --prefix"], seconds["ctl du"])
    section.row("all of its keys listed in order, time ÷ `ctl du --file`", "≤ 2", ratio.text(2), ratio.median <= 2)
    return [[size, f"`{name}`", Spread(seconds[name]).text(2), f"{memory[name]:.0f}"] for name in commands]


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    etcdutl = Path(version.etcd).with_name("etcdutl")
    if not etcdutl.exists():
        raise Missing(f"etcd {version.name} has no etcdutl")
    section = Section(
        "files", "`ctl --file`, against etcdutl",
        f"Whole processes in turn on a snapshot of etcd {version.name} in the page cache, with values of 1 KiB. `get` reads one key. Both of our "
        "commands verify the SHA-256 of the file, on a second core.", quick=quick)
    rows = []
    for size in (1e6, 1e7) if quick else (2e8, 2e9):
        with scratch() as folder:
            file = Path(folder, "saved.db")
            with etcds.Cluster(version, Path(folder), members=1, flags=["--unsafe-no-fsync", "--quota-backend-bytes=8589934592"]) as cluster:
                fill(cluster, int(size / ENTRY_BYTES), VALUE_BYTES)
                key = must(ours(cluster, "get", "/perf/", "--prefix", "--keys-only", "--limit=1")).out.strip()
                must(ours(cluster, "snapshot", "save", str(file)))
            rows += compare(section, etcdutl, file, key, 1 if quick else 5)
    section.table("Times", ["file", "", "time, s", "memory, MB"], rows)
    return section
