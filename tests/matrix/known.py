"""Compares the violations of a cell with the section `matrix` of tests/known_faults.yaml."""

import re
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path

import yaml

FILE = Path(__file__).resolve().parents[1] / "known_faults.yaml"


@dataclass
class KnownFailure:
    reason: str
    violation: str           # a pattern for "rule: text"
    cells: tuple = ()        # always fail in this way
    sometimes: tuple = ()    # fail in this way depending on timing or on the version of etcd
    overlapping: tuple = ()  # the same, but only during another story

    def allows(self, cell, violation):
        names, patterns = [cell.name], [*self.cells, *self.sometimes]
        if cell.seed is not None:
            names.append(f"{cell.deployment.name}/{cell.overlap()[0].name}")
            patterns += self.overlapping
        listed = any(fnmatch(name, pattern) for name in names for pattern in patterns)
        return bool(listed and re.search(self.violation, str(violation)))

    def demands(self, cell):
        return not cell.variant and any(fnmatch(cell.name, pattern) for pattern in self.cells)


def load(path=FILE):
    entries = yaml.safe_load(path.read_text())["matrix"]
    return [KnownFailure(reason=entry.pop("user_sees", None) or entry.pop("harmless"), **entry) for entry in entries]


def surprises(cell, violations, known):
    """Violations that are not listed, and listed ones that did not occur. Either fails the run."""
    found = [str(violation) for violation in violations if not any(each.allows(cell, violation) for each in known)]
    if not any(violation.rule == "harness" for violation in violations):
        found += [f"listed, but no longer fails: {each.reason}" for each in known
                  if each.demands(cell) and not any(each.allows(cell, violation) for violation in violations)]
    return found
