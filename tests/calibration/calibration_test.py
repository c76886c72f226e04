#!/usr/bin/python3
"""Compares the specification's twenty metrics with independent measurements on a real cluster, and prints the table. Needs root."""

import argparse
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from bisect import bisect_left
from datetime import datetime
from pathlib import Path

from table import ETCD_BUCKET, GRPC_BUCKET, Metric, Row, within
from truth import DEADLINE, Client, Kernel, Traffic, repeating, sockets

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, certificates, etcds, free_port, wait_for  # noqa: E402
from harness.samples import quantile  # noqa: E402

IN_NAMESPACE = "ETCDMON_CALIBRATION_FOLDER"
PATIENCE = 90
SYNC_DELAY_MS = 70
RATE = within(10)
# The monitor's regular write probes are proposals too: at most one in three seconds.
PROPOSAL_RATE = within(10, 0.6)
# The percentiles of a few dozen probes lie between these quantiles of all requests.
PROBE_RANKS = {50: (0.2, 0.8), 95: (0.5, 1), 99: (0.5, 1)}
PROBE_WINDOW = 60
PAUSE = 0.31
STALL = 5
KINDS = (("read", "Range"), ("write", "Put"))


def with_probes(writes):
    """The rate of proposals, with the additional write probes that docs/reference/permissions.md states for three members."""
    return writes + (min(writes / 2, 6) if writes >= 4 else 0)


class Calibration:
    """A phase creates a situation, waits for the metrics' window to pass, and compares."""

    def __init__(self, cluster, client, kernel, api, nightly):
        self.cluster, self.client, self.kernel, self.api, self.nightly = cluster, client, kernel, api, nightly
        self.interval = 10 if nightly else 2
        self.age = self.interval + 1  # of the last scrape, at most
        self.peer_ports = [each.argv[each.argv.index("--listen-peer-urls") + 1].rsplit(":", 1)[1] for each in cluster.programs.values()]
        self.rows = []
        self.repeated = set()  # phases
        self.now, self.current, self.status = 0, {}, {}
        self.started, self.earlier_elections = 0, 0

    def compare(self, phase, intervals, *sources):
        """On a busy machine a scrape can be late or time out, so the next ones count too. The gate counts that as a retry."""
        time.sleep(intervals * self.interval + self.age if intervals else 0)
        rows = {}
        for attempt in range(2 if self.nightly else 6):
            if attempt:
                self.repeated.add(phase)
                for row in (row for group in rows.values() for row in group if not row.passes):
                    print("repeated:", row.line(phase), file=sys.stderr, flush=True)
                time.sleep(self.interval)
            self.current = self.api.json("/api/v1/metrics/current")
            self.now = time.time()
            self.status = self.api.json("/api/v1/cluster/status")
            for source in sources:
                if source not in rows or not all(row.passes for row in rows[source]):
                    rows[source] = list(source())
            if all(row.passes for group in rows.values() for row in group):
                break
        for row in (row for group in rows.values() for row in group):
            self.rows.append(row)
            print(row.line(phase), flush=True)

    def windows(self, intervals=3):
        ends = [self.now - self.age * step / 20 for step in range(21)]
        return [(end - intervals * self.interval, end) for end in ends]

    def rates(self, weight, moment="sent"):
        return [sum(weight(r) for r in self.client.log if start < getattr(r, moment) <= end) / (end - start) for start, end in self.windows()]

    def total(self, metric, name, *expected):
        return Row(metric, name, self.current["totals"].get(name), *expected)

    def of_member(self, member, name):
        return next(each["metrics"][name] for each in self.current["members"] if each["name"] == member)

    def history(self, name, since):
        """The cluster's points, as (time, value)."""
        page = self.api.json(f"/api/v1/metrics/history?metric={name}&from={round(time.time() - since)}s&step={self.interval}s")
        return [(datetime.fromisoformat(at).timestamp(), value)
                for series in page["series"] if series["member"] not in self.cluster.names for at, value, *_ in series["points"]]

    def elected(self):
        """The winner of each election, from etcd's logs."""
        return [name for _, name in sorted((int(term), name) for name in self.cluster.names
                                           for term in re.findall(r"became leader at term (\d+)", self.cluster.log(name).read_text()))]

    # --- rows ---

    def health(self):
        alive = sum(program.alive() for program in self.cluster.programs.values())
        yield self.total(Metric.INSTANCE_HEALTH, "up", [alive])
        yield Row(Metric.LEADER_STABILITY, "leader", self.status["leader"], [self.elected()[-1] if alive > 1 else None])
        yield Row(Metric.QUORUM, "has_quorum", self.status["has_quorum"], [alive > 1])
        yield Row(Metric.PARTITION, "network_partition", self.status["network_partition"], [False])
        yield Row(Metric.LEADER_CHANGES, "leader_changes", self.status["leader_changes"], [len(self.elected()) - self.earlier_elections])

    def requests(self):
        yield Row(Metric.REQUEST_RATE, "request_rate", self.current["request_rate"], self.rates(lambda r: 1), RATE)
        failed, ended = self.rates(lambda r: not r.ok, "ended"), self.rates(lambda r: 1, "ended")
        ratios = [part / whole if whole else 0 for part, whole in zip(failed, ended, strict=True)]
        yield Row(Metric.ERROR_RATE, "error_ratio", self.current["error_ratio"], ratios, RATE)

    def proposals(self):
        for name, ok in (("committed", True), ("applied", True), ("failed", False)):
            truths = self.rates(lambda r, ok=ok: r.method == "Put" and r.ok == ok, "ended")
            truths = list(map(with_probes, truths)) if ok else truths
            yield self.total(Metric.PROPOSALS, f"proposals_{name}_per_second", truths, PROPOSAL_RATE if self.status["has_quorum"] else RATE)

    def pending(self):
        waiting = [sum(r.method == "Put" and r.sent < end < r.ended for r in self.client.log) for _, end in self.windows()]
        # A write probe may be waiting at each member.
        yield self.total(Metric.PROPOSALS, "proposals_pending", [*waiting, max(waiting) + len(self.cluster.names)], within(10, 1))

    def resources(self):
        cores = [self.kernel.rate("m1", "cpu_seconds", *window) for window in self.windows()]
        # etcd reports its user and system time in ticks of 10 ms.
        yield Row(Metric.CPU, "cpu_cores", self.of_member("m1", "cpu_cores"), cores, within(10, round(0.02 / (3 * self.interval), 4)))
        for metric, name, tolerance in ((Metric.MEMORY, "resident_memory_bytes", within(10)), (Metric.DESCRIPTORS, "open_fds", within(0, 2)),
                                        (Metric.STORAGE, "disk_free_bytes", within(1)), (Metric.DATABASE, "db_size_bytes", within(10))):
            yield Row(metric, name, self.of_member("m1", name), self.kernel.since("m1", self.now - self.age, name), tolerance)

    def growth(self, restarted):
        # A starting etcd reads its whole file, which makes tmpfs allocate the unwritten pages too.
        member = next(name for name in self.cluster.names if name != restarted)
        truths = [self.kernel.rate(member, "db_size_bytes", self.started, end) for _, end in self.windows()]
        yield self.total(Metric.DATABASE, "db_growth_bytes_per_second", truths, RATE)

    def clients(self):
        ours = sum(f"pid={os.getpid()}," in line for line in sockets(self.cluster.ports.values(), "--processes"))
        yield self.total(Metric.CLIENTS, "client_connections", [ours], within(10, 15))

    def latencies(self):
        for kind, method in KINDS:
            source = self.current["sources"][f"{kind}_latency"] or "none"
            windows = [(self.now - PROBE_WINDOW, self.now)] if source == "probe" else self.windows(6)
            samples = [[1000 * (r.ended - r.sent) for r in self.client.log if (r.method, r.member) == (method, member) and start < r.ended <= end]
                       for start, end in windows for member in self.cluster.names]
            shown = {percent: self.current[f"{kind}_latency_p{percent}"] for percent in PROBE_RANKS}
            if source == "probe":
                shown = {percent: value for percent, value in shown.items()
                         if value is not None or not self.current["probes"][kind].get(f"missing_for_p{percent}")}
            for percent, value in shown.items():
                ranks = PROBE_RANKS[percent] if source == "probe" else [percent / 100]
                # A write lasts until its proposal is committed and applied; etcd has no other measure of that time.
                yield Row(Metric.PROPOSAL_COMMIT if kind == "write" else Metric.LATENCY, f"{kind}_latency_p{percent} ({source.split(':')[0]})", value,
                          [quantile(each, rank) for each in samples if each for rank in ranks], GRPC_BUCKET if "grpc" in source else ETCD_BUCKET)
            yield Row(Metric.LATENCY, f"{kind} quantiles are in order", None not in shown.values() and list(shown.values()) == sorted(shown.values()), [True])

    def probed(self, kind, percent):
        seconds = self.current["totals"][f"probe_{kind}_p{percent}_seconds"]
        return seconds and 1000 * seconds

    def experienced(self, method, *ranks):
        """In milliseconds: the client's quantiles at its slowest member, over the window of the probes."""
        samples = [[1000 * (r.ended - r.sent) for r in self.client.log
                    if (r.method, r.member) == (method, member) and self.now - PROBE_WINDOW < r.ended <= self.now] for member in self.cluster.names]
        return [max(quantile(each, rank) for each in samples) for rank in ranks]

    def syncs(self):
        # bbolt syncs the data, and then the meta page.
        for metric, name, calls in ((Metric.WAL_FSYNC, "wal_fsync_p50", 1), (Metric.BACKEND_COMMIT, "backend_commit_p50", 2)):
            seconds = self.current["totals"][f"{name}_seconds"]
            yield Row(metric, f"{name} in ms", seconds and 1000 * seconds, [calls * SYNC_DELAY_MS], ETCD_BUCKET)

    # --- phases ---

    @contextlib.contextmanager
    def load_on_all_members(self):
        with contextlib.ExitStack() as stack:
            for member in self.cluster.names:
                stack.enter_context(self.client.writing(member, 4, size=3000))
                stack.enter_context(self.client.reading(member, 2))
            yield

    def slow_disks(self, start_monitor):
        """Probes cover a minute at any scrape interval. The monitor starts during this phase, so it has no earlier probes."""
        for member in self.cluster.names:
            self.cluster.disk(member).slow_down(SYNC_DELAY_MS / 1000)
        with self.load_on_all_members():
            start_monitor()
            wait_for(lambda: self.api.json("/api/v1/cluster/status")["has_leader"], PATIENCE, "the monitor", 0.2)
            self.started, self.earlier_elections = time.time(), len(self.elected())
            self.compare("slow disks", 6 if self.nightly else 12, self.latencies, self.syncs, self.pending)
        for member in self.cluster.names:
            self.cluster.disk(member).recover()

    def idle(self):
        def rows():
            yield self.total(Metric.WATCHERS, "watchers", [0])
            for metric, name, intervals in ((Metric.REQUEST_RATE, "rates_seconds", 3), (Metric.LATENCY, "quantiles_seconds", 6)):
                yield Row(metric, f"windows.{name}", self.current.get("windows", {}).get(name), [intervals * self.interval])
        # The additional write probes continue until the load has left their window.
        self.compare("idle", 6, self.health, self.requests, self.proposals, self.clients, rows)

    def burst(self):
        """Points of the history do not change, so each attempt has its own burst."""
        def rows():
            began = time.time()
            with self.client.writing(self.elected()[-1], 200 if self.nightly else 60):
                time.sleep(30 if self.nightly else 10)
            sent = [r.sent for r in self.client.log if r.sent >= began]
            length = sent[-1] - sent[0]
            time.sleep(2 * self.age)
            points = self.history("requests_per_second", began)
            high = [(at, value) for at, value in points if value > len(sent) / length / 2] or [(0, None)]
            yield Row(Metric.REQUEST_RATE, "height in the history", sorted(value for _, value in high)[len(high) // 2], [len(sent) / length], RATE)
            yield Row(Metric.REQUEST_RATE, "seconds in the history", high[-1][0] - high[0][0] + self.interval, [round(length)], within(0, self.interval))
        self.compare("burst", 0, rows)
        self.compare("after a burst", 1, self.requests)

    def step(self):
        def rows():
            yield self.total(Metric.WATCHERS, "watchers", [12])
            yield self.total(Metric.CLIENTS, "open_streams", [4])
            yield self.total(Metric.NETWORK, "client_receive_bytes_per_second", self.rates(lambda r: r.size), RATE)
            yield self.total(Metric.NETWORK, "peer_send_bytes_per_second", [peers.rate(*window) for window in self.windows()], RATE)
        peers = Traffic(self.peer_ports)
        with (repeating(peers.sample, self.interval / 4), self.client.connected("m1", connections=50, streams=4, watchers_per_stream=3),
              self.client.writing(self.elected()[-1], 30, size=8000), self.client.reading("m1", 10)):
            self.compare("step", 3, self.requests, self.proposals, self.resources, self.clients, rows)

    def paused_leader(self):
        """As under a CPU limit: a probe that follows an answer would always find the leader awake."""
        leader = self.cluster.programs[self.elected()[-1]]

        def pause():
            leader.signal(signal.SIGSTOP)
            time.sleep(0.4)
            leader.signal(signal.SIGCONT)
            time.sleep(0.03)
        with self.load_on_all_members(), repeating(pause, 0):
            self.compare("paused leader", 6, self.latencies)

    def freeze(self, seconds):
        """All members at once, so that there is no election."""
        for program in self.cluster.programs.values():
            program.signal(signal.SIGSTOP)
        time.sleep(seconds)
        for program in self.cluster.programs.values():
            program.signal(signal.SIGCONT)

    def slow_requests(self):
        def one_in_ten():
            for kind, method in KINDS:
                median, tail = self.probed(kind, 50), self.probed(kind, 99)
                # The client's times include its own work, which takes longer than a fast request. So they are only upper limits.
                usual, slowest = self.experienced(method, PROBE_RANKS[50][1], 1)
                yield Row(Metric.LATENCY, f"probe_{kind}_p50 in ms", median, [0, usual], within(10))
                yield Row(Metric.LATENCY, f"probe_{kind}_p99 in ms", tail, [1000 * PAUSE / 2, slowest], within(10))
                yield Row(Metric.LATENCY, f"{kind} p99 is above 3 times p50", bool(median and tail and tail > 3 * median), [True])

        def stall():
            for kind, method in KINDS:
                tail = self.probed(kind, 99)
                yield Row(Metric.LATENCY, f"probe_{kind}_p99 in ms", tail, self.experienced(method, 0.99), within(30))
                peak = max((1000 * value for _, value in self.history(f"probe_{kind}_p99_seconds", began)), default=None)
                yield Row(Metric.LATENCY, f"peak of probe_{kind}_p99 in the history", peak, self.experienced(method, 1), within(30))
                if self.current["sources"][f"{kind}_latency"] == "probe":
                    yield Row(Metric.LATENCY, f"{kind}_latency_p99 is the same", self.current[f"{kind}_latency_p99"], [tail or 0], within(0.1))
        self.client.deadline = 2 * STALL
        with self.load_on_all_members():
            # The period is no multiple of the client's, which would always meet the same part of a pause.
            with repeating(lambda: self.freeze(PAUSE), 10 * PAUSE):
                time.sleep(PROBE_WINDOW)
                self.compare("one in ten is slow", 0, one_in_ten)
            began = time.time()
            self.freeze(STALL)
            self.compare("stall", 1, stall)
        self.client.deadline = DEADLINE

    def restart(self):
        """The counters of the member that serves the client begin again at zero."""
        member, began = self.elected()[-1], time.time()

        def rows():
            for metric, name, methods in ((Metric.REQUEST_RATE, "requests_per_second", ("Put", "Range")),
                                          (Metric.PROPOSALS, "proposals_committed_per_second", ("Put",))):
                peak = max((value for _, value in self.history(name, began)), default=None)
                ended = sorted(r.ended for r in self.client.log if r.ok and r.method in methods and r.ended > began - 3 * self.age)
                busiest = max(bisect_left(ended, start + self.interval) - index for index, start in enumerate(ended)) / self.interval
                # One late scrape distorts a point of 2 s, whereas a misread counter would give ten times the rate.
                yield Row(metric, f"peak of {name} in the history", peak, [50, with_probes(busiest) if metric == Metric.PROPOSALS else busiest],
                          RATE if self.nightly else within(100))
        self.cluster.kill(member)
        wait_for(lambda: self.elected()[-1] != member, PATIENCE, "an election", 0.5)
        self.cluster.start(member)
        self.cluster.await_healthy(member, PATIENCE)
        # Proposals that were sent to the dead leader count as failed only when they time out.
        wait_for(lambda: all(b"\netcd_server_proposals_pending 0\n" in self.cluster.page(name) for name in self.cluster.names),
                 PATIENCE, "the lost proposals to fail", 0.5)
        self.client.reconnect(member)
        with self.client.writing(member, 50):
            self.compare("restart", 3, self.health, self.requests, self.proposals, rows)
        if self.nightly:  # growth is unknown for the first five minutes
            self.compare("restart", 0, lambda: self.growth(member))

    def outage(self):
        def rows():
            for name in ("read_latency_p50", "write_latency_p50"):
                yield Row(Metric.LATENCY, name, self.current[name], [None])
        leader = self.elected()[-1]
        followers = [name for name in self.cluster.names if name != leader]
        with self.client.writing(leader, 50):
            self.cluster.kill(*followers)
            time.sleep(DEADLINE)
            self.compare("outage", 3, self.health, self.requests, self.proposals, rows)
        for member in followers:
            self.cluster.start(member)
        wait_for(lambda: self.api.json("/api/v1/cluster/status")["available"] == 3, PATIENCE, "the recovery", 0.5)

    def partition(self):
        rules = f"table ip cut {{\nchain peers {{\ntype filter hook input priority 0\ntcp dport {{ {', '.join(self.peer_ports)} }} reject with tcp reset\n}}\n}}\n"
        subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
        with contextlib.suppress(TimeoutError):  # the row reports it
            wait_for(lambda: self.api.json("/api/v1/cluster/status")["network_partition"], PATIENCE, "the partition", 0.5)
        self.compare("partition", 0, lambda: [Row(Metric.PARTITION, "network_partition", self.status["network_partition"], [True])])


def calibrate(options, folder, stack):
    # A long election timeout keeps the leader on a busy machine.
    flags = ["--election-timeout=3000", f"--metrics={'extensive' if options.extensive else 'basic'}"]
    tls, password, access = None, None, {}
    if options.secure:
        tls, password = certificates.make(folder), "calibration"
        flags += ["--bcrypt-cost=4", f"--auth-token=jwt,priv-key={tls['client_key']},sign-method=HS256,ttl=1h"]
        access = {"tls": {"ca_file": tls["ca"]}, "user": "root", "password": password}
    cluster = stack.enter_context(etcds.Cluster(etcds.versions()[-1], folder, tls=tls, flags=flags, slow_disks=True))
    if options.secure:
        cluster.ctl("user", "add", f"root:{password}")
        cluster.ctl("auth", "enable")

    exporter, port = f"127.0.0.1:{free_port()}", free_port()
    stack.enter_context(Program(["prometheus-node-exporter", f"--web.listen-address={exporter}", "--web.disable-exporter-metrics",
                                 "--collector.disable-defaults", "--collector.filesystem",
                                 "--collector.filesystem.mount-points-exclude=^/(proc|sys)"], folder / "exporter.log"))
    kernel = Kernel(cluster)
    stack.enter_context(repeating(kernel.sample, 0.25))
    run = Calibration(cluster, Client(cluster, password), kernel, Http("127.0.0.1", port), options.nightly)
    config = folder / "config.yaml"
    config.write_text(json.dumps({
        "clusters": [{"name": "calibration", "endpoints": cluster.urls.split(","), "node_exporter_url": f"http://{exporter}/metrics",
                      "data_dir": str(folder), **access}],
        "monitoring": {} if options.nightly else {"metrics_interval": f"{run.interval}s"},
        "storage": {"directory": str(folder / "state")}}))
    monitor = [options.program, f"--config={config}", "--api-host=127.0.0.1", f"--api-port={port}"]

    print(f"etcd {cluster.version.name}\n\n| metric | phase | value | truth | shown | tolerance | result |\n|---|---|---|---|---|---|---|")
    run.slow_disks(lambda: stack.enter_context(Program(monitor, folder / "monitor.log")))
    for phase in (run.idle, run.burst, run.step, run.slow_requests, *([run.paused_leader] if options.nightly else []),
                  run.restart, run.outage, run.partition):
        phase()
    if run.repeated:
        line = f"Calibration (repeated: {', '.join(sorted(run.repeated))})"
        print(line)
        with open(os.environ.get("ETCDMON_RETRY_LOG", os.devnull), "a") as log:
            print(line, file=log)
    return [metric.name for metric in Metric if {row.passes for row in run.rows if row.metric == metric} != {True}]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--nightly", action="store_true", help="use the default intervals, and also pause the leader")
    parser.add_argument("--extensive", action="store_true", help="start etcd with --metrics=extensive")
    parser.add_argument("--secure", action="store_true", help="use TLS and a login")
    options = parser.parse_args()
    if IN_NAMESPACE not in os.environ:
        # node_exporter reads the mounts of process 1, so the test needs a PID namespace too.
        with tempfile.TemporaryDirectory(prefix="calibration-") as folder:
            return subprocess.call(["unshare", "--net", "--pid", "--kill-child", "--mount-proc", sys.executable, "-B", *sys.argv],
                                   env=os.environ | {IN_NAMESPACE: folder, "GRPC_ENABLE_FORK_SUPPORT": "0"})
    folder = Path(os.environ[IN_NAMESPACE])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    # Here a sync takes only the injected delay, and other tests do not change the free space.
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", folder], check=True)
    with contextlib.ExitStack() as stack:
        try:
            failed = calibrate(options, folder, stack)
        except OSError:
            subprocess.run(["tail", "-n", "10", *folder.glob("*.log")], check=False)
            raise
    return f"wrong or not compared: {', '.join(failed)}" if failed else 0


if __name__ == "__main__":
    sys.exit(main())
