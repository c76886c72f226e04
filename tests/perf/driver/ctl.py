"""`etcd-monitor ctl` against etcdctl: whole processes, as a shell runs them."""

import os
import shutil
import time
from pathlib import Path
from typing import Callable, Dict, List, Sequence

from harness import etcds, run, tool
from harness.processes import Ran

from .measuring import Spread, ratios, scratch
from .report import Section


def ours(cluster: etcds.Cluster, *words: str) -> List[str]:
    return [tool("etcd-monitor"), "ctl", "--endpoints", cluster.urls, *words]


def theirs(cluster: etcds.Cluster, *words: str) -> List[str]:
    return [cluster.version.etcdctl, "--endpoints", cluster.urls, *words]


def must(argv: Sequence[str], timeout: float = 300) -> Ran:
    done = run(argv, timeout)
    if done.code != 0:
        raise OSError(f"{' '.join(argv)}: {done.err.strip()[-300:]}")
    return done


def fill(cluster: etcds.Cluster, keys: int, size: int) -> None:
    must([tool("etcd-monitor"), "bench", "write", f"--endpoints={cluster.urls}", f"--ops={keys}", f"--key-space={keys}",
          f"--value-size={size}", "--key-size=20", "--prefix=/perf/", "--clients=64", "--clean-up=false", "--test-cluster", "--force",
          "--progress=none"], 600)


def spawn(argv: Sequence[str]) -> Ran:
    """As a shell starts a program: Popen's own fork costs more than what is measured here. Its memory is what a process as small as `time`
    sees: a child's peak begins with that of the process it was forked from."""
    nothing = [(os.POSIX_SPAWN_OPEN, fd, "/dev/null", os.O_RDWR, 0) for fd in (0, 1)]
    began = time.monotonic()
    pid = os.posix_spawn(argv[0], argv, os.environ, file_actions=nothing)
    _, status, usage = os.wait4(pid, 0)
    took = time.monotonic() - began
    if status != 0:
        raise OSError(f"{' '.join(argv)}: status {status}")
    peak = must([tool("time"), "-f", "%M", *argv]).err.split()[-1]
    return Ran(0, "", "", took, usage.ru_utime + usage.ru_stime, int(peak) * 1024 / 1e6)


def duel(cluster: etcds.Cluster, rounds: int, *words: str) -> Dict[str, List[Ran]]:
    """Both in turn; who begins changes from round to round."""
    done: Dict[str, List[Ran]] = {"ctl": [], "etcdctl": []}
    makers: Dict[str, Callable[..., List[str]]] = {"ctl": ours, "etcdctl": theirs}
    for i in range(rounds):
        for who in (("ctl", "etcdctl") if i % 2 else ("etcdctl", "ctl")):
            done[who].append(spawn(makers[who](cluster, *words)))
    return done


def get_one(section: Section, version: etcds.Version, folder: Path, rounds: int) -> List[List[str]]:
    with etcds.Cluster(version, folder, members=1) as cluster:
        cluster.ctl("put", "foo", "bar")
        done = duel(cluster, rounds, "get", "foo")
    wall = ratios([d.seconds for d in done["ctl"]], [d.seconds for d in done["etcdctl"]])
    memory = ratios([d.peak_mb for d in done["ctl"]], [d.peak_mb for d in done["etcdctl"]])
    label = f"etcdctl {version.name}"
    section.row(f"`ctl get` of one key, time ÷ {label}", "≤ 0.5", wall.text(2), wall.median <= 0.5)
    if version.name.startswith("3.4"):  # its etcdctl is smaller; the target is for the current one
        section.row(f"`ctl get` of one key, memory ÷ {label}", "reported", memory.text(2), True)
    else:
        section.row(f"`ctl get` of one key, memory ÷ {label}", "≤ 0.5", memory.text(2), memory.median <= 0.5)
    return [[label if who == "etcdctl" else "etcd-monitor ctl", Spread([d.seconds * 1e3 for d in runs]).text(3),
             Spread([d.cpu * 1e3 for d in runs]).text(3), Spread([d.peak_mb for d in runs]).text(3)] for who, runs in done.items()]


def list_many(section: Section, version: etcds.Version, folder: Path, keys: int, rounds: int) -> List[List[str]]:
    with etcds.Cluster(version, folder, members=1, flags=["--unsafe-no-fsync"]) as cluster:
        fill(cluster, keys, 64)
        few = spawn(ours(cluster, "get", "/perf/", "--prefix", f"--limit={keys // 10}"))
        done = duel(cluster, rounds, "get", "/perf/", "--prefix", "--command-timeout=120s")
    faster = ratios([d.seconds for d in done["etcdctl"]], [d.seconds for d in done["ctl"]])
    peak = Spread([d.peak_mb for d in done["ctl"]])
    section.row(f"{keys:,} keys listed, times as fast as etcdctl", "≥ 3", faster.text(2), faster.median >= 3)
    section.row("memory for them ÷ for a tenth of them", "≤ 1.2", f"{peak.median / few.peak_mb:.2f}", peak.median <= 1.2 * few.peak_mb)
    return [["etcdctl" if who == "etcdctl" else "etcd-monitor ctl", Spread([d.seconds for d in runs]).text(3),
             Spread([d.cpu for d in runs]).text(3), Spread([d.peak_mb for d in runs]).text(3)] for who, runs in done.items()]


def copy_synced(source: Path, target: Path) -> float:
    """Out of memory, so that only the writing counts."""
    with open(source, "rb") as read, open(os.devnull, "wb") as nowhere:
        shutil.copyfileobj(read, nowhere, 1 << 20)
    began = time.monotonic()
    with open(source, "rb") as read, open(target, "wb") as write:
        shutil.copyfileobj(read, write, 1 << 20)
        write.flush()
        os.fsync(write.fileno())
    return time.monotonic() - began


def thrown_away(cluster: etcds.Cluster) -> List[str]:
    """What the member needs for its part: it reads, sums and sends, and curl drops what comes."""
    nothing_asked = "\\0" * 5  # the frame of an empty message
    call = f"{cluster.urls}/etcdserverpb.Maintenance/Snapshot"
    return ["sh", "-c", f"printf '{nothing_asked}' | curl -sf --http2-prior-knowledge -H 'content-type: application/grpc' "
            f"-H 'te: trailers' --data-binary @- {call} -o /dev/null"]


def snapshot(section: Section, version: etcds.Version, folder: Path, megabytes: int, rounds: int) -> None:
    saved, copy = folder / "saved.db", folder / "copy.db"
    runs, copies, others, sent = [], [], [], []
    with etcds.Cluster(version, folder, members=1, flags=["--unsafe-no-fsync", "--quota-backend-bytes=4294967296"]) as cluster:
        fill(cluster, megabytes, 1 << 20)
        for _ in range(rounds):
            runs.append(must(ours(cluster, "snapshot", "save", str(saved))))
            copies.append(copy_synced(saved, copy))
            copy.unlink()
            sent.append(must(thrown_away(cluster)))
            others.append(must(theirs(cluster, "snapshot", "save", str(copy))))
            copy.unlink()
        size = saved.stat().st_size / 1e6
        must(ours(cluster, "snapshot", "status", str(saved)))
    memory = Spread([d.peak_mb for d in runs])
    slower = ratios([d.seconds for d in runs], copies)
    section.row(f"`ctl snapshot save` of {size:,.0f} MB, memory", "< 64 MB", memory.text(3, "MB"), memory.median < 64)
    section.row("the same, time ÷ a copy of the file with fsync", "reported", slower.text(2), True)
    section.row("the same, time ÷ what the member needs to send it", "reported",
                ratios([d.seconds for d in runs], [d.seconds for d in sent]).text(2), True)
    section.row("the same, time ÷ etcdctl", "reported", ratios([d.seconds for d in runs], [d.seconds for d in others]).text(2), True)
    section.notes.append(f"The snapshot takes {Spread([d.seconds for d in runs]).text(2, 's')}.")


def measure(quick: bool) -> Section:
    section = Section(
        "ctl", "`ctl`, against etcdctl",
        "Whole processes in turn on the same real member, from fork to exit: time, CPU and peak memory as `wait4` says. Keys have 26 "
        "bytes and values 64; they are listed with their values, into nothing. The snapshot's values have 1 MiB.", quick=quick)
    with scratch() as top:
        folders = iter(Path(top) / str(i) for i in range(9))

        def place() -> Path:
            folder = next(folders)
            folder.mkdir()
            return folder

        one = [row for version in etcds.versions() for row in get_one(section, version, place(), 5 if quick else 40)]
        newest = etcds.versions()[-1]
        many = list_many(section, newest, place(), 20_000 if quick else 1_000_000, 1 if quick else 3)
        snapshot(section, newest, place(), 50 if quick else 1_000, 1 if quick else 3)
    section.table("One key", ["", "time, ms", "CPU, ms", "peak memory, MB"], one)
    section.table("Many keys", ["", "time, s", "CPU, s", "peak memory, MB"], many)
    return section
