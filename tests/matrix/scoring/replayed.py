"""Classifies the answers in the timeline of a replay. tests/data/stories/README.md has its format."""

import itertools
import math
import re

from oracle.record import Fault
from scoring.answers import (EARLY, EXPLAIN, INCIDENT, MESSAGES, STATUS, Answer, Said, allows_past, classify, is_in_past_tense, next_fault_after,
                             overlapping, present_at, said_in_message)
from scoring.faults import HEALTHY
from scoring.sequence import LATER

LINE = re.compile(r" *([\d.]+) (\S+) +(.*)")
PAGE = re.compile(r"(?P<id>\S+) since \[(?P<began>\S+)\], newest alert \[(?P<newest>\S+)\]: (?P<lead>.*) \| (?P<cause>.*)")
SENT = re.compile(r"since \[(?P<since>\S+)\]: (?P<text>.*)")


def faults_in(lines):
    faults = []
    for at, topic, text in lines:
        if note := topic == "STORY" and re.fullmatch(r"fault (begins|ends): (\S+) ?(.*)", text):
            if note[1] == "begins":
                faults.append(Fault(note[2], note[3].split(), at, math.inf, None, 0))
            else:
                faults = [fault._replace(ended=min(fault.ended, at)) if fault.cause == note[2] else fault for fault in faults]
    return faults


def last_incidents(lines, until):
    """The last line about each incident, by id."""
    return {page["id"]: page for at, topic, text in lines if topic == "incident" and at <= until and (page := PAGE.fullmatch(text))}


def read_incidents(fault, faults, during, pages):
    """As in a live run: those that began during the fault, or had one of its alerts when it was read."""
    for page in pages.values():
        has_alert = page["id"] in during and float(during[page["id"]]["newest"]) >= fault.began - EARLY
        if has_alert or fault.began - EARLY <= float(page["began"]) <= fault.ended:
            yield Said(page["lead"], (page["cause"],)), overlapping(fault, faults)


def read_messages(fault, faults, lines):
    """Those with a firing alert that were sent from the start of the fault until the next one."""
    until = next_fault_after(fault, faults, math.inf)
    for index, (at, topic, title) in enumerate(lines):
        if topic != "message" or not fault.began <= at < until:
            continue
        alerts = [SENT.fullmatch(text) for _, _, text in itertools.takewhile(lambda line: line[1] == "sent", lines[index + 1:])]
        present = present_at(at, faults)
        began = min((each.began for each in present), default=at)
        if alerts:
            new = [alert for alert in alerts if float(alert["since"]) >= began - EARLY]
            has_own_alert = any(fault.began <= float(alert["since"]) < until for alert in new)
            yield said_in_message(title, tuple(alert["text"] for alert in new), has_own_alert and not allows_past(at, present)), present


def answers_in(timeline):
    """When a fault is read: the headline, the recorded causes that `explain` would show, and the messages. The incidents also ten minutes later."""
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
            views = [(STATUS, False, [(Said(headline, is_ended=is_in_past_tense(headline) and not allows_past(at, present)), present)]),
                     (EXPLAIN, False, [(Said(cause), present_at(since, faults)) for since, cause in records if since >= fault.began])]
            if fault.cause != HEALTHY:
                during = last_incidents(lines, at)
                views += [(MESSAGES, False, list(read_messages(fault, faults, lines))),
                          (INCIDENT, False, list(read_incidents(fault, faults, during, during))),
                          (INCIDENT, True, list(read_incidents(fault, faults, during, last_incidents(lines, at + LATER))))]
            for view, is_later, heard in views:
                yield Answer(fault, view, is_later, *classify(fault, heard), [said for said, _ in heard])
