"""The slow disk that the matrix shares with the end-to-end tests."""

from harness.slow_sync import Disk


def disk_of(host):
    return Disk(host.folder / "sync-delay")
