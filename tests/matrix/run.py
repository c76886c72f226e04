#!/usr/bin/python3
"""Plays stories on deployments of real etcd, and judges what the monitor said. Needs root, for namespaces.

examples:
  run.py                                   all cells, on the newest etcd
  run.py 'plain/*' '*/link-cut'            a column and a row
  run.py --part 3/8 --etcd 3.7 --resume    one part; cells that have a result are only judged again
  run.py secured/total-loss --overlap 7    during a second story, with a restart of the monitor

exit codes:
  0  only known failures
  1  another failure, a crash, or a known failure that has gone
  2  invalid arguments
  3  nothing failed, but a cell was not judged because the machine was overloaded
"""

import argparse
import json
import os
import subprocess
import sys
import time
from dataclasses import asdict
from fnmatch import fnmatch
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import known  # noqa: E402
import overload  # noqa: E402
import recording  # noqa: E402
import schedule  # noqa: E402
import transcript  # noqa: E402
from cells import Cell, all_deployments, all_stories  # noqa: E402
from harness import ROOT, etcds  # noqa: E402
from harness.hosts import crashes  # noqa: E402
from harness.namespaces import UNSHARE  # noqa: E402
from oracle import Violation, judge  # noqa: E402
from oracle.record import Record  # noqa: E402
from schedule import CRASHED, FAILED, KNOWN, NOT_JUDGED, OK, RESULTS  # noqa: E402

# Short cells, in which every deployment and every group of stories occurs. A cell joins when `--repeat 10` has had no unexpected result.
GATE = ("plain/disk-full", "plain/link-cut", "secured/failed-restore", "compose/link-flaps", "statefulset/rolling-upgrade",
        "kubeadm/follower-dies")
CELL_TIMEOUT = 30 * 60


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("patterns", nargs="*", metavar="DEPLOYMENT/STORY", help="cells to play, with wildcards (default: all)")
    add("--gate", action="store_true", help="the cells of .ci/run")
    add("--part", metavar="K/N", default="1/1", help="only the K-th of N parts")
    add("--etcd", choices=list(etcds.by_minor()), default=max(etcds.by_minor(), default=None),
        help="further versions come from the subfolders of $ETCDMON_ETCD_DIR (default: the newest)")
    add("--members", type=int, choices=(3, 5), default=3)
    add("--pair", action="store_true", help="a monitor and its standby, on PostgreSQL")
    add("--jwt", action="store_true", help="JWT instead of simple tokens, where etcd has a login")
    add("--auto", action="store_true", help="the monitor repairs without asking (mode: auto)")
    add("--overlap", type=int, metavar="SEED", help="add a second story and a restart or failover of the monitor")
    add("--repeat", type=int, default=1, metavar="N", help="play each cell N times")
    add("--resume", action="store_true", help="keep the records of an earlier run, except those that were not judged")
    add("--retry", type=argparse.FileType("a"), metavar="FILE",
        help="play a cell again if it failed without a crash or was not judged; append the names of the failed ones to FILE")
    add("--record", action="store_true", help="replace the recordings in tests/data/stories with those of the cells that pass")
    add("--list", action="store_true", help="print the cells, and why some are left out")
    add("--jobs", type=int, default=5 * os.cpu_count(), help="the most ordinary cells at a time (default: 5 for each core)")
    add("--program", type=Path, default=ROOT / "build/release/bin/etcd-monitor")
    add("--output", type=Path, default=ROOT / "build/matrix", help="folder for records, transcripts and logs")
    options = parser.parse_args()
    part, _, parts = options.part.partition("/")
    if not (part.isdigit() and parts.isdigit() and 1 <= int(part) <= int(parts)):
        parser.error(f"--part must look like 3/8, not {options.part}")
    names = [f"{deployment}/{story}" for deployment in all_deployments() for story in all_stories()]
    patterns = [*options.patterns, *(GATE if options.gate else ())] or ["*"]
    for pattern in patterns:
        if not any(fnmatch(name, pattern) for name in names):
            parser.error(f"no cell matches {pattern}; --list prints them")
    if options.record and options.pair:
        parser.error("--record needs a single monitor; remove --pair")
    if not options.etcd:
        parser.error("etcd is not installed; run scripts/install-deps.sh")
    if not options.list and not options.program.exists():
        parser.error(f"{options.program} does not exist; run make build")
    chosen = [name for name in names if any(fnmatch(name, pattern) for pattern in patterns)][int(part) - 1::int(parts)]
    return options, [Cell(name, options.etcd, options.program.resolve(), options.members, options.pair, options.jwt, options.auto,
                          options.overlap, options.record) for name in chosen]


class Play:
    """One cell in a process, whose namespaces end everything that it started. It ends with this program."""

    def __init__(self, cell, output, round_number, failures):
        self.cell, self.result, self._failures = cell, NOT_JUDGED, failures
        self._started, self._attempts = 0, 0
        folder = output.resolve() / "-".join(filter(None, ("etcd", cell.version, cell.variant)))
        folder.mkdir(parents=True, exist_ok=True)
        self.path = folder / f"{cell.name.replace('/', '_')}{f'_{round_number}' if round_number else ''}.json"
        self._steps = self.path.with_suffix(".steps")

    def start(self):
        if self._attempts:
            for file in map(self.path.with_suffix, (".json", ".txt", ".log")):
                if file.exists():
                    file.replace(file.with_suffix(f".try{self._attempts}{file.suffix}"))
            print(f"The earlier transcript of {self.cell.name} is now {self.path.with_suffix(f'.try{self._attempts}.txt')}", flush=True)
        self.path.unlink(missing_ok=True)
        self._steps.unlink(missing_ok=True)
        self._started = time.time()
        self._deadline = time.monotonic() + CELL_TIMEOUT
        with self.path.with_suffix(".log").open("w") as log:
            self._process = subprocess.Popen(
                [*UNSHARE, sys.executable, Path(__file__).with_name("play.py"), json.dumps(asdict(self.cell), default=str), self.path],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
                env={name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")})

    def has_ended(self):
        if time.monotonic() > self._deadline:
            self._process.kill()
        return self._process.poll() is not None

    def finish(self, samples):
        record = self._record()
        record.late_seconds = overload.late_seconds(samples, record.began, record.ended)
        record.save(self.path)
        self._judge(record)

    def resume(self):
        """Takes the result of an earlier run, if that has one."""
        if self.cell.records and not self._steps.exists():
            return
        record = self._record()
        if self._crashes() or (not record.error and record.late_seconds is not None and record.late_seconds <= overload.TOLERATED):
            self._judge(record)

    def keep_recording(self):
        if self.cell.records and self.result in (OK, KNOWN):
            recording.keep(self.cell, self._record(), self._steps, recording.FOLDER / f"{self.cell.story.name}.gz")

    def _record(self):
        if self.path.exists():
            return Record.load(self.path)
        return Record(began=self._started, ended=time.time(), error=f"the cell left no record; see {self.path.with_suffix('.log')}")

    def _crashes(self):
        log = self.path.with_suffix(".log")
        return crashes.in_log(log.read_text(errors="replace")) if log.exists() else []

    def _judge(self, record):
        self._attempts += 1
        if violations := [Violation(record.ended, "crash", text) for text in self._crashes()]:
            self.result, reasons = CRASHED, violations
        elif record.late_seconds > overload.TOLERATED:
            self.result, reasons = NOT_JUDGED, [f"the machine was overloaded: the scheduling delay was above {overload.LATE * 1000:.0f} ms "
                                                f"in {record.late_seconds} of {overload.WINDOW} seconds"]
        else:
            violations = judge(record)
            reasons = known.surprises(self.cell, violations, self._failures)
            self.result = FAILED if reasons else KNOWN if violations else OK
        text = self.path.with_suffix(".txt")
        text.write_text(f"{self.cell.name}: {self.result}\n{transcript.render(record, violations)}")
        seed = "" if self.cell.seed is None else f" --overlap {self.cell.seed}"
        print(f"{self.result:10} {self.cell.name}{seed} ({record.ended - record.began:.0f} s)", flush=True)
        if reasons:
            print("".join(f"{'':13}{line}\n" for line in (*reasons, f"transcript: {text}")), end="", flush=True)


def print_table(cells, plays):
    """`-` is a cell that is left out. A repeated cell shows its worst result."""
    results = {cell.name: "-" for cell in cells}
    results |= {play.cell.name: play.result for play in sorted(plays, key=lambda play: RESULTS.index(play.result))}
    columns = [name for name in all_deployments() if any(cell.deployment.name == name for cell in cells)]
    rows = [["", *columns]] + [[story, *(results.get(f"{column}/{story}", "") for column in columns)]
                               for story in all_stories() if any(cell.story.name == story for cell in cells)]
    print()
    for story, *row in rows:
        print(f"{story:22}{''.join(f'{result:13}' for result in row)}".rstrip())


def require_namespaces():
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode:
        sys.exit(f"{Path(sys.argv[0]).name}: cannot create namespaces; run it as root")


def main():
    options, cells = parse_arguments()
    if options.list:
        for cell in cells:
            print(cell.name + (f": left out, {cell.left_out()}" if cell.left_out() else ""))
        return 0
    require_namespaces()
    failures = known.load()
    plays = [Play(cell, options.output, n, failures) for n in range(options.repeat) for cell in cells if not cell.left_out()]
    for play in plays if options.resume else ():
        play.resume()
    waiting = [play for play in plays if play.result == NOT_JUDGED]
    print(f"Playing {len(waiting)} of {len(plays)} cells on etcd {options.etcd}. A cell takes 2 to 10 minutes.", flush=True)
    needed = [play.cell for play in (plays if options.retry else waiting)]
    for deployment in {cell.deployment for cell in needed}:
        deployment.prepare([cell for cell in needed if cell.deployment is deployment])
    with overload.Probe() as probe:
        schedule.play_all(waiting, options.jobs, probe)
        if options.retry:
            schedule.retry(plays, options.jobs, options.retry, probe)
    for play in plays:
        play.keep_recording()
    print_table(cells, plays)
    results = [play.result for play in plays]
    print(f"\nmatrix: {results.count(OK)} passed, {results.count(KNOWN)} with known failures, {results.count(FAILED)} failed, "
          f"{results.count(CRASHED)} crashed, {results.count(NOT_JUDGED)} not judged")
    return schedule.exit_code(results)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("\nrun.py: interrupted; --resume continues")
