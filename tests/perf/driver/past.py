"""`ctl history` and `ctl deletions` in the change log of 100 Kubernetes nodes, against `gzip -dc` of its segments."""

import gzip
import hashlib
import json
import os
import random
import re
import shutil
import sys
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Dict, Iterator, List, Optional, Sequence, Tuple

from harness import Missing, etcds, free_port, tool
from harness.processes import Ran
from harness.s3_service import REGION, S3Service

from .ctl import must
from .extraction import empty_snapshot, record, time_in_name, varint, write_record
from .measuring import scratch
from .report import Section

NODES, PODS = 100, 3000
MINUTES_BETWEEN_BACKUPS = 360
ACCIDENT_MINUTES_AGO = 50
# No search for that accident goes further back.
RECENT_SEGMENTS = 180
SETTINGS = "/registry/configmaps/shop/settings-0"
PEAK = """import os, sys
_, status, usage = os.wait4(os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)
print(usage.ru_maxrss, file=sys.stderr)
sys.exit(status != 0)"""
# A week has 60 million numbers, and most of them are small.
SMALL = [varint(number) for number in range(1 << 16)]
Change = Tuple[bytes, Optional[bytes]]  # None deletes the key


class Workload:
    """About 900 changes a minute: the heartbeats and status reports of nodes, pods that come and go, and their events."""

    def __init__(self) -> None:
        self.random = random.Random(1)
        words = [self.random.randbytes(self.random.randint(2, 6)).hex() for _ in range(40)]
        self.text = " ".join(self.random.choices(words, k=2000)).encode()

    def stored(self, kind: bytes, uid: bytes, spec: int = 0, status: int = 0, size: int = 300) -> bytes:
        owner = b',"ownerReferences":[{"uid":"web"}]' if kind == b"Pod" else b""
        return b'{"kind":"%s","apiVersion":"v1","metadata":{"uid":"%s"%s},"spec":{"value":%d},"status":{"at":%d,"text":"%s"}}' % (
            kind, uid, owner, spec, status, self.text[:size])

    def node(self, number: int, minute: int) -> bytes:
        """In protobuf, since `history` compares the versions of nodes."""
        labels = b"".join(record(b"\x5a", record(b"\x0a", b"example.com/label-%d" % each) + record(b"\x12", b"value")) for each in range(15))
        metadata = record(b"\x0a", b"node-%d" % number) + record(b"\x2a", b"uid-%d" % number) + labels
        status = record(b"\x1a", b"%d " % minute + self.text[:7500])
        return b"k8s\0" + record(b"\x0a", record(b"\x0a", b"v1") + record(b"\x12", b"Node")) + record(b"\x12", record(b"\x0a", metadata) + record(b"\x1a", status))

    def pod(self, number: int, step: int) -> Change:
        key = b"/registry/pods/team-%d/web-%d" % (number % 50, number)
        return key, None if step < 0 else self.stored(b"Pod", b"pod-%d" % number, status=step, size=5000)

    def shop(self, kind: bytes, value: Optional[int]) -> Iterator[Change]:
        for number in range(50):
            key = b"/registry/%ss/shop/settings-%d" % (kind.lower(), number)
            yield key, None if value is None else self.stored(kind, b"%s-%d" % (kind, number), value)

    def first(self) -> Iterator[Change]:
        for name in (b"default", b"shop"):
            yield b"/registry/namespaces/" + name, self.stored(b"Namespace", name)
        yield from self.shop(b"ConfigMap", 1)
        yield from self.shop(b"Secret", 1)
        yield from (self.pod(number, 0) for number in range(PODS))

    def minute(self, minute: int) -> List[Change]:
        changes: List[Change] = []
        for beat in range(6):
            for node in range(NODES + 12):
                renewed = self.random.getrandbits(60)
                changes.append((b"/registry/leases/kube-node-lease/node-%d" % node, self.stored(b"Lease", b"lease-%d" % node, renewed)))
            for number in range(minute * 18 + beat * 3, minute * 18 + beat * 3 + 3):
                changes += [self.pod(PODS + number, step) for step in range(4)] + [self.pod(number, -1)]
                for event in range(number * 3, number * 3 + 3):
                    changes.append((b"/registry/events/team/e-%d" % event, self.stored(b"Event", b"event-%d" % event, self.random.getrandbits(60), size=500)))
                    if event >= 3000:
                        changes.append((b"/registry/events/team/e-%d" % (event - 3000), None))
        for node in range(minute % 5, NODES, 5):
            changes.insert(node * 8, (b"/registry/minions/node-%d" % node, self.node(node, minute)))
        return changes


class Archive:
    """Writes the monitor's files: a segment for each minute, and a backup every six hours."""

    def __init__(self, folder: Path, cluster_id: int, minutes: int):
        self.top, self.folder = folder, folder / "backups/perf"
        (self.folder / "changes").mkdir(parents=True)
        self.cluster_id = cluster_id
        self.time = int(time.time()) - minutes * 60 - 5
        self.chain = f"1.{self.stamp()}.{cluster_id:x}.start"
        self.revision = 1
        self.keys: Dict[bytes, Tuple[bytes, int]] = {}  # create revision and version
        self.segments: List[Path] = []
        empty = empty_snapshot()
        self.backup = self.folder / "perf-20260101T000000Z-r1.db"
        self.backup.write_bytes(empty)
        self.describe_backup(revision=1, keys=0, bytes=len(empty), sha256=hashlib.sha256(empty).hexdigest())

    def stamp(self) -> str:
        return time_in_name(datetime.fromtimestamp(self.time, timezone.utc))

    def describe_backup(self, **facts: object) -> None:
        write_record(self.backup, cluster_id=f"{self.cluster_id:x}", taken_at=datetime.fromtimestamp(self.time, timezone.utc).isoformat(), **facts)

    def add_minute(self, changes: Sequence[Change]) -> None:
        parts = [b"etcd-monitor changes\n\x01", record(b"H", varint(self.cluster_id) + self.chain.encode())]
        first, times = self.revision + 1, [varint((self.time + second) * 1_000_000 + 1) for second in range(60)]
        for number, (key, value) in enumerate(changes):
            self.revision += 1
            revision = varint(self.revision)
            stamp = revision + times[number * 60 // len(changes)] + b"\0"
            parts += (b"R", SMALL[len(stamp)], stamp)
            if value is None:
                del self.keys[key]
                parts += (b"D", SMALL[len(key)], key)
                continue
            created, version = self.keys.get(key, (revision, 0))
            self.keys[key] = (created, version + 1)
            lease = b"\1" if key.startswith(b"/registry/events/") else b"\0"
            head = created + (SMALL[version + 1] if version + 1 < len(SMALL) else varint(version + 1)) + lease + SMALL[len(key)] + key
            parts += (b"P", SMALL[len(head) + len(value)], head, value)
        parts.append(record(b"L", varint(1) + varint(3600)))
        self.time += 60
        content = b"".join(parts)
        self.segments.append(self.folder / f"changes/{self.chain}-r{first}-r{self.revision}-{self.stamp()}-0.log.gz")
        self.segments[-1].write_bytes(gzip.compress(content + hashlib.sha256(content).digest(), compresslevel=1))

    def extract(self, file: Path) -> Dict[str, object]:
        return json.loads(must([tool("etcd-monitor"), "backup", "extract", f"--backup-directory={self.top}/backups", "--cluster-name=perf", "-o", "json",
                                f"--rev={self.revision}", f"--file={file}"]).out)

    def add_backup(self) -> None:
        self.backup = self.folder / f"perf-{self.stamp()[:15]}Z-r{self.revision}.db"
        facts = self.extract(self.top / "next.db")
        (self.top / "next.db").rename(self.backup)
        self.describe_backup(compact_revision=self.revision, **{each: facts[each] for each in ("bytes", "sha256", "revision", "keys")})


def make_archive(folder: Path, cluster_id: int, minutes: int) -> Archive:
    archive, workload = Archive(folder, cluster_id, minutes), Workload()
    archive.add_minute(list(workload.first()))
    for minute in range(1, minutes):
        changes = workload.minute(minute - 1)
        if minute == minutes - ACCIDENT_MINUTES_AGO:
            changes[400:400] = [*workload.shop(b"ConfigMap", 2), *workload.shop(b"Secret", None)]
        archive.add_minute(changes)
        # The newest backup is three hours old, as on average.
        if (minutes - minute) % MINUTES_BETWEEN_BACKUPS == MINUTES_BETWEEN_BACKUPS // 2:
            archive.add_backup()
    return archive


def load_last_state(cluster: etcds.Cluster, archive: Archive, etcdutl: Path) -> None:
    """The same name and peer URL give the cluster the same ID."""
    peer = json.loads(cluster.ctl("member", "list", "-w=json"))["members"][0]["peerURLs"][0]
    cluster.kill("m1")
    shutil.rmtree(cluster.folder / "m1")
    archive.extract(archive.top / "last.db")
    must([str(etcdutl), "snapshot", "restore", str(archive.top / "last.db"), f"--data-dir={cluster.folder}/m1", "--name=m1", f"--initial-cluster=m1={peer}",
          f"--initial-advertise-peer-urls={peer}"])
    cluster.start("m1")
    cluster.await_healthy("m1")


def encrypted_copy(archive: Archive) -> Path:
    """Only the recent segments have content. Backups stay unencrypted."""
    top, key = archive.top / "encrypted", archive.top / "age.key"
    shutil.copytree(archive.folder, top / "perf", copy_function=os.link, ignore=shutil.ignore_patterns("*.log.gz"))
    must([tool("age-keygen"), "-o", str(key)])
    recipient = must([tool("age-keygen"), "-y", str(key)]).out.strip()
    for age, segment in enumerate(reversed(archive.segments)):
        copy = top / f"perf/changes/{segment.name}.age"
        must([tool("age"), "-r", recipient, "-o", str(copy), str(segment)]) if age < RECENT_SEGMENTS else copy.write_bytes(b"unread")
    return top


def bucket_copy(archive: Archive) -> S3Service:
    service = S3Service()
    service.page_size, service.delay = 1000, 0.03
    unread = set(archive.segments[:-RECENT_SEGMENTS])
    for file in archive.folder.rglob("*"):
        if file.is_file():
            service.objects[f"perf/{file.relative_to(archive.folder)}"] = b"unread" if file in unread else file.read_bytes()
    for content in service.objects.values():
        service.etag(content)
    return service


def ask(folder: Path, cluster: etcds.Cluster, storage: Dict[str, object], words: str, finds: str) -> Ran:
    (folder / "monitor.yaml").write_text(json.dumps({"clusters": [{"name": "perf", "endpoints": [cluster.urls]}], "api": {"host": "127.0.0.1", "port": free_port()},
                                                    "backup": storage}))
    shutil.rmtree(folder / "saved", ignore_errors=True)
    # A child of this large process would inherit its peak of memory.
    done = must(["/usr/bin/env", f"AGE_KEY_FILE={folder}/age.key", sys.executable, "-S", "-c", PEAK, tool("etcd-monitor"), "ctl", f"--config={folder}/monitor.yaml",
                 f"--snapshot-dir={folder}/saved", *words.split()], 1200)
    if not re.search(finds, done.out):
        raise OSError(f"`ctl {words}` did not print {finds}: {done.out[-300:]} {done.err[-300:]}")
    done.peak_mb = int(done.err.split()[-1]) * 1024 / 1e6
    return done


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    etcdutl = Path(version.etcd).with_name("etcdutl")
    if not etcdutl.exists():
        raise Missing(f"etcd {version.name} has no etcdutl")
    minutes = 90 if quick else max(90, round(float(os.environ.get("CHANGE_LOG_DAYS", "7")) * 24 * 60))
    section = Section(
        "past", "Searching the change log",
        "Whole processes, once each, with the files in the page cache. The log models 100 Kubernetes nodes, with a backup every six hours. "
        f"An accident {ACCIDENT_MINUTES_AGO} minutes before its end overwrites 50 objects and deletes 50. Memory includes mapped files.", quick=quick)
    with scratch() as name, etcds.Cluster(version, Path(name), members=1) as cluster:
        folder = Path(name)
        archive = make_archive(folder, json.loads(cluster.ctl("member", "list", "-w=json"))["header"]["cluster_id"], minutes)
        load_last_state(cluster, archive, etcdutl)
        service, directory = bucket_copy(archive), {"directory": f"{folder}/backups"}
        places = {"in a directory": directory, "encrypted": {"directory": str(encrypted_copy(archive))},
                  "in a bucket that answers in 30 ms": {"s3": {"bucket": "backups", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}}}
        recent = {place: ask(folder, cluster, storage, "history /registry/", "50 keys overwritten, 50 keys deleted") for place, storage in places.items()}
        deletions = ask(folder, cluster, directory, "deletions", "50 keys in the namespace shop")
        service.server.shutdown()
        unzipped = must(["/bin/sh", "-c", 'find "$0" -name "*.gz" -exec gzip -dc {} + >/dev/null', str(archive.folder)], 1200)
        whole = ask(folder, cluster, directory, f"history {SETTINGS}", r"(?s)created.*updated")
        size = f"{minutes / 1440:.2g} days, {archive.revision:,} changes, {sum(each.stat().st_size for each in archive.segments) / 1e6:,.0f} MB"
    for place, done in recent.items():
        section.row(f"`history /registry/` lists the accident, {place}", "≤ 3 s", f"{done.seconds:.1f} s", done.seconds <= 3)
    ratio = whole.seconds / unzipped.seconds
    section.row(f"`history KEY` in the whole log ({size}), time ÷ `gzip -dc`", "≤ 2", f"{ratio:.2f}", ratio <= 2)
    section.row("the same, memory", "≤ 200 MB", f"{whole.peak_mb:.0f} MB", whole.peak_mb <= 200)
    runs = {**{f"`history /registry/`, {place}": done for place, done in recent.items()}, "`deletions`, in a directory": deletions, "`history KEY`": whole}
    section.table(f"Each command beside `gzip -dc` of the whole log, which took {unzipped.seconds:.1f} s", ["", "time, s", "time ÷ gzip", "CPU ÷ gzip", "memory, MB"],
                  [[label, f"{done.seconds:.1f}", f"{done.seconds / unzipped.seconds:.2f}", f"{done.cpu / unzipped.cpu:.2f}", f"{done.peak_mb:.0f}"]
                   for label, done in runs.items()])
    return section
