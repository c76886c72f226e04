#!/usr/bin/env python3
"""guides_test.py ETCD_MONITOR [TEST...]: the pages for newcomers. All links lead somewhere, no requirement is missing, and the commands work:
those for TaskMaster, and those in the tables of the implementation summary. tests/guide runs the examples of the guide."""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Dict, Iterator, List, Set

ROOT = Path(__file__).resolve().parent.parent.parent
MONITOR = Path(sys.argv.pop(1)).resolve()
DOCS = ROOT / "docs"
SUMMARY = DOCS / "IMPLEMENTATION_SUMMARY.md"
PAGES = sorted([*DOCS.glob("*.md"), *DOCS.glob("guide/*.md"), *DOCS.glob("reference/*.md")])
BLOCK = re.compile(r"^```bash[ a-z]*\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def tasks(text: str) -> Dict[int, str]:
    """Priorities by number."""
    return {int(number): priority for number, priority in re.findall(r"\*\*TASK_(\d+)\*\* \[(\w+)\]:", text)}


def rows(text: str) -> Iterator[List[str]]:
    for line in text.splitlines():
        cells = [cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
        if len(cells) == 3 and cells[1][:1].isdigit():
            yield cells


def numbers(cell: str) -> Set[int]:
    """Of "1, 3 to 5"."""
    found: Set[int] = set()
    for part in cell.split(","):
        ends = [int(number) for number in part.split(" to ")]
        found.update(range(ends[0], ends[-1] + 1))
    return found


def links_of(page: Path) -> Set[str]:
    """To other files and their sections, from the root of the repository."""
    found = re.findall(r"\]\(([^):#]*)(#[^)]*)?\)", page.read_text(encoding="utf-8"))
    return {f"{os.path.relpath((page.parent / path) if path else page, ROOT)}{anchor}" for path, anchor in found}


class Pages(unittest.TestCase):
    def test_requirements_are_complete(self) -> None:
        wanted = tasks((ROOT / "tests/data/specification/specification.txt").read_text(encoding="utf-8"))
        self.assertEqual(len(wanted), 106)
        self.assertEqual(tasks((DOCS / "PRD.md").read_text(encoding="utf-8")), wanted)
        summary = SUMMARY.read_text(encoding="utf-8")
        found = set().union(*(numbers(cells[1]) for cells in rows(summary)))
        missing = {int(number) for number in re.findall(r"\d+", " ".join(re.findall(r"\(([\d, ]+)\)", summary.split("## ")[0])))}
        self.assertEqual(found | missing, set(wanted))

    def test_answers_are_two_clicks_away(self) -> None:
        """From the README, for questions at night and in the first week."""
        answers = {
            "The cluster has stopped. What now?": "docs/runbooks/QuorumLost.md",
            "Writes fail since the database is full": "docs/runbooks/AlarmNospace.md",
            "Why did it break at 03:12?": "docs/guide/incidents.md#what-happened",
            "What does this line of the log mean?": "docs/guide/incidents.md#what-does-this-log-line-mean",
            "The machine of a member is lost": "docs/guide/members.md#replace-a-member",
            "May I stop this member?": "docs/guide/members.md#can-i-stop-this-member",
            "How do I restore a backup?": "docs/guide/recovery.md#the-cluster-is-lost",
            "Why did no message arrive?": "docs/guide/troubleshooting.md#a-notification-did-not-arrive",
            "What must a configuration for production have?": "docs/guide/production.md#configuration",
            "What does the monitor cost etcd?": "docs/guide/security.md#load-on-etcd",
            "How does the monitor log in to etcd?": "docs/guide/security.md#create-a-user-in-etcd",
            "Who may see and change what?": "docs/guide/security.md#protect-the-dashboard-and-the-api",
        }
        first = links_of(ROOT / "README.md")
        second = first.union(*(links_of(ROOT / link.partition("#")[0]) for link in first if link.endswith(".md")))
        for question, answer in answers.items():
            with self.subTest(question):
                self.assertIn(answer, second)

    def test_modules_are_listed_as_in_layers_txt(self) -> None:
        listed = re.findall(r"^\|[^|]*\| `(\w+)` \|", (ROOT / "src/README.md").read_text(encoding="utf-8"), re.MULTILINE)
        self.assertEqual(listed, re.findall(r"^(\w+):", (ROOT / "src/layers.txt").read_text(encoding="utf-8"), re.MULTILINE))

    def test_links(self) -> None:
        anchors: Dict[Path, Set[str]] = {}
        pages = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted(DOCS.rglob("*.md")), *sorted(ROOT.glob("src/**/*.md"))]
        for page in pages:
            text = re.sub(r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)
            headings = re.findall(r"^#+ (.+)$", text, re.MULTILINE)
            plain = (re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading).lower() for heading in headings)
            anchors[page] = {re.sub(r"[^\w\- ]", "", heading).replace(" ", "-") for heading in plain}
        for page in pages:
            for link in re.findall(r"\]\(([^)\s]+)\)", page.read_text(encoding="utf-8")):
                if re.match(r"[a-z]+:", link):
                    continue
                path, _, anchor = link.partition("#")
                target = (page.parent / path).resolve() if path else page
                with self.subTest(page=page.relative_to(ROOT).as_posix(), link=link):
                    self.assertTrue(target.exists(), "no such file")
                    if anchor:
                        self.assertIn(anchor, anchors.get(target, set()))

    def test_webhook_sample_has_the_fields_that_are_sent(self) -> None:
        section = (DOCS / "reference/channels.md").read_text(encoding="utf-8").partition("\n## Webhook\n")[2]
        sample = json.loads(section.partition("```json\n")[2].partition("```")[0])
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "config.yaml").write_text("alerts: {exec: {enabled: true, command: [tee, sent.json]}}\n")
            subprocess.run([MONITOR, "alerts", "test", "exec", "--config=config.yaml"], cwd=folder, capture_output=True, check=True)
            sent = json.loads(Path(folder, "sent.json").read_text(encoding="utf-8"))
        self.assertEqual(list(sample), list(sent))
        self.assertEqual(list(sample["alerts"][0]), list(sent["alerts"][0]))

    def test_version(self) -> None:
        """CMakeLists.txt defines the version. Helm and Docker cannot read it there, and readers copy commands."""
        version = subprocess.run([MONITOR, "version"], capture_output=True, check=True, text=True).stdout.split()[1]
        pattern = re.compile(r"(?:^(?:appV|v)ersion: |image\.version=|etcd-monitor[:-])(\d+\.\d+\.\d+)", re.MULTILINE)
        for path in [ROOT / "deploy/helm/etcd-monitor/Chart.yaml", ROOT / "Dockerfile", *PAGES]:
            with self.subTest(file=path.relative_to(ROOT).as_posix()):
                self.assertLessEqual(set(pattern.findall(path.read_text(encoding="utf-8"))), {version})


class InCheckout(unittest.TestCase):
    """Commands run in a folder that looks like a checkout."""

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        for entry in ROOT.iterdir():
            if entry.name not in ("bin", "build", ".git", "config.yaml", "tasks.json"):
                (cls.folder / entry.name).symlink_to(entry)
        (cls.folder / "path").mkdir()
        (cls.folder / "path/etcd-monitor").symlink_to(MONITOR)
        cls.environment = {name: value for name, value in os.environ.items() if not name.startswith(("ETCD", "MAKE", "MFLAGS"))}
        cls.environment |= {"PATH": f"{cls.folder}/path:{os.environ['PATH']}", "ETCD_MONITOR_API_HOST": "127.0.0.1"}

    def run_script(self, script: str) -> str:
        done = subprocess.run(["bash", "-euxo", "pipefail", "-c", script], cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, f"{done.stdout}{done.stderr}")
        return done.stdout


class TaskMaster(InCheckout):
    def test_commands_of_the_quick_start(self) -> None:
        section = (DOCS / "QUICKSTART.md").read_text(encoding="utf-8").partition("\n## The TaskMaster CLI\n")[2]
        self.assertIn("done", self.run_script(BLOCK.findall(section)[0]))


class Summary(InCheckout):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        command = ["etcd-monitor", "demo", "--api-port=0", "--metrics-interval=1s", "--storage-directory=demo"]
        log = cls.folder / "demo.log"
        with log.open("w") as out:
            demo = subprocess.Popen(command, cwd=cls.folder, env=cls.environment, stdout=out, stderr=subprocess.STDOUT)
        cls.addClassCleanup(demo.wait, 60)
        cls.addClassCleanup(demo.terminate)
        deadline = time.monotonic() + 60
        while not (opened := re.search(r"^Open +http://(\S+)/ui/$", log.read_text(), re.MULTILINE)):
            if demo.poll() is not None or time.monotonic() > deadline:
                raise AssertionError(log.read_text())
            time.sleep(0.05)
        cls.address = opened[1]

    def test_each_row_shows_something(self) -> None:
        text = SUMMARY.read_text(encoding="utf-8")
        first = "\n".join(BLOCK.findall(text))
        tried = 0
        for requirement, _, cell in rows(text):
            command = re.fullmatch(r"`([^`]+)`", cell)
            if command and not command[1].startswith("tests/"):
                tried += 1
                with self.subTest(requirement=requirement):
                    shown = self.run_script(f"{first}\n{command[1]}".replace("localhost:8080", self.address))
                    self.assertNotIn(shown.strip(), ("", "null"))
        self.assertGreater(tried, 40)


if __name__ == "__main__":
    unittest.main()
