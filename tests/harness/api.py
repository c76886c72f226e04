"""An HTTP client for the monitor's API and for etcd's metrics."""

import contextlib
import http.client
import json
from typing import Any, Optional, Tuple


class Http:
    """GET on one kept connection."""

    def __init__(self, host: str, port: int):
        self._address = (host, port)
        self._connection: Optional[http.client.HTTPConnection] = None

    def get(self, path: str) -> Tuple[int, bytes]:
        kept = self._connection is not None
        if not kept:
            self._connection = http.client.HTTPConnection(*self._address, timeout=5)
        try:
            self._connection.request("GET", path)
            answer = self._connection.getresponse()
            return answer.status, answer.read()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            # A kept connection may have been closed meanwhile for being idle.
            if kept:
                return self.get(path)
            raise OSError(f"GET {path}: {error!r}") from error

    def json(self, path: str):
        status, body = self.get(path)
        if status != 200:
            raise OSError(f"{path} answered {status}")
        return json.loads(body)

    def close(self) -> None:
        if self._connection is not None:
            self._connection.close()
        self._connection = None


def get_json(port: int, path: str, host: str = "127.0.0.1") -> Any:
    """One request on a new connection."""
    with contextlib.closing(Http(host, port)) as client:
        return client.json(path)
