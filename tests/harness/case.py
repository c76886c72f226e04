"""The base class for tests of a monitor on real etcd."""

import functools
import json
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any, Callable, Dict, Optional, Union

from . import etcds
from .api import get_json
from .monitor import Monitor, monitor_config
from .ports import free_port
from .waiting import wait_for


class MonitorCase(unittest.TestCase):
    """Each test has its own folder and API port. It calls start_cluster(), configure() and start_monitor(), and all servers stop when it ends."""

    program: Union[str, Path]  # etcd-monitor; the subclass sets it
    monitor_environment: Optional[Dict[str, str]] = None  # all of its variables; None: those of the test
    patience = 90.0  # seconds until wait() fails
    pause = 0.2  # seconds between its attempts

    @functools.cached_property
    def version(self) -> etcds.Version:
        """The newest etcd, unless the subclass sets another one."""
        return etcds.versions()[-1]

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        self.config = self.folder / "config.yaml"
        self.port = free_port()

    def start_cluster(self, members: int = 1, **options: Any) -> None:
        """The options are those of etcds.Cluster."""
        self.cluster = etcds.Cluster(self.version, self.folder, members, **options)
        # enterContext() would leave the other members running if one fails to start.
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        self.etcdctl = [self.version.etcdctl, f"--endpoints={self.cluster.urls}", "--command-timeout=30s", "--dial-timeout=30s"]

    def ctl(self, *words: str, stdin: Union[str, bytes] = b"") -> str:
        """The output of etcdctl, which must succeed. For TLS or a login, append the flags to `self.etcdctl`."""
        data = stdin.encode() if isinstance(stdin, str) else stdin
        return subprocess.run([*self.etcdctl, *words], input=data, stdout=subprocess.PIPE, check=True).stdout.decode()

    def configure(self, cluster: Optional[Dict[str, Any]] = None, **sections: Any) -> None:
        """Writes the configuration file. The arguments are those of monitor_config()."""
        self.config.write_text(json.dumps(monitor_config(self.cluster.urls, self.folder, self.port, cluster, **sections)))

    def start_monitor(self, *flags: str) -> None:
        self.monitor = self.enterContext(Monitor([self.program, f"--config={self.config}", *flags], self.folder / "monitor.log", self.port,
                                                 env=self.monitor_environment, inherit_env=self.monitor_environment is None))

    def monitor_log(self) -> str:
        return (self.folder / "monitor.log").read_text()

    def api(self, path: str) -> Any:
        """GET /api/v1/PATH. Any status but 200 raises OSError, which wait() takes as "not yet"."""
        return get_json(self.port, f"/api/v1/{path}")

    def evidence(self) -> str:
        """What a failed wait() prints."""
        return self.monitor_log()

    def wait(self, what: str, condition: Callable[[], Any], timeout: Optional[float] = None) -> None:
        try:
            wait_for(condition, self.patience if timeout is None else timeout, what, self.pause)
        except TimeoutError as error:
            self.fail(f"{error}\n{self.evidence()}")
