"""etcd-monitor as a server."""

from pathlib import Path
from typing import Any, List, Sequence

from .api import Http
from .ports import free_port
from .processes import Program


def api_flags(port: int) -> List[str]:
    return ["--api-host=127.0.0.1", f"--api-port={port}"]


class Monitor(Program):
    """Runs `command` until stop(), and does not wait until it is ready.

    `port` is the API port that the command or its configuration file sets. Without it, flags for a free port are added."""

    def __init__(self, command: Sequence[Any], log: Path, port: int = 0, **options: Any):
        self.port = port or free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.api = Http("127.0.0.1", self.port)
        super().__init__([*map(str, command), *([] if port else api_flags(self.port))], log, **options)

    def stop(self) -> None:
        self.api.close()
        super().stop()
