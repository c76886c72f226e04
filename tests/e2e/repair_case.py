"""repair_case.py: a real cluster and a monitor that repairs it, for the tests of repairs."""

import base64
import contextlib
import http.client
import http.server
import json
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any, Dict, Iterator, List, Optional, Sequence

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Monitor, MonitorCase, free_port, wait_for  # noqa: E402

MONITOR = sys.argv.pop(1)
MIB = 1 << 20


class RepairCase(MonitorCase):
    """A cluster with much free space in its database files, and a monitor of it."""

    program = MONITOR

    def start_cluster(self, *flags: str, members: int = 3, slow_disks: bool = False) -> None:
        super().start_cluster(members, flags=flags, slow_disks=slow_disks)

    def start_repairing(self, remediation: Dict[str, Any], name: str = "monitor", queue: Optional[Dict[str, Any]] = None,
                        names: Sequence[str] = ("prod",), backup: Optional[Dict[str, Any]] = None, **cluster: Any) -> None:
        """Starts a monitor with its own files and port. Later requests go to this one."""
        config = self.folder / f"{name}.yaml"
        config.write_text(json.dumps({
            **({"queue": queue} if queue else {}),
            **({"backup": backup} if backup else {}),
            "clusters": [{"name": each, "endpoints": self.cluster.urls.split(","), **cluster, "remediation": {
                "defragment": {"min_size": "1MiB"}, **remediation}} for each in names],
            "monitoring": {"pulse_interval": "500ms", "health_check_interval": "2s", "metrics_interval": "1s"},
            "storage": {"directory": str(self.folder / f"{name}-state")}}))
        self.monitor = self.enterContext(Monitor([MONITOR, f"--config={config}"], self.folder / f"{name}.log"))
        self.port = self.monitor.port

    def put(self, key: str, size: int, member: str = "") -> int:
        encoded = base64.b64encode(key.encode()).decode(), base64.b64encode(b"x" * size).decode()
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.ports[member or self.cluster.names[0]], timeout=10)
        try:
            connection.request("POST", "/v3/kv/put", json.dumps({"key": encoded[0], "value": encoded[1]}))
            return connection.getresponse().status
        except TimeoutError:
            return 0
        finally:
            connection.close()

    def leave_free_space(self) -> None:
        for key in range(12):
            self.assertEqual(self.put(f"big{key}", MIB), 200)
        self.cluster.ctl("del", "--prefix", "big")
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))

        # The command waits for only one member, and each counts the pages as free only after further commits.
        def is_free_on_all_members() -> bool:
            self.put("small", 10)
            sizes = self.sizes("dbSizeInUse")
            return len(sizes) == len(self.cluster.names) and max(sizes) < MIB

        wait_for(is_free_on_all_members, 60, "free space on all members", pause=0.3)

    def fill(self) -> None:
        for key in range(40):
            # A write may also time out on a busy machine.
            if self.put(f"big{key % 3}", MIB) == http.HTTPStatus.TOO_MANY_REQUESTS:
                break
        self.assertIn("NOSPACE", self.cluster.ctl("alarm", "list"))

    def add_learner(self, name: str) -> None:
        cluster = self.cluster
        cluster.ports[name], cluster._peer_ports[name] = free_port(), free_port()
        peer_url = f"http://127.0.0.1:{cluster._peer_ports[name]}"
        # etcd refuses until all members have been connected for 5 s.
        self.wait("a new learner", lambda: bool(cluster.ctl("member", "add", name, "--learner", f"--peer-urls={peer_url}")))
        cluster.flags += ["--initial-cluster-state", "existing"]
        cluster.start(name)

    def sizes(self, field: str = "dbSize") -> List[int]:
        return [each["Status"][field] for each in json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))]

    def repairs(self) -> Dict[str, Any]:
        try:
            return self.api("repairs")
        except OSError:
            return {"clusters": [{"waiting_for": None, "next_steps": []}], "repairs": []}

    def alert(self, rule: str) -> Dict[str, Any]:
        return next((each for each in self.api("alerts")["alerts"] if each["rule"] == rule), {})

    def newest(self) -> Dict[str, Any]:
        repairs = self.repairs()["repairs"]
        return repairs[0] if repairs else {"state": "none", "steps": []}

    def evidence(self) -> str:
        logs = "\n".join(log.read_text()[-20_000:] for log in self.folder.glob("monitor*.log"))
        return f"{json.dumps(self.repairs(), indent=1)}\n{logs}"

    def wait_for_state(self, state: str, timeout: float = 90) -> Dict[str, Any]:
        self.wait(f"a repair that is {state}", lambda: self.newest()["state"] == state, timeout)
        return self.newest()

    def done_steps(self) -> List[str]:
        return [step["text"] for step in self.newest()["steps"] if step["ended_at"]]

    def saved_steps(self) -> List[str]:
        """The kinds of the steps that ended and are in state.db, the newest first."""
        try:
            entries = self.api("audit")["entries"]
        except OSError:
            return []
        return [each["what"] for each in entries if each["how"] == "repair"]

    def start_node_exporter(self, disk: Dict[str, int]) -> str:
        """Reports `disk["free"]` bytes of free space for every member. Returns its URL."""
        class NodeExporter(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(200)
                self.end_headers()
                values = {"avail": disk["free"], "size": 1 << 40}
                with contextlib.suppress(BrokenPipeError):  # the monitor may be killed
                    self.wfile.write("".join(f'node_filesystem_{name}_bytes{{mountpoint="/"}} {value}\n'
                                             for name, value in values.items()).encode())

            def log_message(self, *_: Any) -> None:
                pass
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), NodeExporter)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}/metrics"

    @contextlib.contextmanager
    def writers(self, clients: int = 4) -> Iterator[List[float]]:
        """Clients that write all the time, through all members. Yields how long their last writes took, in seconds."""
        stop = threading.Event()
        times: List[float] = []

        def write(first: int) -> None:
            count = first
            while not stop.wait(0.02):
                count += 1
                began = time.monotonic()
                self.put("small", 10, self.cluster.names[count % len(self.cluster.names)])
                times.append(time.monotonic() - began)
        threads = [threading.Thread(target=write, args=(number,), daemon=True) for number in range(clients)]
        for thread in threads:
            thread.start()
        try:
            yield times
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def is_healthy(self) -> bool:
        return self.api("cluster/status")["state"] == "healthy"

    def wait_until_healthy(self) -> None:
        self.wait("the first check", self.is_healthy)

    def command(self, *arguments: str, timeout: float = 30) -> subprocess.CompletedProcess:
        return subprocess.run([MONITOR, *arguments, f"--server=http://127.0.0.1:{self.port}"],
                              capture_output=True, text=True, timeout=timeout)
