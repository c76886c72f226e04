"""The applications of a cell, whose log tells the oracle which requests were slow or failed."""

import itertools
import time
from functools import partial

from harness.hosts.clients import Client, Failed, NotConnected, encode
from harness.waiting import Repeating
from oracle.record import Request


class Applications:
    """One writer and one reader for each member, which log every result. The reader is a new connection each time."""

    PREFIX = "/app/"

    def __init__(self, members, log, keys=None):
        """With a number of `keys`, the writers overwrite these. Otherwise each write creates a key."""
        self._log, self._numbers = log, itertools.cycle(range(keys)) if keys else itertools.count()
        self._threads = [Repeating(partial(request, member, Client(member)), 1) for member in members for request in (self._write, self._read)]

    def add_service(self, members, login):
        """A second writer for each member, with its own user."""
        self._threads += [Repeating(partial(self._write, member, Client(member, login=login)), 0.6) for member in members]

    def _write(self, member, client):
        key = f"{self.PREFIX}{next(self._numbers)}"
        self._attempt(member, client, key, lambda: client.put(key, "x" * 100))

    def _read(self, member, client):
        self._attempt(member, client, None, lambda: client.call("kv/range", key=encode(self.PREFIX)))
        client.disconnect()

    def _attempt(self, member, client, key, request):
        began, error, connected = time.time(), None, True
        try:
            request()
        except Failed as failure:
            error, connected = str(failure), not isinstance(failure, NotConnected)
        total = time.time() - began
        seconds = total if error else client.latency
        self._log.append(Request(began, seconds, member.name, key, error, connected, total - seconds))

    def stop(self):
        for thread in self._threads:
            thread.stop()
