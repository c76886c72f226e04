"""Many clusters, alerts and open dashboards at once."""

import multiprocessing
import re
import selectors
import socket
import time
import zlib
from pathlib import Path
from typing import Dict, List, Optional

from harness import wait_for
from harness.samples import quantile

from .measuring import round_to, scratch
from .monitor import AlertingMonitor, Monitor
from .report import Section
from .sims import Sims

COUNT = 500
ALERTS = 5000
MEMBERS = 5
RULES = 5

# The requests of the start page, without its files: ui/src/data/cluster.ts and resources.ts
CLUSTERS, ACKNOWLEDGEMENTS, ME, STREAM = "/api/v1/clusters", "/api/v1/alerts/acks", "/auth/me", "/api/v1/stream"
EVERY = {CLUSTERS: 3.0, ACKNOWLEDGEMENTS: 30.0, ME: 300.0}
TOPICS = {"alert": ACKNOWLEDGEMENTS, "event": ACKNOWLEDGEMENTS}
MIN_INTERVAL = 0.3


def request(path: str, etag: str = "") -> bytes:
    known = f"If-None-Match: {etag}\r\n" if etag else ""
    return f"GET {path} HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip, deflate, br\r\n{known}\r\n".encode()


class Page:
    """One open dashboard: a connection for its requests, and one for the event stream."""

    def __init__(self, port: int, now: float):
        self.requests = self._connect(port)
        self.stream = self._connect(port)
        self.stream.sendall(request(STREAM))
        self.due = {path: now for path in EVERY}
        self.etags: Dict[str, str] = {}
        self.sent: Dict[str, float] = {}
        self.asked: Optional[str] = None
        self.answer = b""
        self.answers = self.bytes = self.streamed = 0
        self.slowest = 0.0
        self.is_closed = False

    @staticmethod
    def _connect(port: int) -> socket.socket:
        client = socket.create_connection(("127.0.0.1", port), timeout=30)
        client.setblocking(False)
        return client

    def ask(self, now: float) -> None:
        """Sends the request that has been due for longest."""
        if self.asked is not None:
            return
        path = min(self.due, key=lambda each: self.due[each])
        if self.due[path] > now:
            return
        self.asked, self.sent[path], self.due[path] = path, now, now + EVERY[path]
        self.requests.sendall(request(path, self.etags.get(path, "")))

    def touch(self, path: str, now: float) -> None:
        """The event stream reported a change."""
        self.due[path] = min(self.due[path], max(now, self.sent.get(path, 0.0) + MIN_INTERVAL))

    def read_answer(self, now: float) -> None:
        piece = self.requests.recv(1 << 20)
        if not piece:
            raise OSError("the monitor closed the connection of a dashboard")
        self.answer += piece
        head, end, body = self.answer.partition(b"\r\n\r\n")
        if not end:
            return
        fields = dict(line.split(": ", 1) for line in head.decode().split("\r\n")[1:])
        if len(body) < int(fields.get("Content-Length", 0)):
            return
        if head.split(b" ", 2)[1] not in (b"200", b"304"):
            raise OSError(f"{self.asked}: {head.decode()}")
        if "ETag" in fields:
            self.etags[self.asked] = fields["ETag"]
        self.answers += 1
        self.bytes += len(self.answer)
        self.slowest = max(self.slowest, now - self.sent[self.asked])
        self.answer, self.asked = b"", None

    def read_stream(self) -> bytes:
        piece = self.stream.recv(1 << 20)
        self.is_closed = not piece
        head, end, body = piece.partition(b"\r\n\r\n") if self.streamed == 0 else (b"", b"", piece)
        self.streamed += len(piece)
        return body


def show(port: int, count: int, opened: "multiprocessing.Value", stop: "multiprocessing.Event", results: "multiprocessing.Queue") -> None:
    """All pages in one process. One of them reads its stream; the others act on its messages, as they receive the same."""
    selector = selectors.DefaultSelector()
    pages: List[Page] = []
    inflater, text = zlib.decompressobj(31), b""
    while not stop.is_set():
        now = time.monotonic()
        if len(pages) < count:
            page = Page(port, now)
            pages.append(page)
            selector.register(page.requests, selectors.EVENT_READ, (page, False))
            selector.register(page.stream, selectors.EVENT_READ, (page, True))
            opened.value = len(pages)
        for page in pages:
            page.ask(now)
        for key, _ in selector.select(0.005):
            page, is_stream = key.data
            if not is_stream:
                page.read_answer(time.monotonic())
                continue
            piece = page.read_stream()
            if page.is_closed:
                selector.unregister(page.stream)
            if page is not pages[0]:
                continue
            *messages, text = (text + inflater.decompress(piece)).split(b"\n\n")
            touched = {TOPICS[line[7:]] for message in messages for line in message.decode().split("\n")
                       if line.startswith("event: ") and line[7:] in TOPICS}
            for each in pages:
                for path in touched:
                    each.touch(path, now)
    results.put({"answers": sum(page.answers for page in pages), "bytes": sum(page.bytes for page in pages),
                 "streamed": sum(page.streamed for page in pages), "closed": sum(page.is_closed for page in pages),
                 "slowest": max(page.slowest for page in pages)})


class Dashboards:
    """Opens `count` dashboards at once."""

    def __init__(self, port: int, count: int):
        self._count = count
        self._opened = multiprocessing.Value("i", 0)
        self._stop = multiprocessing.Event()
        self._results: "multiprocessing.Queue" = multiprocessing.Queue()
        self._process = multiprocessing.Process(target=show, args=(port, count, self._opened, self._stop, self._results), daemon=True)

    def __enter__(self) -> "Dashboards":
        self._process.start()
        return self

    def are_open(self) -> bool:
        if not self._process.is_alive():
            raise OSError("the dashboards failed; their error is above")
        return self._opened.value == self._count

    def results(self) -> Dict[str, float]:
        self._stop.set()
        found = self._results.get(timeout=60)
        self._process.join()
        return found

    def __exit__(self, *_: object) -> None:
        self._process.terminate()
        self._process.join()


def probe(port: int, seconds: float, every: float = 0.02) -> List[float]:
    """How long /health takes, each time on a new connection as load balancers do, from when the request was due."""
    latencies = []
    began = time.monotonic()
    for i in range(int(seconds / every)):
        due = began + i * every
        time.sleep(max(0.0, due - time.monotonic()))
        with socket.create_connection(("127.0.0.1", port), timeout=30) as client:
            client.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            answer = b""
            while piece := client.recv(1 << 16):
                answer += piece
        if not answer.startswith(b"HTTP/1.1 200"):
            raise OSError(answer.decode(errors="replace"))
        latencies.append(time.monotonic() - due)
    return latencies


def loop_delays(monitor: Monitor) -> Dict[float, int]:
    """How many tasks waited for the event loop for at most so many seconds."""
    text = monitor.api.get("/metrics")[1].decode()
    return {float(limit): int(count) for limit, count in re.findall(r'etcdmon_loop_delay_seconds_bucket{le="([^"]+)"} (\d+)', text)}


def measure(quick: bool) -> Section:
    clusters = ALERTS // MEMBERS // RULES
    section = Section(
        "dashboards", "Many clusters, alerts and dashboards",
        f"{clusters} clusters of {MEMBERS} simulated members, {ALERTS} firing alerts of own rules whose values change with each page, and "
        f"{COUNT} dashboards that open at once. Each has a connection for the requests that the start page sends, and one for the event "
        "stream. `/health` is requested every 20 ms on a new connection; its latency counts from when the request was due. "
        "`etcdmon_loop_delay_seconds` samples how long a task that is due waits for the event loop.", quick=quick)
    with scratch() as top, Sims(Path(top), clusters, MEMBERS) as sims, \
            AlertingMonitor(Path(top), sims.configured(), MEMBERS, RULES) as monitor:
        monitor.await_alerts()
        time.sleep(5)
        alone = probe(monitor.port, 5)
        before = monitor.memory()["VmRSS"]
        with Dashboards(monitor.port, COUNT) as dashboards:
            opening = probe(monitor.port, 5)
            wait_for(dashboards.are_open, 30, "all dashboards")
            time.sleep(5)
            delays, cpu, began = loop_delays(monitor), monitor.cpu(), time.monotonic()
            latencies = probe(monitor.port, 5 if quick else 150)
            cpu = (monitor.cpu() - cpu) / (time.monotonic() - began) * 100
            counts = {limit: count - delays[limit] for limit, count in loop_delays(monitor).items()}
            memory = monitor.memory()["VmRSS"] - before
            results = dashboards.results()
    p99 = quantile(latencies, 0.99) * 1000
    share = counts[0.02] / max(counts.values()) * 100
    longest = min(limit for limit, count in counts.items() if count == max(counts.values())) * 1000
    with_all = f"{clusters} clusters, {ALERTS} alerts, {COUNT} open dashboards"
    section.row(f"`/health` with {with_all}, p99", "≤ 50 ms", f"{round_to(p99, 2)} ms", p99 <= 50)
    section.row("the same: tasks that wait for the event loop for at most 20 ms", "≥ 99 %", f"{share:.1f} %, all within {longest:.0f} ms",
                share >= 99)
    section.row(f"the same: memory of {COUNT} dashboards", "≤ 50 MB", f"{memory:.0f} MB", memory <= 50)
    section.table("Latency of `/health`, ms", ["", "p50", "p99", "longest"], [
        [name, *(round_to(value * 1000, 2) for value in (quantile(found, 0.5), quantile(found, 0.99), max(found)))]
        for name, found in (("without dashboards", alone), ("while they open", opening), ("with all of them", latencies))])
    section.notes.append(f"The monitor uses {cpu:.0f} % of a core with all dashboards, and sends them {results['answers']} responses.")
    if results["closed"]:
        section.notes.append(f"{results['closed']} event streams were closed.")
    return section
