"""The sizing table of docs/reference/installation.md: memory, CPU and disk for 3 to 5,000 members."""

import contextlib
import re
import sqlite3
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Dict, List, Optional, Sequence, Tuple

from harness import Missing, Program, certificates, etcds, tool, wait_for

from .measuring import round_to, scratch, window
from .monitor import Monitor, config_file
from .report import Section, Table
from .sims import Sims

COLUMNS = ["members", "memory", "share of a core", "disk after 30 days", "disk after 2 years"]
MINUTES, RATE = 12, 100
MOST = 5_000  # members
QUIET = 0.5  # cores that other processes may use
DAY, SCRAPE = 86_400_000, 10_000  # in milliseconds, as in history.db
RAW, BY_MINUTE = 0, 1  # its levels
# The default retention, plus the blocks that are only partly outdated. A block has an hour of raw values, a day of minutes, or 32 days of hours.
RAW_HOURS, MINUTE_DAYS, HOUR_DAYS = 48 + 2, 30 + 2, 730 + 64


@dataclass
class Disk:
    """Bytes that one member takes in history.db."""

    open_hour: float  # not compressed yet
    raw_hour: float
    aggregate: float  # of a minute or an hour

    def after(self, days: int) -> float:
        aggregates = 1440 * min(days, MINUTE_DAYS) + 24 * min(days, HOUR_DAYS)
        return self.open_hour + RAW_HOURS * self.raw_hour + aggregates * self.aggregate


def start(folder: Path, name: str, clusters: Sequence[Dict], env: Optional[Dict[str, str]] = None) -> Monitor:
    config = config_file(folder / f"{name}.yaml", clusters, {"storage": {"directory": str(folder / name)}})
    return Monitor([f"--config={config}"], folder, read_stdout=False, name=name, env=env)


def clock_at_full_hour() -> Dict[str, str]:
    """The monitor compresses its rows when an hour ends, and disk_of() needs them as they were written."""
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if not library:
        raise Missing("libfaketime is not installed")
    return {"LD_PRELOAD": str(library), "FAKETIME": f"-{int(time.time()) % 3600}s", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}


def used_bytes(database: sqlite3.Connection) -> int:
    return database.execute("SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size").fetchone()[0]


def disk_of(folder: Path, name: str, clusters: Sequence[Dict]) -> Disk:
    """Repeats the rows of a stopped monitor until they fill yesterday, and lets it compress and aggregate them.

    The compression predicts a value from those just before it, so it gains nothing from the repetition."""
    path = folder / name / "history.db"
    yesterday = int(time.time() * 1000) // DAY * DAY - DAY
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        recorded: Dict[int, List[bytes]] = {}
        for source, body in database.execute("SELECT source, body FROM open_row ORDER BY at"):
            recorded.setdefault(source, []).append(body)
        # The first minute lacks rates and quantiles.
        recorded = {source: bodies[6:] for source, bodies in recorded.items()}
        if not recorded or not all(recorded.values()):
            raise OSError(f"{path} has too few rows")
        database.execute("DELETE FROM open_row")
        empty = used_bytes(database)
        database.executemany("INSERT INTO open_row VALUES (?, ?, ?)", (
            (source, yesterday + i * SCRAPE, bodies[i % len(bodies)]) for i in range(DAY // SCRAPE) for source, bodies in recorded.items()))
        open_day = used_bytes(database) - empty

    def aggregated() -> bool:
        # The monitor locks the file while it runs.
        with start(folder, name, clusters):
            time.sleep(10)
        with contextlib.closing(sqlite3.connect(path)) as database:
            return database.execute("SELECT count(*) FROM block WHERE level = ?", [BY_MINUTE]).fetchone()[0] == len(recorded)
    wait_for(aggregated, 120, "the day to be aggregated")

    with contextlib.closing(sqlite3.connect(path)) as database, database:
        database.execute("DELETE FROM open_row")
        chunks = dict(database.execute("SELECT level, sum(length(body)) FROM chunk GROUP BY level"))
        # Includes SQLite's indexes and partly filled pages.
        scale = (used_bytes(database) - empty) / sum(chunks.values()) / len(recorded)
    return Disk(open_day / len(recorded) / 24, scale * chunks[RAW] / 24, scale * chunks[BY_MINUTE] / 1440)


def size(count: float) -> str:
    return f"{round_to(count / 1e9, 2)} GB" if count >= 995e6 else f"{round_to(count / 1e6, 2)} MB"


def await_members(monitor: Monitor, members: int) -> None:
    wait_for(lambda: sum(row["member_count"] or 0 for row in monitor.clusters()) == members, 90, f"{members} members", 1)


def health_of(monitor: Monitor) -> str:
    try:
        rows = monitor.clusters()
    except OSError:
        return "the monitor does not respond at the end."
    return f"{sum(row['healthy'] for row in rows)} of {len(rows)} clusters are healthy at the end, and {sum(row['alerts_firing'] for row in rows)} alerts are firing."


@dataclass
class Load:
    """What one monitor watches: a row of the table."""

    label: str
    members: int
    clusters: Sequence[Dict]


def has_full_rate(monitor: Monitor, load: Load) -> bool:
    """Scrapes are the first to slow down, and rates cover three of them."""
    return bool(monitor.api.json(f"/api/v1/metrics/current?cluster={load.clusters[0]['name']}")["windows"]["rates_seconds"] == 3 * SCRAPE / 1000)


def costs(section: Section, folder: Path, loads: Sequence[Load], counted: Sims, minutes: int) -> List[Tuple[float, float]]:
    """The megabytes and the percent of a core of a monitor for each load. They run at the same time."""
    with contextlib.ExitStack() as running:
        monitors = []
        for load in loads:
            monitors.append(running.enter_context(start(folder, "monitor-" + re.sub(r"\W", "", load.label), load.clusters)))
            await_members(monitors[-1], load.members)
        time.sleep(30)
        calls = counted.counters()["calls"]
        seen = window([monitor.pid for monitor in monitors], 60 * minutes)
        call_rate = (counted.counters()["calls"] - calls) / (counted.clusters * counted.members) / seen.seconds
        found = [(monitor.memory()["VmHWM"], 100 * cpu / seen.seconds) for monitor, cpu in zip(monitors, seen.cpu)]
        section.notes += [f"{load.label}: {health_of(monitor)}" for load, monitor in zip(loads, monitors)]
        keeps_pace = all(has_full_rate(monitor, load) for load, monitor in zip(loads, monitors))
    # A monitor that lacks CPU asks less often, and then seems cheap. With the most members, its own work is reason enough.
    is_valid = keeps_pace or (loads[-1].members == MOST and seen.others < QUIET)
    section.valid &= is_valid
    section.notes.append(f"Each simulated member got {call_rate:.2f} calls a second."
                         + ("" if keeps_pace else " The monitor has slowed down." if is_valid else " The machine is too busy: the figures are not valid."))
    section.notes.append(f"Other processes, the members included, used {seen.others:.2f} cores.")
    return found


def measure(quick: bool) -> Section:
    minutes = 2 if quick else MINUTES
    version = etcds.versions()[-1]
    section = Section(
        "sizing", "Sizing",
        "This is the method of the [sizing table](../reference/installation.md#sizing). One monitor for each row runs with default settings and a state directory.\n\n"
        f"- The 3 members are etcd {version.name} under {RATE} operations a second. The others are simulated, in clusters of five, and serve the `/metrics` page of a real member under load.\n"
        "- The last row is measured alone, and the other rows at the same time.\n"
        f"- CPU is the average of {minutes} minutes that begin 30 s after all members were found. Memory is the peak RSS until their end.\n"
        "- Disk is extrapolated from the real members. Their recorded values are repeated to fill a day, which the monitor then compresses and aggregates. "
        "The bytes in `history.db` are scaled to the default retention and the number of members. An hourly aggregate is assumed to take as much as that of a minute.\n"
        "- If the monitor has slowed down its scrapes by the end, as with 5,000 members, the row is a lower bound.", quick=quick)
    with scratch() as top:
        folder = Path(top)
        tls = certificates.make(folder)
        with (Sims(folder, 10, first=201) as few, Sims(folder, 200) as many, Sims(folder, 200, tls=tls, first=211) as secure,
              etcds.Cluster(version, folder) as cluster):
            real = [{"name": "real", "endpoints": cluster.urls.split(",")}]
            loads = [Load("3", 3, real), Load("50", 50, few.configured()), Load("1,000", 1000, many.configured()),
                     Load("1,000, with mutual TLS", 1000, secure.configured(tls))]
            with (Program([tool("etcd-monitor"), "bench", "mixed", f"--endpoints={cluster.urls}", f"--rate={RATE}", "--clients=20",
                           "--duration=1h", "--force", "--progress=none"], folder / "load.log") as bench,
                  start(folder, "recorder", real, clock_at_full_hour())):
                found = costs(section, folder, loads, many, minutes)
                if not bench.alive():
                    raise OSError("the load has ended early: " + (folder / "load.log").read_text())
        disk = disk_of(folder, "recorder", real)
        with Sims(folder, MOST // 5) as sims:
            loads.append(Load(f"{MOST:,}", MOST, sims.configured()))
            found += costs(section, folder, loads[-1:], sims, minutes)
    section.sizing = Table("Sizing", COLUMNS, [
        [load.label, f"{megabytes:,.0f} MB", f"{round_to(percent, 2)} %", size(load.members * disk.after(30)), size(load.members * disk.after(HOUR_DAYS))]
        for load, (megabytes, percent) in zip(loads, found)])
    for what, count in (("the current hour, not compressed", disk.open_hour), ("an hour of raw values", disk.raw_hour), ("the aggregates of a minute", disk.aggregate)):
        section.row(f"disk for one member: {what}", "reported", f"{round_to(count, 2)} bytes", True)
    return section
