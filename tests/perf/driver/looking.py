"""How long the writes of a client wait during each command that only reads."""

import base64
import http.client
import json
import os
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Dict, List, Sequence, Tuple

from harness import etcds, tool

from .ctl import must, ours, theirs
from .emergency import kubernetes_objects, put_all
from .measuring import Spread, scratch
from .report import Section

SMALL_WRITES, LARGE_WRITES, LARGE_BYTES = 9_000, 220, 1_400_000
SLOW_SECONDS, PAUSE_SECONDS = 0.02, 0.01
GOAL_MS = 100
REFERENCE = "`etcdctl snapshot save`"


@dataclass
class Wait:
    seconds: float  # of the command
    waited_ms: float
    slowest_ms: float


class Client:
    def __init__(self, cluster: etcds.Cluster):
        self.connection = http.client.HTTPConnection(cluster.url("m1").removeprefix("http://"))

    def put(self, key: bytes, value: bytes = b"") -> int:
        """Returns the revision."""
        self.connection.request("POST", "/v3/kv/put", json.dumps({"key": base64.b64encode(key).decode(), "value": base64.b64encode(value).decode()}))
        response = self.connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise OSError(f"etcd refused a write with status {response.status}")
        return int(json.loads(body)["header"]["revision"])

    def write_during(self, argv: Sequence[str], code: int, home: Path) -> Wait:
        times, began = [], time.monotonic()
        with open(home / "errors", "w") as errors, subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=errors,
                                                                   env={**os.environ, "HOME": str(home), "XDG_STATE_HOME": str(home)}) as command:
            while not times or command.poll() is None:
                sent = time.monotonic()
                self.put(b"probe")
                times.append(time.monotonic() - sent)
                time.sleep(PAUSE_SECONDS)
        if command.returncode != code:
            raise OSError(f"{' '.join(argv)}: {(home / 'errors').read_text()[-300:]}")
        return Wait(time.monotonic() - began, 1000 * sum(each for each in times if each > SLOW_SECONDS), 1000 * max(times))


def make_history(cluster: etcds.Cluster, client: Client, share: int) -> int:
    """Returns the compacted revision. The later ones are too few for a limit that only counts them."""
    put_all(cluster, [*((f"/registry/{key}", value) for key, value in kubernetes_objects(10)), ("/app/gone", "v"), ("/orders/1", "paid")])
    compacted = client.put(b"probe")
    cluster.ctl("compaction", "--physical", str(compacted))
    for key in ("/app/gone", "/orders/1", "/registry/example.com/widgets/shop/w0"):
        cluster.ctl("del", key)
    for number in range(SMALL_WRITES // share):
        client.put(b"/app/leader", b"m1")
        if number % (SMALL_WRITES // LARGE_WRITES) == 0:
            client.put(b"/app/data", b"x" * LARGE_BYTES)
    return compacted


def commands(cluster: etcds.Cluster, revision: int) -> Dict[str, Tuple[List[str], int]]:
    """With their exit codes."""
    file, endpoints = str(cluster.folder / "saved.db"), f"--endpoints={cluster.urls}"
    lines = {"history /app/leader": 0, "history /app/data": 0, "history /app/gone": 0, "history /app/": 0, "history namespace/shop": 0,
             "deletions": 0, "deletions /orders/": 0, "undelete /orders/ --dry-run": 0, "undelete namespace/shop --dry-run": 0,
             "revert /orders/ --to=rN --dry-run": 0, "get /app/ --prefix --at=rN": 0, "diff /app/ --at=rN": 1, "diff --file=FILE": 0,
             "get / --prefix": 0, "du": 0, "endpoint hashkv": 0, "snapshot save FILE": 0}
    found = {REFERENCE: (theirs(cluster, "snapshot", "save", file), 0)}
    for line, code in lines.items():
        found[f"`ctl {line}`"] = ours(cluster, *line.replace("=rN", f"=r{revision}").replace("FILE", file).split()), code
    found["`backup now --no-verify`"] = [tool("etcd-monitor"), "backup", "now", "--no-verify", endpoints, f"--backup-directory={cluster.folder}/backups"], 0
    return found


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    share, rounds = (10, 1) if quick else (1, 3)
    section = Section(
        "looking", "Writes during commands that only read",
        f"One member of etcd {version.name}, which does not sync its disk. Since its last compaction, one small key was written {SMALL_WRITES // share:,} times, "
        f"among {LARGE_WRITES * LARGE_BYTES // share / 1e6:.0f} MB of versions of another key. A client writes every {PAUSE_SECONDS * 1000:.0f} ms. "
        f"Its wait is the total time of the writes that took over {SLOW_SECONDS * 1000:.0f} ms.", quick=quick)
    found: Dict[str, List[Wait]] = {}
    with scratch() as folder, etcds.Cluster(version, Path(folder), 1, flags=["--unsafe-no-fsync"]) as cluster:
        client = Client(cluster)
        listed = commands(cluster, make_history(cluster, client, share))
        must(listed[REFERENCE][0])
        for _ in range(rounds):
            for name, (argv, code) in listed.items():
                with scratch() as home:
                    found.setdefault(name, []).append(client.write_during(argv, code, Path(home)))
    goal = GOAL_MS + 3 * Spread([each.waited_ms for each in found[REFERENCE]]).median
    for name, waits in found.items():
        waited = Spread([each.waited_ms for each in waits])
        section.row(f"wait during {name}", f"≤ {goal:.0f} ms", waited.text(2, "ms"), waited.median <= goal)
    section.table("Each command", ["", "time, s", "slowest write, ms"],
                  [[name, Spread([each.seconds for each in waits]).text(2), Spread([each.slowest_ms for each in waits]).text(2)] for name, waits in found.items()])
    return section
