"""The commands that people type in an emergency, each against what it should cost."""

import base64
import hashlib
import http.client
import json
import os
import shutil
import signal
import tempfile
import time
import urllib.request
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Iterable, Iterator, List, Sequence, Tuple

from harness import Missing, etcds, tool

from .ctl import fill, must, ours, theirs
from .measuring import Spread, ratios, scratch
from .report import Section

OTHER_VALUE_BYTES = 10_000
SMALL_KEYS, OBJECTS, OTHER_WRITES = 60_000, 4_000, 30_000
SNAPSHOT_KEYS, SNAPSHOT_VALUE_BYTES = 300_000, 1_200
Pairs = List[Tuple[str, str]]


@dataclass
class Cost:
    seconds: float
    user_cpu: float


def cost_of(argv: Sequence[str], code: int = 0, **variables: str) -> Cost:
    """Of a whole process and its children, whose output is discarded. Popen's own fork takes longer than some of these commands."""
    with tempfile.TemporaryFile() as errors:
        files = [*((os.POSIX_SPAWN_OPEN, fd, os.devnull, os.O_RDWR, 0) for fd in (0, 1)), (os.POSIX_SPAWN_DUP2, errors.fileno(), 2)]
        environment = {**os.environ, **variables}
        began = time.monotonic()
        _, status, usage = os.wait4(os.posix_spawn(argv[0], argv, environment, file_actions=files), 0)
        took = time.monotonic() - began
        if os.waitstatus_to_exitcode(status) != code:
            errors.seek(0)
            raise OSError(f"{' '.join(argv)}: {errors.read().decode(errors='replace').strip()[-300:]}")
    return Cost(took, usage.ru_utime)


def add_ratio(section: Section, what: str, goal: float, rounds: int, measured: Callable[[], float], reference: Callable[[], float]) -> None:
    """Both return seconds, and take turns."""
    pairs = [(measured(), reference()) for _ in range(rounds)]
    add_pairs(section, what, goal, pairs)


def add_pairs(section: Section, what: str, goal: float, pairs: Sequence[Tuple[float, float]]) -> None:
    own, other = ([pair[side] for pair in pairs] for side in (0, 1))
    ratio = ratios(own, other)
    section.row(what, f"≤ {goal}", ratio.text(2), ratio.median <= goal)
    section.notes.append(f"{what}: {Spread(own).text(3, 's')} against {Spread(other).text(3, 's')}.")


def put_all(cluster: etcds.Cluster, pairs: Pairs) -> None:
    for first in range(0, len(pairs), 128):
        puts = [{"requestPut": {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}}
                for key, value in pairs[first:first + 128]]
        with urllib.request.urlopen(f"{cluster.url('m1')}/v3/kv/txn", json.dumps({"success": puts}).encode(), timeout=60) as response:
            response.read()


def undo(cluster: etcds.Cluster, prefix: str, home: Path, name: str = "") -> float:
    """Deletes the keys, and returns how long `undelete` takes to bring them back. `name`: its arguments, instead of the prefix."""
    def digest() -> bytes:
        return hashlib.sha256(cluster.ctl("get", "--prefix", prefix).encode()).digest()
    before = digest()
    cluster.ctl("del", "--prefix", prefix)
    seconds = cost_of(ours(cluster, "undelete", *(name.split() or [prefix]), "--yes"), HOME=str(home), XDG_STATE_HOME=str(home)).seconds
    if digest() != before:
        raise OSError(f"`undelete {prefix}` did not bring the keys back")
    return seconds


def small_undos(cluster: etcds.Cluster, count: int) -> List[float]:
    """Of one user, who has no saved history at first."""
    seconds = []
    with scratch() as home:
        for _ in range(count):
            prefix = f"/orders-{uuid.uuid4().hex}/"
            put_all(cluster, [(f"{prefix}{number}", "v" * 100) for number in range(10)])
            seconds.append(undo(cluster, prefix, Path(home)))
    return seconds


def kubernetes_objects(count: int) -> Iterator[Tuple[str, str]]:
    """Custom resources of about 3 kB, with their definition and namespace."""
    def stored(version: str, kind: str, name: str, metadata: Iterable = (), **rest: object) -> str:
        fields = {"name": name, "uid": str(uuid.uuid4()), "creationTimestamp": "2026-01-01T00:00:00Z", **dict(metadata)}
        return json.dumps({"apiVersion": version, "kind": kind, "metadata": fields, **rest}, separators=(",", ":"))
    for name in ("default", "shop"):
        yield f"namespaces/{name}", stored("v1", "Namespace", name)
    yield "apiextensions.k8s.io/customresourcedefinitions/widgets.example.com", stored("apiextensions.k8s.io/v1", "CustomResourceDefinition", "widgets.example.com")
    for number in range(count):
        spec = {f"part{part}": {"image": f"example.com/part{part}:1.{number}", "replicas": part, "ports": [80, 443]} for part in range(20)}
        owned = {"f:spec": {f"f:{part}": {f"f:{field}": {} for field in spec[part]} for part in spec}}
        managed = [{"manager": "kubectl", "operation": "Apply", "fieldsType": "FieldsV1", "fieldsV1": owned}]
        yield f"example.com/widgets/shop/w{number}", stored("example.com/v1", "Widget", f"w{number}", {"namespace": "shop", "managedFields": managed}, spec=spec)


def measure_objects(section: Section, objects: etcds.Cluster, plain: etcds.Cluster, count: int, rounds: int) -> None:
    pairs = list(kubernetes_objects(count))
    put_all(objects, [(f"/registry/{key}", value) for key, value in pairs])
    put_all(plain, [(f"/settings/{key}", value.translate(str.maketrans('{}"', "xyz"))) for key, value in pairs])

    def first_undo(cluster: etcds.Cluster, root: str) -> float:
        with scratch() as home:
            seconds = undo(cluster, f"{root}example.com/widgets/shop/", Path(home))
        cluster.ctl("compaction", "--physical", str(json.loads(cluster.ctl("get", "x", "-w=json"))["header"]["revision"]))
        cluster.ctl("defrag")
        return seconds
    add_ratio(section, f"`ctl undelete` of {count:,} Kubernetes objects, time ÷ that for plain values of their size", 2, rounds,
              lambda: first_undo(objects, "/registry/"), lambda: first_undo(plain, "/settings/"))


def write_one_by_one(cluster: etcds.Cluster, count: int) -> None:
    """Each write has a revision of its own, as with ordinary clients."""
    connection = http.client.HTTPConnection(cluster.url("m1").removeprefix("http://"))
    for number in range(count):
        key, value = (base64.b64encode(part).decode() for part in (b"/other/%06d" % number, os.urandom(OTHER_VALUE_BYTES)))
        connection.request("POST", "/v3/kv/put", json.dumps({"key": key, "value": value}))
        response = connection.getresponse()
        if response.read() and response.status != 200:
            raise OSError(f"etcd refused a write with status {response.status}")
    connection.close()


def measure_busy(section: Section, busy: etcds.Cluster, quiet: etcds.Cluster, writes: int, rounds: int) -> None:
    for cluster in (busy, quiet):
        put_all(cluster, [(f"/registry/{key}", value) for key, value in kubernetes_objects(rounds)])
        cluster.ctl("compaction", "--physical", str(json.loads(cluster.ctl("get", "x", "-w=json"))["header"]["revision"]))
    write_one_by_one(busy, writes)
    after = f"after {writes:,} other writes, time ÷ that on a quiet cluster"
    add_ratio(section, f"`ctl undelete` of 10 keys {after}", 2, rounds, lambda: small_undos(busy, 1)[0], lambda: small_undos(quiet, 1)[0])

    def after_overwrite(cluster: etcds.Cluster, command: str) -> float:
        put_all(cluster, [("/settings/mode", "good")])
        good = json.loads(cluster.ctl("get", "x", "-w=json"))["header"]["revision"]
        put_all(cluster, [("/settings/mode", "bad")])
        with scratch() as home:
            return cost_of(ours(cluster, *f"{command}=r{good}".split(), "/settings/mode"), HOME=str(home), XDG_STATE_HOME=str(home)).seconds
    for command in ("get --at", "revert --yes --to"):
        add_pairs(section, f"`ctl {command}` of one key {after}", 2, [(after_overwrite(busy, command), after_overwrite(quiet, command)) for _ in range(rounds)])

    def one_object(cluster: etcds.Cluster, number: int) -> float:
        with scratch() as home:
            return undo(cluster, f"/registry/example.com/widgets/shop/w{number}", Path(home), f"widget.example.com/w{number} -n shop")
    add_pairs(section, f"`ctl undelete` of one Kubernetes object {after}", 3, [(one_object(busy, each), one_object(quiet, each)) for each in range(rounds)])


def measure_reads(section: Section, cluster: etcds.Cluster, keys: int, rounds: int) -> None:
    put_all(cluster, [(f"/app/items/{number:06}", "v" * 100) for number in range(keys)])
    saved = cluster.folder / "saved.db"
    must(ours(cluster, "snapshot", "save", str(saved)))
    for name, words, goal in (("du", ["du"], 1), ("diff --file", ["diff", f"--file={saved}"], 0.5)):
        add_ratio(section, f"`ctl {name}` of {keys:,} keys on an idle cluster, time ÷ `etcdctl get \"\" --prefix`", goal, rounds,
                  lambda words=words: cost_of(ours(cluster, *words)).seconds, lambda: cost_of(theirs(cluster, "get", "", "--prefix")).seconds)


def measure_frozen(section: Section, cluster: etcds.Cluster, rounds: int) -> None:
    leader = cluster.leader()
    names = sorted(cluster.names, key=lambda name: name == leader)
    endpoints = "--endpoints=" + ",".join(map(cluster.url, names))
    listing = [tool("etcd-monitor"), "member", "list", endpoints]
    healthy = Spread([cost_of(listing).seconds for _ in range(rounds)])
    cluster.programs[names[0]].signal(signal.SIGSTOP)
    add_ratio(section, "`ctl member list` with the first endpoint frozen, time ÷ etcdctl", 1, 4 * rounds,
              lambda: cost_of([tool("etcd-monitor"), "ctl", endpoints, "member", "list"]).seconds,
              lambda: cost_of([cluster.version.etcdctl, endpoints, "member", "list"]).seconds)
    added = Spread([cost_of(listing).seconds - healthy.median for _ in range(rounds)])
    section.row("`member list` with a frozen member, time beyond that on a healthy cluster", "≤ 1 s", added.text(2, "s"), round(added.median, 1) <= 1)
    working = f"--endpoints={cluster.url(leader)}"
    add_ratio(section, "`check` with a frozen member, time ÷ `etcdctl endpoint health --cluster`", 0.5, rounds,
              lambda: cost_of([tool("etcd-monitor"), "check", working], code=1).seconds,
              lambda: cost_of([cluster.version.etcdctl, working, "endpoint", "health", "--cluster"], code=1).seconds)


def measure_backups(section: Section, cluster: etcds.Cluster, rounds: int) -> None:
    stored = cluster.folder / "backups"
    place = [f"--backup-directory={stored}", "--cluster-name=perf"]
    must([tool("etcd-monitor"), "backup", "now", f"--endpoints={cluster.urls}", *place])
    file = str(next(stored.rglob("*.db")))
    add_ratio(section, "`backup fetch` of a plain backup, time ÷ `cat` plus one SHA-256 of the file", 1.2, rounds,
              lambda: cost_of([tool("etcd-monitor"), "backup", "fetch", *place]).seconds,
              lambda: cost_of([tool("cat"), file]).seconds + cost_of([tool("openssl"), "dgst", "-sha256", file]).seconds)


def measure_snapshot(section: Section, cluster: etcds.Cluster, etcdutl: Path, keys: int, rounds: int) -> None:
    put_all(cluster, [(f"/app/{number:06}", "v" * SNAPSHOT_VALUE_BYTES) for number in range(keys)])
    file, restored = str(cluster.folder / "saved.db"), cluster.folder / "restored"
    must(theirs(cluster, "snapshot", "save", file))
    add_ratio(section, f"`ctl snapshot status` of {os.path.getsize(file) / 1e6:.0f} MB, time ÷ one SHA-256 of the file", 1.1, rounds,
              lambda: cost_of([tool("etcd-monitor"), "ctl", "snapshot", "status", file]).seconds,
              lambda: cost_of([tool("openssl"), "dgst", "-sha256", file]).seconds)

    def restore(*program: str) -> Cost:
        cost = cost_of([*program, "snapshot", "restore", file, f"--data-dir={restored}"], PATH=f"{etcdutl.parent}:{os.environ['PATH']}")
        shutil.rmtree(restored)
        os.sync()
        return cost
    costs = [(restore(tool("etcd-monitor"), "ctl"), restore(str(etcdutl))) for _ in range(rounds)]
    add_pairs(section, "`ctl snapshot restore` of that file, time ÷ etcdutl", 0.7, [(own.seconds, other.seconds) for own, other in costs])
    add_pairs(section, "`ctl snapshot restore`, user CPU ÷ etcdutl", 1.2, [(own.user_cpu, other.user_cpu) for own, other in costs])


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    etcdutl = Path(version.etcd).with_name("etcdutl")
    if not etcdutl.exists():
        raise Missing(f"etcd {version.name} has no etcdutl")
    megabytes, share, rounds = (20, 10, 1) if quick else (200, 1, 5)
    section = Section(
        "emergency", "Emergency commands",
        f"Whole processes with default flags, in turn with their reference, on etcd {version.name}. Files are in the page cache, and output is discarded.\n\n"
        "- Each undo follows its deletion at once, so etcd still has the revisions. The restored values are compared with the deleted ones.\n"
        "- Only the undos of a day share their saved history. They restore 10 keys each, beside the other keys.\n"
        "- The other writes have 10 kB each, and follow the last compaction. The quiet cluster was compacted too, and neither one syncs its disk.\n"
        "- The Kubernetes objects are custom resources of 3 kB in JSON. The keys of `du` and `diff` have values of 100 bytes.\n"
        "- The frozen member is a follower of three that is suspended with SIGSTOP, so its host still accepts connections.\n"
        f"- The backup has the {megabytes} MB of other keys. The snapshot has {SNAPSHOT_KEYS // share:,} keys with values of 1.2 kB. "
        "A SHA-256 is that of `openssl dgst`. User CPU includes child processes.", quick=quick)
    with scratch() as top:
        def cluster(members: int = 1) -> etcds.Cluster:
            return etcds.Cluster(version, Path(tempfile.mkdtemp(dir=top)), members)

        def unsynced() -> etcds.Cluster:
            return etcds.Cluster(version, Path(tempfile.mkdtemp(dir=top)), 1, flags=["--unsafe-no-fsync"])

        with unsynced() as busy, unsynced() as quiet:
            measure_busy(section, busy, quiet, OTHER_WRITES // share, rounds)

        with cluster() as large:
            fill(large, megabytes * 1_000_000 // OTHER_VALUE_BYTES, OTHER_VALUE_BYTES)
            with cluster() as empty:
                add_ratio(section, f"`ctl undelete` of 10 keys beside {megabytes} MB of other keys, time ÷ that on an empty database", 2, rounds,
                          lambda: small_undos(large, 1)[0], lambda: small_undos(empty, 1)[0])
            days = [small_undos(large, 5) for _ in range(rounds)]
            add_pairs(section, "the fifth undo of a day, time ÷ the first", 1.2, [(day[-1], day[0]) for day in days])
            with cluster() as objects, cluster() as plain:
                measure_objects(section, objects, plain, OBJECTS // share, rounds)
            with cluster() as idle:
                measure_reads(section, idle, SMALL_KEYS // share, rounds)
            with cluster(3) as three:
                measure_frozen(section, three, rounds)
            measure_backups(section, large, rounds)
        with cluster() as filled:
            measure_snapshot(section, filled, etcdutl, SNAPSHOT_KEYS // share, rounds)
    return section
