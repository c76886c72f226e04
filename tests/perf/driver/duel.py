"""Clients that take turns on one server."""

import json
from typing import Callable, Dict, List, Optional, Tuple

from harness import run, tool
from harness.processes import Ran

from .measuring import Spread, ratios
from .sims import h2load

Client = Callable[[], Tuple[Ran, float]]
"""Makes all its calls, and says how many it made a second."""


class Duel:
    """CPU of whole processes, and the rate as they saw it themselves.

    `starts` are the same clients with few calls: what they cost, mostly TLS handshakes, is subtracted.
    """

    def __init__(self, calls: int, server_cpu: Callable[[], float], clients: Dict[str, Client], starts: Optional[Dict[str, Client]] = None):
        self.calls, self.server_cpu, self.clients, self.starts = calls, server_cpu, clients, starts
        self.cpu: Dict[str, List[float]] = {name: [] for name in clients}
        self.rate: Dict[str, List[float]] = {name: [] for name in clients}
        self.server: Dict[str, List[float]] = {name: [] for name in clients}

    def round(self, number: int) -> None:
        # Who begins changes from round to round.
        for name in (list(self.clients) if number % 2 else reversed(list(self.clients))):
            start = self.starts[name]()[0].cpu if self.starts else 0
            before = self.server_cpu()
            done, rate = self.clients[name]()
            self.cpu[name].append((done.cpu - start) / self.calls * 1e6)
            self.rate[name].append(rate)
            self.server[name].append((self.server_cpu() - before) / self.calls * 1e6)

    def cpu_ratio(self, ours: str) -> Spread:
        return ratios(self.cpu[ours], self.cpu["h2load"])

    def rate_ratio(self, ours: str) -> Spread:
        return ratios(self.rate[ours], self.rate["h2load"])

    def table_rows(self, *label: str) -> List[List[str]]:
        return [[*label, who, Spread(self.cpu[who]).text(3), Spread(self.rate[who]).text(3), Spread(self.server[who]).text(3)]
                for who in self.clients]


def own(program: str, *arguments: str) -> Client:
    """One of our programs that prints a line of JSON."""
    def client() -> Tuple[Ran, float]:
        done = run([tool(program), *arguments])
        if done.code != 0:
            raise OSError(f"{program}: {done.out}{done.err}")
        return done, json.loads(done.out)["calls_per_second"]
    return client


def by_h2load(url: str, method: str, body: str, calls: int, connections: int, streams: int, *more: str) -> Client:
    def client() -> Tuple[Ran, float]:
        done = h2load(url, method, body, calls, connections, streams, *more)
        if f"{calls} succeeded" not in done.out:
            raise OSError(f"h2load: {done.out}{done.err}")
        rate = next(line for line in done.out.splitlines() if line.startswith("finished in"))
        return done, float(rate.split(", ")[1].split()[0])
    return client
