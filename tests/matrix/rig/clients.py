"""Applications: they use etcd's JSON gateway, and share no code with the product."""

import base64
import http.client
import itertools
import json
import time
from functools import partial

from oracle.record import TIMEOUT, Request
from rig.waiting import Repeating


class Failed(Exception):
    pass


class NotConnected(Failed):
    pass


def encode(text):
    return base64.b64encode(text if isinstance(text, bytes) else text.encode()).decode()


def decode(text):
    return base64.b64decode(text).decode()


def prefix_range(prefix):
    return {"key": encode(prefix), "range_end": encode(prefix[:-1] + chr(ord(prefix[-1]) + 1))}


class Client:
    """Keeps its connection to one member, and its login, until a request fails."""

    def __init__(self, member, timeout=TIMEOUT, login=None):
        self._member, self._timeout, self._connection, self._token = member, timeout, None, None
        self._login = login  # a user and a password; None: root
        self.latency = None  # of the last request, without the connection and the login

    def call(self, path, **body):
        return json.loads(self.send(path, **body))

    def send(self, path, **body):
        """Returns the answer unparsed."""
        user, password = self._login or ("root", self._member.deployment.root_password)
        try:
            if password and not self._token:
                self._token = json.loads(self._post("auth/authenticate", {"name": user, "password": password}))["token"]
            return self._post(path, body)
        except Failed:
            self._token = None
            self.disconnect()
            raise

    def put(self, key, value):
        return self.call("kv/put", key=encode(key), value=encode(value))

    def disconnect(self):
        if self._connection:
            self._connection.close()
        self._connection = None

    def connect(self):
        address, tls = self._member.host.address, self._member.deployment.tls
        if not address:
            raise NotConnected("no address")
        connection = (http.client.HTTPSConnection(address, 2379, timeout=self._timeout, context=tls) if tls else
                      http.client.HTTPConnection(address, 2379, timeout=self._timeout))
        try:
            connection.connect()
        except OSError as error:
            raise NotConnected(str(error)) from error
        return connection

    def _post(self, path, body):
        self._connection = self._connection or self.connect()
        sent = time.monotonic()
        try:
            self._connection.request("POST", "/v3/" + path, json.dumps(body), {"Authorization": self._token} if self._token else {})
            response = self._connection.getresponse()
            text = response.read()
            self.latency = time.monotonic() - sent
            if response.status != 200:
                raise Failed(json.loads(text)["message"])
            return text
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise Failed(str(error) or type(error).__name__) from error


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
