"""Writes results: in full to build/perf, and to the manual if docs/development/performance.md has their method."""

import os
import platform
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import List, Optional

from harness import ROOT

KEPT = ROOT / "build" / "perf"
PAGE = ROOT / "docs" / "development" / "performance.md"
INSTALL_PAGE = ROOT / "docs" / "reference" / "installation.md"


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
    notes: List[str] = field(default_factory=list)  # about this run; not for the manual
    sizing: Optional[Table] = None  # for INSTALL_PAGE
    quick: bool = False
    valid: bool = True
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
            return re.sub(r"\((R|TM)\)| Processor| CPU| @.*", "", line.partition(":")[2].strip())
    return platform.machine()


def project_version() -> str:
    return re.findall(r"project\(etcd-monitor VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]


def origin() -> str:
    return f"{project_version()}, {os.cpu_count()} cores of {processor()}"


def method_text(section: Section) -> str:
    return f"{section.method}\n\n`scripts/test/perf.sh {section.name}` takes about {max(2, round(section.seconds / 60))} minutes.\n"


def full_text(section: Section, measured: str) -> str:
    """With the goals, which tell developers whether a change made something slower, and with the tables behind the figures."""
    lines = [f"## {section.title}", "", method_text(section), f"Measured with {measured}."]
    if section.rows:
        lines += [""] + markdown_table(["what", "measured", "goal"], [[row.what, row.measured, f"{row.goal}: {verdict(row.met)}"] for row in section.rows])
    for table in [*section.tables, *([section.sizing] if section.sizing else [])]:
        lines += ["", f"{table.title}:", ""] + markdown_table(table.head, table.rows)
    if section.notes:
        lines += ["", *(f"- {note}" for note in section.notes)]
    return "\n".join(lines) + "\n"


def figures_text(section: Section, measured: str) -> str:
    """The section's rows of the page's table. Only the first one has the title and the origin."""
    anchor = re.sub(r"[^\w\- ]", "", section.title.lower()).replace(" ", "-")
    first, *others = section.rows
    return (f"| [{section.title}](#{anchor}) | {first.what} | {first.measured} | {measured} |\n"
            + "".join(f"| | {row.what} | {row.measured} | |\n" for row in others))


def updated(page: str, section: Section, measured: str) -> str:
    """The page with the section's new figures and method. A page without its title stays as it is."""
    title = re.escape(section.title)
    page = re.sub(rf"^\| \[{title}\]\(.*\n(\| \|.*\n)*", lambda _: figures_text(section, measured), page, flags=re.MULTILINE)
    return re.sub(rf"^### {title}\n.*?(?=\n#|\Z)", lambda _: f"### {section.title}\n\n{method_text(section)}", page, flags=re.MULTILINE | re.DOTALL)


def with_table(page: str, table: Table) -> str:
    """The page with new rows in the table that has the same columns."""
    lines = markdown_table(table.head, table.rows)
    new, count = re.subn(rf"^{re.escape(lines[0])}\n(\|.*\n)+", lambda _: "\n".join(lines) + "\n", page, flags=re.MULTILINE)
    if count != 1:
        raise ValueError(f"the page has {count} tables that begin with {lines[0]}")
    return new


def write(path: Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.write_text(text)
        print(f"  wrote {path.relative_to(ROOT)}", flush=True)


def save(section: Section) -> None:
    measured = origin()
    for note in section.notes:
        print(f"  {note}", flush=True)
    KEPT.mkdir(parents=True, exist_ok=True)
    write(KEPT / f"{section.name}.md", full_text(section, measured))
    if section.quick or not section.valid:
        return
    write(PAGE, updated(PAGE.read_text(), section, measured))
    if section.sizing:
        write(INSTALL_PAGE, with_table(INSTALL_PAGE.read_text(), section.sizing))
