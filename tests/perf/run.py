#!/usr/bin/env python3
"""run.py [--quick] [NUMBER ...]: measures, prints each number against its goal, and writes build/perf/NUMBER.md.

It also updates the figures and methods that docs/development/performance.md already has, and the sizing table of docs/reference/installation.md.
Without a NUMBER all are taken, in about three hours. The programs must be built: scripts/test/perf.sh does that first.
"""

import argparse
import sys
import time

from driver import (alerting, bench, beside_prometheus, burst, calls, change_log, check_perf, control, cost_to_etcd, ctl, dashboards, detection, emergency, extraction, files, fleet, growth, history, honesty, key_counts,
                    largest, looking, overload, parse, past, previous, read_pace, report, revisions, rules, sampling, scraping, sizing, static, status_api, worst_hour)
from harness import Missing

NUMBERS = {
    "detection": (detection.measure, "how soon deaths, hangs and elections are seen; start-up"),
    "alerting": (alerting.measure, "from a member's death to the request at a webhook"),
    "control": (control.measure, "alerts while nothing is wrong, under load; CONTROL_MINUTES=60 for an hour"),
    "rules": (rules.measure, "CPU of rules: the engines, and all of it against Prometheus with rules"),
    "sizing": (sizing.measure, "memory, CPU and disk for 3 to 5,000 members"),
    "prometheus": (beside_prometheus.measure, "CPU and memory for 3 and 1,000 members, beside Prometheus; CPU for 5,000"),
    "fleet": (fleet.measure, "CPU and memory of watching a thousand simulated members; the API meanwhile"),
    "previous": (previous.measure, "the same beside the release in ETCDMON_RELEASED_PROGRAM"),
    "idle": (previous.measure_idle, "CPU for one idle cluster, beside that release and Prometheus"),
    "static": (static.measure, "CPU of the static program, against the package's: the benchmark, and a thousand members"),
    "largest": (largest.measure, "health, detection and CPU with ten thousand"),
    "overload": (overload.measure, "what a monitor says whose CPU limit is too small"),
    "largest_memory": (largest.measure_memory, "their memory after an hour"),
    "largest_page": (largest.measure_page, "the memory for reading their /metrics"),
    "dashboards": (dashboards.measure, "`/health` and the event loop with 200 clusters, 5 000 alerts and 500 open dashboards"),
    "burst": (burst.measure, "how long 5 000 alerts that begin at once hold the event loop"),
    "growth": (growth.measure, "what 10 and 100 times as many clusters, alerts and dashboards cost"),
    "scraping": (scraping.measure, "CPU of a scrape, against Prometheus"),
    "cost_to_etcd": (cost_to_etcd.measure, "what all requests add to an idle etcd, beside Prometheus"),
    "sampling": (sampling.measure, "what sampling the writes costs the member that is read"),
    "history": (history.measure, "what a thousand members cost in SQLite, PostgreSQL and TimescaleDB; questions"),
    "parse": (parse.measure, "reading a page, hot"),
    "calls": (calls.measure, "unary gRPC calls, against h2load"),
    "ctl": (ctl.measure, "`ctl` against etcdctl: one key, a million keys, a snapshot"),
    "emergency": (emergency.measure, "`undelete`, `du`, `diff`, `member list`, `check`, `backup fetch`, and `snapshot status` and `restore`, against what they should cost"),
    "looking": (looking.measure, "how long a client's writes wait during each command that only reads"),
    "revisions": (revisions.measure, "`ctl deletions` and `history` in 300,000 revisions, against `etcdctl watch --rev`"),
    "read_pace": (read_pace.measure, "the p99 of a loaded cluster while `ctl du` reads at its own pace, against a fixed rate"),
    "files": (files.measure, "`ctl get --file` and `du --file` on 2 GB and a tenth of it, against etcdutl"),
    "change_log": (change_log.measure, "what the capture of changes costs a follower at 1,000 writes a second, and the monitor's host"),
    "worst_hour": (worst_hour.measure, "what the change log costs etcd after a deletion of a million keys, and with a backlog of 600 MB"),
    "extraction": (extraction.measure, "`backup extract` of 1 GB and a million changes, against etcdutl"),
    "past": (past.measure, "`ctl history` and `deletions` in a week of the change log, against gzip; CHANGE_LOG_DAYS=1 for a day"),
    "key_counts": (key_counts.measure, "what ten times the keys cost `ctl du`, prefix sizes and the count of keys"),
    "status_api": (status_api.measure, "CPU of a status request, against nginx"),
    "bench": (bench.measure, "the benchmark's load generator, against h2load"),
    "bench_tls": (bench.measure_tls, "the same over TLS"),
    "check_perf": (check_perf.measure, "the load of `check perf`, against etcdctl"),
    "honesty": (honesty.measure, "whether the benchmark shows a known delay and a known stop; its memory"),
}


def main() -> int:
    listing = "\n".join(f"  {name:14} {about}" for name, (_, about) in NUMBERS.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog="numbers:\n" + listing,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("numbers", nargs="*", metavar="NUMBER", help="which to take; all when none is named")
    parser.add_argument("--quick", action="store_true", help="few and short rounds, to check that a measurement works; the manual is not changed")
    arguments = parser.parse_args()
    unknown = [name for name in arguments.numbers if name not in NUMBERS]
    if unknown:
        parser.error(f"no such number: {', '.join(unknown)}")

    failed = []
    for name in arguments.numbers or NUMBERS:
        print(f"{name}: {NUMBERS[name][1]}", flush=True)
        began = time.monotonic()
        try:
            section = NUMBERS[name][0](arguments.quick)
        except (Missing, OSError, TimeoutError) as error:
            print(f"  could not be taken: {error}", flush=True)
            failed.append(name)
            continue
        section.seconds = time.monotonic() - began
        report.save(section)
        if not section.valid:
            failed.append(name)
    if failed:
        print(f"not taken: {', '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
