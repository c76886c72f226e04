"""The heaviest load of `check perf`, made by us and by Debian's etcdctl."""

import re
import time
from pathlib import Path
from typing import Dict, List

from harness import Program, etcds, tool

from .measuring import Spread, ratios, scratch
from .report import Section

WARM_UP = 4
PUTS = re.compile(rb"^etcd_mvcc_put_total (\S+)$", re.M)


def puts(cluster: etcds.Cluster) -> float:
    return float(PUTS.search(cluster.page("m1")).group(1))


class Client:
    """What one of the two costs, and what it gets through, in a window of its run."""

    def __init__(self) -> None:
        self.rate: List[float] = []
        self.cpu: List[float] = []
        self.peak: List[float] = []
        self.server: List[float] = []

    def take(self, argv: List[str], version: etcds.Version, folder: Path, seconds: float) -> None:
        folder.mkdir()
        with etcds.Cluster(version, folder, members=1, flags=["--quota-backend-bytes=8000000000"]) as cluster:
            with Program([*argv, f"--endpoints={cluster.url('m1')}"], folder / "client.log", env={"ETCDCTL_API": "3"}) as client:
                # From the first writes on: until then they look at the cluster and connect.
                while puts(cluster) < 1000 and client.alive():
                    time.sleep(0.05)
                time.sleep(WARM_UP)
                def look() -> List[float]:
                    return [puts(cluster), time.monotonic(), client.cpu(), cluster.cpu()]
                before = look()
                time.sleep(seconds)
                if not client.alive():
                    raise OSError(f"{argv[0]} ended early: " + (folder / "client.log").read_text()[-400:])
                done, took, cpu, server_cpu = (b - a for a, b in zip(before, look()))
                self.rate.append(done / took)
                self.cpu.append(cpu / done * 1e6)
                self.server.append(server_cpu / done * 1e6)
                self.peak.append(client.memory()["VmHWM"])
                # Its own end would delete some hundred thousand keys of a cluster that goes away.
                client.process.kill()

    def table_row(self, *label: str) -> List[str]:
        return [*label, Spread(self.rate).text(3), Spread(self.cpu).text(3), Spread(self.peak).text(3), Spread(self.server).text(3)]


def measure(quick: bool) -> Section:
    seconds = 4 if quick else 10
    section = Section(
        "check_perf", "The load of `check perf`, size xl, against etcdctl",
        "1000 clients with a connection each, 15 000 writes a second asked for, keys of 256 bytes, values of 1 KiB: `etcd-monitor bench "
        f"--preset=xl` and `etcdctl check perf --load=xl` in turn, each on a fresh etcd of one member. {seconds} seconds of each run, {WARM_UP} "
        "after it began to write; writes are those that etcd counted.", quick=quick)
    section.notes.append("A profile shows 71 % of the benchmark's CPU in the kernel and 11 % in libc, mostly to send and receive. Without any code of its "
                         "own, its share of etcdctl's would be about 0.12.")
    rows = []
    with scratch() as top:
        for version in etcds.versions():
            ours, theirs = Client(), Client()
            turns: List[tuple] = [(ours, [tool("etcd-monitor"), "bench", "--preset=xl"], "ours"),
                                  (theirs, [version.etcdctl, "check", "perf", "--load=xl"], "etcdctl")]
            for i in range(1 if quick else 7):
                for client, argv, name in (turns if i % 2 else turns[::-1]):
                    client.take(argv, version, Path(top) / f"{version.minor}-{i}-{name}", seconds)
            label = f"etcd {version.minor}"
            goals: Dict[str, tuple] = {
                "writes a second": ("≥ 1.5", ratios(ours.rate, theirs.rate), lambda r: r >= 1.5),
                "CPU of a write": ("≤ 1/4", ratios(ours.cpu, theirs.cpu), lambda r: r <= 1 / 4),
                "memory": ("≤ 1/20", ratios(ours.peak, theirs.peak), lambda r: r <= 1 / 20)}
            for what, (goal, ratio, met) in goals.items():
                section.row(f"`check perf` xl, {what} ÷ etcdctl, {label}", goal, ratio.text(2), met(ratio.median))
            rows += [ours.table_row(label, "etcd-monitor"), theirs.table_row(label, "etcdctl")]
    section.table("Each client", ["server", "client", "writes a second", "client CPU, µs a write", "peak memory, MB", "server CPU, µs a write"], rows)
    return section
