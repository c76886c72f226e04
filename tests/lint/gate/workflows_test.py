"""The workflows in .github."""

import unittest
from pathlib import Path

import yaml

WORKFLOWS = Path(__file__).resolve().parents[3] / ".github/workflows"


class Workflows(unittest.TestCase):
    def test_a_run_does_not_cancel_another_workflow(self):
        """A called workflow has the `github` context of its caller."""
        groups = []
        for path in WORKFLOWS.glob("*.yml"):
            caller = yaml.safe_load(path.read_text())
            called = [yaml.safe_load((WORKFLOWS / Path(job["uses"]).name).read_text()) for job in caller["jobs"].values() if "uses" in job]
            groups += [each["concurrency"]["group"].replace("${{ github.workflow }}", caller["name"]).lower()
                       for each in (caller, *called) if "concurrency" in each]
        self.assertGreater(len(groups), 2)
        self.assertCountEqual(groups, set(groups))
