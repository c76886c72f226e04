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
# The rows that open the page instead of appearing in their section: the section's name, the start of Row.what, and the label.
HEADLINES = [
    ("detection", "member killed → API", "A killed member appears in the API"),
    ("detection", "member hung", "A hung member appears on the console"),
    ("alerting", "member killed → request at a webhook: built-in", "A killed member is reported to a webhook, with `for: 0s`"),
    ("control", "warnings and pages", "False warnings and pages under load"),
    ("fleet", "RSS, one real cluster", "Memory for one cluster"),
    ("fleet", "RSS, 1000 members", "Memory for 1,000 members"),
    ("fleet", "CPU of a core", "Share of a core for 1,000 members"),
    ("fleet", "the same under mTLS", "1,000 members with mutual TLS"),
    ("cost_to_etcd", "cost of a scrape to etcd 3.5", "etcd 3.5's CPU per scrape, relative to a scrape by Prometheus"),
    ("check_perf", "`check perf` xl, CPU of a write ÷ etcdctl, etcd 3.5", "The benchmark's CPU per write, relative to `etcdctl check perf`"),
]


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


def project_version() -> str:
    return re.findall(r"project\(etcd-monitor VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]


def anchor(title: str) -> str:
    """As GitHub derives it from a heading."""
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def headline_of(section: Section, row: Row) -> Optional[str]:
    return next((label for name, start, label in HEADLINES if name == section.name and row.what.startswith(start)), None)


def section_text(section: Section, date: str, where: str, version: str) -> str:
    lines = [f"## {section.title}", "", section.method, "",
             f"Version {version}, measured {date} on {where} with `scripts/test/perf.sh {section.name}`, {section.seconds / 60:.1f} minutes."]
    goals = [[row.what, row.measured, f"{row.goal}: {verdict(row.met)}"] for row in section.rows if not headline_of(section, row)]
    if goals:
        lines += [""] + markdown_table(["what", "measured", "goal"], goals)
    for table in section.tables:
        lines += ["", f"{table.title}:", ""] + markdown_table(table.head, table.rows)
    if section.notes:
        lines += [""] + [f"- {note}" for note in section.notes]
    return "\n".join(lines) + "\n"


def updated(page: str, section: Section, date: str, where: str, version: str) -> str:
    """The page with new results of one section."""
    summary, *texts = re.split(r"^(?=## )", page, flags=re.MULTILINE)
    known = {text.partition("\n")[0].removeprefix("## "): text for text in texts}
    last = known.pop(LAST_SECTION)
    known[section.title] = section_text(section, date, where, version) + "\n"
    lines = summary.split("\n")
    for row in section.rows:
        if label := headline_of(section, row):
            [at] = [index for index, line in enumerate(lines) if line.startswith(f"| [{label}]")]
            lines[at] = f"| [{label}](#{anchor(section.title)}) | {row.measured} | {row.goal}: {verdict(row.met)} | {version} |"
    return "\n".join(lines) + "".join(known.values()) + last


def update_page(section: Section) -> None:
    PAGE.write_text(updated(PAGE.read_text(), section, time.strftime("%Y-%m-%d", time.gmtime()), machine(), project_version()))
    print(f"  wrote {PAGE.relative_to(ROOT)}", flush=True)
