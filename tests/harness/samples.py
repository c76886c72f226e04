"""Statistics of measured values."""

from typing import Sequence


def quantile(values: Sequence[float], q: float) -> float:
    """The nearest rank: a value that was measured."""
    ordered = sorted(values)
    return ordered[max(0, -(-int(q * 1000) * len(ordered) // 1000) - 1)]
