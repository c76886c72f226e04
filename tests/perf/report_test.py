#!/usr/bin/env python3
"""A new result replaces the old one on the performance page, and leaves all others."""

import unittest

from driver import report
from driver.report import Row, Section, updated

PAGE = """\
| what | measured | goal | version |
|---|---|---|---|
| [A hung member appears on the console](#detection) | 3 s | ≤ 4 s: met | 0.1.0 |
| [Memory for one cluster](#fleet) | 22 MB | ≤ 20 MB: **not met** | 0.3.0 |

## Detection

How.

Version 0.1.0, measured 2026-12-20 on 2 cores with `scripts/test/perf.sh detection`, 1.0 minutes.

## Fleet

How.

Version 0.3.0, measured 2026-12-23 on 2 cores with `scripts/test/perf.sh fleet`, 2.0 minutes.

| what | measured | goal |
|---|---|---|
| status | 0.8 | ≤ 1: met |

## Anomaly detection

Scores.
"""


def section(name: str, title: str, *rows: Row) -> Section:
    return Section(name, title, "How.", list(rows), seconds=120)


class PageTest(unittest.TestCase):
    def test_replaces_only_the_section_and_its_headlines(self) -> None:
        rows = [Row("RSS, one real cluster of three", "≤ 20 MB", "19 MB", True), Row("status", "≤ 1", "0.9", True)]
        page = updated(PAGE, section("fleet", "Fleet", *rows), "2026-12-24", "4 cores", "0.4.0")
        expected = PAGE.replace("22 MB | ≤ 20 MB: **not met**", "19 MB | ≤ 20 MB: met").replace("0.8", "0.9")
        self.assertEqual(page, expected.replace("0.3.0", "0.4.0").replace("12-23 on 2", "12-24 on 4"))

    def test_adds_a_section_before_the_last(self) -> None:
        page = updated(PAGE, section("growth", "Growth", Row("exponent", "≤ 1.1", "1.0", True)), "2026-12-21", "4 cores", "0.4.0")
        self.assertIn("| status | 0.8 | ≤ 1: met |\n\n## Growth\n", page)
        self.assertIn("| exponent | 1.0 | ≤ 1.1: met |\n\n## Anomaly", page)

    def test_real_page_has_each_headline(self) -> None:
        for _, _, label in report.HEADLINES:
            self.assertEqual(report.PAGE.read_text().count(f"\n| [{label}]"), 1, label)


if __name__ == "__main__":
    unittest.main()
