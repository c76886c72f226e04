#!/usr/bin/env python3
"""retry_tests.py RETRIED PRESET CTEST ARGUMENT...: runs scripts/test/test.sh, and gives failed tests on real servers a second try.

Such tests share their cores with all others. A crash or a sanitizer finding is never retried. The file RETRIED has a line for each
retried test of a run of the gate, which fails if there are more than three. A test that repeats a part of itself appends its own line to
that file, whose path is in ETCDMON_RETRY_LOG.
"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

import check_skips

ROOT = Path(__file__).resolve().parents[2]
MOST_RETRIES = 3
ON_SERVERS = "integration|ctl|chaos|e2e"
CRASH = re.compile("|".join((
    r"\*\*\*Exception",  # ctest: the test ended by a signal
    r"(?:ERROR|WARNING|SUMMARY): \w+Sanitizer|:\d+: runtime error: ",
    r"Segmentation fault|core dumped|terminate called|SIG(?:SEGV|ABRT|BUS|ILL|FPE)\b|signal (?:4|6|7|8|11)\b",
    r"AssertionError: (?:-(?:4|6|7|8|11)|13[24569]) != ",  # an exit code, as Python and the shell give it
)))


class Failure(Exception):
    """The gate fails."""


def run(retried: Path, preset: str, arguments: list[str]) -> bool:
    """A crash of the program fails the gate even if no test notices it."""
    crashes = []
    with tempfile.NamedTemporaryFile("r") as log, subprocess.Popen(
            [str(ROOT / "scripts/test/test.sh"), preset, *arguments],
            env={**os.environ, "ETCDMON_CRASH_LOG": log.name, "ETCDMON_RETRY_LOG": str(retried.resolve())},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as tests:
        for line in tests.stdout or ():
            print(line, end="", flush=True)
            if CRASH.search(line):
                crashes.append(line)
        tests.wait()
        crashes += log.readlines()
    if crashes:
        raise Failure(f"a crash or a sanitizer finding is never retried: {''.join(crashes[:50]).strip()}")
    note_retries(retried, [])
    return tests.returncode == 0


def note_retries(retried: Path, names: list[str]) -> None:
    with retried.open("a") as file:
        file.writelines(f"{name}\n" for name in names)
    if len(lines := retried.read_text().splitlines()) > MOST_RETRIES:
        raise Failure(f"more than {MOST_RETRIES} tests need a second try: {', '.join(lines)}")


def run_with_retry(retried: Path, preset: str, arguments: list[str]) -> None:
    build = ROOT / "build" / preset
    results = build / "Testing/results.xml"
    results.unlink(missing_ok=True)
    note_retries(retried, [])
    if run(retried, preset, arguments):
        return
    # The second run must not hide a skip of the first.
    if not results.exists() or check_skips.main(preset, str(results)) != 0:
        raise Failure("some tests did not run")
    failed = [case.attrib["name"] for case in ElementTree.parse(results).iter("testcase") if case.get("status") != "run"]
    again = ["-L", ON_SERVERS, "-R", "^(" + "|".join(re.sub(r"\W", ".", name) for name in failed) + ")$"]
    listed = subprocess.check_output(["ctest", "--test-dir", str(build), "--show-only", "--fixture-exclude-any", ".*", *again], text=True)
    if not failed or f"Total Tests: {len(failed)}\n" not in listed:
        raise Failure("only tests on real servers are retried")
    note_retries(retried, failed)
    print(f"\n== second try: {', '.join(failed)}", flush=True)
    if not run(retried, preset, again):
        raise Failure("the second try failed too")


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    try:
        run_with_retry(Path(sys.argv[1]), sys.argv[2], sys.argv[3:])
    except Failure as failure:
        sys.exit(f"retry_tests: {failure}")
