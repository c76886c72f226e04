"""Reduces the steps that a cell's monitor wrote to a recording; tests/data/stories/README.md has the format."""

import gzip
import re

from harness import ROOT

FOLDER = ROOT / "tests/data/stories"
# Further digits are noise, which cannot be compressed.
NANOSECONDS, DIGITS = 100_000, 6
# Smaller numbers may be booleans or enumerators.
COUNTER = re.compile(r"(\d{3,15})()|(\d+)(ns)")
NOTE = re.compile(r"fault |everything works")


def rounded(path, value):
    if value.endswith("ns"):
        return f"{int(value[:-2]) // NANOSECONDS * NANOSECONDS}ns"
    # The judge subtracts the values in .seen.members from each other.
    if "." in value and value[0] != '"' and not path.startswith(".seen.members"):
        return f"{float(value):.{DIGITS}g}" if abs(float(value)) < 10**DIGITS else f"{float(value):.0f}"
    return value


def change(before, value):
    old, new = COUNTER.fullmatch(before), COUNTER.fullmatch(value)
    if old and new and (increase := int(new[1] or new[3]) - int(old[1] or old[3])) > 0:
        return f"+{increase}{new[4] or ''}"
    return value


def reduce(text, notes):
    """Yields the lines. `notes` are pairs of Unix seconds and text. An incomplete last step is dropped."""
    before, notes = {}, sorted(notes)
    for lines in text.split("\n\n")[:-1]:
        step = dict(line.split(" ", 1) for line in lines.split("\n"))
        for path, value in step.items():
            if value != before.get(path):
                old, new = rounded(path, before.get(path, "")), rounded(path, value)
                if old != new:
                    yield f"{path} {change(old, new)}"
        while notes and notes[0][0] * 1e9 <= int(step[".seen.at.wall"][:-2]):
            yield f"# {notes.pop(0)[1]}"
        yield ""
        before = step


def keep(cell, record, steps, file):
    """Writes the recording to `file`. `steps` is the monitor's file."""
    notes = [(0, f"{cell.name}, etcd {cell.version} {cell.variant}".strip()), *((at, text.strip()) for at, text in record.notes if NOTE.match(text))]
    text = "".join(f"{line}\n" for line in reduce(steps.read_text(), notes))
    file.write_bytes(gzip.compress(text.encode(), mtime=0))
