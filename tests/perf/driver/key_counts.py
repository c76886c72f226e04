"""What ten times the keys cost `ctl du`, the live prefix sizes and the monitor's count."""

import http.client
import re
import time
import urllib.request
from pathlib import Path
from typing import Callable, Dict, List, Tuple

from harness import etcds, wait_for

from .ctl import fill, must, ours, theirs
from .measuring import Spread, scratch
from .monitor import Monitor, config_file
from .report import Section

VALUE_BYTES = 256
GOAL = 15
PEER = "`etcdctl get`, in one request"
Costs = Dict[Tuple[str, str], List[float]]


def du(cluster: etcds.Cluster, _: Monitor) -> float:
    return must(ours(cluster, "du")).cpu


def one_request(cluster: etcds.Cluster, _: Monitor) -> float:
    """The least work that etcd can have with all keys."""
    return must(theirs(cluster, "--command-timeout=60s", "get", "", "--prefix", "--consistency=s", "-w=protobuf")).cpu


def prefix_sizes(_: etcds.Cluster, monitor: Monitor) -> float:
    with urllib.request.urlopen(f"http://127.0.0.1:{monitor.port}/api/v1/kv/prefixes", timeout=60) as answer:
        answer.read()
    return 0


def count(_: etcds.Cluster, monitor: Monitor) -> float:
    def measured() -> str:
        return monitor.api.json("/api/v1/kv/prefixes/history")["measured_at"]

    def request() -> bool:
        connection = http.client.HTTPConnection("127.0.0.1", monitor.port, timeout=30)
        connection.request("POST", "/api/v1/kv/prefixes/count")
        status = connection.getresponse().status
        connection.close()
        return status == 202
    before = measured()
    wait_for(request, 300, "the monitor to accept a count", pause=1)
    wait_for(lambda: measured() != before, 900, "the count", pause=0.5)
    return 0


# Each returns the CPU of its own process, if it has one.
READERS: Dict[str, Callable[[etcds.Cluster, Monitor], float]] = {
    "`ctl du`": du, "prefix sizes": prefix_sizes, "count of keys": count, PEER: one_request}


def costs_of(version: etcds.Version, keys: int, rounds: int) -> Costs:
    """Seconds of CPU, without what etcd and the monitor use while idle."""
    costs: Costs = {}
    with scratch() as folder, etcds.Cluster(version, Path(folder), members=1, flags=["--unsafe-no-fsync"] * (version.minor != "3.4")) as cluster:
        fill(cluster, keys, VALUE_BYTES)
        cluster.settle()
        stored = int(float(re.findall(rb"\netcd_debugging_mvcc_keys_total (\S+)", cluster.page("m1"))[0]))
        if stored < keys:
            raise OSError(f"{stored} keys were written instead of {keys}")
        config = config_file(Path(folder, "config.yaml"), [{"name": "perf", "endpoints": [cluster.urls]}], {"api": {"keys": True}})
        with Monitor([f"--config={config}"], Path(folder)) as monitor:
            monitor.await_whole(1)
            time.sleep(3)
            before = cluster.cpu(), monitor.cpu()
            time.sleep(10)
            idle = (cluster.cpu() - before[0]) / 10, (monitor.cpu() - before[1]) / 10
            for _ in range(rounds):
                for name, read in READERS.items():
                    before, began = (cluster.cpu(), monitor.cpu()), time.monotonic()
                    own = read(cluster, monitor)
                    took = time.monotonic() - began
                    costs.setdefault((name, "etcd"), []).append(cluster.cpu() - before[0] - idle[0] * took)
                    costs.setdefault((name, "the client"), []).append(own or monitor.cpu() - before[1] - idle[1] * took)
    return costs


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    sizes = (5_000, 50_000) if quick else (20_000, 200_000)
    section = Section(
        "key_counts", "Reading all keys",
        f"One member of etcd {version.name}, with values of {VALUE_BYTES} bytes and default rate limits. CPU time, less that of the idle processes. "
        "Prefix sizes are `/api/v1/kv/prefixes`; the count of keys is that of the Keys page.", quick=quick)
    few, many = (costs_of(version, keys, 1 if quick else 5) for keys in sizes)
    rows = []
    for (name, process), seconds in few.items():
        ratio = Spread(many[name, process]).median / Spread(seconds).median
        if name != PEER:
            section.row(f"{name}: CPU of {process} for ten times the keys", f"≤ {GOAL}", f"{ratio:.1f}", ratio <= GOAL)
        rows.append([name, process, *(Spread([each * 1000 for each in costs[name, process]]).text(3) for costs in (few, many)), f"{ratio:.1f}"])
    section.table("CPU, ms", ["", "process", *(f"{keys:,} keys" for keys in sizes), "ratio"], rows)
    return section
