"""What sampling the writes costs the member that is read."""

import time
from pathlib import Path
from typing import List, Tuple

from harness import Program, etcds, tool

from .measuring import Spread, ratios, scratch, window
from .monitor import Monitor, config_file
from .report import Section

# Writes a second, and the size of their values.
LOADS = [(150, "2KiB"), (1500, "2KiB"), (5, "1000000")]
# Compactions keep the database small.
FLAGS = ["--auto-compaction-mode=periodic", "--auto-compaction-retention=10s", f"--quota-backend-bytes={8 << 30}"]
GOAL = 1.03


def watches_started(cluster: etcds.Cluster, name: str) -> float:
    return sum(float(line.rsplit(" ", 1)[1]) for line in cluster.page(name).decode().splitlines()
               if line.startswith('grpc_server_started_total{grpc_method="Watch"'))


def followers_cpu(cluster: etcds.Cluster, folder: Path, samples: bool, seconds: float) -> Tuple[List[float], List[float]]:
    """Cores and watches of each follower in a window, under a monitor with default settings."""
    followers = [name for name in cluster.names if name != cluster.leader()]
    config = config_file(folder / "monitor.yaml", [{"name": "prod", "endpoints": cluster.urls.split(",")}], {"key_usage": {"writes": samples}})
    with Monitor([f"--config={config}"], folder, read_stdout=False) as monitor:
        monitor.await_whole(len(cluster.names))
        time.sleep(4)
        before = [watches_started(cluster, name) for name in followers]
        seen = window([cluster.programs[name].pid for name in followers], seconds)
        return [cpu / seen.seconds for cpu in seen.cpu], [watches_started(cluster, name) - count for name, count in zip(followers, before)]


def measure_load(section: Section, cluster: etcds.Cluster, folder: Path, what: str, quick: bool) -> List[str]:
    rounds, seconds = (1, 21) if quick else (5, 42)
    sampled, plain, corrected, reads = [], [], [], []
    for _ in range(rounds):
        with_samples, watches = followers_cpu(cluster, folder, True, seconds)
        without, _ = followers_cpu(cluster, folder, False, seconds)
        if not any(watches):
            raise OSError(f"no sample was taken at {what}")
        read = watches.index(max(watches))
        sampled.append(with_samples[read])
        plain.append(without[read])
        corrected.append(with_samples[read] / with_samples[1 - read] / (without[read] / without[1 - read]))
        reads.append(60 * watches[read] / seconds)
    ratio = Spread(corrected)
    section.row(f"CPU of the sampled follower ÷ without sampling, {what}", f"≤ {GOAL}", ratio.text(4), ratio.median <= GOAL)
    return [what, Spread(sampled).text(3), Spread(plain).text(3), ratios(sampled, plain).text(4), Spread(reads).text(2)]


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    section = Section(
        "sampling", "What sampling the writes costs etcd",
        f"Three members of etcd {version.name}, with a steady load on the leader. A monitor with default settings runs with and without "
        "`key_usage.writes`, in turn. CPU time of the process of the follower that is sampled. The machine's speed changes between two windows "
        "by more than sampling costs, so each figure is divided by that of the other follower in the same window.", quick=quick)
    rows = []
    for rate, size in LOADS:
        with scratch() as top, etcds.Cluster(version, Path(top), flags=FLAGS) as cluster:
            load = [tool("etcd-monitor"), "bench", "write", f"--endpoints={cluster.url(cluster.leader())}", f"--rate={rate}", f"--value-size={size}",
                    "--key-space=100", "--duration=1h", "--force", "--test-cluster", "--progress=none"]
            with Program(load, Path(top) / "load.log"):
                time.sleep(5)
                rows.append(measure_load(section, cluster, Path(top), f"{rate} writes a second of {'1 MB' if size == '1000000' else '2 KiB'}", quick))
    section.table("The sampled follower", ["load", "cores with sampling", "without", "ratio, not corrected", "samples a minute"], rows)
    return section
