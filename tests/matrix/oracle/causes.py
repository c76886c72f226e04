"""Rule 6: the cause is the one that was injected, or the product does not claim one."""

import re

from oracle.record import firing, seconds_of
from oracle.truth import last

# For each cause that a story can inject, the product's words for it.
ACCEPTED = {
    "process": {"member_down"},
    "network": {"network"},
    "monitor's network": {"network"},
    "disk": {"disk"},
    "disk full": {"disk_full", "disk"},
    "cpu": {"cpu"},
    "descriptors": {"load"},
    "large reads": set(),
    "watcher": {"watcher"},
    "database full": {"database"},
    "data": {"member_down"},
    "certificate": {"certificate"},
    "password": set(),
    "replacement": {"change", "member_down"},
    "planned work": {"change", "member_down"},
}
# What the stories fill a database with, or the writes that do it.
DATABASE_CONTENT = ("Old revisions", "Writes to")
# These repeat what was seen.
SYMPTOMS = {"alert", "latency", "leader", "errors"}
# A next step that orders a repair claims a cause.
ORDERS = {"network": r"(?i)(?<!or )\brepair (the|its) network", "dns": r"\bCorrect the DNS name", "disk": r"\bCheck the disk"}
# A cause explains what is said this many seconds after its end.
AFTERMATH = 120
# For this many seconds, the monitor has only etcd's totals since its start. They include the load of a booting Kubernetes.
FIRST_SCRAPES = 20


def claimed(record):
    """Yields a time, where the cause is stated, its kind and its words."""
    def confident(cause):
        return cause and cause["certainty"] != "possible" and cause["kind"] not in SYMPTOMS

    for at, status in record.statuses:
        if confident(status["cause"]) and at > record.began + FIRST_SCRAPES:
            yield at, "the API", status["cause"]["kind"], status["cause"]["text"]
    for page in record.incidents:
        if confident(page["likely_cause"]):
            # It explains the worst problem of the incident, which may begin later. Until the end, the headline shows what is left instead.
            began = page["headline"]["since"] if page["ended_at"] else None
            at = max(seconds_of(time) for time in (page["started_at"], began) if time)
            yield at, "the incident page", page["likely_cause"]["kind"], page["likely_cause"]["text"]
    for at, message in record.messages:
        for step in filter(None, (alert["next"] for alert in firing(message))):
            for kind, pattern in ORDERS.items():
                if re.search(pattern, step["text"]):
                    yield at, "the next step", kind, step["text"]


def check(record, truth):
    for at, where, kind, text in claimed(record):
        window = last(AFTERMATH, at + 1)
        injected = sorted(cause for cause, seconds in truth.injected.items() if seconds & window)
        accepted = set().union(*(ACCEPTED[cause] for cause in injected))
        if any(window & seconds for seconds in (*truth.absent.values(), *truth.unreachable.values())):
            accepted.add("member_down")
        # The API explains the slowness of the moment, which the repair of a full database may cause.
        if where == "the API" and "database full" in injected:
            accepted |= {"compaction", "defragmentation"}
        if kind not in accepted or (kind == "database" and not text.startswith(DATABASE_CONTENT)):
            yield at, f'{where} blames {kind} instead of {" or ".join(injected) or "nothing"}: "{text}"'
