"""Classifies what each view said about each fault. The README has the criteria."""

import re
from typing import NamedTuple

from oracle.record import Fault, Look, Record, firing, headline, seconds_of
from oracle.truth import SLOW
from scoring.faults import HEALTHY, TRAFFIC
from scoring.statements import ALL_CLEAR, ENDED, ENDED_EARLIER, MEMBER, ROLLING, UNDECIDED, found_in, sentences

VIEWS = MESSAGES, STATUS, INCIDENT, EXPLAIN = "messages", "status", "incident", "explain"
RESULTS = RIGHT, NOT_KNOWN, WRONG = "right", "not known", "wrong"
# A view may still present a fault for this many seconds after its repair.
GRACE = 30
# The monitor dates the start of a problem from its last good sample.
EARLY = 5
# An all-clear is false if this share of the requests in these seconds failed or was slow.
HARMED_SHARE, HARMED_SECONDS = 0.2, 40
# These are over when they are read, so the past tense is right.
MOMENTARY = {"deletion", "rolling-restart"}


class Said(NamedTuple):
    """One message, one incident, or the output of a command."""
    lead: str
    causes: tuple = ()  # these must be true, like the lead
    rest: str = ""      # can only make the answer right, since it may also list earlier problems
    is_ended: bool = False

    def __str__(self):
        return " | ".join(filter(None, (self.lead, *self.causes)))


class Answer(NamedTuple):
    fault: Fault
    view: str
    is_later: bool
    result: str
    reason: str
    said: list


def falsehood(said, present):
    """Why this is wrong while these faults are present, or None."""
    for sentence in sentences("\n".join((said.lead, *said.causes))):
        found = found_in(sentence)
        false = [each for each in found if not any(map(each.is_true_of, present))]
        if false and not (UNDECIDED.search(sentence) and len(false) < len(found)):
            return f'"{false[0].words}" is not true of {" or ".join(map(label, present)) or "this time"}'
    return "it leads with a problem that has ended" if said.is_ended else None


def names(said, fault):
    """Whether it states the kind of the fault without an alternative, and names all its members."""
    text = "\n".join((said.lead, *said.causes, said.rest))
    is_stated = any(each.names(fault) for sentence in sentences(text) if not UNDECIDED.search(sentence) for each in found_in(sentence))
    return is_stated and bool(set(fault.members) <= set(MEMBER.findall(text)) or re.search(ROLLING, text))


def classify(fault, heard, harmed=False):
    """The result and its reason. `heard`: pairs of what was said and the faults that were present."""
    for said, present in heard:
        if reason := falsehood(said, present):
            return WRONG, reason
    if any(names(said, fault) for said, _ in heard):
        return RIGHT, ""
    if harmed and any(ALL_CLEAR.search(said.lead) for said, _ in heard):
        return WRONG, "it gives an all-clear while requests are failing or slow"
    return NOT_KNOWN, ""


def unclassified(given):
    """The sentences that the table does not know. A false one among them would go unnoticed."""
    texts = {text for answer in given for said in answer.said for text in (said.lead, *said.causes)}
    return sorted({re.sub(r"\d+", "N", sentence) for text in texts for sentence in sentences(text) if not found_in(sentence)})


def label(fault):
    return " ".join((fault.cause, *fault.members))


def present_at(at, faults):
    return [fault for fault in faults if fault.began <= at <= fault.ended + GRACE]


def overlapping(fault, faults):
    return [other for other in faults if other.began <= fault.ended and fault.began <= other.ended]


def next_fault_after(fault, faults, default):
    """When it begins."""
    return min((other.began for other in faults if other.began > fault.ended and other.cause not in TRAFFIC), default=default)


def allows_past(at, present, since=None):
    """Whether a view may lead with an ended problem. `since`: when that began, if the view says so."""
    return any((fault.ended < at or fault.cause in MOMENTARY) and (since is None or is_since(since, fault.began)) for fault in present)


def is_harmed(at, requests):
    recent = [bool(request.error) or request.seconds > SLOW for request in requests if at - HARMED_SECONDS <= request.began <= at]
    return sum(recent) > HARMED_SHARE * len(recent)


def is_in_past_tense(text):
    return bool(ENDED.search(text.partition(". ")[0]))


def is_since(alert_time, began):
    return seconds_of(alert_time) >= began - EARLY


def said_in_message(title: str, steps: tuple, is_unrepaired: bool, rest: str = "") -> Said:
    """`is_unrepaired`: an alert of the fault fires, and no fault has just ended. Otherwise good news states nothing about the fault."""
    is_good_news = title.startswith("Resolved")
    return Said("" if is_good_news and not is_unrepaired else title, steps, rest, is_good_news and is_unrepaired)


def read_messages(fault, look, record):
    """Those with a firing alert that were sent until the next fault, or are about an alert that began in that time."""
    until = next_fault_after(fault, record.faults, record.ended)
    for at, message in record.messages:
        own = [alert for alert in firing(message) if fault.began <= seconds_of(alert["starts_at"]) < until]
        if not (firing(message) and fault.began <= at <= look.at and (at < until or own)):
            continue
        present = present_at(at, record.faults)
        began = min((each.began for each in present), default=at)
        new = [alert for alert in firing(message) if is_since(alert["starts_at"], began)]
        steps = [text for alert in new for text in (alert["summary"], alert["next"] and alert["next"]["text"]) if text]
        is_unrepaired = any(alert in own for alert in new) and not allows_past(at, present)
        yield said_in_message(message["title"], tuple(steps), is_unrepaired, "\n".join(alert["detail"] for alert in new)), present


def read_status(look, record):
    cause = look.status["cause"]
    # The table lists every member.
    rest = re.split(r"\n\s*MEMBER ", look.status_text)[0]
    lead, present = headline(look.status), present_at(look.at, record.faults)
    is_ended = is_in_past_tense(lead) and not allows_past(look.at, present, look.status["headline"]["since"])
    return Said(lead, (cause["text"],) if cause else (), rest, is_ended), present


def read_incidents(fault, during, look, record):
    """Those that began during the fault, or took up one of its alerts."""
    alerts = {alert["id"] for alert in during.alerts if alert["state"] == "firing" and is_since(alert["pending_since"], fault.began)}
    collected = {page["id"] for page in during.incidents if not page["ended_at"] and alerts & {alert["id"] for alert in page["alerts"]}}
    present = overlapping(fault, record.faults)
    for page in look.incidents:
        if page["id"] in collected or fault.began - EARLY <= seconds_of(page["began_at"]) <= fault.ended:
            cause = page["likely_cause"]
            yield Said(f"{page['title']} {headline(page)}", (cause["text"],) if cause else ()), present


def read_explanation(during, look, record):
    present, lead = present_at(during.at, record.faults), look.explain["summary"]
    causes = [part["text"] for problem in look.explain["problems"] for part in (problem, problem["cause"]) if part]
    causes += [finding["text"] for finding in look.explain["findings"] if finding["certainty"] and seconds_of(finding["at"]) <= during.at
               and (not finding["ended_at"] or seconds_of(finding["ended_at"]) >= during.at)]
    return Said(lead, tuple(causes), is_ended=bool(ENDED_EARLIER.search(lead)) and not allows_past(during.at, present)), present


def stale_status(fault, look, record):
    """`status` has no past. Later, it is only wrong if it still presents the fault."""
    said, present = read_status(look, record)
    is_about_fault = any(each.is_true_of(fault) for each in found_in(sentences(said.lead)[0]))
    if is_about_fault and not is_in_past_tense(said.lead) and falsehood(Said(said.lead), present):
        yield Answer(fault, STATUS, True, WRONG, "it still presents the problem", [said])


def judge_healthy_minute(fault: Fault, during: Look, look: Look, record: Record) -> Answer:
    """A machine that is overloaded may really slow the cluster down."""
    problems = look.explain["problems"]
    result = RIGHT if not problems else NOT_KNOWN if is_harmed(during.at, record.requests) else WRONG
    return Answer(fault, EXPLAIN, look.is_later, result, "it names a problem" if problems else "", [Said(look.explain["summary"])])


def answers_in(record):
    for fault in sorted(record.faults, key=lambda fault: fault.began):
        looks = sorted((look for look in record.looks if look.fault == fault.began), key=lambda look: look.at)
        for look in looks:
            during = looks[0]
            if fault.cause == HEALTHY:
                yield judge_healthy_minute(fault, during, look, record)
                continue
            views = {MESSAGES: list(read_messages(fault, look, record)), STATUS: [read_status(look, record)],
                     INCIDENT: list(read_incidents(fault, during, look, record)), EXPLAIN: [read_explanation(during, look, record)]}
            for view, heard in views.items():
                if view == STATUS and look.is_later:
                    yield from stale_status(fault, look, record)
                else:
                    result, reason = classify(fault, heard, is_harmed(during.at, record.requests))
                    yield Answer(fault, view, look.is_later, result, reason, [said for said, _ in heard])
