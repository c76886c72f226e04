"""How costs grow with the number of clusters, of alerts in one cluster, and of open dashboards."""

import http.client
import json
import math
import socket
import time
import zlib
from pathlib import Path
from typing import Callable, Dict, List, Tuple

from harness import wait_for

from .dashboards import MEMBERS, STREAM, Dashboards, request
from .measuring import round_to, scratch
from .monitor import AlertingMonitor
from .report import Section
from .sims import Sims

STEPS = (1, 10, 100)
REPEATS = 4
# Seconds until the monitor has looked for the causes of new incidents.
ANALYZED = 8
Costs = Dict[str, float]


def read_state(monitor: AlertingMonitor) -> None:
    """What a dashboard reads first."""
    monitor.api.get("/api/v1/clusters")
    with socket.create_connection(("127.0.0.1", monitor.port), timeout=30) as client:
        client.sendall(request(STREAM))
        received, inflater, text = b"", zlib.decompressobj(31), b""
        while b"\r\n\r\n" not in received:
            received += client.recv(1 << 16)
        received = received.partition(b"\r\n\r\n")[2]
        while True:
            text = text[-20:] + inflater.decompress(received)
            if b"event: ready" in text:
                return
            received = client.recv(1 << 20)


def silence(monitor: AlertingMonitor) -> None:
    """Mutes the alerts of one rule, and ends that."""
    connection = http.client.HTTPConnection("127.0.0.1", monitor.port, timeout=30)
    body = json.dumps({"matchers": ["alertname=Own1"], "for": "1h", "created_by": "perf"})
    connection.request("POST", "/api/v1/silences", body, {"Content-Type": "application/json"})
    answer = connection.getresponse()
    made = json.loads(answer.read())
    if answer.status >= 300:
        raise OSError(made)
    connection.request("DELETE", f"/api/v1/silences/{made['id']}")
    connection.getresponse().read()
    connection.close()


def page(path: str) -> Callable[[AlertingMonitor], None]:
    def read(monitor: AlertingMonitor) -> None:
        status, body = monitor.api.get(path)
        if status != 200:
            raise OSError(body.decode())
    return read


OPERATIONS: List[Tuple[str, Callable[[AlertingMonitor], None]]] = [
    ("first data of a dashboard", read_state),
    ("`/health`", page("/health")),
    ("`/metrics`", page("/metrics")),
    ("list of all alerts", page("/api/v1/alerts")),
    ("list of incidents", page("/api/v1/incidents")),
    ("event log, 100 events", page("/api/v1/events?limit=100")),
    ("a silence begins and ends", silence),
]


def background(monitor: AlertingMonitor, seconds: float) -> float:
    """CPU of monitoring, a second."""
    before, began = monitor.cpu(), time.monotonic()
    time.sleep(seconds)
    return (monitor.cpu() - before) / (time.monotonic() - began)


def fastest(run: Callable[[AlertingMonitor], None], monitor: AlertingMonitor) -> float:
    """Milliseconds. Each cluster has a new view every second, so that nothing is read twice."""
    times = []
    for _ in range(REPEATS):
        time.sleep(1.1)
        began = time.monotonic()
        run(monitor)
        times.append(time.monotonic() - began)
    return min(times) * 1000


def costs_of(folder: Path, clusters: List[Dict], rules: int, seconds: float) -> Costs:
    name = f"growth-{len(clusters)}-{rules}"
    found: Costs = {}
    with AlertingMonitor(folder, clusters, MEMBERS, rules, name) as monitor:
        monitor.await_alerts()
        time.sleep(ANALYZED)
        found["CPU of monitoring, ms a second"] = background(monitor, 5 * seconds) * 1000
        for what, run in OPERATIONS:
            found[f"{what}, ms"] = fastest(run, monitor)
        found["memory, MB"] = monitor.memory()["VmRSS"]
    with AlertingMonitor(folder, clusters, MEMBERS, rules, name) as monitor:
        monitor.await_alerts()
        found["CPU of a start while the alerts fire, ms"] = monitor.cpu() * 1000
    return found


# Seconds a second: less cannot be distinguished from the CPU of monitoring.
LEAST_CPU = 0.005


def costs_of_dashboards(monitor: AlertingMonitor, count: int, seconds: float) -> Costs:
    always, before = background(monitor, 5 * seconds), monitor.memory()["VmRSS"]
    with Dashboards(monitor.port, count) as dashboards:
        began = monitor.cpu(), time.monotonic()
        wait_for(dashboards.are_open, 30, "all dashboards")
        time.sleep(seconds)
        opening = monitor.cpu() - began[0] - always * (time.monotonic() - began[1])
        return {"CPU while they open, ms": max(LEAST_CPU, opening) * 1000,
                "CPU of open ones, ms a second": max(LEAST_CPU, background(monitor, 5 * seconds) - always) * 1000,
                "memory, MB": max(0.1, monitor.memory()["VmRSS"] - before)}


def exponent(costs: List[Costs], what: str) -> float:
    """Of the last step: at the beginning, fixed costs hide the growth."""
    return math.log10(costs[-1][what] / costs[-2][what])


def measure(quick: bool) -> Section:
    section = Section(
        "growth", "Growth with clusters, alerts and dashboards",
        "Times are those of the fastest of several requests, one after the other. "
        f"Clusters have {MEMBERS} simulated members and 25 firing alerts each. The alerts of one cluster come from 10, 100 and 1 000 own "
        "rules. Dashboards are open on 20 clusters with 500 alerts; CPU below 5 ms cannot be distinguished from that of monitoring, and counts as 5. "
        "The exponent is that of the last step: 1 means that ten times as many cost ten times as much.", quick=quick)
    seconds = 0.5 if quick else 2
    tables: List[Tuple[str, List[str], List[Costs]]] = []
    with scratch() as top, Sims(Path(top), 2 * STEPS[-1], MEMBERS) as sims:
        folder, all_clusters = Path(top), sims.configured()
        tables.append(("Clusters", [f"{2 * step}" for step in STEPS],
                       [costs_of(folder, all_clusters[:2 * step], 5, seconds) for step in STEPS]))
        tables.append(("Alerts of one cluster", [f"{50 * step}" for step in STEPS],
                       [costs_of(folder, all_clusters[:1], 10 * step, seconds) for step in STEPS]))
        with AlertingMonitor(folder, all_clusters[:20], MEMBERS, 5) as monitor:
            monitor.await_alerts()
            time.sleep(seconds)
            tables.append(("Dashboards", [f"{5 * step}" for step in STEPS],
                           [costs_of_dashboards(monitor, 5 * step, seconds) for step in STEPS]))
    for title, head, costs in tables:
        exponents = {what: exponent(costs, what) for what in costs[0]}
        worst = max(exponents, key=lambda what: exponents[what])
        section.row(f"growth with {title.lower()}: largest exponent", "≤ 1.1", f"{exponents[worst]:.2f} ({worst})", exponents[worst] <= 1.1)
        section.table(title, ["", *head, "exponent"], [
            [what, *(round_to(cost[what], 2) for cost in costs), f"{exponents[what]:.2f}"] for what in costs[0]])
    return section
