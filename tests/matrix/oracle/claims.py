"""Rule 1, true: the headline and every notification agree with the clients and the processes."""

import re

from harness.hosts.clients import TIMEOUT
from oracle.record import bad_news, firing, headline, seconds_of
from oracle.truth import last

# A statement is false only if the truth has contradicted it for this many seconds. Health checks are 30 s apart.
DELAY = 40

# A pattern, what contradicts it during a whole window, and how to say that. `{member}` makes a row apply to each member.
CLAIMS = (
    (r"(?i)(?<!when it is full, )all writes (have failed|fail)\b|quorum is lost|(refuses all|not accepting) writes|cluster \w+ is (still )?down",
     lambda truth, window, _: not window & (truth.outage | truth.without_majority), "writes succeeded"),
    (r"(?i)^healthy\b|applications (work|are working)\b|still works|cluster works again|cluster \w+ is available again",
     lambda truth, window, _: window <= truth.outage, "all writes failed"),
    # While a member is replaced, the cluster does not have it.
    (r"^Healthy\b", lambda truth, window, member: window <= truth.failing[member] - truth.injected["replacement"], "requests to {member} failed"),
    (r"Applications (work|are working)\b",
     lambda truth, window, member: window <= truth.failing[member] - truth.unreachable[member] - truth.outage,
     "{member} accepted connections and failed their requests"),
    (r"\b{member}\b( of \w+)?( and \w+)? (is|are|has been|have been) (still )?down",
     lambda truth, window, member: not window & truth.failing[member], "{member} served its clients"),
    (r"Requests to [^.]*\b{member}\b[^.]* have failed",
     lambda truth, window, member: not window & truth.may_fail(member), "{member} served its clients"),
    (r"Requests to [^.]*\b{member}\b[^.]* have been slow or failing",
     lambda truth, window, member: not window & (truth.may_fail(member) | truth.slow_at[member]), "{member} served its clients quickly"),
    (r"\b{member} of \w+ is responding again\. It was unresponsive",
     lambda truth, window, member: not any(second < max(window) for second in truth.may_fail(member)), "{member} had served its clients"),
    (r"\b{member} of \w+ is responding again\. It was down",
     lambda truth, window, member: not any(second < max(window) for second in truth.failing[member]), "{member} had served its clients"),
    (r"\b{member}\b( and \w+)? (was|were) down for",
     lambda truth, window, member: not window & truth.failing[member], "{member} served its clients"),
    (r"(One member was|\d members were) down",
     lambda truth, window, _: not any(second < max(window) for failing in truth.failing.values() for second in failing),
     "all members had served their clients"),
    (r"monitor cannot reach [^.]*\b{member}\b[^.]*\. The other members can reach|\b{member} is up: its peers can reach it",
     lambda truth, window, member: window <= truth.absent[member], "{member} had no process"),
    (r"although \d of its \d members are running",
     lambda truth, window, _: 2 * sum(window <= seconds for seconds in truth.absent.values()) > len(truth.members), "most members had no process"),
    (r"(?i)(reads|requests) are slow",
     lambda truth, window, _: not last(90, max(window)) & (truth.slow | truth.outage | truth.any_intermittent), "all requests were fast"),
    (r"(?i)have different data|differs from (the other|another) member|(is part of|points to) another cluster|there is more than one leader|has two leaders",
     lambda truth, window, _: not window & truth.injected["data"], "all members were one cluster with the same data"),
)


def before(at):
    # The product may notice a change before a client does.
    return last(DELAY, at + TIMEOUT + 1)


def false_claims(text, window, record, truth):
    if not window or min(window) < record.began:
        return
    for pattern, contradicts, reason in CLAIMS:
        for member in record.members:
            found = re.search(pattern.replace("{member}", re.escape(member)), text)
            if found and contradicts(truth, window, member):
                yield f'says "{found[0]}", but {reason.format(member=member)}'


def blames_an_innocent_member(alert, at, record, truth):
    member = alert["subject"]
    if member not in record.members or truth.is_in_log(alert, range(int(at) + 1)):
        return False
    had_trouble = truth.touched[member] | truth.failing[member] | (truth.slow_at[member] & truth.sluggish)
    return min(had_trouble, default=at) >= at


def check(record, truth):
    for at, status in record.statuses:
        for claim in false_claims(headline(status), before(at), record, truth):
            yield at, f"the headline {claim}"
    for at, message in record.messages:
        all_clear = message["title"] if message["status"] == "resolved" else ""
        for claim in false_claims(f"{bad_news(message)} {all_clear}", before(at), record, truth):
            yield at, f"a notification {claim}"
        for alert in firing(message):
            if blames_an_innocent_member(alert, at, record, truth):
                yield at, f"{alert['rule']} is sent about {alert['subject']}, which had no trouble"
    for page in record.incidents:
        since, until = page["headline"]["since"], page["headline"]["until"]
        lasted = set(range(int(seconds_of(since)) + TIMEOUT, int(seconds_of(until)) - 10)) if since and until else None
        for claim in false_claims(page["title"], lasted, record, truth):
            yield record.ended, f"the title of an incident {claim}"
        for claim in false_claims(headline(page), lasted, record, truth):
            yield record.ended, f"the headline of an incident {claim}"
