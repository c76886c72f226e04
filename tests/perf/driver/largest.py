"""How many members one process can watch."""

import contextlib
import http.client
import time
from pathlib import Path
from typing import Dict, Iterator, Sequence

from harness import etcds, wait_for

from .measuring import Spread, scratch, window
from .monitor import Monitor, config_file
from .report import Section
from .sims import Sims

MEMBERS = 5
CLUSTERS = 1980


def healthy(monitor: Monitor) -> int:
    return sum(row["healthy"] is True and row["member_count"] == MEMBERS for row in monitor.clusters())


def age(monitor: Monitor) -> float:
    return time.monotonic() - monitor.began


@contextlib.contextmanager
def watching(clusters: int, real: Sequence[Dict] = (), **monitoring: str) -> Iterator[Monitor]:
    """A monitor that has found all clusters healthy."""
    with scratch() as top:
        folder = Path(top)
        half = clusters // 2
        with Sims(folder, half, MEMBERS) as one, Sims(folder, clusters - half, MEMBERS, first=half + 1) as other:
            config = config_file(folder / "largest.yaml", [*one.configured(), *other.configured(), *real], None, **monitoring)
            with Monitor([f"--config={config}"], folder, read_stdout=False, name="largest") as monitor:
                wait_for(lambda: healthy(monitor) == clusters, 120, "all clusters to be healthy", 2)
                yield monitor


def download_metrics(monitor: Monitor) -> tuple[float, float, float]:
    """The size of /metrics and the growth of the monitor's memory meanwhile, in MB, and the seconds that it took."""
    began = time.monotonic()
    before = most = monitor.memory()["VmRSS"]
    size = 0
    connection = http.client.HTTPConnection("127.0.0.1", monitor.port, timeout=60)
    connection.request("GET", "/metrics")
    answer = connection.getresponse()
    while part := answer.read(1 << 20):
        size += len(part)
        most = max(most, monitor.memory()["VmRSS"])
    connection.close()
    return size / 1e6, most - before, time.monotonic() - began


def measure(quick: bool) -> Section:
    section = Section(
        "largest", "Ten thousand members in one process",
        f"{CLUSTERS} clusters of {MEMBERS} simulated members and a real cluster of three, with default settings. The measurement takes two minutes, and begins 30 s after "
        "all clusters are healthy. Then a real follower is killed. The monitor has two connections to each member, and the machine allows 20,000 to a process.",
        quick=quick)
    clusters = CLUSTERS // (10 if quick else 1)
    with scratch() as top, etcds.Cluster(etcds.versions()[-1], Path(top)) as real, watching(clusters, [{"name": "real", "endpoints": real.urls.split(",")}]) as monitor:
        ready = age(monitor)
        time.sleep(5 if quick else 30)
        windows, counts = [], []
        for _ in range(2 if quick else 12):
            windows.append(window([monitor.pid], 10))
            counts.append(healthy(monitor))
        alerts = monitor.api.json("/api/v1/alerts?cluster=real")["alerts"]
        victim = next(name for name in real.names if name != real.leader())
        killed = real.kill(victim)
        wait_for(lambda: monitor.members("real")[victim]["reach"] == "unreachable", 60, "the killed member to be seen", 0.05)
        seen = time.monotonic() - killed
        scrape_interval = monitor.api.json("/api/v1/metrics/current?cluster=real")["windows"]["rates_seconds"] / 3
    cores = Spread([w.cpu[0] / w.seconds * 100 for w in windows])
    section.row(f"clusters that are shown as healthy, the fewest of {len(counts)} readings", "all", f"{min(counts)} of {clusters}", min(counts) == clusters)
    section.row("member killed → API", "≤ 10 s", f"{seen:.2f} s", seen <= 10)
    section.row("time between two scrapes of a member", "10 s", f"{scrape_interval:.0f} s", scrape_interval == 10)
    section.row("CPU of the monitor", "≤ 50 %", f"{cores.text(2)} % of a core", cores.median <= 50)
    section.notes.append(f"All clusters were healthy {ready:.0f} s after the start. Healthy in each reading: {counts}.")
    section.notes += [alert["summary"] for alert in alerts]
    return section


def measure_memory(quick: bool) -> Section:
    section = Section(
        "largest_memory", "Memory for ten thousand members",
        f"{CLUSTERS} clusters of {MEMBERS} simulated members. Memory grows until the windows of rates, probes and database sizes are full. "
        "Scrapes have their default interval, and the alerts that the members' page causes are stored in memory too. The pulse interval is 5 s, "
        "so that a slow core keeps up.",
        quick=quick)
    clusters = CLUSTERS // (10 if quick else 1)
    grown = []
    with watching(clusters, pulse_interval="5s") as monitor:
        for minutes in (0.5,) if quick else (2, 10, 20, 30, 40, 50, 60):
            time.sleep(max(0.0, 60 * minutes - age(monitor)))
            grown.append((minutes, monitor.memory()["VmRSS"], healthy(monitor)))
            print(f"  {grown[-1][1]:.0f} MB after {minutes} minutes", flush=True)
    memory = grown[-1][1]
    section.row(f"RSS, {clusters * MEMBERS} members, after {'30 s' if quick else 'an hour'}", "≤ 1000 MB", f"{memory:.0f} MB", memory <= 1000)
    section.table("While the hour fills", ["after, minutes", "RSS, MB", "healthy clusters"],
                  [[f"{at}", f"{used:.0f}", f"{count}"] for at, used, count in grown])
    section.notes.append("A heap profile of 200 members after 19 minutes (sampled by jemalloc, shared data included) shows, "
                         "for each member, 37 KB for collecting, 20 KB for anomaly baselines, 18 KB for HTTP/2 and 18 KB for recent values. "
                         "That is 93 of the 101 KB that the goal allows, before rules, alerts and stored state.")
    return section


def measure_page(quick: bool) -> Section:
    section = Section(
        "largest_page", "The metrics of ten thousand members",
        f"{CLUSTERS} clusters of {MEMBERS} simulated members, with a pulse interval of 5 s. The monitor's `/metrics` is read three times, from 90 s after "
        "its start, while its RSS is sampled after each megabyte.",
        quick=quick)
    with watching(CLUSTERS // (10 if quick else 1), pulse_interval="5s") as monitor:
        time.sleep(max(0.0, (15 if quick else 90) - age(monitor)))
        pages, added, seconds = zip(*(download_metrics(monitor) for _ in range(3)))
    section.row("additional memory while `/metrics` is read", "less than the page", f"{Spread(list(added)).text(2)} MB for {min(pages):.0f} MB",
                max(added) < min(pages))
    section.notes.append(f"Reading it took {Spread(list(seconds)).text(2)} s.")
    return section
