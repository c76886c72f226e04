"""The load engine of `etcd-monitor bench`, against h2load."""

import contextlib
import os
import re
from pathlib import Path
from typing import Dict, Iterator, List, Optional, Tuple

from harness import Program, certificates, etcds, free_port, run, tool

from .duel import Client, Duel, by_h2load, own
from .measuring import scratch
from .report import Section
from .sims import grpc_body

SHAPES = ((8, 16), (100, 1))
GOAL = 0.75
TLS_GOAL = 0.5
# Has no goal: ADR 0001 uses its figure to decide whether our own HTTP/2 is worth keeping.
REFERENCE = "bench with nghttp2"

# As long as the keys and values of the benchmark, and outside of its prefix.
KEY = b"/perf/h2load/".ljust(52, b"0")
VALUE = b"v" * 256
GET = b"\x0a\x34" + KEY
PUT = GET + b"\x12\x80\x02" + VALUE


def bench(url: str, workload: str, calls: int, shape: Tuple[int, int], *more: str):
    return own("bench_perf", url, workload, "-c", str(shape[0]), "-m", str(shape[1]), "-n", str(calls), "-k", "1", *more)


def h2load_of(folder: Path, url: str, workload: str, calls: int, shape: Tuple[int, int], *more: str):
    method, message = ("KV/Range", GET) if workload == "read" else ("KV/Put", PUT)
    return by_h2load(url, method, grpc_body(folder, f"{workload}.bin", message), calls, *shape, *more)


def key_exchange(url: str) -> str:
    """What OpenSSL's configuration on this machine chooses, for programs that choose themselves. P-384 takes ten times as long as X25519."""
    said = run(["openssl", "s_client", "-connect", url.split("//")[1], "-alpn", "h2"]).out
    return re.search(r"Server Temp Key: (?:ECDH, )?(\w+)", said).group(1)


@contextlib.contextmanager
def clients_that_wait() -> Iterator[None]:
    """Clients that start meanwhile use free cores, but do not interrupt the server, as if they had a machine of their own."""
    os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


def on_etcd(section: Section, version: etcds.Version, folder: Path, quick: bool, tls: Optional[Dict[str, str]] = None) -> List[List[str]]:
    label = f"etcd {version.minor}" + (", TLS" if tls else "")
    goal = TLS_GOAL if tls else GOAL
    more = [f"--cacert={tls['ca']}"] if tls else []
    rows: List[List[str]] = []
    folder.mkdir()
    waiting = clients_that_wait() if tls else contextlib.nullcontext()
    with etcds.Cluster(version, folder, members=1, tls=tls, flags=["--quota-backend-bytes=8000000000"]) as cluster, waiting:
        cluster.ctl("put", KEY.decode(), VALUE.decode())
        url = cluster.url("m1")
        groups = [f"--groups={key_exchange(url)}"] if tls else []
        # Reads first: writes would make them more expensive.
        for workload in ("read", "write"):
            for shape in SHAPES:
                def clients(calls: int) -> Dict[str, Client]:
                    both = {"bench": bench(url, workload, calls, shape, *more), "h2load": h2load_of(folder, url, workload, calls, shape, *groups)}
                    return {**both, REFERENCE: bench(url, workload, calls, shape, "--reference")} if workload == "read" and not tls else both

                # No fewer where it is quick: the start of a process would count as much as its calls.
                calls = (50_000 if workload == "read" else 25_000) // (1 if shape[1] > 1 else 2)
                # h2load needs a call for each connection.
                duel = Duel(calls, cluster.cpu, clients(calls), clients(shape[0]) if tls else None)
                if workload == "read":
                    cluster.settle()
                for i in range(2 if quick else 7):
                    duel.round(i)
                ratio = duel.cpu_ratio("bench")
                name = f"{shape[0]} × {shape[1]}"
                section.row(f"load generator, CPU of a {workload} ÷ h2load, {label}, {name}", f"≤ {goal}", ratio.text(2), ratio.median <= goal)
                if REFERENCE in duel.clients:
                    section.notes.append(f"With `--http2=reference`, CPU of a read ÷ h2load, {label}, {name}: {duel.cpu_ratio(REFERENCE).text(2)}.")
                rows += duel.table_rows(label, workload, name)
    return rows


def on_null_server(section: Section, folder: Path, quick: bool) -> List[List[str]]:
    calls, shape = 100_000 if quick else 500_000, SHAPES[0]
    port = free_port()
    with Program([tool("null_grpc_server"), str(port)], folder / "null.log") as server:
        url = f"http://127.0.0.1:{port}"
        duel = Duel(calls, server.cpu, {"bench": bench(url, "read", calls, shape, "--keep"),
                                        "h2load": h2load_of(folder, url, "read", calls, shape)})
        for i in range(2 if quick else 7):
            duel.round(i)
    ratio = duel.rate_ratio("bench")
    section.row("load generator, rate of one thread ÷ h2load, null server", "≥ 1.6", ratio.text(2), ratio.median >= 1.6)
    return duel.table_rows("null server", "read", f"{shape[0]} × {shape[1]}")


METHOD = (
    "One thread, connections × operations in flight, whole processes in turn on the same server. The benchmark's engine checks every "
    "status, parses every reply and times it; h2load does none of it, and sends a body that was made before. Keys have 52 bytes, values 256. ")
COLUMNS = ["server", "operation", "connections × in flight", "client", "client CPU, µs an operation", "operations a second",
           "server CPU, µs an operation"]


def measure(quick: bool) -> Section:
    section = Section(
        "bench", "The load generator, against h2load",
        METHOD + "Reads are linearizable and taken before the writes, which would make them more expensive on etcd 3.4. "
        "The null server answers from memory and does nothing.", quick=quick)
    rows: List[List[str]] = []
    with scratch() as top:
        folder = Path(top)
        for version in etcds.versions():
            rows += on_etcd(section, version, folder / version.minor, quick)
        rows += on_null_server(section, folder, quick)
    section.table("Each client", COLUMNS, rows)
    return section


def measure_tls(quick: bool) -> Section:
    section = Section(
        "bench_tls", "The load generator over TLS, against h2load",
        METHOD + "Both use the key exchange that OpenSSL's configuration chooses. What a run with one operation for each connection costs, mostly "
        "handshakes, is subtracted. etcd sends each response in three parts, which would wake either client three times on the cores that it shares "
        "with the server: both have the scheduling policy SCHED_BATCH, so that they do not interrupt it, as if they ran on another machine.",
        quick=quick)
    section.notes.append("With one operation for each connection, the kernel takes half of the benchmark's CPU and OpenSSL a third. Without any code of its own, its "
                         "share of h2load's would be about 0.41.")
    with scratch() as top:
        folder = Path(top)
        rows = on_etcd(section, etcds.versions()[-1], folder / "tls", quick, certificates.make(folder))
    section.table("Each client", COLUMNS, rows)
    return section
