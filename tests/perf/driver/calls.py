"""Unary gRPC calls through our coroutines, against h2load."""

from pathlib import Path
from typing import Callable

from harness import Program, etcds, free_port, run, tool

from .duel import Duel, by_h2load, own
from .measuring import scratch
from .report import Section
from .sims import RANGE, grpc_body

CONNECTIONS, STREAMS = 8, 16


def duel(folder: Path, url: str, calls: int, server_cpu: Callable[[], float]) -> Duel:
    body = grpc_body(folder, "range.bin", RANGE)
    return Duel(calls, server_cpu, {
        "rpc": own("rpc_perf", url, "-c", str(CONNECTIONS), "-m", str(STREAMS), "-n", str(calls)),
        "h2load": by_h2load(url, "KV/Range", body, calls, CONNECTIONS, STREAMS)})


def measure(quick: bool) -> Section:
    section = Section(
        "calls", "Unary calls through `rpc/`, against h2load",
        f"Linearizable Range of one key, {CONNECTIONS} connections × {STREAMS} calls in flight, one thread. `rpc_perf` awaits every "
        "call in a coroutine, with its deadline, and reads its gRPC status; h2load looks at neither. In plain text. Whole processes in turn on the "
        "same server; etcd 3.4 is settled before each round (three leases, 300 ms apart), since it reads at twice the price after "
        "writes. The null server answers from memory and does nothing.", quick=quick)
    rounds, calls = (2, 20_000) if quick else (7, 100_000)
    rows = []
    with scratch() as top:
        folder = Path(top)
        for version in etcds.versions():
            label = f"etcd {version.minor}"
            place = folder / version.minor
            place.mkdir()
            with etcds.Cluster(version, place, members=1) as cluster:
                both = duel(place, cluster.url("m1"), calls // 2, cluster.cpu)
                cluster.ctl("put", "foo", "bar")
                for i in range(rounds):
                    cluster.settle()
                    both.round(i)
            ratio = both.cpu_ratio("rpc")
            section.row(f"client CPU of a call ÷ h2load, {label}", "≤ 1.0", ratio.text(2), ratio.median <= 1)
            rows += both.table_rows(label)
        port = free_port()
        with Program([tool("null_grpc_server"), str(port)], folder / "null.log") as server:
            both = duel(folder, f"http://127.0.0.1:{port}", calls * 5, server.cpu)
            run([tool("rpc_perf"), f"http://127.0.0.1:{port}", "-n", "1000"])
            for i in range(rounds):
                both.round(i)
        ratio = both.rate_ratio("rpc")
        section.row("calls a second on one thread ÷ h2load, null server", "≥ 1.2", ratio.text(2), ratio.median >= 1.2)
        rows += both.table_rows("null server")
    section.table("Each client", ["server", "client", "client CPU, µs a call", "calls a second", "server CPU, µs a call"], rows)
    return section
