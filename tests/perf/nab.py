#!/usr/bin/env python3
"""nab.py DIR: prints the score of `etcd-monitor anomalies test` on the Numenta Anomaly Benchmark.

DIR is a checkout of https://github.com/numenta/NAB, or a folder with some of its data files, or an archive of them,
and their labelled windows (combined_windows.json or windows.json). `make perf NAB=DIR` builds the program first.
"""

import csv
import io
import json
import math
import sys
import tarfile
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Dict, List, Sequence, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Missing, run, tool  # noqa: E402

# The standard profile: a missed window costs 1, a false alarm far from any window 0.11.
FALSE_ALARM = 0.11


def sigmoid(position: float) -> float:
    """1 well before 0, which is the end of a window, and -1 well behind it."""
    return -1.0 if position >= 3 else 2 / (1 + math.exp(5 * position)) - 1


@dataclass
class Labelled:
    """A file of the benchmark: its rows, its windows as the numbers of their first and last rows, and our alarms."""

    rows: int
    windows: Sequence[Tuple[int, int]]
    alarms: Sequence[Tuple[int, float]]  # row and score


@dataclass
class Score:
    points: float = 0
    found: int = 0
    false_alarms: int = 0


def score_file(file: Labelled, threshold: float = 0) -> Score:
    """The benchmark's rules: the first alarm in a window counts, and more the earlier it is."""
    probation = min(math.floor(0.15 * file.rows), 750)
    alarms = [row for row, score in file.alarms if row >= probation and score >= threshold]
    result = Score()
    for first, last in file.windows:
        inside = [row for row in alarms if first <= row <= last]
        if inside:
            result.points += sigmoid((inside[0] - last - 1) / (last - first + 1)) / sigmoid(-1)
            result.found += 1
        else:
            result.points -= 1
    for row in alarms:
        if any(first <= row <= last for first, last in file.windows):
            continue
        before = [window for window in file.windows if window[1] < row]
        distance = (row - before[-1][1]) / max(1, before[-1][1] - before[-1][0]) if before else 3
        result.points += FALSE_ALARM * sigmoid(distance)
        result.false_alarms += 1
    return result


def score_all(files: Sequence[Labelled], threshold: float = 0) -> Tuple[float, Score]:
    """0: no alarm at all; 100: every window found at its first row, and no false alarm."""
    total = Score()
    for file in files:
        one = score_file(file, threshold)
        total = Score(total.points + one.points, total.found + one.found, total.false_alarms + one.false_alarms)
    windows = sum(len(file.windows) for file in files)
    return 100 * (total.points + windows) / (2 * windows), total


def read_labels(folder: Path) -> Dict[str, List[List[str]]]:
    for name in ("combined_windows.json", "windows.json"):
        for path in sorted(folder.rglob(name)):
            return json.loads(path.read_text())
    raise Missing(f"{folder} has no combined_windows.json or windows.json; get the data from https://github.com/numenta/NAB")


def read_data(folder: Path, names: Sequence[str]) -> Dict[str, bytes]:
    """The labelled files that are in the folder, below data/, or in an archive."""
    found = {}
    for name in names:
        for path in (folder / name, folder / "data" / name):
            if path.is_file():
                found[name] = path.read_bytes()
    for archive in sorted(folder.glob("*.tar*")):
        with tarfile.open(archive) as members:
            for member in members:
                name = "/".join(member.name.split("/")[-2:])
                if member.isfile() and name in names:
                    found[name] = members.extractfile(member).read()
    return found


def detect(data: bytes, windows: Sequence[Sequence[str]]) -> Labelled:
    with tempfile.NamedTemporaryFile(suffix=".csv") as file:
        file.write(data)
        file.flush()
        done = run([tool("etcd-monitor"), "anomalies", "test", file.name, "--format=csv"])
    if done.code != 0:
        raise OSError(done.err.strip() or f"etcd-monitor ended with {done.code}")
    rows = list(csv.DictReader(io.StringIO(done.out)))
    times = [row["timestamp"] for row in rows]
    seconds = len("2014-04-10 16:15:00")
    return Labelled(len(rows), [(times.index(first[:seconds]), times.index(last[:seconds])) for first, last in sorted(windows)],
                    [(i, float(row["score"])) for i, row in enumerate(rows) if row["alarm"] == "1"])


def main() -> int:
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        print(__doc__.strip(), file=sys.stderr)
        return 2
    folder = Path(sys.argv[1])
    try:
        labels = read_labels(folder)
        data = read_data(folder, list(labels))
        if not any(labels[name] for name in data):
            raise Missing(f"{folder} has none of the {len(labels)} labelled files")
        files = [detect(data[name], labels[name]) for name in sorted(data)]
    except (Missing, OSError) as error:
        print(f"nab.py: {error}", file=sys.stderr)
        return 1
    score, total = score_all(files)
    best, threshold = max((score_all(files, alarm)[0], alarm) for file in files for _, alarm in [(0, 0.0), *file.alarms])
    print(f"NAB standard profile: {score:.1f}")
    print(f"{len(files)} of {len(labels)} labelled files, {total.found} of {sum(len(f.windows) for f in files)} windows found, "
          f"{total.false_alarms} false alarms")
    print(f"with the best threshold for these files, as on NAB's scoreboard: {best:.1f} (threshold {threshold:.2f})")
    return 0


if __name__ == "__main__":
    sys.exit(main())
