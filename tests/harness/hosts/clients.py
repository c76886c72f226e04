"""A client of etcd's JSON gateway, which shares no code with the product."""

import base64
import http.client
import json
import time

# Seconds after which a client gives up.
TIMEOUT = 3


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
