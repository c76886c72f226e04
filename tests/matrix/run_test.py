"""Tests of the runner: overload, crashes, retries and exit codes."""

import io
import sys
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import overload  # noqa: E402
import schedule  # noqa: E402
from cells import Cell  # noqa: E402
from harness.hosts import crashes  # noqa: E402
from oracle_test import right_answers  # noqa: E402
from run import Play  # noqa: E402
from schedule import CRASHED, FAILED, KNOWN, NOT_JUDGED, OK  # noqa: E402


def delayed(delay, *seconds):
    return [overload.Sample(second + 0.9, delay) for second in range(*seconds)]


class Machine:
    """A manual clock, and a probe whose delay is a function of the time."""

    def __init__(self, delay=lambda _: 0):
        self.now, self._delay = 0, delay

    def time(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def samples(self):
        return [overload.Sample(second, self._delay(second)) for second in range(self.now)]


class ScriptedPlay:
    """Takes a minute each time, and has these results."""

    def __init__(self, machine, results, name="plain/quiet"):
        self.cell, self.result, self.starts = Cell(name, "3.5", Path()), NOT_JUDGED, []
        self._machine, self._results = machine, iter(results)

    def start(self):
        self.starts.append(self._machine.now)

    def has_ended(self):
        return self._machine.now >= self.starts[-1] + 60

    def finish(self, _):
        self.result = next(self._results)


class Runner(unittest.TestCase):
    def setUp(self):
        self.enterContext(redirect_stdout(io.StringIO()))

    def test_only_lasting_delays_are_an_overload(self):
        for name, samples, expected in (
                ("busy, but in time for heartbeats", delayed(0.09, 100, 400), False),
                ("one pause of 5 s", delayed(5, 200, 201), False),
                ("a spike of 10 s", delayed(0.3, 200, 210), False),
                ("rare spikes", delayed(0.3, 100, 400, 15), False),
                ("before and after the cell", delayed(0.3, 0, 100) + delayed(0.3, 401, 500), False),
                ("late for 11 s", delayed(0.11, 200, 211), True),
                ("frequent spikes", delayed(0.3, 100, 400, 5), True),
                ("one pause of 20 s", delayed(20, 200, 201), True)):
            with self.subTest(name):
                self.assertEqual(overload.late_seconds(samples, 100, 400) > overload.TOLERATED, expected)

    def test_cells_start_only_while_there_is_room(self):
        for name, delay, jobs, starts in (
                ("idle", lambda _: 0, 9, [3, 6, 9]),
                ("limited by --jobs", lambda _: 0, 2, [3, 6, 63]),
                ("without a margin", lambda _: 0.07, 9, [3, 63, 123]),
                ("overloaded at first", lambda second: second < 90, 9, [99, 102, 105]),
                ("overloaded after the first start", lambda second: second > 3, 9, [3]),
                ("always overloaded", lambda _: 1, 9, [])):
            with self.subTest(name):
                machine = Machine(delay)
                plays = [ScriptedPlay(machine, [OK]) for _ in range(3)]
                schedule.play_all(plays, jobs, machine, machine)
                self.assertEqual([at for play in plays for at in play.starts], starts)

    def test_retries(self):
        for results, lines, code in (
                ([OK], 0, 0), ([KNOWN], 0, 0), ([CRASHED], 0, 1),
                ([FAILED, OK], 1, 0), ([FAILED, FAILED], 1, 1), ([FAILED, CRASHED], 1, 1),
                ([NOT_JUDGED, OK], 0, 0), ([NOT_JUDGED, NOT_JUDGED], 0, 3), ([NOT_JUDGED, CRASHED], 0, 1),
                ([NOT_JUDGED, FAILED, OK], 1, 0), ([NOT_JUDGED, FAILED, NOT_JUDGED], 1, 1),
                ([FAILED, NOT_JUDGED, OK], 1, 0), ([FAILED, NOT_JUDGED, NOT_JUDGED], 1, 1)):
            with self.subTest(results):
                machine, file = Machine(), io.StringIO()
                plays = [ScriptedPlay(machine, results), ScriptedPlay(machine, [OK], "plain/link-cut")]
                schedule.play_all(plays, 9, machine, machine)
                schedule.retry(plays, 9, file, machine, machine)
                self.assertEqual(len(plays[0].starts), len(results))
                self.assertEqual(file.getvalue(), "plain/quiet\n" * lines)
                self.assertEqual(schedule.exit_code([play.result for play in plays]), code)

    def test_half_as_many_cells_run_after_an_overload(self):
        machine = Machine()
        plays = [ScriptedPlay(machine, [OK]) for _ in range(4)]
        schedule.retry(plays, 100, io.StringIO(), machine, machine)
        self.assertEqual([play.starts for play in plays], [[3], [6], [63], [66]])

    def test_a_failure_outranks_an_overload(self):
        self.assertEqual(schedule.exit_code([NOT_JUDGED, FAILED]), 1)

    def test_results_and_what_resume_keeps(self):
        busy, crash = delayed(0.3, 200, 260), "crash: the monitor: ended by SIGSEGV\n"
        for name, fields, samples, log, result, kept in (
                ("right", {}, [], "", OK, True),
                ("wrong", {"voters": 2}, [], "", FAILED, True),
                ("right, but overloaded", {}, busy, "", NOT_JUDGED, False),
                ("wrong, but overloaded", {"voters": 2}, busy, "", NOT_JUDGED, False),
                ("the runner was interrupted before it added the delays", {}, None, "", NOT_JUDGED, False),
                ("an error of the harness", {"error": "no leader"}, [], "", FAILED, False),
                ("no record", None, [], "", FAILED, False),
                ("no record, and overloaded", None, busy, "", NOT_JUDGED, False),
                ("right, but crashed", {}, [], crash, CRASHED, True),
                ("crashed and overloaded, without a record", None, busy, crash, CRASHED, True)):
            with self.subTest(name), tempfile.TemporaryDirectory() as folder:
                play, resumed = (Play(Cell("plain/quiet", "3.5", Path()), Path(folder), 0, []) for _ in range(2))
                play.path.with_suffix(".log").write_text(log)
                if fields is not None:
                    record = right_answers()
                    vars(record).update(fields)
                    record.save(play.path)
                if samples is not None:
                    play.finish(samples)
                resumed.resume()
                self.assertEqual((play.result, resumed.result), (result, result if kept else NOT_JUDGED))

    def test_crashes_of_commands(self):
        for code, output, expected in (
                *((code, "", True) for code in (-11, -6, -7, -4, -8, 139, 134)),
                *((code, "", False) for code in (0, 1, None, -9, -15, 130, 137)),
                (0, "restore.sh: line 3:    71 Aborted                 etcd-monitor check", True),
                (1, "Aborted by the operator", False),
                (1, "==7==ERROR: LeakSanitizer: detected memory leaks", True)):
            with self.subTest(code=code, output=output), redirect_stdout(io.StringIO()) as log:
                crashes.check("check", code, output)
                self.assertEqual(bool(crashes.in_log(log.getvalue())), expected)

    def test_sanitizer_reports_in_the_log(self):
        for line, expected in (("==7==ERROR: AddressSanitizer: heap-use-after-free", True), ("WARNING: ThreadSanitizer: data race", True),
                               ("judge.cpp:3:9: runtime error: signed integer overflow", True),
                               ("panic: runtime error: invalid memory address\n[signal SIGSEGV: segmentation violation]", False)):
            with self.subTest(line):
                self.assertEqual(bool(crashes.in_log(line)), expected)


if __name__ == "__main__":
    unittest.main()
