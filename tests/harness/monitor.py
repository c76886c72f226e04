"""etcd-monitor as a server."""

from pathlib import Path
from typing import Any, Dict, List, Optional, Sequence

from .api import Http
from .ports import free_port
from .processes import Program


def api_flags(port: int) -> List[str]:
    return ["--api-host=127.0.0.1", f"--api-port={port}"]


def monitor_config(urls: str, folder: Path, port: int, cluster: Optional[Dict[str, Any]] = None, **sections: Any) -> Dict[str, Any]:
    """A configuration for the cluster `prod` at `urls`. `cluster` and `api` add to the defaults, and other sections replace them."""
    return {"clusters": [{"name": "prod", "endpoints": urls.split(","), **(cluster or {})}],
            "storage": {"directory": str(folder / "state")},
            **sections,
            "api": {"host": "127.0.0.1", "port": port, **sections.get("api", {})}}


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
