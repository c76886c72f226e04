"""Everything that happened in a cell. It is saved as JSON, and is all that the oracle reads. Times are Unix seconds."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from datetime import datetime
from typing import NamedTuple


class Request(NamedTuple):
    began: float
    seconds: float
    member: str
    key: str | None    # of a write
    error: str | None
    connected: bool
    setup: float = 0   # seconds for the connection and the login, which `seconds` omits after a success


class Fault(NamedTuple):
    cause: str         # a key of causes.ACCEPTED; in a sequence, of scoring.faults.FAULTS
    members: list
    began: float
    ended: float
    news: str | None   # for what clients cannot see: a pattern that a notification must match
    within: float      # seconds for that notification


class Processes(NamedTuple):
    at: float
    absent: list       # members without a process
    late: float        # seconds by which the harness itself was late
    frozen: Sequence[str] = ()  # members whose process a signal has stopped


class Seen(NamedTuple):
    """A notification, or an answer of the API."""
    at: float
    body: dict


class Comparison(NamedTuple):
    """The outputs of one moment, between two answers of the API."""
    at: float
    before: dict
    check: dict | None
    top: str
    after: dict
    status: dict | None = None  # of `etcd-monitor status`
    until: float = 0


class Look(NamedTuple):
    """The views of the score, when they were asked about one fault."""
    at: float
    fault: float       # when it began
    is_later: bool     # False: during the fault
    status: dict
    status_text: str
    explain: dict
    explain_text: str
    alerts: list
    incidents: list


class Typed(NamedTuple):
    at: float
    host: str
    command: str
    changes: bool      # False: a diagnosis, whose exit code is a result
    code: int | None   # None: it did not end, or there is no such host
    output: str


class Followed(NamedTuple):
    """The operator followed a next step or a plan that has to end the problem."""
    at: float
    text: str
    helped: bool


@dataclass
class Record:
    members: list = field(default_factory=list)
    began: float = 0
    ended: float = 0
    notes: list = field(default_factory=list)         # (time, text)
    faults: list = field(default_factory=list)
    requests: list = field(default_factory=list)
    processes: list = field(default_factory=list)
    statuses: list = field(default_factory=list)
    messages: list = field(default_factory=list)
    comparisons: list = field(default_factory=list)
    looks: list = field(default_factory=list)
    typed: list = field(default_factory=list)
    followed: list = field(default_factory=list)
    restarts: list = field(default_factory=list)      # times at which the monitor was restarted
    rollbacks: list = field(default_factory=list)     # (from, until): writes that a restore announced it would lose
    restores: list = field(default_factory=list)      # (from, until): a script of the product ran, which stops the cluster on purpose
    late_heartbeats: dict = field(default_factory=dict)  # by member: the times at which it logged one
    backups_made: list = field(default_factory=list)
    silences_made: list = field(default_factory=list)
    # The state at the end.
    keys: list = field(default_factory=list)
    voters: int = 0
    backups: list = field(default_factory=list)
    silences: list = field(default_factory=list)
    open_alerts: list = field(default_factory=list)
    incidents: list = field(default_factory=list)
    report: list = field(default_factory=list)
    error: str | None = None                          # why the harness could not finish
    late_seconds: int | None = None                   # see overload.py; the runner adds it afterwards

    def save(self, path):
        draft = path.with_suffix(".new")
        draft.write_text(json.dumps(asdict(self)))
        draft.replace(path)

    @classmethod
    def load(cls, path):
        fields = json.loads(path.read_text())
        rows = {"faults": Fault, "requests": Request, "processes": Processes, "statuses": Seen, "messages": Seen,
                "comparisons": Comparison, "looks": Look, "typed": Typed, "followed": Followed}
        return cls(**fields | {name: [row(*values) for values in fields[name]] for name, row in rows.items()})


def seconds_of(text):
    return datetime.fromisoformat(text).timestamp()


def firing(message):
    return [alert for alert in message["alerts"] if alert["status"] == "firing"]


def bad_news(message):
    """What a notification says about problems that exist."""
    title = [message["title"]] if message["status"] == "firing" else []
    return " ".join(title + [f"{alert['summary']} {alert['detail']}" for alert in firing(message)])


def headline(status):
    return f"{status['headline']['text']} {status['headline']['impact']}"
