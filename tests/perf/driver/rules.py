"""What rules cost: our engines by themselves, and the whole monitor beside a Prometheus that has rules, too."""

import json
import re
import time
from pathlib import Path

from harness import Program, run, tool

from .measuring import Spread, ratios, scratch
from .monitor import Monitor, config_file
from .report import Section
from .scraping import INTERVAL, Prometheus, as_fraction, await_members
from .sims import Sims

CLUSTERS, MEMBERS = 20, 5


def p99(family: str, by: str = "instance") -> str:
    return f"histogram_quantile(0.99, sum by ({by}, le) (rate({family}_bucket[5m])))"


# What etcd's mixin looks at, and five more of the kind.
RULES = {
    "MembersDown": 'sum by (job) (up == bool 0) > 0 or sum by (job, To) (rate(etcd_network_peer_sent_failures_total[2m])) > 0.01',
    "InsufficientMembers": "sum by (job) (up) < (count by (job) (up) + 1) / 2",
    "NoLeader": "etcd_server_has_leader == 0",
    "LeaderChanges": "increase((max without (instance) (etcd_server_leader_changes_seen_total))[15m:1m]) >= 4",
    "FailedRequests": '100 * sum by (grpc_method, instance) (rate(grpc_server_handled_total{grpc_code=~"Unknown|Internal|Unavailable|'
                      'FailedPrecondition|ResourceExhausted|DataLoss|DeadlineExceeded"}[5m])) / '
                      "sum by (grpc_method, instance) (rate(grpc_server_handled_total[5m])) > 1",
    "FailedRequestsMany": '100 * sum by (grpc_method, instance) (rate(grpc_server_handled_total{grpc_code=~"Unknown|Internal|Unavailable|'
                          'FailedPrecondition|ResourceExhausted|DataLoss|DeadlineExceeded"}[5m])) / '
                          "sum by (grpc_method, instance) (rate(grpc_server_handled_total[5m])) > 5",
    "RequestsSlow": p99("etcd_server_apply_duration_seconds") + " > 0.15",
    "PeersSlow": p99("etcd_network_peer_round_trip_time_seconds", "instance, To") + " > 0.15",
    "FailedProposals": "rate(etcd_server_proposals_failed_total[15m]) > 5",
    "FsyncSlow": p99("etcd_disk_wal_fsync_duration_seconds") + " > 0.5",
    "FsyncVerySlow": p99("etcd_disk_wal_fsync_duration_seconds") + " > 1",
    "CommitSlow": p99("etcd_disk_backend_commit_duration_seconds") + " > 0.25",
    "QuotaLow": "100 * etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 95",
    "Growth": "predict_linear(etcd_mvcc_db_total_size_in_bytes[4h], 14400) > etcd_server_quota_backend_bytes",
    "Fragmented": "etcd_mvcc_db_total_size_in_use_in_bytes / etcd_mvcc_db_total_size_in_bytes < 0.5",
    "ProposalsPending": "etcd_server_proposals_pending > 5",
    "HeartbeatFailures": "rate(etcd_server_heartbeat_send_failures_total[5m]) > 0.1",
    "SlowWatchers": "etcd_debugging_mvcc_slow_watcher_total > 0",
    "DescriptorsHigh": "process_open_fds / process_max_fds > 0.8",
    "ApplyLag": "etcd_server_proposals_committed_total - etcd_server_proposals_applied_total > 1000",
}


class WithRules(Prometheus):
    """Every rule is looked at as often as targets are scraped, as we do it."""

    def __init__(self, folder: Path, sims: Sims):
        file = Path(folder) / "rules.json.yml"
        rules = [{"alert": name, "expr": expression, "for": "10m"} for name, expression in RULES.items()]
        file.write_text(json.dumps({"groups": [{"name": "etcd", "interval": f"{INTERVAL}s", "rules": rules}]}))
        super().__init__(folder, sims.targets(), INTERVAL, rule_file=str(file))


def watching(folder: Path, sims: Sims, interval: str) -> Monitor:
    """With all that it does by itself: every built-in rule, and pulses switched off as Prometheus has none."""
    config = config_file(Path(folder) / "rules-monitor.yaml", sims.configured(), pulse_interval="0s",
                         health_check_interval="1h", metrics_interval=interval, hash_check_interval="0s")
    return Monitor([f"--config={config}"], folder, read_stdout=False, name="rules")


def cpu_of(program: Program, sims: Sims, seconds: float) -> float:
    """CPU seconds a page."""
    pages, before = sims.counters()["pages"], program.cpu()
    time.sleep(seconds)
    return (program.cpu() - before) / max(1, sims.counters()["pages"] - pages)


def measure(quick: bool) -> Section:
    section = Section(
        "rules", "What rules cost",
        "*Engines:* `alert_perf`, 200 clusters of five with 200 rules each (the built-in ones, and users' own in PromQL: three of "
        "four hold a value against a limit, the others a rate) and 50 alerts that fire and whose values change with each page; CPU of "
        f"all steps of ten seconds: a pulse a second, and once every member's page. *Beside Prometheus:* {CLUSTERS * MEMBERS} simulated "
        f"members scraped every {INTERVAL} s by the monitor with its {61} built-in rules, and by Prometheus 2.42 with {len(RULES)} of "
        "what etcd's mixin has, looked at as often; CPU of the whole process for a page.", quick=quick)
    engines = []
    for _ in range(1 if quick else 5):
        out = run([tool("alert_perf")]).out
        engines.append((float(re.search(r"([\d.]+) ms", out)[1]), float(re.search(r"(\d+) us", out)[1])))
    sums, longest = Spread([e[0] for e in engines]), Spread([e[1] for e in engines])
    section.row("10 000 alerts, 200 rules, 1 000 members: CPU of an interval's steps", "≤ 50 ms", sums.text(3, "ms"), sums.median <= 50)
    section.row("the longest of these steps", "≤ 2 ms", longest.text(3, "µs"), longest.median <= 2000)

    rounds, seconds = (1, 6) if quick else (3, 10)
    ours, theirs = [], []
    with scratch() as top, Sims(Path(top), CLUSTERS, MEMBERS) as sims:
        for _ in range(rounds):
            with watching(top, sims, f"{INTERVAL}s") as monitor:
                await_members(monitor, sims.clusters, sims.members)
                time.sleep(2 * INTERVAL)
                ours.append(cpu_of(monitor, sims, seconds) * 1e6)
            with WithRules(top, sims) as prometheus:
                prometheus.await_scrapes()
                time.sleep(4 * INTERVAL)
                theirs.append(cpu_of(prometheus, sims, seconds) * 1e6)
    ratio = ratios(ours, theirs)
    section.row("CPU of a member's scrape and its rules ÷ Prometheus", "≤ 1/40", as_fraction(ratio), ratio.median <= 1 / 40)
    section.table("CPU of a scrape with rules", ["", "µs"], [["etcd-monitor", Spread(ours).text(3)], ["Prometheus", Spread(theirs).text(3)]])
    section.notes = ["Prometheus' windows of five minutes to four hours are not full in these short runs: its rules cost more later."]
    return section
