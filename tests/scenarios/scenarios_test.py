#!/usr/bin/env python3
"""scenarios_test.py ETCD_MONITOR: every scenario here passes with us and with promtool; and every copy of one in which
a single time, value or text was changed has the same verdict with both, whatever that is. Those in built_in are about
rules that only we have: there is one for each of them."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Dict, List

FOLDER = Path(__file__).parent
MONITOR = sys.argv.pop(1)
CHANGES = [
    (re.compile(r"(eval_time: )(\d+)(m)"), lambda m: f"{m[1]}{int(m[2]) + 1}{m[3]}"),
    (re.compile(r"(value: )([\d.]+)()"), lambda m: f"{m[1]}{float(m[2]) + 1}{m[3]}"),
    (re.compile(r"(severity: )(\w+)()"), lambda m: f"{m[1]}other{m[3]}"),
]


SAID: Dict[str, str] = {}  # by program: its reasons for the newest failure


def passes(command: List[str]) -> bool:
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode not in (0, 1):
        raise AssertionError(f"{command}: {done.stdout}{done.stderr}")
    if done.returncode == 1:
        SAID[command[0]] = done.stdout + done.stderr
    return done.returncode == 0


def verdicts(file: Path) -> List[bool]:
    return [passes([MONITOR, "rules", "test", str(file)]), *passes_with_promtool([file])]


def passes_with_promtool(files: List[Path]) -> List[bool]:
    """One start for all: it costs more than the tests."""
    command = ["promtool", "test", "rules", *map(str, files)]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    SAID["promtool"] = done.stdout
    results = [part.split(maxsplit=2)[1] for part in done.stdout.split("Unit Testing: ")[1:]]
    if len(results) != len(files) or not {"SUCCESS", "FAILED:"}.issuperset(results):
        raise AssertionError(f"promtool: {done.stdout}")
    return [result == "SUCCESS" for result in results]


def changed(text: str) -> List[str]:
    copies = []
    for pattern, change in CHANGES:
        for match in pattern.finditer(text):
            copies.append(text[: match.start()] + change(match) + text[match.end() :])
    return copies


class Scenarios(unittest.TestCase):
    def test_the_shipped_prometheus_tests_pass_although_they_look_back_a_week(self) -> None:
        self.assertTrue(passes([MONITOR, "rules", "test", str(FOLDER.parents[1] / "deploy/prometheus/etcd-monitor-rules_test.yml")]), SAID)

    def test_pass_with_both(self) -> None:
        for file in sorted(FOLDER.glob("*.yml")):
            with self.subTest(file=file.name):
                self.assertEqual(verdicts(file), [True, True], SAID)

    def test_changed_ones_have_one_verdict(self) -> None:
        file = FOLDER / "own_rules.yml"
        text = file.read_text()
        rules = str(FOLDER / "rules")
        copies = changed(text)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        paths = [Path(folder.name) / f"changed{number}.yml" for number in range(len(copies))]
        for path, copy in zip(paths, copies):
            path.write_text(copy.replace("[rules/", f"[{rules}/"))
        failing = 0
        for path, copy, theirs in zip(paths, copies, passes_with_promtool(paths)):
            with self.subTest(copy=path.name):
                ours = passes([MONITOR, "rules", "test", str(path)])
                self.assertEqual(ours, theirs, copy)
                failing += not ours
        self.assertGreater(failing, 10, "too few changes were noticed to prove anything")


class BuiltInRules(unittest.TestCase):
    FILES = sorted((FOLDER / "built_in").glob("*.yml"))
    # About the other rules, which tests/e2e/alert_stories_test.cpp has on a real cluster; about benchmarks; and about
    # what other parts of the monitor find.
    ELSEWHERE = {"DeadRule", "BackupFailing", "BenchmarkRegression", "ErrorBudget", "PrefixGrowth", "Anomaly",
                 "RepairBlocked", "RepairFailed", "RepairProposed", "ChangeLogStalled", "BackupsMissing",
                 "BackupDiskLow", "BackupsShared", "BackupsUnencrypted", "BackupsUnverified", "ChangeLogShort", "NamespaceDeleted"}

    def test_pass(self) -> None:
        for file in self.FILES:
            with self.subTest(file=file.name):
                done = subprocess.run([MONITOR, "rules", "test", str(file)], capture_output=True, text=True)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_notice_another_severity(self) -> None:
        text = "".join(self.FILES[0].read_text().replace("exp_labels: {severity: ", "exp_labels: {severity: not-"))
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as copy:
            copy.write(text)
            copy.flush()
            self.assertFalse(passes([MONITOR, "rules", "test", copy.name]))

    def test_each_has_its_own(self) -> None:
        page = (FOLDER.parent.parent / "docs/runbooks/README.md").read_text().split("## Rules")[1].split("never cause an alert")[0]
        rules = set(re.findall(r"^\| \[(\w+)\]", page, re.MULTILINE))
        self.assertGreater(len(rules), 50)
        tried = set()
        for file in self.FILES:
            for case in file.read_text().split("eval_time:")[1:]:
                name = re.search(r"alertname: (\w+)", case)
                if name and "exp_labels" in case:
                    tried.add(name[1])
        self.assertEqual(rules - tried - self.ELSEWHERE, set())


if __name__ == "__main__":
    unittest.main()
