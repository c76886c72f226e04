"""Whether the benchmark's numbers are what they say: a known delay, a known stop, and memory that does not grow."""

import json
import queue
import signal
import socket
import statistics
import threading
import time
from pathlib import Path
from typing import Dict, List

from harness import Program, etcds, free_port, run, tool, wait_for

from .measuring import scratch
from .report import Section

DELAY = 0.1
STOP = 0.5
RATE = 1000


class DelayingProxy:
    """Holds what the server says for DELAY, and keeps how long it really held it."""

    def __init__(self, port: int):
        self.held: List[float] = []
        self._to = port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._listener.close()

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return
            server = socket.create_connection(("127.0.0.1", self._to))
            for end in (client, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            waiting: queue.Queue = queue.Queue()
            for work in ((self._pass_on, client, server), (self._take, server, waiting), (self._hold, waiting, client)):
                threading.Thread(target=work[0], args=work[1:], daemon=True).start()

    @staticmethod
    def _pass_on(client: socket.socket, server: socket.socket) -> None:
        try:
            while piece := client.recv(65536):
                server.sendall(piece)
            server.shutdown(socket.SHUT_WR)
        except OSError:
            pass

    @staticmethod
    def _take(server: socket.socket, waiting: queue.Queue) -> None:
        piece = b"-"
        while piece:
            try:
                piece = server.recv(65536)
            except OSError:
                piece = b""
            waiting.put((time.monotonic(), piece))

    def _hold(self, waiting: queue.Queue, client: socket.socket) -> None:
        while True:
            came, piece = waiting.get()
            time.sleep(max(0.0, came + DELAY - time.monotonic()))
            try:
                client.sendall(piece) if piece else client.close()
            except OSError:
                return
            if not piece:
                return
            self.held.append(time.monotonic() - came)


def bench(*arguments: str) -> Dict:
    done = run([tool("etcd-monitor"), "bench", "-w", "json", *arguments])
    if done.code != 0:
        raise OSError(f"bench: {done.err}")
    return json.loads(done.out)


def delay(section: Section, cluster: etcds.Cluster, seconds: int) -> None:
    rows = []
    for name, load in (("closed loop", []), ("open loop", ["--rate=100"])):
        with DelayingProxy(cluster.ports["m1"]) as proxy:
            result = bench("read", f"--endpoints={proxy.url}", "--key-space=10", f"--duration={seconds}s", "--clients=20", "--connections=2", *load)
        held = 1000 * statistics.median(proxy.held)
        said = result["latency"]["p50_ms"]
        off = said / held - 1
        section.row(f"latency of a read behind a proxy that holds answers for {DELAY * 1000:.0f} ms, {name}", "within 2 %",
                    f"{100 * off:+.1f} %", abs(off) <= 0.02)
        rows.append([name, f"{held:.2f}", f"{said:.2f}", f"{result['latency']['average_ms']:.2f}", f"{result['latency']['p99_ms']:.2f}"])
    section.table("Behind the proxy, ms", ["", "held (median)", "P50", "average", "P99"], rows)


def stopped(cluster: etcds.Cluster, folder: Path, seconds: int, load: List[str]) -> Dict:
    """A run in the middle of which the server stands still; with how long it really stood."""
    argv = [tool("etcd-monitor"), "bench", "write", f"--endpoints={cluster.url('m1')}", "-w", "json", "--progress=json",
            f"--duration={seconds}s", f"--save={folder}/run.json", "--abort-on-leader-change=false", *load]
    with Program(argv, folder / "bench.log") as running:
        log = folder / "bench.log"
        wait_for(lambda: '"phase":"measuring"' in log.read_text(), 20, "the load to begin", 0.01)
        time.sleep(seconds / 2)
        server = cluster.programs["m1"]
        server.signal(signal.SIGSTOP)
        began = time.monotonic()
        time.sleep(STOP)
        server.signal(signal.SIGCONT)
        stood = time.monotonic() - began
        running.process.wait(60)
    log.unlink()
    result = json.loads((folder / "run.json").read_text())
    result["stood"] = stood
    return result


def slower_than(result: Dict, milliseconds: float) -> int:
    return sum(count for operation in result["operations"] for lowest, count in operation["histogram_ms"] if lowest >= milliseconds)


def stop(section: Section, version: etcds.Version, cluster: etcds.Cluster, folder: Path, seconds: int) -> List[List[str]]:
    # Of many at once, some wait for longer than the stop: the server works off what came meanwhile.
    opened = stopped(cluster, folder, seconds, [f"--rate={RATE}", "--clients=10"])
    closed = stopped(cluster, folder, seconds, [])
    stood = 1000 * opened["stood"]
    longest = opened["latency"]["max_ms"]
    # Those that were due in the first half of the stop, and some for which the queue behind it was as long.
    due = RATE * opened["stood"] / 2
    found = slower_than(opened, stood / 2)
    label = f"etcd {version.minor}"
    section.row(f"open loop, server stopped for {stood:.0f} ms: longest latency, {label}", "the stop, within 5 %",
                f"{longest:.0f} ms", abs(longest / stood - 1) <= 0.05)
    section.row(f"the same: operations that waited for more than half of it, {label}", f"{due:.0f} to a quarter more", str(found),
                0.98 <= found / due <= 1.25)
    return [[label, name, str(result["total_operations"]), str(slower_than(result, 100)),
             *(f"{result['latency'][key]:.1f}" for key in ("p50_ms", "p95_ms", "p99_ms", "p999_ms", "max_ms"))]
            for name, result in (("open, 1000/s", opened), ("closed, 10 clients", closed))]


def peak(argv: List[str], folder: Path) -> float:
    """The most memory that a process had, in MB. Not ru_maxrss, which begins with that of who started it."""
    most = 0.0
    with Program(argv, folder / "peak.log") as program:
        while program.alive():
            try:
                most = max(most, program.memory().get("VmHWM", 0.0))
            except OSError:
                break
            time.sleep(0.001)
        if program.process.wait() != 0:
            raise OSError(f"{argv[0]}: " + (folder / "peak.log").read_text()[-400:])
    return most


def memory(section: Section, cluster: etcds.Cluster, folder: Path, quick: bool) -> None:
    rows = []
    port = free_port()
    with Program([tool("null_grpc_server"), str(port)], folder / "null.log"):
        sizes = [10_000, 100_000] if quick else [10_000, 100_000, 1_000_000, 10_000_000]
        engine = [peak([tool("bench_perf"), f"http://127.0.0.1:{port}", "read", "-c", "8", "-m", "16", "-n", str(n), "-k", "1", "--keep"], folder)
                  for n in sizes]
    whole = [peak([tool("etcd-monitor"), "bench", "read", f"--endpoints={cluster.url('m1')}", "--clients=128", f"--ops={n}"], folder)
             for n in sizes[:-1]]
    rows = [["the engine, null server", *(f"{mb:.1f}" for mb in engine)], ["`etcd-monitor bench`, etcd", *(f"{mb:.1f}" for mb in whole), "–"]]
    growth = engine[-1] / engine[0] - 1
    section.row(f"load generator, memory from 10⁴ to 10{'⁵' if quick else '⁷'} operations", "flat, within 5 %", f"{100 * growth:+.1f} %", growth <= 0.05)
    section.row("`etcd-monitor bench`, peak memory", "≤ 30 MB", f"{max(whole):.1f} MB", max(whole) <= 30)
    section.table("Peak memory, MB, by operations", ["", *(f"{n:,}".replace(",", " ") for n in sizes)], rows)


def measure(quick: bool) -> Section:
    section = Section(
        "honesty", "Accuracy of the benchmark",
        f"A proxy between `etcd-monitor bench` and etcd holds every answer for {DELAY * 1000:.0f} ms, and keeps how long it really did. Then etcd is "
        f"stopped (SIGSTOP) for half a second in the middle of a run: an open loop must show it as the users would have had it, "
        f"{RATE} of whom come every second; a closed loop shows it once for each client, whatever came meanwhile. Memory is the kernel's high-water mark.", quick=quick)
    seconds = 4 if quick else 10
    rows = []
    with scratch() as top:
        versions = etcds.versions()
        for version in versions:
            folder = Path(top) / version.minor
            folder.mkdir()
            with etcds.Cluster(version, folder, members=1) as cluster:
                if version is versions[-1]:
                    delay(section, cluster, seconds)
                    memory(section, cluster, folder, quick)
                rows += stop(section, version, cluster, folder, seconds)
    section.table(f"Writes for {seconds} s, the server stopped for half a second", ["server", "loop", "operations", "slower than 100 ms", "P50", "P95", "P99",
                                                                                  "P99.9", "longest, ms"], rows)
    return section
