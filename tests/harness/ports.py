"""Ports that no other test uses."""

import contextlib
import fcntl
import os
import random
import socket
import tempfile
import threading
from pathlib import Path
from typing import Optional


class Ports:
    """Reserves ports for servers that cannot listen on port 0, or that start again on the same port.

    The kernel gives its ephemeral ports to any connection and any listener on port 0, so these ports lie outside that range. A lock on one
    byte of a file keeps the other tests away from a port until this process exits."""

    FIRST = 15_000  # above the default ports of the servers that tests start

    def __init__(self) -> None:
        low, high = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
        self._unused = [port for port in range(self.FIRST, 65_536) if not low <= port <= high]
        random.SystemRandom().shuffle(self._unused)
        self._locks = os.open(Path(tempfile.gettempdir()) / f"etcd-monitor-test-ports-{os.getuid()}", os.O_RDWR | os.O_CREAT, 0o600)

    def reserve(self) -> int:
        while self._unused:
            port = self._unused.pop()
            with contextlib.suppress(OSError), socket.socket() as probe:
                fcntl.lockf(self._locks, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
                probe.bind(("127.0.0.1", port))
                return port
        raise OSError(f"no port from {self.FIRST} on is free outside net.ipv4.ip_local_port_range")


_ports: Optional[Ports] = None
_lock = threading.Lock()


def free_port() -> int:
    """Needs Linux, so nothing is read before the first call."""
    global _ports
    with _lock:
        _ports = _ports or Ports()
        return _ports.reserve()
