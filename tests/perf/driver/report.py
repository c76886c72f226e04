"""docs/development/performance.md: the results of each number as they were taken last."""

import os
import platform
import re
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import List, Optional

from .machine import ROOT

KEPT = ROOT / "build" / "perf"
PAGE = ROOT / "docs" / "development" / "performance.md"
# Its figures need data that is not in the repository.
LAST_SECTION = "Anomaly detection"


@dataclass
class Row:
    """One number against its goal."""

    what: str
    goal: str
    measured: str
    met: Optional[bool]  # None: not measured


@dataclass
class Table:
    title: str
    head: List[str]
    rows: List[List[str]]


@dataclass
class Section:
    """The results of one number of run.py. On the page, its title identifies it."""

    name: str
    title: str
    method: str
    rows: List[Row] = field(default_factory=list)
    tables: List[Table] = field(default_factory=list)
    notes: List[str] = field(default_factory=list)
    quick: bool = False
    seconds: float = 0

    def row(self, what: str, goal: str, measured: str, met: Optional[bool]) -> None:
        self.rows.append(Row(what, goal, measured, met))
        print(f"  {what}: {measured}   (goal {goal}: {verdict(met)})", flush=True)

    def table(self, title: str, head: List[str], rows: List[List[str]]) -> None:
        self.tables.append(Table(title, head, rows))


def verdict(met: Optional[bool]) -> str:
    return {True: "met", False: "**not met**", None: "not taken"}[met]


def markdown_table(head: List[str], rows: List[List[str]]) -> List[str]:
    lines = ["| " + " | ".join(head) + " |", "|" + "---|" * len(head)]
    return lines + ["| " + " | ".join(row) + " |" for row in rows]


def processor() -> str:
    for line in Path("/proc/cpuinfo").read_text().splitlines():
        if line.startswith("model name"):
            return line.partition(":")[2].strip()
    return platform.machine()


def machine() -> str:
    return f"{os.cpu_count()} virtual cores of {processor()}"


INTRODUCTION = """# Performance

Written by `make perf` (`scripts/perf.sh`) from its own runs, in which load generators, servers and monitor share one machine. `scripts/perf.sh fleet` takes one number and keeps the others; `tests/perf/run.py --help` lists them.

**How to read it.** A virtual machine with neighbours needs twice the time for the same work a minute later, so absolute times say little.
Whole processes are therefore compared in turn, round by round, and each ratio is taken within one round; a cell is
`median [lowest–highest]` of the rounds. The CPU of a client is what `wait4` reports for the whole process, or the process's scheduler clock over
a period; that of a server is the same clock of its processes, divided by the requests that they served. Latencies of closed-loop clients
exclude the time for which a slower client would have waited.

"""


def anchor(title: str) -> str:
    """As GitHub derives it from a heading."""
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def section_text(section: Section, date: str, where: str) -> str:
    lines = [f"## {section.title}", "", section.method, "",
             f"Taken {date} on {where} with `scripts/perf.sh {section.name}`, {section.seconds / 60:.1f} minutes."]
    for table in section.tables:
        lines += ["", f"{table.title}:", ""] + markdown_table(table.head, table.rows)
    if section.notes:
        lines += [""] + [f"- {note}" for note in section.notes]
    return "\n".join(lines) + "\n"


def updated(page: str, section: Section, date: str, where: str) -> str:
    """The page with new results of one section. The rows of the first table link to their section."""
    summary, *texts = re.split(r"^(?=## )", page, flags=re.MULTILINE)
    known = {text.partition("\n")[0].removeprefix("## "): text for text in texts}
    last = known.pop(LAST_SECTION)
    known[section.title] = section_text(section, date, where) + "\n"
    rows = {anchor(title): [] for title in known}
    for line in summary.splitlines():
        link = re.search(r"\]\(#([^)]*)\) \|$", line)
        if link and link[1] in rows and link[1] != anchor(section.title):
            rows[link[1]].append(line)
    own = [[row.what, row.goal, row.measured, f"[{verdict(row.met)}](#{anchor(section.title)})"] for row in section.rows]
    rows[anchor(section.title)] = markdown_table([], own)[2:]
    table = markdown_table(["what", "goal", "measured", ""], []) + [line for lines in rows.values() for line in lines]
    return INTRODUCTION + "\n".join(table) + "\n\n" + "".join(known.values()) + last


def update_page(section: Section) -> None:
    PAGE.write_text(updated(PAGE.read_text(), section, time.strftime("%Y-%m-%d", time.gmtime()), machine()))
    print(f"  wrote {PAGE.relative_to(ROOT)}", flush=True)
