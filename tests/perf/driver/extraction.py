"""`backup extract` against `etcdutl snapshot restore` of its result."""

import functools
import gzip
import hashlib
import json
import random
import shutil
import struct
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Dict, Iterator, List, Tuple

from harness import Missing, etcds, tool

from .ctl import must
from .files import own_memory_mb
from .measuring import Spread, ratios, scratch
from .report import Section

VALUE_BYTES = 1000
ENTRY_BYTES = 1180  # in the database
SEGMENT_BYTES = 16 << 20
BEGAN = datetime(2026, 1, 1, tzinfo=timezone.utc)


def varint(number: int) -> bytes:
    out = bytearray()
    while number >= 0x80:
        out.append(number & 0x7F | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def record(kind: bytes, payload: bytes) -> bytes:
    return kind + varint(len(payload)) + payload


def time_in_name(time: datetime) -> str:
    return time.strftime("%Y%m%dT%H%M%S.%f")[:-3] + "Z"


def empty_snapshot() -> bytes:
    """A bbolt file with etcd's buckets: two meta pages, the free list, and the root page."""
    def page(number: int, flags: int, count: int = 0, body: bytes = b"") -> bytes:
        return (struct.pack("<QHHI", number, flags, count, 0) + body).ljust(4096, b"\0")

    def meta(number: int) -> bytes:
        fields = struct.pack("<IIIIQQQQQ", 0xED0CDAED, 2, 4096, 0, 3, 0, 2, 4, number)
        fnv1a = functools.reduce(lambda total, byte: (total ^ byte) * 0x100000001B3 % 2**64, fields, 0xCBF29CE484222325)
        return page(number, 4, body=fields + struct.pack("<Q", fnv1a))

    names = b"alarm auth authRoles authUsers cluster key lease members members_removed meta".split()
    bucket = bytes(16) + page(0, 2)[:16]
    elements, data = b"", b""
    for number, name in enumerate(names):
        elements += struct.pack("<IIII", 1, 16 * (len(names) - number) + len(data), len(name), len(bucket))
        data += name + bucket
    pages = meta(0) + meta(1) + page(2, 0x10) + page(3, 2, len(names), elements + data)
    return pages + hashlib.sha256(pages).digest()


def write_record(file: Path, **facts: Any) -> None:
    Path(f"{file}.json").write_text(json.dumps({
        "format": 1, "cluster": "perf", "cluster_id": "1", "name": file.name, "taken_at": BEGAN.isoformat(), "took_seconds": 1, "member": "m1",
        "members": [], "etcd_version": "", "kubernetes": False, "authentication": False,
        "verification": {"state": "pending", "why": None, "at": None, "restore_seconds": None}, **facts}))


class ChangeLog:
    """Writes segments as docs/development/segment-format.md describes them, after the backup of an empty cluster."""

    def __init__(self, folder: Path):
        self.folder = folder / "changes"
        self.folder.mkdir(parents=True)
        self.chain = f"1.{time_in_name(BEGAN)}.1.start"
        self.header = b"etcd-monitor changes\n\x01" + record(b"H", varint(1) + self.chain.encode())
        self.revision = 1
        self.keys: Dict[int, Tuple[int, int]] = {}  # create revision and version
        self.random = random.Random(1)
        # Text that gzip shrinks to about a third, like Kubernetes objects.
        words = [self.random.randbytes(self.random.randint(3, 12)).hex().encode() for _ in range(400)]
        self.text = b" ".join(self.random.choices(words, k=100_000))

    def time(self) -> datetime:
        return BEGAN + timedelta(microseconds=self.revision)

    def change(self, number: int, deletes: bool) -> bytes:
        self.revision += 1
        key = b"/registry/pods/namespace-%d/pod-%d" % (number % 500, number)
        start = record(b"R", varint(self.revision) + varint(int(BEGAN.timestamp() * 1e6) + self.revision) + b"\0")
        if deletes and self.keys.pop(number, None):
            return start + record(b"D", key)
        created, version = self.keys.get(number, (self.revision, 0))
        self.keys[number] = (created, version + 1)
        at = self.random.randrange(len(self.text) - VALUE_BYTES)
        return start + record(b"P", varint(created) + varint(version + 1) + b"\0" + varint(len(key)) + key + self.text[at:at + VALUE_BYTES])

    def add(self, changes: Iterator[Tuple[int, bool]]) -> int:
        """Returns the last revision."""
        first, content = self.revision + 1, bytearray(self.header)
        for number, deletes in changes:
            if len(content) >= SEGMENT_BYTES:
                self.store(first, content)
                first, content = self.revision + 1, bytearray(self.header)
            content += self.change(number, deletes)
        self.store(first, content)
        return self.revision

    def store(self, first: int, content: bytearray) -> None:
        name = f"{self.chain}-r{first}-r{self.revision}-{time_in_name(self.time())}-0.log.gz"
        (self.folder / name).write_bytes(gzip.compress(content + hashlib.sha256(content).digest(), compresslevel=1))


def make_input(folder: Path, keys: int, changes: int) -> Tuple[List[str], int]:
    """A backup with `keys`, and the changes after it. Returns the command without --rev, and the revision of the backup."""
    extract = [tool("etcd-monitor"), "backup", "extract", f"--backup-directory={folder}/backups", "--cluster-name=perf", "-o", "json"]
    stored = folder / "backups/perf"
    log = ChangeLog(stored)
    empty, file = empty_snapshot(), stored / "perf-20260101T000000Z-r1.db"
    file.write_bytes(empty)
    write_record(file, revision=1, keys=0, bytes=len(empty), sha256=hashlib.sha256(empty).hexdigest())
    revision = log.add((number, False) for number in range(keys))
    file = stored / f"perf-20260101T000000Z-r{revision}.db"
    base = json.loads(must([*extract, f"--rev={revision}", f"--file={file}"]).out)
    write_record(file, **{each: base[each] for each in ("bytes", "sha256", "revision", "keys")})
    for segment in log.folder.iterdir():
        segment.unlink()
    for count in (changes // 10, changes - changes // 10):
        log.add((log.random.randrange(keys * 11 // 10), log.random.random() < 0.1) for _ in range(count))
    return extract, revision


def measure(quick: bool) -> Section:
    version = etcds.versions()[-1]
    etcdutl = Path(version.etcd).with_name("etcdutl")
    if not etcdutl.exists():
        raise Missing(f"etcd {version.name} has no etcdutl")
    size, changes = (2e7, 20_000) if quick else (1e9, 1_000_000)
    section = Section(
        "extraction", "`backup extract`, against etcdutl",
        f"Whole processes in turn, with the files in the page cache; `etcdutl` is that of etcd {version.name}. The backup is not compressed. Values have "
        "1 kB. Each change writes a random key, and one in ten deletes it.", quick=quick)
    with scratch() as name:
        folder = Path(name)
        extract, base = make_input(folder, int(size / ENTRY_BYTES), changes)
        file, data = folder / "extracted.db", folder / "restored"
        commands = {"few": [*extract, f"--rev={base + changes // 10}", f"--file={file}"],
                    "all": [*extract, f"--rev={base + changes}", f"--file={file}"],
                    "restore": [str(etcdutl), "snapshot", "restore", str(file), f"--data-dir={data}"]}
        memory = own_memory_mb(commands["all"])
        seconds: Dict[str, List[float]] = {each: [] for each in commands}
        for _ in range(1 if quick else 3):
            for each, argv in commands.items():
                if each != "restore":
                    file.unlink()
                seconds[each].append(must(argv).seconds)
            shutil.rmtree(data)
        what = f"`backup extract` of {file.stat().st_size / 1e6:,.0f} MB and {changes:,} changes"
    ratio, growth = ratios(seconds["all"], seconds["restore"]), ratios(seconds["all"], seconds["few"])
    section.row(f"{what}, time ÷ `etcdutl snapshot restore`", "≤ 1", ratio.text(2), ratio.median <= 1)
    section.row("the same, memory besides the mapped file", "≤ 300 MB", f"{memory:.0f} MB", memory <= 300)
    section.row("the same, time ÷ that for a tenth of the changes", "≤ 12", growth.text(2), growth.median <= 12)
    labels = {"few": f"`backup extract`, {changes // 10:,} changes", "all": f"`backup extract`, {changes:,} changes", "restore": "`etcdutl snapshot restore`"}
    section.table("Times", ["", "time, s"], [[labels[each], Spread(seconds[each]).text(2)] for each in commands])
    return section
