#!/usr/bin/env python3
"""Turns a product requirements document (PRD) into tasks, and tracks their status in tasks.json."""

from __future__ import annotations

import argparse
import codecs
import contextlib
import fcntl
import html
import io
import json
import os
import re
import signal
import sys
import unicodedata
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path

PRIORITIES = ("high", "medium", "low")
STATUSES = ("pending", "in-progress", "review", "done", "deferred", "cancelled")
OPEN = ("in-progress", "pending")  # in the order in which `next` names them
NOTHING_OPEN = 3

EXAMPLES = """examples:
  task-master parse-prd --input=docs/PRD.md
  task-master list --priority=high --status=pending
  task-master next
  task-master set-status --id=59 --status=in-progress
  task-master set-status --id=59,60 --status=done

Each task is a paragraph in the document, for example:
  **TASK_059** [HIGH]: Instance health (up/down)

exit codes: 0 success; 1 unusable file or task (nothing was changed); 2 invalid arguments; 3 `next` found no open task
"""


class TaskError(Exception):
    """Something that the user has to correct."""


@dataclass
class Task:
    id: int
    title: str
    description: str
    priority: str
    status: str = "pending"
    other: dict[str, object] = field(default_factory=dict)  # fields that the user added

    @property
    def name(self) -> str:
        return f"TASK_{self.id:03}"


# --- Reading documents


def read_text(path: Path) -> str:
    data = path.read_bytes()
    marks = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF32_LE: "utf-32", codecs.BOM_UTF32_BE: "utf-32", codecs.BOM_UTF16_LE: "utf-16",
             codecs.BOM_UTF16_BE: "utf-16", b"\0": "utf-16-be"}
    encoding = next((name for mark, name in marks.items() if data.startswith(mark)), "utf-16-le" if data[1:2] == b"\0" else "utf-8")
    try:
        text = data.decode(encoding)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise TaskError(f"{path}:{line}: not valid UTF-8 or UTF-16. Save the document as plain text or Markdown in UTF-8") from None
    if "\0" in text:
        raise TaskError(f"{path} is not a text file. Save the document as plain text or Markdown in UTF-8")
    return text


def plain(line: str) -> str:
    """A line of Markdown without markup, invisible characters and repeated spaces."""
    line = html.unescape(re.sub(r"\\([^A-Za-z0-9\s])", r"\1", line))
    line = re.sub(r"\[([^\]]+)\]\([^)]*\)", r"\1", line)
    line = re.sub(r"\*\*|`", "", line)
    return "".join(c for c in " ".join(line.split()) if unicodedata.category(c) not in ("Cc", "Cf"))


def without_icon(text: str) -> str:
    """Documents mark items with a check mark or an emoji, which says nothing about the status of the task."""
    start = 0
    while start < len(text) and (text[start] == " " or unicodedata.category(text[start]) in ("So", "Sk", "Mn")):
        start += 1
    return text[start:]


TASK = re.compile(r"(?<![A-Za-z0-9])TASK[_ -]?(\d+)[\s_]*\[([^\]]*)\]\s*:", re.IGNORECASE)
INCOMPLETE = re.compile(r"\W*(?:TASK[_-]?\d+|TASK \d+\s*[\[(:|])", re.IGNORECASE)
ITEM = re.compile(r"(\s*)(?:[-*+•]|\d+[.)])\s+(?=.*\w)")  # of a list
END = re.compile(r"\s*(?:$|#|---|\|)")  # of a paragraph


@dataclass
class Paragraph:
    """The text of a task."""
    line: int
    mark: re.Match[str]
    indent: int  # of the list item; -1: it is not in a list
    words: list[str]


def numbers(lines: list[int]) -> str:
    """[3, 4, 5, 9] as "3-5, 9"."""
    parts: list[list[int]] = []
    for line in lines:
        if parts and line == parts[-1][-1] + 1:
            parts[-1].append(line)
        else:
            parts.append([line])
    return ", ".join(f"{part[0]}-{part[-1]}" if len(part) > 1 else str(part[0]) for part in parts)


def paragraphs(text: str, path: Path) -> Iterator[Paragraph]:
    """The text of each task. Warns of all other items."""
    task: Paragraph | None = None
    others: list[int] = []
    is_code = False
    for number, raw in enumerate([*text.splitlines(), ""], 1):
        line = plain(raw)
        fence = raw.lstrip().startswith("```")
        is_code ^= fence
        item = ITEM.match(raw)
        indent = len(item[1].expandtabs()) if item else -1
        marks = list(TASK.finditer(line))
        incomplete = not marks and INCOMPLETE.match(plain(raw[item.end():]) if item else line)
        other = item and not marks and (not task or -1 < task.indent and indent <= task.indent)
        if task and (marks or incomplete or other or fence or END.match(line)):
            yield task
            task = None
        for mark, after in zip(marks, [*marks[1:], None]):  # a document without line ends has several in one line
            if task:
                yield task
            task = Paragraph(number, mark, indent, [line[mark.end():after.start() if after else None].strip()])
        if marks or fence or is_code:
            continue
        if task:
            task.words.append(line)
        elif incomplete:
            print(f"task-master: warning: {path}:{number} is ignored. Write tasks as **TASK_001** [HIGH]: text", file=sys.stderr)
        elif other:
            others.append(number)
    if others:
        print(f"task-master: warning: {path}: list items without a task number are ignored, on line{'s' if len(others) > 1 else ''} {numbers(others)}",
              file=sys.stderr)


def parse_prd(text: str, path: Path) -> list[Task]:
    tasks: dict[int, Task] = {}
    lines: dict[int, int] = {}
    for task in paragraphs(text, path):
        line, mark = task.line, task.mark
        number, priority = int(mark[1]), mark[2].strip().lower()
        if priority not in PRIORITIES:
            raise TaskError(f'{path}:{line}: unknown priority "{mark[2]}". Use {", ".join(PRIORITIES).upper()}')
        if number in tasks:
            raise TaskError(f"{path}:{line}: TASK_{number:03} is already defined on line {lines[number]}. Give each task its own number")
        title, *rest = re.split(r"\s[-–—]\s", without_icon(" ".join(task.words)), maxsplit=1)
        if not title:
            raise TaskError(f"{path}:{line}: TASK_{number:03} has no text")
        lines[number] = line
        tasks[number] = Task(number, title, "".join(rest), priority)
    if not tasks:
        raise TaskError(f"{path} has no tasks. Write tasks as **TASK_001** [HIGH]: text")
    return list(tasks.values())


# --- tasks.json


def task_from_json(row: object, where: str) -> Task:
    if not isinstance(row, dict):
        raise TaskError(f"{where} is not an object")
    expected: dict[str, tuple[type, tuple[str, ...]]] = {
        "id": (int, ()), "title": (str, ()), "description": (str, ()), "priority": (str, PRIORITIES), "status": (str, STATUSES)}
    for name, (kind, allowed) in expected.items():
        value = row.get(name)
        if type(value) is not kind or (allowed and value not in allowed):
            wanted = ", ".join(allowed) or {int: "an integer", str: "a string"}[kind]
            raise TaskError(f"{where}: {name} is {json.dumps(value)}, expected: {wanted}")
    return Task(**{name: row[name] for name in expected}, other={name: value for name, value in row.items() if name not in expected})


def load(path: Path) -> list[Task]:
    try:
        data = json.loads(read_text(path))
    except FileNotFoundError:
        raise TaskError(f"{path} does not exist. Create it with: task-master parse-prd --input=FILE") from None
    except json.JSONDecodeError as error:
        raise TaskError(f"{path}:{error.lineno}: invalid JSON: {error.msg}") from None
    if not isinstance(data, dict) or not isinstance(data.get("tasks"), list):
        raise TaskError(f'{path} does not contain a "tasks" list')
    tasks = [task_from_json(row, f"{path}: task {number}") for number, row in enumerate(data["tasks"], 1)]
    if repeated := [number for number, count in Counter(task.id for task in tasks).items() if count > 1]:
        raise TaskError(f"{path}: several tasks have the id {repeated[0]}")
    return tasks


@contextlib.contextmanager
def changing(path: Path) -> Iterator[None]:
    """Lets one process at a time change the file. Its folder is locked, because each change replaces the file itself."""
    folder = os.open(path.resolve().parent, os.O_RDONLY)
    try:
        with contextlib.suppress(OSError):  # some network file systems cannot lock a folder
            fcntl.flock(folder, fcntl.LOCK_EX)
        yield
        os.fsync(folder)
    finally:
        os.close(folder)


def save(path: Path, tasks: list[Task]) -> None:
    """Replaces the file as a whole: after a crash it has either the old tasks or the new ones."""
    path = path.resolve()
    new = path.with_name(path.name + ".new")
    rows = [{name: value for name, value in asdict(task).items() if name != "other"} | task.other for task in tasks]
    try:
        with new.open("w", encoding="utf-8") as file:
            if path.exists():
                os.fchmod(file.fileno(), path.stat().st_mode & 0o777)
            file.write(json.dumps({"tasks": rows}, indent=2, ensure_ascii=False) + "\n")
            file.flush()
            os.fsync(file.fileno())
        new.replace(path)
    except OSError:
        new.unlink(missing_ok=True)
        raise


def keep_progress(old: list[Task], new: list[Task]) -> list[Task]:
    """Copies status and own fields to tasks with the same text. Returns the old tasks whose progress has no place any more."""
    waiting = {task.id: task for task in new}
    keys: tuple[Callable[[Task], object], ...] = (lambda task: (task.id, task.title), lambda task: task.title)  # numbers may have changed
    for key in keys:
        known = {key(task): task for task in reversed(old)}
        for task in list(waiting.values()):
            if earlier := known.pop(key(task), None):
                task.status, task.other = earlier.status, earlier.other
                old = [other for other in old if other is not earlier]
                del waiting[task.id]
    return [task for task in old if task.status != "pending" or task.other]


# --- Commands


def summary(tasks: list[Task], of: Callable[[Task], str], order: tuple[str, ...]) -> str:
    counts = Counter(map(of, tasks))
    return f"{len(tasks)} task{'s' if len(tasks) != 1 else ''}" + "".join(
        f"{', ' if index else ': '}{counts[name]} {name}" for index, name in enumerate(name for name in order if counts[name]))


def parse_command(arguments: argparse.Namespace) -> int:
    tasks = parse_prd(read_text(arguments.input), arguments.input)
    with changing(arguments.file):
        lost = keep_progress(load(arguments.file) if arguments.file.exists() else [], tasks)
        if lost and not arguments.force:
            names = "".join(f"\n  {task.name} ({task.status}) {task.title}" for task in lost)
            raise TaskError(f"{arguments.input} no longer contains these tasks from {arguments.file}:{names}\n"
                            "Use --force to remove them, or --file=OTHER to keep both documents")
        save(arguments.file, tasks)
    print(f"{arguments.file}: {summary(tasks, lambda task: task.priority, PRIORITIES)}")
    return 0


def list_command(arguments: argparse.Namespace) -> int:
    tasks = [task for task in load(arguments.file)
             if arguments.status in (None, task.status) and arguments.priority in (None, task.priority)]
    for task in tasks:
        print(f"{task.name}  {task.priority:6}  {task.status:11}  {task.title}")
    print(summary(tasks, lambda task: task.status, STATUSES))
    return 0


def show(task: Task) -> None:
    print(f"{task.name}: {task.title}")
    if task.description:
        print(task.description)
    print(f"\npriority: {task.priority}\nstatus:   {task.status}")
    for name, value in task.other.items():
        print(f"{name}: {value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)}")


def find(tasks: list[Task], number: int, path: Path) -> Task:
    for task in tasks:
        if task.id == number:
            return task
    raise TaskError(f"{path} does not contain task {number}. Run `task-master list` to see all tasks")


def show_command(arguments: argparse.Namespace) -> int:
    show(find(load(arguments.file), arguments.id, arguments.file))
    return 0


def next_command(arguments: argparse.Namespace) -> int:
    tasks = [task for task in load(arguments.file) if task.status in OPEN]
    if not tasks:
        print("No open tasks.")
        return NOTHING_OPEN
    task = min(tasks, key=lambda task: (OPEN.index(task.status), PRIORITIES.index(task.priority)))
    show(task)
    print(f"\nTo {'start' if task.status == 'pending' else 'finish'} it: task-master set-status --id={task.id} "
          f"--status={'in-progress' if task.status == 'pending' else 'done'}")
    return 0


def set_status_command(arguments: argparse.Namespace) -> int:
    with changing(arguments.file):
        tasks = load(arguments.file)
        changed = [find(tasks, number, arguments.file) for number in arguments.id]
        for task in changed:
            task.status = arguments.status
        save(arguments.file, tasks)
    for task in changed:
        print(f"{task.name} is {task.status}: {task.title}")
    return 0


def task_id(text: str) -> int:
    match = re.fullmatch(r"(?:TASK_)?(\d{1,9})", text.strip(), re.IGNORECASE)
    if not match:
        raise argparse.ArgumentTypeError(f'"{text}" is not a valid task ID: use a number such as 5 or TASK_005')
    return int(match[1])


def command_line() -> argparse.ArgumentParser:
    common = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    common.add_argument("--file", type=Path, default=Path("tasks.json"), help="the task file (default: tasks.json)")
    parser = argparse.ArgumentParser(prog="task-master", usage="task-master COMMAND [flags]", description=__doc__, epilog=EXAMPLES, allow_abbrev=False,
                                     formatter_class=lambda prog: argparse.RawDescriptionHelpFormatter(prog, max_help_position=24, width=120))
    commands = parser.add_subparsers(required=True, metavar="COMMAND [flags]", title="commands", prog="task-master")

    def command(name: str, text: str, run: Callable[[argparse.Namespace], int]) -> argparse.ArgumentParser:
        added = commands.add_parser(name, help=text, description=text[0].upper() + text[1:] + ".", parents=[common], allow_abbrev=False)
        added.set_defaults(run=run)
        return added

    parse = command("parse-prd", "read tasks from a document; existing tasks keep their status", parse_command)
    parse.add_argument("--input", type=Path, required=True, metavar="FILE", help="the document: Markdown or plain text")
    parse.add_argument("--force", action="store_true", help="remove tasks that are no longer in the document, even if their status has changed")
    tasks = command("list", "list the tasks", list_command)
    tasks.add_argument("--status", choices=STATUSES, help="only tasks with this status")
    tasks.add_argument("--priority", choices=PRIORITIES, help="only tasks with this priority")
    command("next", "show the task in progress, or else the first pending task with the highest priority", next_command)
    command("show", "show one task", show_command).add_argument("id", type=task_id, metavar="ID", help="the task number")
    status = command("set-status", "set the status of tasks", set_status_command)
    status.add_argument("--id", type=lambda text: [task_id(part) for part in text.split(",")], required=True, metavar="ID[,ID...]",
                        help="the task numbers")
    status.add_argument("--status", choices=STATUSES, required=True, help="the new status")
    return parser


def main() -> int:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # `task-master list | head` ends quietly
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="replace")  # terminals that cannot show every character
    arguments = command_line().parse_args()
    try:
        return int(arguments.run(arguments))
    except TaskError as error:
        print(f"task-master: {error}", file=sys.stderr)
    except OSError as error:
        print(f"task-master: {error.filename or arguments.file}: {error.strerror}", file=sys.stderr)
    return 1


if __name__ == "__main__":
    sys.exit(main())
