"""The twenty metrics of the specification, and the comparison of a value with its truth."""

from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import IntEnum

Metric = IntEnum("Metric", """INSTANCE_HEALTH LEADER_STABILITY QUORUM PARTITION CPU MEMORY DESCRIPTORS STORAGE NETWORK REQUEST_RATE LATENCY ERROR_RATE
                              PROPOSAL_COMMIT WAL_FSYNC BACKEND_COMMIT DATABASE PROPOSALS WATCHERS CLIENTS LEADER_CHANGES""")


@dataclass(frozen=True)
class Tolerance:
    text: str
    allows: Callable  # (shown, truths)


def within(percent, absolute=0):
    def allows(shown, truths):
        if shown is None:
            return False
        nearest = min(max(shown, min(truths)), max(truths))
        return abs(shown - nearest) <= max(nearest * percent / 100, absolute)
    return Tolerance(" or ".join(text for value, text in ((percent, f"{percent} %"), (absolute, f"{absolute:g}")) if value), allows)


def one_bucket(bounds):
    def allows(shown, truths):
        return shown is not None and bisect_left(bounds, min(truths)) - 1 <= bisect_left(bounds, shown) <= bisect_left(bounds, max(truths)) + 1
    return Tolerance("one bucket", allows)


EXACT = Tolerance("exact", lambda shown, truths: shown in truths)
# In milliseconds.
ETCD_BUCKET = one_bucket([2 ** n for n in range(14)])
GRPC_BUCKET = one_bucket([5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000])


def text_of(value):
    if not isinstance(value, float):
        return str(value)
    return f"{value:.0f}" if value >= 100 else f"{value:.3g}"


@dataclass
class Row:
    metric: Metric
    name: str
    shown: object
    truths: Sequence  # one for each moment at which the monitor may have scraped
    tolerance: Tolerance = EXACT

    @property
    def passes(self):
        return self.tolerance.allows(self.shown, self.truths)

    def line(self, phase):
        truth = " to ".join(dict.fromkeys(map(text_of, (min(self.truths), max(self.truths)))))
        return f"| {self.metric.value} | {phase} | {self.name} | {truth} | {text_of(self.shown)} | {self.tolerance.text} | {'ok' if self.passes else 'FAILED'} |"
