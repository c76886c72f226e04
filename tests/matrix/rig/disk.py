"""The slow disk that the matrix shares with the end-to-end tests."""

import sys

from rig.versions import SOURCE

sys.path.append(str(SOURCE / "tests/perf"))
from driver.slow_sync import Disk  # noqa: E402


def disk_of(host):
    return Disk(host.folder / "sync-delay")
