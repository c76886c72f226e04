"""tests/known_faults.yaml is complete, and docs/development/known-faults.md lists what users can see of it."""

import re
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
FAULTS = yaml.safe_load((ROOT / "tests/known_faults.yaml").read_text(encoding="utf-8"))
ENTRIES = [(section, entry) for section, entries in FAULTS.items() for entry in entries]
EFFECTS = {"user_sees", "harmless"}
# By section: the fields that every entry has, those of which it has at least one, and optional ones.
FIELDS = {
    "check": ({"story", "from", "until"}, {"differences"}, set()),
    "week": ({"mistake"}, {"steps", "seeds"}, {"also"}),
    "matrix": ({"violation"}, {"cells", "sometimes", "overlapping"}, set()),
}
# Lower it with each fix. It is not meant to rise.
ENTRY_COUNT = 17


class KnownFaults(unittest.TestCase):
    def test_each_entry_says_what_differs_and_what_users_see(self):
        for section, entry in ENTRIES:
            with self.subTest(entry=entry):
                required, alternatives, optional = FIELDS[section]
                given = {name for name, value in entry.items() if value or value == 0}
                self.assertLessEqual(required, given)
                self.assertTrue(alternatives & given)
                self.assertEqual(len(EFFECTS & given), 1)
                self.assertLessEqual(set(entry), required | alternatives | optional | EFFECTS)

    # No test would notice that such an entry is outdated.
    def test_the_stories_exist(self):
        for entry in FAULTS["check"]:
            self.assertTrue((ROOT / f"tests/data/stories/{entry['story']}.gz").exists(), entry["story"])

    def test_the_number_of_entries_equals_the_recorded_count(self):
        self.assertEqual(len(ENTRIES), ENTRY_COUNT)

    def test_the_manual_lists_what_users_see(self):
        page = (ROOT / "docs/development/known-faults.md").read_text(encoding="utf-8")
        items = [" ".join(item.split()) for item in re.findall(r"^- (.*(?:\n  .*)*)", page, re.MULTILINE)]
        self.assertCountEqual(items, {entry["user_sees"] for _, entry in ENTRIES if "user_sees" in entry})


if __name__ == "__main__":
    unittest.main()
