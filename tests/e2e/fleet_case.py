"""fleet_case.py: PostgreSQL, an etcd, a receiver of messages, and several monitors, for the tests of the fleet."""

import contextlib
import http.client
import json
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from collections import defaultdict
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional, Tuple
from urllib.error import HTTPError
from urllib.request import Request, urlopen

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, Receiver, api_flags, etcds, free_port, get_json, wait_for  # noqa: E402
from harness.postgres import Postgres  # noqa: E402

MONITOR = sys.argv.pop(1)


class Gate:
    """Forwards connections to a port of this machine, until it is shut: then it answers nothing."""

    def __init__(self, target: int):
        self.target, self.is_open = target, True
        self.server = socket.create_server(("127.0.0.1", 0))
        self.port = self.server.getsockname()[1]
        self.sockets: List[socket.socket] = []
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self.server.accept()
                self.sockets.append(client)
                if self.is_open:
                    server = socket.create_connection(("127.0.0.1", self.target))
                    self.sockets.append(server)
                    for pair in ((client, server), (server, client)):
                        threading.Thread(target=self._copy, args=pair, daemon=True).start()

    def _copy(self, source: socket.socket, to: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if self.is_open:
                    to.sendall(data)
            to.shutdown(socket.SHUT_WR)

    def shut(self) -> None:
        self.is_open = False

    def open(self) -> None:
        """Connections that have lost data end."""
        self.is_open = True
        for each in self.sockets:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self.server.close()
        self.open()


class Events:
    """A client of the event stream."""

    def __init__(self, port: int, last_id: str = "", authorization: str = ""):
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=20)
        headers = {"Last-Event-ID": last_id, "Authorization": authorization}
        self.connection.request("GET", "/api/v1/stream", headers={name: value for name, value in headers.items() if value})
        self.answer = self.connection.getresponse()
        self.last_id = last_id

    def until(self, wanted: Callable[[str, Dict[str, Any]], bool]) -> Dict[str, Any]:
        """The first such message."""
        kind = ""
        while line := self.answer.readline().decode():
            name, _, value = line.rstrip("\n").partition(": ")
            if name == "id":
                self.last_id = value
            elif name == "event":
                kind = value
            elif name == "data" and wanted(kind, json.loads(value)):
                return json.loads(value)
        raise EOFError("the stream has ended")

    def close(self) -> None:
        self.answer.close()
        self.connection.close()


class Pager(Receiver):
    """Counts the messages of the channel `webhook`."""

    def __init__(self) -> None:
        super().__init__(keep_alive=True)

    @property
    def messages(self) -> List[Tuple[float, Dict[str, Any]]]:
        return [(request.at, request.body) for request in self.requests]

    def pages(self, status: str = "firing") -> Dict[str, List[float]]:
        """The times of the messages about each alert, by its rule."""
        found: Dict[str, List[float]] = defaultdict(list)
        for at, body in self.messages:
            if body["status"] == status:
                found[body["alerts"][0]["rule"]].append(at)
        return found


class Monitor:
    def __init__(self, name: str, config: Path):
        self.name, self.config, self.port = name, config, free_port()
        self.folder = config.parent / name
        self.program: Optional[Program] = None
        self.environment: Dict[str, str] = {}

    def log(self) -> str:
        return self.folder.with_suffix(".log").read_text()

    def start(self) -> None:
        self.program = Program([MONITOR, f"--config={self.config}", f"--storage-directory={self.folder}", *api_flags(self.port)],
                               self.folder.with_suffix(".log"), env=self.environment)

    def kill(self) -> float:
        self.program.process.kill()
        self.program.process.wait()
        return time.monotonic()

    def health(self) -> Dict[str, Any]:
        try:
            return json.loads(Http("127.0.0.1", self.port).get("/health")[1])
        except (OSError, ValueError):
            return {"status": "down", "ready": False}

    def watches(self) -> bool:
        """It is the owner, and knows the state of its cluster."""
        health = self.health()
        return health["status"] in ("ok", "degraded") and health["ready"]

    def stands_by(self) -> bool:
        health = self.health()
        return health["status"] == "standby" and health["ready"]

    def get(self, path: str) -> Any:
        return get_json(self.port, path)

    def send(self, method: str, path: str, body: Optional[str] = None, **headers: str) -> Tuple[int, http.client.HTTPMessage, bytes]:
        """One request, whatever the response is. `content_type` is the header Content-Type."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=40)
        with contextlib.closing(connection):
            connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()

    def post(self, path: str, body: Any) -> Any:
        """As a client that repeats what is not confirmed: on a busy machine, PostgreSQL may need more than two seconds."""
        request = Request(f"http://127.0.0.1:{self.port}{path}", json.dumps(body).encode(), {"Content-Type": "application/json"})
        for attempt in range(5):
            try:
                with urlopen(request, timeout=10) as answer:
                    return json.loads(answer.read() or b"null")
            except HTTPError as error:
                if error.code != 503 or attempt == 4:
                    raise

    def command(self, *arguments: str, text: str = "") -> subprocess.CompletedProcess:
        """One that changes state.db on this machine."""
        return subprocess.run([MONITOR, *arguments, f"--config={self.config}", f"--storage-directory={self.folder}"],
                              input=text, capture_output=True, text=True, timeout=30)


class FleetCase(unittest.TestCase):
    rules: List[Dict[str, Any]] = []
    members = 1
    api: Dict[str, Any] = {}
    clusters = ["prod"]  # all are the same etcd

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.folder.chmod(0o755)
        self.postgres = Postgres(self.folder / "postgres")
        self.addCleanup(self.postgres.stop)
        self.cluster = etcds.Cluster(etcds.versions()[-1], self.folder, members=self.members)
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        self.receiver = self.enterContext(Pager())
        self.config = self.configure()
        self.a, self.b = (self.monitor(name) for name in "ab")

    def configure(self, name: str = "config", database: str = "") -> Path:
        config = self.folder / f"{name}.json"
        config.write_text(json.dumps({
            "clusters": [{"name": name, "endpoints": [self.cluster.url("m1")]} for name in self.clusters],
            "monitoring": {"metrics_interval": "1s"},
            "storage": {"type": "postgres", "postgres": {"url": database or self.postgres.url}},
            "fleet": {"enabled": True},
            "api": self.api,
            "alerts": {"console": {"enabled": False}, "rules": self.rules,
                       "routing": {"group_by": ["..."], "group_interval": "1s", "dedup_window": "0s"},
                       "webhook": {"enabled": True, "url": self.receiver.url}}}))
        return config

    def monitor(self, name: str) -> Monitor:
        monitor = Monitor(name, self.config)
        self.addCleanup(lambda: monitor.program and monitor.program.stop())
        return monitor

    def start_pair(self) -> None:
        """`a` watches, and `b` stands by."""
        self.a.start()
        self.wait("the first monitor to watch", self.a.watches, 30)
        self.b.start()
        self.wait("the second one to stand by", self.b.stands_by)

    def add_user(self, name: str, role: str) -> None:
        """At the active monitor `a`."""
        added = self.a.command("user", "add", name, f"--role={role}", text="correct horse battery")
        self.assertEqual(added.returncode, 0, added.stderr)

    def status(self) -> Tuple[int, List[str]]:
        """The exit code of `fleet status`, and the state of each monitor."""
        done = subprocess.run([MONITOR, "fleet", "status", "-w", "json", f"--config={self.config}"], capture_output=True, text=True, timeout=30)
        return done.returncode, [each["state"] for each in json.loads(done.stdout)["monitors"]]

    def wait(self, what: str, condition: Callable[[], bool], timeout: float = 20) -> float:
        """Returns the time."""
        try:
            wait_for(condition, timeout, what, pause=0.05)
        except TimeoutError:
            logs = "\n".join(f"--- {log.name}\n{log.read_text()[-5_000:]}" for log in self.folder.glob("[a-d].log"))
            self.fail(f"{what}: not within {timeout} s\n{logs}")
        return time.monotonic()

    def put(self, first: int, end: int) -> None:
        """Keys, so that rules about their number fire."""
        for start in range(first, end, 100):
            puts = [{"requestPut": {"key": f"{key:08}"}} for key in range(start, min(start + 100, end))]
            request = Request(f"{self.cluster.url('m1')}/v3/kv/txn", json.dumps({"success": puts}).encode())
            with urlopen(request, timeout=10) as answer:
                answer.read()
