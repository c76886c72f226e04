#!/usr/bin/env python3
"""A new result replaces the old one on the performance page, and leaves all others."""

import unittest

from driver.report import INTRODUCTION, Row, Section, updated

PAGE = INTRODUCTION + """\
| what | goal | measured |  |
|---|---|---|---|
| call | ≤ 1 | 0.8 | [met](#calls) |
| status | ≤ 1 | 2.0 | [**not met**](#the-status-api-against-nginx) |

## Calls

How.

Taken 2026-12-20 on 2 cores with `scripts/perf.sh calls`, 1.0 minutes.

## The status API, against nginx

How.

Taken 2026-12-20 on 2 cores with `scripts/perf.sh status_api`, 2.0 minutes.

## Anomaly detection

Scores.
"""


def section(name: str, title: str, *rows: Row) -> Section:
    return Section(name, title, "How.", list(rows), seconds=120)


class PageTest(unittest.TestCase):
    def test_replaces_only_the_section(self) -> None:
        page = updated(PAGE, section("status_api", "The status API, against nginx", Row("status", "≤ 1", "0.9", True)),
                       "2026-12-21", "4 cores")
        expected = PAGE.replace("2.0 | [**not met**]", "0.9 | [met]")
        self.assertEqual(page, expected.replace("12-20 on 2 cores with `scripts/perf.sh s", "12-21 on 4 cores with `scripts/perf.sh s"))

    def test_adds_a_section_before_the_last(self) -> None:
        page = updated(PAGE, section("growth", "Growth", Row("exponent", "≤ 1.1", "1.0", True)), "2026-12-21", "4 cores")
        self.assertIn("| exponent | ≤ 1.1 | 1.0 | [met](#growth) |\n\n## Calls\n", page)
        self.assertIn("## Growth\n\nHow.\n\nTaken 2026-12-21 on 4 cores with `scripts/perf.sh growth`, 2.0 minutes.\n\n## Anomaly", page)


if __name__ == "__main__":
    unittest.main()
