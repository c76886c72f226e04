#!/usr/bin/env python3
"""check_skips.py PRESET RESULTS: reports the tests that did not run. RESULTS is the JUnit file that ctest wrote for PRESET.

If the variable CI is set, a skip that is not in ALLOWED is a failure. A test that cannot run must therefore skip with the means of its
framework (GTEST_SKIP, skipTest, SKIP_RETURN_CODE), and not return early.
"""

import os
import re
import sys
from fnmatch import fnmatchcase
from typing import Iterator, NamedTuple
from xml.etree import ElementTree


class Allowed(NamedTuple):
    preset: str  # with wildcards
    test: str  # the name in ctest, with wildcards
    message: str  # how the reported message begins
    reason: str


ALLOWED = [
    Allowed("*", "backup_test", "only root can create files of other users",
            "`make test` runs as an ordinary user. The gate runs this program again as root."),
    Allowed("conda-quick", "notify_test", "this build has no Mustache", "conda-forge has no package of it. The cases run in all other builds."),
    Allowed("conda-quick", "*", "promtool is not installed", "conda-forge's package of Prometheus lacks it. The tests run in all other builds."),
    Allowed("asan", "integration_test.*", "UBSan makes a pipe to look at an object",
            "The test uses up all file descriptors, and the sanitizer needs two. It runs in the release build."),
    Allowed("tsan", "bench_run_test.*", "a sanitizer allocates here",
            "ThreadSanitizer replaces operator new, so the test cannot count allocations. It runs in all other builds."),
]

# One entry of ctest often runs many cases, so only the output shows what was skipped.
SIGNS = [re.compile(pattern, re.MULTILINE) for pattern in (
    r"^.*:\d+: Skipped\n(.*)$",  # GoogleTest
    r"^ *(YOU HAVE \d+ DISABLED TESTS?)$",
    r"^(?:OK|FAILED|NO TESTS RAN) \(.*\b(skipped=\d+)",  # unittest
    r"^(Ran 0 tests) in ",
    r"^ +(?:Tests|Test Files) .*?\b(\d+ (?:skipped|todo))",  # Vitest
)]
NO_CASES = re.compile(r"^\[=+\] (0 tests from 0 test suites ran)", re.MULTILINE)
# etcdmon_test() gives each integration program the same shards and a Nightly entry, however few cases it has.
MAY_BE_EMPTY = re.compile(r"_test\.(?:[2-6]|Nightly)$")
COLOR = re.compile(r"(?:\x1b|\[NON-XML-CHAR-0x1B\])\[[0-9;]*m")
# ctest writes this instead of the output beyond its limit.
TRUNCATED = re.compile(r"^.*(test output was removed since it exceeds the threshold)", re.MULTILINE)


def skips(case: ElementTree.Element) -> Iterator[str]:
    output = COLOR.sub("", case.findtext("system-out") or "")
    signs = [*SIGNS, TRUNCATED] if MAY_BE_EMPTY.search(case.attrib["name"]) else [*SIGNS, TRUNCATED, NO_CASES]
    messages = [message for sign in signs for message in sign.findall(output)]
    yield from messages
    skipped = case.find("skipped")
    if case.get("status") == "disabled":
        yield "disabled"
    # ctest gives the same status to a test that it could not start, and fails by itself then.
    elif not messages and skipped is not None and skipped.attrib["message"].startswith("SKIP_"):
        yield (output.strip() or skipped.attrib["message"]).splitlines()[-1]


def main(preset: str, results: str) -> int:
    unexpected = 0
    for case in ElementTree.parse(results).iter("testcase"):
        test = case.attrib["name"]
        for message in skips(case):
            allowed = any(fnmatchcase(preset, entry.preset) and fnmatchcase(test, entry.test) and message.startswith(entry.message) for entry in ALLOWED)
            print(f"skipped{' (allowed)' if allowed else ''}: {test}: {message}")
            unexpected += not allowed
    if unexpected and os.environ.get("CI", "") not in ("", "0", "false"):
        print("check_skips: a skipped test fails in CI. Provide what it needs, or add it with a reason to ALLOWED in scripts/test/check_skips.py.")
        return 1
    return 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
