"""The versions of etcd on this machine."""

import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from functools import cache
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[3]


@dataclass(frozen=True)
class Etcd:
    minor: str
    folder: Path

    @property
    def programs(self):
        return [self.folder / name for name in ("etcd", "etcdctl", "etcdutl") if (self.folder / name).exists()]

    @property
    def restorer(self):
        return self.folder / ("etcdctl" if self.minor == "3.4" else "etcdutl")


@cache
def installed():
    """By minor version, oldest first: the one in PATH, the one in .deps, and those in the subfolders of $ETCDMON_ETCD_DIR."""
    paths = [Path(shutil.which("etcd") or "/usr/bin/etcd"), SOURCE / ".deps/etcd-3.5/usr/bin/etcd"]
    if further := os.environ.get("ETCDMON_ETCD_DIR"):
        paths += sorted(Path(further).glob("*/etcd"))
    found = {}
    for path in filter(Path.exists, paths):
        minor = re.search(r"\d+\.\d+", subprocess.run([path, "--version"], capture_output=True, text=True, check=True).stdout)[0]
        found[minor] = Etcd(minor, path.parent.resolve())
    return dict(sorted(found.items()))


def before(minor):
    """The version from which etcd upgrades to this one, if it is installed."""
    major, number = minor.split(".")
    return installed().get(f"{major}.{int(number) - 1}")
