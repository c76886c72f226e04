"""Rule 4, consistent: the API, `status`, `check`, `top`, the incident page and the report show the same judgement.

`check` sends its own requests, so it is a second observer. All other outputs show what the monitor saw.
"""

import re
from functools import partial

from harness.hosts.clients import TIMEOUT
from oracle.record import seconds_of
from oracle.truth import RECOVERED, episodes, last

# Seconds by which two outputs may differ, and by which the product may differ from the clients.
ROUNDING, MEASUREMENT = 2, 15
# The longest pause between two of the monitor's attempts to connect.
RECONNECT = 5
# The headlines for which `check` would need what it lists under `not_checked`.
NEEDS = {"data": "Members have different data", "history": "One member keeps (restarting|dropping out)",
         "links": "A link between followers is cut"}
REPEATED_FAILURES = {"CrashLoop", "MemberFlapping"}
# Headlines.
SLOW = r"(A member is|A disk (is|may be)|Reads are|Requests are|Some requests are) slow"
FAILING = r".+ (is|are) not responding|New connections to a member are failing"
DOWN = r"One more failure|.+ down\."


def state(output):
    """The API's `healthy` is also false while the state is unknown."""
    return output.get("state") or {True: "healthy", False: "unhealthy", None: "unknown"}[output["healthy"]]


def cause(output):
    return (output["cause"] or {}).get("kind")


def is_hedged(output):
    return (output["cause"] or {}).get("certainty") == "possible"


def judgement(output):
    return state(output), output["headline"]["text"], cause(output)


def is_beyond_check(check, api, at, truth):
    """Whether `check` says that it cannot know what the monitor knows."""
    no_member_connects = all(last(TIMEOUT + 2, at + 1) & truth.unreachable[member] for member in truth.members)
    if check["headline"]["text"] == "Status unknown." and no_member_connects:
        return True
    problems = {verdict["check"] for verdict in api.get("verdicts", ()) if verdict["severity"] != "info"}
    if "history" in check.get("not_checked", ()) and problems and problems <= REPEATED_FAILURES:
        return True
    # It sees the requests that fail, but not why.
    if "links" in check.get("not_checked", ()) and problems == {"Partition"} and state(check) == "unhealthy":
        return True
    return any(re.match(headline, api["headline"]["text"]) for part, headline in NEEDS.items() if part in check.get("not_checked", ()))


def has_changed(at, until, record):
    """Whether a fault began or ended in this time, or a member stopped or started."""
    absent = {frozenset(sample.absent) for sample in record.processes if at <= sample.at <= until}
    return len(absent) > 1 or any(at < change < until for fault in record.faults for change in (fault.began, fault.ended))


def has_connected_first(check, at, truth):
    """Whether `check` reached a member that has only just returned. It connects at once, and the monitor at its next attempt."""
    outages = [truth.unreachable[member["name"]] for member in check.get("members", ()) if member["reach"] == "reachable"]
    return any(last(RECONNECT, at + 1) & seconds and int(at) + ROUNDING not in seconds for seconds in outages)


def both_are_true(check, api, window, truth):
    """Whether the observers differ only in calling a member that answers now and then slow or failing."""
    steady = any(window <= truth.failing[member] - truth.intermittent[member] for member in truth.members)
    working = {member for member in truth.members if not window & truth.may_fail(member)}
    # For an observer that finds the member only slow, the steady fault of another member is the headline.
    return bool(window & truth.any_intermittent) and all(
        re.match(f"{FAILING}|{DOWN if steady else SLOW}", text) and not working & set(re.findall(r"(\w+)(?=,| and | is not| are not)", text))
        for text in (check["headline"]["text"], api["headline"]["text"]))


def compare_commands(comparison, record, truth):
    """Each command must agree with one of the answers that the API gave while the commands ran."""
    if judgement(comparison.before) != judgement(comparison.after):
        return
    answers = [comparison.before, *(body for at, body in record.statuses if comparison.at < at < comparison.until)]
    for compare in (compare_status, partial(compare_check, record=record, truth=truth), compare_top):
        differences = [list(compare(comparison, api)) for api in answers]
        if all(differences):
            yield from differences[0]


def compare_status(comparison, api):
    if comparison.status is None:
        yield "`status` prints no result"
    elif judgement(comparison.status) != judgement(api):
        yield f"the API says {judgement(api)}, and `status` says {judgement(comparison.status)}"


def compare_check(comparison, api, record, truth):
    at, until, check, text = comparison.at, comparison.until, comparison.check, api["headline"]["text"]
    if check is None:
        yield "`check` prints no result"
    elif is_beyond_check(check, api, at, truth):
        pass
    elif has_changed(at, until, record) or has_connected_first(check, at, truth):
        pass  # the other story changed the cluster, and `check` may have seen that first
    # `check` has no history, so it may lack the notice of a healthy cluster, and a cause.
    elif state(check) != state(api) or (state(api) != "healthy" and check["headline"]["text"] != text):
        if not both_are_true(check, api, set(range(int(at) - RECOVERED, int(max(at, until)))), truth):
            yield f'the API says "{text}" ({state(api)}), and `check` says "{check["headline"]["text"]}" ({state(check)})'
    elif cause(check) not in (None, cause(api)) and not (is_hedged(check) or is_hedged(api)):
        when = " in the first minute" * any(0 <= at - began < 60 for began in (*record.restarts, *(fault.began for fault in record.faults)))
        yield f"`check` has the cause {cause(check)}, and the API has {cause(api) or 'none'}{when}"


def compare_top(comparison, api):
    text = api["headline"]["text"]
    # `top` fills in the times.
    if text.split("{")[0].rstrip(".") not in comparison.top:
        yield f'the API says "{text}", and `top` does not'


def is_during(episode, page, record):
    began = min((seconds_of(row["started_at"]) for row in record.report if row["id"] == page["id"]), default=record.ended)
    return began <= episode[-1] and episode[0] <= (seconds_of(page["ended_at"]) if page["ended_at"] else record.ended)


def compare_incident(page, record, truth):
    row = next((row for row in record.report if row["id"] == page["id"]), None)
    if row is None:
        yield f'the report lacks the incident "{page["title"]}"'
        return
    if not page["ended_at"]:
        return
    began, ended = seconds_of(row["started_at"]), seconds_of(page["ended_at"])
    if row["resolved_after_seconds"] is None or abs(began + row["resolved_after_seconds"] - ended) > ROUNDING:
        yield "the report and the incident page have different ends"
    if page["unavailable_seconds"] is not None:
        yield from compare_outage(page, record, truth)


def compare_outage(page, record, truth):
    stated = page["unavailable_seconds"]
    # An outage during two incidents may count for either.
    others = [other for other in record.incidents if other is not page and other["unavailable_seconds"]]
    # While the quorum depends on a member that answers now and then, the stated duration is a minimum.
    uncertain = truth.any_intermittent - truth.without_majority
    least = sum(len(set(episode) - uncertain) for episode in episodes(truth.outage, 2)
                if is_during(episode, page, record) and not any(is_during(episode, other, record) for other in others))
    most = sum(len(episode) for episode in episodes(truth.standstill, 2) if is_during(episode, page, record))
    if stated and not most:
        yield "the incident page has an outage that no client saw"
    elif max(stated - most, least - stated) > MEASUREMENT + stated / 5:
        seen = f"at most {most}" if stated > most else f"at least {least}"
        yield f"the incident page has an outage of {stated:.0f} s, and clients saw {seen} s"


def check(record, truth):
    for comparison in record.comparisons:
        for difference in compare_commands(comparison, record, truth):
            yield comparison.at, difference
    for page in record.incidents:
        for difference in compare_incident(page, record, truth):
            yield record.ended, difference
