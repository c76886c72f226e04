#!/usr/bin/python3
"""Stages a random sequence of faults on real etcd, and counts how often each view names the true cause. Needs root, and 23 minutes.

examples:
  score.py                       a new seed
  score.py --seed 7 --list       the faults of a seed
  score.py --seed 7 --resume     classify the answers of an earlier run again

exit codes:
  0  at most 3 answers are wrong, and at least 70 % of those about faults with a cause are right
  1  the goal is missed, the monitor crashed, or the harness could not finish
  2  invalid arguments
  3  the goal is missed, but the machine was overloaded
"""

import argparse
import random
import sys
import textwrap
import time
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import overload  # noqa: E402
import recording  # noqa: E402
import schedule  # noqa: E402
import transcript  # noqa: E402
from cells import Cell  # noqa: E402
from harness import ROOT, etcds  # noqa: E402
from run import Play, require_namespaces  # noqa: E402
from scoring import answers, replayed, sequence  # noqa: E402
from scoring.answers import RESULTS, RIGHT, VIEWS, WRONG, Answer, label  # noqa: E402
from scoring.faults import HEALTHY  # noqa: E402
from scoring.statements import OBSERVED  # noqa: E402

MOST_WRONG, LEAST_RIGHT = 3, 0.7


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--seed", type=int, default=random.randrange(1_000_000), help="selects the faults, their members and the pauses (default: random)")
    add("--faults", type=int, choices=range(1, 101), default=22, metavar="N", help="default: 22")
    add("--parts", type=int, choices=range(1, 21), default=4, metavar="N", help="clusters that share the faults, side by side (default: 4)")
    add("--etcd", choices=list(etcds.by_minor()), default=max(etcds.by_minor(), default=None), help="default: the newest")
    add("--list", action="store_true", help="print the faults of each part")
    add("--resume", action="store_true", help="keep the records of an earlier run with this seed")
    add("--timeline", type=argparse.FileType(), metavar="FILE", help="classify the timeline of a replay instead")
    add("--wrong", type=int, default=0, metavar="N", help="how many answers of the timeline are wrong; any other number fails (default: 0)")
    add("--program", type=Path, default=ROOT / "build/release/bin/etcd-monitor")
    add("--output", type=Path, default=ROOT / "build/matrix", help="folder for records, transcripts, recordings and logs")
    options = parser.parse_args()
    if not (options.list or options.timeline):
        if not options.etcd:
            parser.error("etcd is not installed; run scripts/install-deps.sh")
        if not options.program.exists():
            parser.error(f"{options.program} does not exist; run make build")
    return options


def describe(answer):
    said = "\n".join(map(str, answer.said)) or "(nothing)"
    heading = f"{label(answer.fault)}, {answer.view}{' ten minutes later' if answer.is_later else ''}: {answer.result}"
    return f"{': '.join(filter(None, (heading, answer.reason)))}\n{textwrap.indent(said, '    ')}\n"


def about_causes(given: list[Answer]) -> list[Answer]:
    return [answer for answer in given if answer.fault.cause not in OBSERVED | {HEALTHY}]


def table(given):
    rows = [("", *RESULTS, "share right")]
    groups = {view: [answer for answer in given if answer.view == view] for view in VIEWS}
    groups |= {"all": given, "causes": about_causes(given), "healthy": [answer for answer in given if answer.fault.cause == HEALTHY]}
    for name, group in groups.items():
        counts = Counter(answer.result for answer in group)
        rows.append((name, *(counts[result] for result in RESULTS), f"{counts[RIGHT] / len(group):.0%}" if group else "-"))
    return "".join(f"{name:10}{''.join(f'{value:>13}' for value in values)}\n" for name, *values in rows)


def meets_goal(given):
    results = [answer.result for answer in about_causes(given)]
    return bool(results) and sum(answer.result == WRONG for answer in given) <= MOST_WRONG and results.count(RIGHT) >= LEAST_RIGHT * len(results)


class Part(Play):
    """The faults of one cluster."""

    answers, errors, late_seconds = None, (), 0

    def resume(self):
        record = self._record()
        if not record.error and record.late_seconds is not None:
            self._judge(record)

    def _judge(self, record):
        self.answers, self.late_seconds = list(answers.answers_in(record)), record.late_seconds
        self.errors = [*self._crashes(), *(record.error or "").strip().splitlines()[-1:]]
        worst_first = sorted(self.answers, key=lambda answer: -RESULTS.index(answer.result))
        self.path.with_suffix(".txt").write_text("".join(map(describe, worst_first)) + f"\n{transcript.render(record, ())}")
        if self._steps.exists():
            recording.keep(self.cell, record, self._steps, self.path.with_suffix(".gz"))


def play_side_by_side(parts):
    with overload.Probe() as probe:
        for part in parts:
            part.start()
            time.sleep(schedule.START_INTERVAL)
        while parts:
            time.sleep(schedule.START_INTERVAL)
            for part in [part for part in parts if part.has_ended()]:
                parts.remove(part)
                part.finish(probe.samples())


def judge_timeline(timeline, expected):
    given = list(replayed.answers_in(timeline))
    wrong = [answer for answer in given if answer.result == WRONG]
    print("".join(map(describe, wrong)), end="")
    # A timeline in another format, or without any cause, must not pass.
    if not any(answer.result == RIGHT for answer in given):
        sys.exit(f"score.py: none of the {len(given)} answers in the timeline is right")
    if len(wrong) != expected:
        sys.exit(f"score.py: {len(wrong)} answers are wrong instead of {expected}; " + ("lower --wrong" if len(wrong) < expected else "that number may only fall"))
    return 0


def main():
    options = parse_arguments()
    if options.timeline:
        return judge_timeline(options.timeline.read(), options.wrong)
    drawn = sequence.draw(options.seed, options.faults, options.parts)
    print(f"Seed {options.seed} (+: during the previous fault; in brackets: traffic that begins before it)")
    for number, steps in enumerate(drawn, 1):
        kinds = ("+" * step.joins + step.kind + f"({step.traffic})" * bool(step.traffic) for step in steps)
        print(f"  part {number}: {' '.join(kinds)}", flush=True)
    if options.list:
        return 0
    require_namespaces()
    parts = [Part(Cell(f"secured/seed{options.seed}-part{number}", options.etcd, options.program.resolve(), records=True, sequence=steps),
                  options.output, 0, ()) for number, steps in enumerate(drawn, 1)]
    for part in parts if options.resume else ():
        part.resume()
    play_side_by_side([part for part in parts if part.answers is None])
    given = [answer for part in parts for answer in part.answers]
    print("\n" + "".join(describe(answer) for answer in given if answer.result == WRONG) + "\n" + table(given))
    review = parts[0].path.with_name(f"seed{options.seed}-unclassified.txt")
    review.write_text("".join(f"{sentence}\n" for sentence in answers.unclassified(given)))
    print(f"{review}: the sentences that count as no statement")
    for part in parts:
        print(f"{part.path.with_suffix('.txt')}: the scheduling delay was high in up to {part.late_seconds} of {overload.WINDOW} seconds")
        print("".join(f"  FAILED: {error}\n" for error in part.errors), end="")
    if any(part.errors for part in parts):
        return 1
    return 0 if meets_goal(given) else 3 if any(part.late_seconds > overload.TOLERATED for part in parts) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("\nscore.py: interrupted")
