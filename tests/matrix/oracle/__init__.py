"""Judges the record of a cell. It knows what the story did and what clients saw, and never asks the product what is true."""

import re
from typing import NamedTuple

from oracle import advice, causes, claims, news, outputs
from oracle.truth import Truth

RULES = {"true": claims.check, "complete": news.complete, "quiet": news.quiet, "consistent": outputs.check,
         "advice": advice.works, "cause": causes.check, "lost": advice.nothing_lost}


class Violation(NamedTuple):
    at: float
    rule: str
    text: str

    def __str__(self):
        return f"{self.rule}: {self.text}"


def judge(record):
    """The first violation of each kind, in the order of time."""
    if record.error:
        return [Violation(record.ended, "harness", record.error.strip().splitlines()[-1])]
    truth, first = Truth(record), {}
    for violation in sorted(Violation(at, rule, text) for rule, check in RULES.items() for at, text in check(record, truth)):
        first.setdefault(re.sub(r"\d[\d.]*", "", str(violation)), violation)
    return list(first.values())
