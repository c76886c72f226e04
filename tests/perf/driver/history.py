"""What history costs: a thousand members written, bytes on disk, questions."""

import os
import shutil
import subprocess
import time
from pathlib import Path
from typing import Callable, Union

from harness import ROOT, Missing, free_port, run, tool
from harness.processes import die_with_parent

from .measuring import Spread, scratch
from .report import Section

MEMBERS = 1000
HOUR = 3600


def figures(*arguments: str) -> dict:
    done = run([tool("history_perf"), *arguments], timeout=900)
    if done.code != 0:
        raise OSError(f"history_perf {arguments[0]} ended with {done.code}: {done.err.strip() or 'it took too long'}")
    return {name: float(value) for name, value in (line.split() for line in done.out.splitlines())}


def cpu_seconds(postmaster: int) -> float:
    """Of all processes of a PostgreSQL, those that have ended among them."""
    ticks = 0
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        if int(stat.parent.name) == postmaster:
            ticks += sum(int(x) for x in fields[11:15])
        elif int(fields[1]) == postmaster:
            ticks += sum(int(x) for x in fields[11:13])
    return ticks / os.sysconf("SC_CLK_TCK")


class Timescale:
    """One as scripts/test/with-timescaledb.sh has it, for as long as its command reads."""

    def __init__(self):
        self.script = subprocess.Popen(
            [ROOT / "scripts/test/with-timescaledb.sh", "sh", "-c", 'echo "$ETCDMON_TIMESCALE $ETCDMON_TIMESCALE_PID"; exec cat'],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        said = "with-timescaledb.sh ended"
        for line in self.script.stdout:
            if line.startswith("postgresql:"):
                self.url, process = line.split()
                self.postmaster = int(process)
                return
            said = line.strip() or said
        self.script.wait()
        raise Missing(said)

    def stop(self) -> None:
        self.script.communicate()


class Postgres:
    """A server in a scratch directory; it refuses to run as root."""

    def __init__(self, folder: str):
        programs = sorted(Path("/usr/lib/postgresql").glob("*/bin"))
        if not programs:
            raise Missing("PostgreSQL is not here")
        self.become = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--"] if os.geteuid() == 0 else []
        if self.become:
            shutil.chown(folder, "postgres")
        self.data, self.port = f"{folder}/data", free_port()
        subprocess.run([*self.become, programs[-1] / "initdb", "-D", self.data, "-U", "postgres", "--auth=trust", "--no-sync"],
                       check=True, stdout=subprocess.DEVNULL)
        self.process = subprocess.Popen([*self.become, programs[-1] / "postgres", "-D", self.data, "-p", str(self.port), "-c",
                                         "unix_socket_directories=", "-c", "shared_buffers=256MB"],
                                        stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
        self.url, self.postmaster = f"postgresql://postgres@127.0.0.1:{self.port}/postgres", self.process.pid
        while subprocess.run([programs[-1] / "pg_isready", "-h", "127.0.0.1", "-p", str(self.port)], stdout=subprocess.DEVNULL).returncode:
            time.sleep(0.1)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()


def in_database(section: Section, name: str, members: int, start: Callable[[], Union[Postgres, Timescale]]) -> None:
    what, goal = f"history: the same in {name}, its own processes included", "≤ 15 % of a core"
    try:
        server = start()
    except Missing as why:
        section.row(what, goal, f"skipped: {why}", None)
        return
    try:
        before = cpu_seconds(server.postmaster)
        found = figures("ingest", str(members), "1", f"postgres:{server.url}")
        time.sleep(0.5)
        its = cpu_seconds(server.postmaster) - before
    finally:
        server.stop()
    share = 100 * MEMBERS / members / HOUR
    all_of_it = share * (found["write_cpu_seconds"] + found["code_cpu_seconds"] + its)
    section.row(what, goal, f"{all_of_it:.2f} % ({share * its:.2f} of it the server)", all_of_it <= 15)


def measure(quick: bool) -> Section:
    section = Section(
        "history", "History",
        f"`history_perf`: {MEMBERS} members with 60 values each ten seconds, an hour of them written as the monitor writes them, and coded; its CPU as "
        "a share of that hour. Questions over five members, the best of 50. A third of the values stands still, a third are whole numbers, a third "
        "is neither; each minute adds how long five operations took, as counts in buckets.", quick=quick)
    members = MEMBERS // 10 if quick else MEMBERS
    share = []
    for _ in range(1 if quick else 3):
        with scratch() as folder:
            found = figures("ingest", str(members), "1", f"sqlite:{folder}/history.db")
            share.append(100 * (found["write_cpu_seconds"] + found["code_cpu_seconds"]) * MEMBERS / members / HOUR)
    # Over a day, because rows of the hour that is not coded yet take more.
    with scratch() as folder:
        found = figures("ingest", str(members // 25), "24", f"sqlite:{folder}/history.db")
        size = os.path.getsize(f"{folder}/history.db") / found["values"]
    section.row("history: 1 000 members × 60 values each 10 s, SQLite", "≤ 5 % of a core", Spread(share).text(2, "%"), Spread(share).median <= 5)
    section.row("history: bytes a value on disk, over a day, minutes included", "≤ 3", f"{size:.2f}", size <= 3)
    with scratch() as folder:
        in_database(section, "PostgreSQL", members, lambda: Postgres(folder))
    in_database(section, "TimescaleDB", members, Timescale)
    with scratch() as folder:
        found = figures("questions", f"sqlite:{folder}/history.db")
    section.row("history: 24 h × 5 members at 10 s as 288 points", "≤ 2 ms", f"{found['day_ms']:.2f} ms ({found['day_raw_ms']:.2f} from raw values, {found['day_quantile_ms']:.2f} with merged quantiles)",
                max(found["day_ms"], found["day_raw_ms"]) <= 2)
    section.row("history: 90 days × 5 members as 270 points", "≤ 20 ms", f"{found['quarter_ms']:.2f} ms", found["quarter_ms"] <= 20)
    return section
