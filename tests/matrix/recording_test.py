"""Tests of the reduction of recordings, and of the set that is kept."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import recording  # noqa: E402
from cells import all_stories  # noqa: E402


class Reduction(unittest.TestCase):
    def test_a_step_has_only_its_changes(self):
        for first, second, expected in (
                (".a 1\n.b 2", ".a 1\n.b 3", [".b 3"]),
                (".a 1000", ".a 1002", [".a +2"]),
                (".a 1000", ".a 900", [".a 900"]),
                (".a 1000001ns", ".a 1000002ns", []),
                (".a 1000001ns", ".a 3000002ns", [".a +2000000ns"]),
                (".a null", ".a.b 0", [".a.b 0"]),
                (".a.b 0", ".a null", [".a null"]),
                ('.a ""', '.a "3.14159 ns"', ['.a "3.14159 ns"']),
                (".views.0.a 1", ".views.0.a 0.12345612", [".views.0.a 0.123456"]),
                (".seen.members.0.a 1", ".seen.members.0.a 0.12345612", [".seen.members.0.a 0.12345612"])):
            with self.subTest(second):
                lines = list(recording.reduce(f"{first}\n\n{second}\n\n.incomplete", []))
                self.assertEqual(lines[lines.index("") + 1:], [*expected, ""])

    def test_a_note_belongs_to_the_next_step(self):
        lines = recording.reduce(".seen.at.wall 1000000000ns\n\n.seen.at.wall 3000000000ns\n\n", [(2, "fault")])
        self.assertEqual(list(lines)[2:], [".seen.at.wall +2000000000ns", "# fault", ""])


class Kept(unittest.TestCase):
    def test_each_story_has_a_recording_and_a_timeline(self):
        for pattern in ("*.gz", "*.txt"):
            self.assertEqual({file.stem for file in recording.FOLDER.glob(pattern)}, set(all_stories()), f"see {recording.FOLDER}/README.md")

    def test_all_files_have_at_most_10_mb(self):
        self.assertLessEqual(sum(file.stat().st_size for file in recording.FOLDER.rglob("*.*")), 10_000_000)


if __name__ == "__main__":
    unittest.main()
