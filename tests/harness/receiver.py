"""A server that receives notifications, as a webhook, Slack or PagerDuty does."""

import json
import ssl
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Callable, List, NamedTuple, Optional, Tuple


class Request(NamedTuple):
    at: float  # time.monotonic() when the whole body had arrived
    path: str
    text: str

    @property
    def body(self) -> Any:
        return json.loads(self.text)


class _Server(ThreadingHTTPServer):
    # With Python's default of 5, one of many simultaneous connections is dropped, and is retried a second later.
    request_queue_size = 128

    def handle_error(self, *arguments: Any) -> None:
        # Tests kill the monitor while it sends.
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(*arguments)


class Receiver:
    """Keeps each POST in `requests`, until stop() or the end of a `with` block. `answer` returns the status and body of the response."""

    def __init__(self, answer: Callable[[Request], Tuple[int, bytes]] = lambda _: (200, b""), address: Tuple[str, int] = ("127.0.0.1", 0),
                 tls: Optional[ssl.SSLContext] = None, keep_alive: bool = False):
        self.requests: List[Request] = []
        requests = self.requests

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1" if keep_alive else "HTTP/1.0"

            def do_POST(self) -> None:
                length = int(self.headers["Content-Length"])
                data = self.rfile.read(length)
                if len(data) < length:
                    raise ConnectionError("the body is incomplete")
                request = Request(time.monotonic(), self.path, data.decode(errors="surrogateescape"))
                requests.append(request)
                status, body = answer(request)
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: Any) -> None:
                pass

        self._server = _Server(address, Handler)
        if tls:
            self._server.socket = tls.wrap_socket(self._server.socket, server_side=True)
        self.port = self._server.server_port
        self.url = f"{'https' if tls else 'http'}://{address[0]}:{self.port}"
        threading.Thread(target=self._server.serve_forever, args=(0.1,), daemon=True).start()

    def rules(self) -> List[str]:
        """The rule of each alert that the channel `webhook` has sent."""
        return [alert["rule"] for request in self.requests for alert in request.body.get("alerts", [])]

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def __enter__(self):
        return self

    def __exit__(self, *_: Any) -> None:
        self.stop()
