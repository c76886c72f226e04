"""Classifies the answers in the timeline of a replay. tests/data/stories/README.md has its format."""

import math
import re

from oracle.record import Fault
from scoring.answers import EXPLAIN, STATUS, Answer, Said, allows_past, classify, is_in_past_tense, present_at

LINE = re.compile(r" *([\d.]+) (\S+) +(.*)")


def faults_in(lines):
    faults = []
    for at, topic, text in lines:
        if note := topic == "STORY" and re.fullmatch(r"fault (begins|ends): (\S+) ?(.*)", text):
            if note[1] == "begins":
                faults.append(Fault(note[2], note[3].split(), at, math.inf, None, 0))
            else:
                faults = [fault._replace(ended=min(fault.ended, at)) if fault.cause == note[2] else fault for fault in faults]
    return faults


def answers_in(timeline):
    """When a fault is read: the headline, and the recorded causes that `explain` and the incident would show."""
    lines = [(float(line[1]), line[2], line[3]) for line in map(LINE.fullmatch, timeline.splitlines()) if line]
    faults, headline, records = faults_in(lines), "", []
    for at, topic, text in lines:
        if topic == "headline":
            headline = text.partition(": ")[2]
        elif topic == "record" and text.startswith("since"):
            records.append((at, text.partition(": ")[2]))
        elif topic == "STORY" and text.startswith("fault is read: "):
            present = present_at(at, faults)
            fault = next(each for each in present if text.endswith(f": {each.cause}") and at <= each.ended)
            views = {STATUS: [(Said(headline, is_ended=is_in_past_tense(headline) and not allows_past(at, present)), present)],
                     EXPLAIN: [(Said(cause), present_at(since, faults)) for since, cause in records if since >= fault.began]}
            for view, heard in views.items():
                yield Answer(fault, view, False, *classify(fault, heard), [said for said, _ in heard])
