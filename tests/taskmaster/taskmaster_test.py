#!/usr/bin/env python3
"""tools/taskmaster: which tasks it reads from documents, as people save them, and that no change of tasks.json is lost."""

import contextlib
import io
import json
import os
import resource
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Dict, List, Tuple
from unittest import mock

ROOT = Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "tools/taskmaster"))
import task_master  # noqa: E402

SPECIFICATION = ROOT / "tests/data/specification/specification.txt"
SAMPLE = "**TASK_001** [HIGH]: ✅ **Größe** - of the database\n\n**TASK_002** [LOW]: `--api-port` - port (default: 8080)\n"
TASKS = [(1, "high", "Größe", "of the database"), (2, "low", "--api-port", "port (default: 8080)")]


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)

    def run_tool(self, *arguments: str) -> Tuple[int, str, str]:
        """Exit code, standard output and standard error."""
        out, err = (io.TextIOWrapper(io.BytesIO(), encoding="utf-8", write_through=True) for _ in range(2))
        with mock.patch.object(sys, "argv", ["task-master", *arguments]), contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
            try:
                code = task_master.main()
            except SystemExit as exit_code:
                code = int(str(exit_code.code))
        texts = [stream.buffer.getvalue().decode() for stream in (out, err)]  # type: ignore[attr-defined]
        return code, texts[0], texts[1]

    def ok(self, *arguments: str) -> str:
        code, out, err = self.run_tool(*arguments)
        self.assertEqual((code, err), (0, ""), arguments)
        return out

    def fails(self, words: str, *arguments: str) -> None:
        code, out, err = self.run_tool(*arguments)
        self.assertEqual((code, out), (1, ""), arguments)
        self.assertIn(words, err)

    def parse(self, text: str, *flags: str) -> str:
        Path("prd.md").write_text(text, encoding="utf-8")
        return self.ok("parse-prd", "--input=prd.md", *flags)

    def rows(self) -> List[Dict[str, object]]:
        return list(json.loads(Path("tasks.json").read_text(encoding="utf-8"))["tasks"])

    def statuses(self) -> Dict[object, object]:
        return {row["title"]: row["status"] for row in self.rows()}


class Documents(InFolder):
    def test_specification(self) -> None:
        code, out, err = self.run_tool("parse-prd", f"--input={SPECIFICATION}")
        self.assertEqual((code, out), (0, "tasks.json: 106 tasks: 20 high, 86 medium\n"))
        self.assertIn("list items without a task number are ignored, on lines 267-274, 351-356,", err)
        rows = self.rows()
        self.assertEqual([row["id"] for row in rows], list(range(1, 107)))
        self.assertEqual([row["id"] for row in rows if row["priority"] == "high"], list(range(59, 79)))
        self.assertEqual(rows[5], {"id": 6, "title": "etcdctl Wrapper", "description": "Programmatic interface for etcd operations",
                                   "priority": "medium", "status": "pending"})
        self.assertEqual(rows[34]["title"], "P99 latency: < 100ms")
        self.assertEqual(rows[81]["title"], "QUICKSTART.md")

    def test_forms_in_which_people_save_them(self) -> None:
        forms = {
            "UTF-8 with a mark": SAMPLE.encode("utf-8-sig"),
            "UTF-16 of Notepad": SAMPLE.encode("utf-16"),
            "UTF-16 without a mark": SAMPLE.encode("utf-16-le"),
            "UTF-16, big endian": SAMPLE.encode("utf-16-be"),
            "UTF-32": SAMPLE.encode("utf-32"),
            "Windows line ends": SAMPLE.replace("\n", "\r\n").encode(),
            "old Mac line ends": SAMPLE.replace("\n", "\r").encode(),
            "no empty lines": SAMPLE.replace("\n\n", "\n").encode(),
            "a list": SAMPLE.replace("**TASK", "- **TASK").encode(),
            "a numbered list": SAMPLE.replace("**TASK", "1. **TASK").encode(),
            "check boxes": SAMPLE.replace("**TASK", "* [x] **TASK").encode(),
            "copied from a browser": SAMPLE.replace("**", "").replace("`", "").encode(),
            "Google Docs": SAMPLE.replace("TASK_", r"TASK\_").replace("[", r"\[").replace("]", r"\]").encode(),
            "typographic dashes": SAMPLE.replace(" - ", " – ").encode(),
            "non-breaking spaces": SAMPLE.replace(" ", "\u00a0").encode(),
            "invisible characters": SAMPLE.replace("TASK", "\u200bTASK").encode(),
            "wrapped lines": SAMPLE.replace("of the", "of\n  the").encode(),
            "lower case": SAMPLE.replace("HIGH", "high").encode(),
        }
        for name, data in forms.items():
            with self.subTest(name):
                Path("prd.md").write_bytes(data)
                self.ok("parse-prd", "--input=prd.md", f"--file={name}.json")
                rows = json.loads(Path(f"{name}.json").read_text(encoding="utf-8"))["tasks"]
                self.assertEqual([(row["id"], row["priority"], row["title"], row["description"]) for row in rows], TASKS)

    def test_unusable(self) -> None:
        for data, words in [
            (b"", "prd.md has no tasks. Write tasks as **TASK_001** [HIGH]: text"),
            (SAMPLE.replace("LOW", "URGENT").encode(), 'prd.md:3: unknown priority "URGENT". Use HIGH, MEDIUM, LOW'),
            (SAMPLE.replace("002", "1").encode(), "prd.md:3: TASK_001 is already defined on line 1"),
            (b"**TASK_001** [HIGH]: **\n", "prd.md:1: TASK_001 has no text"),
            (SAMPLE.encode("latin-1", "ignore"), "prd.md:1: not valid UTF-8"),
            (b"PK\x03\x04\0\0\0", "prd.md is not a text file"),
        ]:
            with self.subTest(words):
                Path("prd.md").write_bytes(data)
                self.fails(words, "parse-prd", "--input=prd.md")
                self.assertFalse(Path("tasks.json").exists())

    def test_each_item_is_a_task_or_a_warning(self) -> None:
        first, second = "- TASK_1 [HIGH]: a\n", "- TASK_2 [LOW]: b\n"
        one, both = [("a", "")], [("a", ""), ("b", "")]
        for text, tasks, warning in [
            (first + "- b\n", one, "without a task number are ignored, on line 2\n"),
            (first + "- b\n- c\n" + second + "1. d\n", both, "on lines 2-3, 5\n"),
            (first + "TASK_2: b\n", one, "prd.md:2 is ignored. Write tasks as"),
            (first + "2. TASK-2 (LOW): b\n", one, "prd.md:2 is ignored"),
            (first + "\n| TASK_2 | LOW | b |\n", one, "prd.md:2 is ignored".replace("2", "3")),
            ("TASK_1 [HIGH]: a TASK_2 [LOW]: b\n", both, ""),
            ("TASK_1 [HIGH]: a - with\n- a part\n", [("a", "with - a part")], ""),
            ("- TASK_1 [HIGH]: a - with\n  - a part\n" + second, [("a", "with - a part"), ("b", "")], ""),
            (first + "```\n- not an item\n```\n* * *\n" + second, both, ""),
        ]:
            with self.subTest(text):
                Path("prd.md").write_text(text, encoding="utf-8")
                code, _, err = self.run_tool("parse-prd", "--input=prd.md", "--force")
                self.assertEqual(code, 0, err)
                self.assertEqual([(row["title"], row["description"]) for row in self.rows()], tasks)
                self.assertIn(warning, err)
                self.assertEqual(bool(warning), bool(err), err)

    def test_warns_of_a_task_without_priority(self) -> None:
        Path("prd.md").write_text(SAMPLE.replace(" [LOW]", ""), encoding="utf-8")
        code, out, err = self.run_tool("parse-prd", "--input=prd.md")
        self.assertEqual((code, out), (0, "tasks.json: 1 task: 1 high\n"))
        self.assertIn("prd.md:3 is ignored", err)


class Progress(InFolder):
    def test_next_until_all_are_done(self) -> None:
        self.parse("TASK_1 [LOW]: a\n\nTASK_2 [HIGH]: b\n\nTASK_3 [HIGH]: c\n")
        for name in ("b", "c", "a"):
            title = self.ok("next").splitlines()[0]
            self.assertTrue(title.endswith(f": {name}"), title)
            self.ok("set-status", f"--id={title.split(':')[0]}", "--status=done")
        self.assertEqual(self.run_tool("next"), (3, "No open tasks.\n", ""))

    def test_a_task_in_progress_comes_first(self) -> None:
        self.parse("TASK_1 [LOW]: a\n\nTASK_2 [HIGH]: b\n")
        self.ok("set-status", "--id=1", "--status=in-progress")
        self.assertIn("TASK_001: a", self.ok("next"))

    def test_list_and_show(self) -> None:
        self.parse(SAMPLE)
        self.ok("set-status", "--id=2,TASK_001", "--status=review")
        self.assertEqual(self.ok("list", "--priority=low"), "TASK_002  low     review       --api-port\n1 task: 1 review\n")
        self.assertEqual(self.ok("list", "--status=done"), "0 tasks\n")
        self.assertEqual(self.ok("show", "1"), "TASK_001: Größe\nof the database\n\npriority: high\nstatus:   review\n")

    def test_new_version_of_the_document(self) -> None:
        self.parse("TASK_1 [LOW]: a\n\nTASK_2 [HIGH]: b\n\nTASK_3 [HIGH]: b\n")
        self.ok("set-status", "--id=1,3", "--status=done")
        self.parse("TASK_1 [LOW]: new\n\nTASK_2 [HIGH]: a\n\nTASK_3 [LOW]: b\n\nTASK_4 [LOW]: b\n")
        self.assertEqual([(row["title"], row["status"]) for row in self.rows()], [("new", "pending"), ("a", "done"), ("b", "done"), ("b", "pending")])

    def test_progress_is_not_dropped_silently(self) -> None:
        self.parse("TASK_1 [LOW]: a\n\nTASK_2 [HIGH]: b\n")
        self.ok("set-status", "--id=1", "--status=done")
        Path("prd.md").write_text("TASK_2 [HIGH]: b\n")
        self.fails("TASK_001 (done) a", "parse-prd", "--input=prd.md")
        self.assertEqual(self.statuses(), {"a": "done", "b": "pending"})
        self.ok("parse-prd", "--input=prd.md", "--force")
        self.assertEqual(self.statuses(), {"b": "pending"})


class TasksFile(InFolder):
    def test_keeps_what_users_add(self) -> None:
        self.parse(SAMPLE)
        text = Path("tasks.json").read_text(encoding="utf-8").replace('"id": 1,', '"id": 1, "owner": "ann",')
        Path("tasks.json").write_bytes(text.replace("\n", "\r\n").encode("utf-16"))
        self.ok("set-status", "--id=1", "--status=done")
        self.parse(SAMPLE)
        self.assertEqual(self.rows()[0], {"id": 1, "title": "Größe", "description": "of the database", "priority": "high", "status": "done", "owner": "ann"})

    def test_unusable(self) -> None:
        self.fails("tasks.json does not exist. Create it with: task-master parse-prd --input=FILE", "list")
        self.parse(SAMPLE)
        good = Path("tasks.json").read_text(encoding="utf-8")
        self.fails("tasks.json does not contain task 7", "set-status", "--id=1,7", "--status=done")
        self.assertEqual(Path("tasks.json").read_text(encoding="utf-8"), good)
        for text, words in [
            (good.replace('"pending"', '"finished"', 1), 'tasks.json: task 1: status is "finished", expected: pending, in-progress'),
            (good.replace('"id": 2', '"id": "2"'), 'tasks.json: task 2: id is "2", expected: an integer'),
            (good.replace('"id": 2', '"id": 1'), "tasks.json: several tasks have the id 1"),
            (good[:-9], "invalid JSON"),
            ("[]", 'tasks.json does not contain a "tasks" list'),
        ]:
            with self.subTest(words):
                Path("tasks.json").write_text(text, encoding="utf-8")
                self.fails(words, "set-status", "--id=1", "--status=done")
                self.assertEqual(Path("tasks.json").read_text(encoding="utf-8"), text)

    def test_survives_a_full_disk_and_a_crash(self) -> None:
        self.parse(SAMPLE)
        good = Path("tasks.json").read_bytes()
        limits = resource.getrlimit(resource.RLIMIT_FSIZE)
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, limits[1]))
        try:
            self.fails("File too large", "set-status", "--id=1", "--status=done")
        finally:
            resource.setrlimit(resource.RLIMIT_FSIZE, limits)
        self.assertEqual(Path("tasks.json").read_bytes(), good)
        self.assertEqual(sorted(os.listdir()), ["prd.md", "tasks.json"])
        Path("tasks.json.new").write_bytes(good[:50])  # a process that was killed while it wrote
        self.ok("set-status", "--id=1", "--status=done")
        self.assertEqual(self.statuses(), {"Größe": "done", "--api-port": "pending"})

    def test_keeps_links_and_permissions(self) -> None:
        os.mkdir("shared")
        os.symlink("shared/tasks.json", "tasks.json")
        self.parse(SAMPLE)
        os.chmod("shared/tasks.json", 0o640)
        self.ok("set-status", "--id=1", "--status=done")
        self.assertTrue(os.path.islink("tasks.json"))
        self.assertEqual(os.stat("shared/tasks.json").st_mode & 0o777, 0o640)

    def test_changes_at_the_same_time(self) -> None:
        self.parse("".join(f"TASK_{number} [LOW]: task {number}\n\n" for number in range(1, 9)))
        children = []
        for number in range(1, 9):
            child = os.fork()
            if child == 0:
                os._exit(self.run_tool("set-status", f"--id={number}", "--status=done")[0])
            children.append(child)
        self.assertEqual([os.waitpid(child, 0)[1] for child in children], [0] * 8)
        self.assertEqual(set(self.statuses().values()), {"done"})


class Arguments(InFolder):
    def test_wrong(self) -> None:
        for arguments in ([], ["lst"], ["set-status", "--id=x", "--status=done"], ["set-status", "--id=1", "--status=finished"], ["parse-prd"]):
            with self.subTest(arguments):
                code, out, err = self.run_tool(*arguments)
                self.assertEqual((code, out), (2, ""))
                self.assertIn("error: ", err)

    def test_help_has_examples(self) -> None:
        self.assertIn("task-master parse-prd --input=docs/PRD.md", self.ok("--help"))


if __name__ == "__main__":
    unittest.main()
