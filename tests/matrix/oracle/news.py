"""Rules 2 and 3, complete and quiet: no fact without a notification, and no notification without a new fact."""

import math
import re

from oracle.claims import blames_an_innocent_member
from oracle.record import bad_news, firing, headline
from oracle.truth import episodes, is_about_slowness, last

# How long each kind of trouble may last without a notification, in seconds: the `for` of its rule, and time to notice it.
OUTAGE, MEMBER_FAILS, SLOWNESS = 45, 100, 180
# A restart of the monitor may begin a `for` again.
AFTER_RESTART = 60
# A member does not work if this share of its seconds has failed requests.
FAILING_SHARE = 0.4
# Changes that are this close together are one fact.
SAME_FACT = 10
# Bad news is late when everything has worked for this long.
TOO_LATE = 90
# Nothing may be open when everything has worked for this long.
SETTLE = 300


def is_reported_as_down(record, since, until):
    """Whether the reader was told of an earlier outage, and has not heard of its end: writes worked only for a moment."""
    def told(by):
        return {alert["id"]: alert["status"] for at, message in record.messages if at <= by
                for alert in message["alerts"] if alert["rule"] in ("QuorumLost", "NoLeader")}
    return all("firing" in told(by).values() for by in (since, until))


def due_news(record, truth):
    """Yields when something began, the seconds for its notification, a pattern for that, and a description."""
    for episode in episodes(truth.outage, 2):
        is_intended = any(first <= episode[0] and episode[-1] <= until for first, until in record.restores)
        if len(episode) >= OUTAGE and not is_intended and not is_reported_as_down(record, episode[0], episode[0] + OUTAGE):
            yield episode[0], OUTAGE, "(?i)critical", "all writes failed"
    for member in record.members:
        for episode in episodes(truth.failing[member] - truth.outage, 30):
            early = [second for second in episode if second < episode[0] + MEMBER_FAILS]
            if episode[-1] - episode[0] >= MEMBER_FAILS and len(early) >= FAILING_SHARE * MEMBER_FAILS:
                yield episode[0], MEMBER_FAILS, rf"\b{member}\b", f"requests to {member} failed"
    for episode in episodes(truth.slow_everywhere, 5):
        if len(episode) >= SLOWNESS:
            yield episode[0], SLOWNESS, r"\w", "requests to all members were slow"
    for fault in record.faults:
        if fault.news:
            yield fault.began, fault.within, fault.news, f"the fault \"{fault.cause}\" lasted"


def complete(record, truth):
    for began, seconds, pattern, what in due_news(record, truth):
        due = began + seconds + AFTER_RESTART * any(began < restart < began + seconds for restart in record.restarts)
        # A member that has just been reported and fails again need not be reported again.
        earlier = [message for at, message in record.messages if at < began][-1:]
        # The monitor may notice it before the next request of a client does.
        in_time = [message for at, message in record.messages if began - 2 <= at <= due]
        if due <= record.ended and not any(re.search(pattern, bad_news(message)) for message in earlier + in_time):
            yield due, f"{what} for {seconds:.0f} s, and no notification reported it"
    newest = {message["dedup_key"]: message for _, message in record.messages}
    still_firing = {alert["id"] for alert in record.open_alerts}
    for message in newest.values():
        if firing(message) and not still_firing & {alert["id"] for alert in firing(message)}:
            yield record.ended, f"the end of {firing(message)[0]['rule']} was never sent"


def facts(record, truth):
    """The times at which something became worse, and those at which something became better."""
    groups = [*episodes(truth.sluggish, 30), *episodes(truth.spikes, 30)]
    # An election is too short to be news.
    groups += [episode for seconds in (truth.outage, *truth.failing.values()) for episode in episodes(seconds, 2) if len(episode) >= 6]

    def merged(seen, injected):
        """Two faults are two facts, however close together they are."""
        return [group[0] for group in episodes([*seen, *injected], SAME_FACT) for _ in range(max(1, sum(at in group for at in injected)))]
    return (merged([group[0] for group in groups], [int(fault.began) for fault in record.faults]),
            merged([group[-1] for group in groups], [int(fault.ended) for fault in record.faults]))


def steps_of(message, at, record, truth):
    """To reach one of these is a fact of its own."""
    if message["severity"] == "critical":
        yield "critical"
    # Rule 6 checks that the new cause is right.
    if message.get("reason", "").startswith("the diagnosis has changed"):
        yield re.sub(r"[\d.]+ ", "", message["alerts"][0]["next"]["text"])
    if last(TOO_LATE, at + 1) & truth.very_slow:
        # Slowness that has tripled reaches the next power of three.
        ratios = [alert["value"] / alert["threshold"] for alert in firing(message) if is_very_slow(alert)]
        if ratios:
            yield f"{3 ** int(math.log(max(ratios), 3))} times the limit"
    if any(not is_about_slowness(alert) and last(SAME_FACT, at + 1) & truth.failing[alert["subject"]]
           for alert in firing(message) if alert["subject"] in record.members):
        yield "requests fail"
    # Each member has its own certificate, which cannot be read while the member is down.
    if any(fault.cause == "certificate" and fault.began <= at <= fault.ended for fault in record.faults):
        yield from re.findall(r"TLS certificate of \w+", bad_news(message))


def is_very_slow(alert):
    return is_about_slowness(alert) and alert.get("threshold") and alert["value"] >= 3 * alert["threshold"]


def quiet(record, truth):
    worse, better = facts(record, truth)
    seen, steps, unresolved, open_keys = set(), set(), 0, set()
    unnamed = {member for fault in record.faults for member in fault.members}
    for at, message in record.messages:
        # Delivery is at least once, and a receiver drops an id that it has seen.
        if message["id"] in seen:
            continue
        seen.add(message["id"])
        alerts = firing(message)
        rules = ", ".join(sorted({alert["rule"] for alert in alerts or message["alerts"]}))
        # Rule 2 demands the message that ends the last alert of an incident.
        closes = not alerts and message["dedup_key"] in open_keys
        (open_keys.add if alerts else open_keys.discard)(message["dedup_key"])
        # Good news begins with the alert that has ended, and lists those that remain.
        if message["alerts"][0]["status"] == "resolved":
            if better and better[0] <= at:
                better.pop(0)
            elif not unresolved and not closes:
                yield at, f"the end of {rules} is sent without a new fact"
            unresolved = max(0, unresolved - 1)
            continue
        unresolved += 1
        reached = set(steps_of(message, at, record, truth))
        # So is the first word about a member that has a fault. A repair may name it for other reasons.
        named = {member for member in unnamed if re.search(rf"\b{member}\b", message["title"]) and rules != "RepairProposed"}
        rises = bool(reached - steps or named) and len(seen) > 1
        steps |= reached
        unnamed -= named
        if alerts and all(blames_an_innocent_member(alert, at, record, truth) for alert in alerts):
            continue  # rule 1 reports it
        if all(map(is_about_slowness, alerts)) and last(TOO_LATE, at + 1) & truth.spikes:
            continue  # the monitor may have been slower than the clients
        if not any(truth.explains(alert, last(TOO_LATE, at + 1)) for alert in message["alerts"]):
            yield at, f"{rules} is sent although everything works"
        elif rules == "RepairProposed":
            pass  # a question to the operator is a fact of its own
        elif rules == "HeartbeatFailures" and rules not in steps and truth.is_in_log(alerts[0], last(TOO_LATE, at + 1)):
            steps.add(rules)  # so is this early sign, which does not say that requests are slow
        elif worse and worse[0] <= at:
            worse.pop(0)
        elif not rises:
            yield at, f"{rules} is sent without a new fact"
    settled = last(SETTLE - 30, record.ended)
    for rule in sorted({alert["rule"] for alert in record.open_alerts if not truth.explains(alert, settled)}):
        yield record.ended, f"{rule} is still open five minutes after everything works"
    if not settled & truth.trouble:
        if record.statuses and not record.open_alerts and record.statuses[-1].body["state"] != "healthy":
            yield record.ended, f'five minutes after everything works, the headline is "{headline(record.statuses[-1].body)}"'
