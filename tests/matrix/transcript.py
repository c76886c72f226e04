"""The record of a cell as text, in the order of time."""

import itertools
import textwrap

from oracle.record import firing, headline
from oracle.truth import Truth, episodes


def what_clients_saw(record):
    truth = Truth(record)
    for episode in episodes(truth.outage, 2):
        yield episode[0], "clients", f"all writes fail for {episode[-1] - episode[0]} s"
    for episode in episodes(truth.sluggish, 10):
        yield episode[0], "clients", f"requests are slow in {len(episode)} of the next {episode[-1] - episode[0] + 1} s"
    for member in record.members:
        for episode in episodes(truth.failing[member], 2):
            error = next(request.error for request in record.requests
                         if request.member == member and request.error and request.began >= episode[0])
            yield episode[0], "clients", f"requests to {member} fail for {episode[-1] - episode[0]} s: {error[:100]}"


def what_the_product_said(record):
    for text, group in itertools.groupby(record.statuses, key=lambda seen: headline(seen.body)):
        yield next(group).at, "headline", text
    for _, group in itertools.groupby(record.statuses, key=lambda seen: (seen.body["cause"] or {}).get("text")):
        at, status = next(group)
        if cause := status["cause"]:
            yield at, "cause", "\n".join([f"{cause['text']} ({cause['certainty']})", *cause.get("evidence", ())])
    for at, message in record.messages:
        details = [f"{alert['rule']}: {alert['detail']} Next: {(alert['next'] or {}).get('text')}" for alert in firing(message)]
        yield at, "sent", "\n".join([message["title"], *details])
    for page in record.incidents:
        yield record.ended, "incident", f"{page['title']} Cause: {(page['likely_cause'] or {}).get('text')}"


def render(record, violations):
    lines = [*((at, "story", text) for at, text in record.notes),
             *((violation.at, "WRONG", str(violation)) for violation in violations),
             *((typed.at, "typed", f"{typed.host}$ {typed.command}\n{typed.output[-600:].strip()}\nexit code {typed.code}") for typed in record.typed),
             *what_the_product_said(record), *(what_clients_saw(record) if record.requests else ())]
    text = "".join(f"{at - record.began:5.0f} s  {source:9}{textwrap.indent(text, ' ' * 18).lstrip()}\n" for at, source, text in sorted(lines))
    return text + (record.error or "")
