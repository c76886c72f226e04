"""From the death of a member to the request at a webhook; and the same by Prometheus and Alertmanager."""

import json
import time
from pathlib import Path
from typing import Dict, List, Optional

from harness import Program, Receiver, etcds, free_port, tool
from harness.samples import quantile

from .measuring import Spread, round_to, scratch
from .monitor import Monitor
from .report import Section
from .scraping import Prometheus

GOAL = 0.2
WAIT = 2  # seconds, of the rules that have a `for`
# A built-in rule and two of a user's own; after how long each may fire.
RULES = {"QuorumAtRisk": 0, "OwnAtOnce": 0, "OwnLater": WAIT}
SHOWN = {"QuorumAtRisk": "built-in rule, `for: 0s`", "OwnAtOnce": "own rule `etcdmon_member_up == 0`, `for: 0s`",
         "OwnLater": f"own rule `up == 0`, beyond its `for: {WAIT}s`"}


def first_arrival(receiver: Receiver, rule: str, status: str, since: float, timeout: float) -> Optional[float]:
    """Of a message from the monitor or from Alertmanager."""
    deadline, seen = since + timeout, 0
    while True:
        for request in receiver.requests[seen:]:
            seen += 1
            if request.at >= since and any((alert.get("rule") or alert["labels"]["alertname"], alert["status"]) == (rule, status)
                                           for alert in request.body["alerts"]):
                return request.at
        if time.monotonic() > deadline:
            return None
        time.sleep(0.002)


def configuration(path: Path, cluster: etcds.Cluster, receiver: Receiver) -> str:
    """JSON is YAML. Each alert has its own message, as the fastest setting of the rivals has it."""
    path.write_text(json.dumps({
        "clusters": [{"name": "prod", "endpoints": cluster.urls.split(",")}],
        "storage": {"directory": str(path.parent / "state")},
        "alerts": {
            "rules": [{"name": "QuorumAtRisk", "for": "0s", "keep_firing_for": "0s"},
                      {"alert": "OwnAtOnce", "expr": "etcdmon_member_up == 0"},
                      {"alert": "OwnLater", "expr": "up == 0", "for": f"{WAIT}s"}],
            "routing": {"group_by": ["..."], "group_wait": "0s", "group_interval": "1s", "dedup_window": "0s"},
            "webhook": {"enabled": True, "url": receiver.url},
        },
    }))
    return str(path)


class Alertmanager(Program):
    """At its fastest: no wait, a group an alert."""

    def __init__(self, folder: Path, receiver: Receiver):
        self.port = free_port()
        config = Path(folder) / "alertmanager.yml"
        config.write_text(json.dumps({
            "route": {"receiver": "hook", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"},
            "receivers": [{"name": "hook", "webhook_configs": [{"url": receiver.url}]}]}))
        super().__init__([tool("prometheus-alertmanager"), f"--config.file={config}", f"--storage.path={folder}/alertmanager",
                          f"--web.listen-address=127.0.0.1:{self.port}", "--cluster.listen-address="], Path(folder) / "alertmanager.log")


def rivals(folder: Path, cluster: etcds.Cluster, receiver: Receiver):
    """Prometheus scrapes and evaluates every second, which is the most that its users try."""
    rules = Path(folder) / "rival.rules.yml"
    rules.write_text(json.dumps({"groups": [{"name": "etcd", "rules": [{"alert": "Rival", "expr": "up == 0"}]}]}))
    alertmanager = Alertmanager(folder, receiver)
    targets = [url.split("//")[-1] for url in cluster.urls.split(",")]
    prometheus = Prometheus(folder, targets, 1, rule_file=str(rules), alertmanager=f"127.0.0.1:{alertmanager.port}")
    return alertmanager, prometheus


def trial(cluster: etcds.Cluster, monitor: Monitor, receivers: Dict[str, Receiver], name: str) -> Dict[str, Optional[float]]:
    """Seconds after the kill, or after the `for` that began with it."""
    began = cluster.kill(name)
    notified = {rule: first_arrival(receivers["ours"], rule, "firing", began, 15) for rule in RULES}
    notified["Rival"] = first_arrival(receivers["theirs"], "Rival", "firing", began, 15)
    cluster.start(name)
    cluster.await_healthy(name)
    monitor.await_whole(3)
    for rule in RULES:
        first_arrival(receivers["ours"], rule, "resolved", began, 15)
    first_arrival(receivers["theirs"], "Rival", "resolved", began, 15)
    # Long enough for a pulse and the reconnections to be over.
    time.sleep(1.2)
    return {rule: at and at - began - RULES.get(rule, 0) for rule, at in notified.items()}


def measure(quick: bool) -> Section:
    section = Section(
        "alerting", "Time from a failure to its notification",
        "A real three-member cluster of each etcd version under the release binary with its default intervals, rules of which one has a "
        "`for`, and a webhook; `state.db` on the disk of the machine. Beside it Prometheus 2.42, which scrapes and evaluates every "
        "second, and Alertmanager without any wait. A trial reads the clock, kills a member with SIGKILL, and reads it again when the "
        "body of the alert's request has been received.",
        quick=quick)
    found: Dict[str, List[float]] = {rule: [] for rule in (*RULES, "Rival")}
    missed = dict.fromkeys(found, 0)
    rows = []
    with scratch() as top, Receiver(keep_alive=True) as ours, Receiver(keep_alive=True) as theirs:
        for version in etcds.versions():
            folder = Path(top) / version.minor
            folder.mkdir()
            with etcds.Cluster(version, folder) as cluster:
                arguments = ["--config=" + configuration(folder / "config.yaml", cluster, ours)]
                alertmanager, prometheus = rivals(folder, cluster, theirs)
                with alertmanager, prometheus, Monitor(arguments, folder) as monitor:
                    monitor.await_whole(3)
                    prometheus.await_scrapes()
                    time.sleep(3)
                    times = [trial(cluster, monitor, {"ours": ours, "theirs": theirs}, cluster.names[i % 3])
                             for i in range(2 if quick else 20)]
            for rule, seen in found.items():
                arrived = [1000 * t[rule] for t in times if t[rule] is not None]
                missed[rule] += len(times) - len(arrived)
                seen += arrived
            rows.append([f"etcd {version.minor}", str(len(times))] +
                        [Spread(s).text(3) if (s := [1000 * t[rule] for t in times if t[rule] is not None]) else "–" for rule in found])
    for rule, shown in SHOWN.items():
        seen = found[rule]
        measured = (f"p50 {round_to(quantile(seen, 0.5), 3)} ms, p99 {round_to(quantile(seen, 0.99), 3)} ms of {len(seen)}"
                    if seen else "not notified") + (f", {missed[rule]} not notified" if missed[rule] else "")
        section.row(f"member killed → request at a webhook: {shown}", "≤ 0.2 s p99", measured,
                    bool(seen) and not missed[rule] and quantile(seen, 0.99) <= GOAL * 1000)
    section.table("Milliseconds, median [lowest–highest]", ["", "trials", *SHOWN.values(), "Prometheus and Alertmanager"], rows)
    return section
