#!/usr/bin/env python3
"""A new result replaces the old one in the manual, and adds nothing else to it."""

import re
import unittest
from pathlib import Path

from driver import report, sizing
from driver.report import Row, Section, Table, full_text, updated, with_table

PAGE = """\
# Performance

## Figures

| measurement | what | measured | version and machine |
|---|---|---|---|
| [Detection](#detection) | hang | 3 s | 0.1.0 |
| | kill | 1 s | |
| [Detection (more)](#detection-more) | status | 0.8 | 0.3.0 |

## Methods

### Detection

How.

`scripts/test/perf.sh name` takes about 2 minutes.

### Detection (more)

How.

`scripts/test/perf.sh name` takes about 2 minutes.
"""


def section(title: str, row: Row) -> Section:
    return Section("name", title, "How.", [row], notes=["The machine was busy."])


class PageTest(unittest.TestCase):
    def test_replaces_only_the_rows_of_the_section_and_omits_its_goals_and_notes(self) -> None:
        first = updated(PAGE, section("Detection", Row("hang", "≤ 4 s", "5 s", False)), "0.4.0")
        self.assertEqual(first, PAGE.replace("3 s | 0.1.0 |\n| | kill | 1 s | |", "5 s | 0.4.0 |"))
        longer = section("Detection (more)", Row("status", "≤ 1", "0.9", True))
        longer.rows.append(Row("memory", "≤ 9 MB", "7 MB", True))
        self.assertEqual(updated(PAGE, longer, "0.4.0"), PAGE.replace("0.8 | 0.3.0 |", "0.9 | 0.4.0 |\n| | memory | 7 MB | |"))

    def test_replaces_only_the_method_of_the_section(self) -> None:
        changed = Section("name", "Detection", "Another way.", [Row("hang", "", "3 s", True), Row("kill", "", "1 s", True)])
        self.assertEqual(updated(PAGE, changed, "0.1.0"), PAGE.replace("How.", "Another way.", 1))

    def test_other_results_are_only_in_the_full_text(self) -> None:
        growth = section("Growth", Row("exponent", "≤ 1.1", "1.0", True))
        self.assertEqual(updated(PAGE, growth, "0.4.0"), PAGE)
        self.assertIn("| exponent | 1.0 | ≤ 1.1: met |\n\n- The machine was busy.\n", full_text(growth, "0.4.0"))

    def test_each_section_of_the_real_page_has_a_measurement(self) -> None:
        sources = "".join(path.read_text() for path in Path(report.__file__).parent.glob("*.py"))
        titles = re.findall(r'Section\(\s*"\w+", "([^"]+)"', sources)
        page = report.PAGE.read_text()
        methods = re.findall(r"^### (.*)", page, re.MULTILINE)
        self.assertEqual(re.findall(r"^\| \[(.*?)\]\(#", page, re.MULTILINE), methods)
        self.assertTrue(methods)
        for title in methods:
            self.assertIn(title, titles)

    def test_replaces_the_rows_of_the_real_sizing_table(self) -> None:
        page = with_table(report.INSTALL_PAGE.read_text(), Table("", sizing.COLUMNS, [["a", "b"]]))
        self.assertIn("---|\n| a | b |\n\n", page)
        with self.assertRaises(ValueError):
            with_table(PAGE, Table("", sizing.COLUMNS, []))

    def test_disk_stops_growing_at_the_retention(self) -> None:
        disk = sizing.Disk(open_hour=1000, raw_hour=100, aggregate=1)
        self.assertEqual(disk.after(30), 1000 + 50 * 100 + 30 * 1440 + 30 * 24)
        self.assertEqual(disk.after(5000), 1000 + 50 * 100 + 32 * 1440 + 794 * 24)


if __name__ == "__main__":
    unittest.main()
