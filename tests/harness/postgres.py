"""A PostgreSQL server for one test."""

import copy
import os
import shutil
import signal
import subprocess
from pathlib import Path

from .ports import free_port
from .processes import Program
from .waiting import wait_for


class Postgres:
    """A server that a test can stop and start again. It refuses to run as root."""

    def __init__(self, folder: Path):
        self.programs = sorted(Path("/usr/lib/postgresql").glob("*/bin"))[-1]
        self.become = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--"] if os.geteuid() == 0 else []
        folder.mkdir()
        if self.become:
            shutil.chown(folder, "postgres")
        self.log, self.data, self.port = folder.with_suffix(".log"), folder / "data", free_port()
        subprocess.run([*self.become, self.programs / "initdb", "-D", self.data, "-U", "postgres", "--auth=trust", "--no-sync"],
                       check=True, stdout=subprocess.DEVNULL)
        self.url = f"postgresql://postgres@127.0.0.1:{self.port}/postgres"
        self.start()

    def start(self) -> None:
        self.server = Program([*self.become, str(self.programs / "postgres"), "-D", str(self.data), "-p", str(self.port),
                               "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=", "-c", "fsync=off"], self.log)
        wait_for(lambda: subprocess.run([self.programs / "pg_isready", "-q", "-h", "127.0.0.1", "-p", str(self.port)]).returncode == 0,
                 20, "PostgreSQL")

    def replicate(self, folder: Path, port: int) -> "Postgres":
        """Starts a replica, which reads this server's writes at `port`."""
        replica = copy.copy(self)
        folder.mkdir()
        if self.become:
            shutil.chown(folder, "postgres")
        replica.log, replica.data, replica.port = folder.with_suffix(".log"), folder / "data", free_port()
        replica.url = self.url.replace(str(self.port), str(replica.port))
        subprocess.run([*self.become, self.programs / "pg_basebackup", "-D", replica.data, "-R", "-c", "fast", "--no-sync",
                        "-d", self.url.replace(str(self.port), str(port))], check=True)
        replica.start()
        return replica

    def stop(self, number: int = signal.SIGINT) -> None:
        if self.server.alive():
            self.server.signal(number)
            self.server.process.wait(20)

    def sql(self, statement: str) -> str:
        return subprocess.run([self.programs / "psql", "-X", "-A", "-t", "-q", "-v", "ON_ERROR_STOP=1", self.url, "-c", statement],
                              check=True, capture_output=True, text=True).stdout.strip()

    def dump(self) -> str:
        """The tables of the fleet, as a replica has them that is behind."""
        return subprocess.run([self.programs / "pg_dump", "--data-only", "--inserts", "-t", "etcd_monitor.fleet_*", self.url],
                              check=True, capture_output=True, text=True).stdout

    def restore(self, dump: str) -> None:
        """In one transaction, as if that replica was promoted."""
        tables = "etcd_monitor.fleet_owner, etcd_monitor.fleet_state, etcd_monitor.fleet_monitor"
        subprocess.run([self.programs / "psql", "-X", "-q", "-1", "-v", "ON_ERROR_STOP=1", self.url],
                       input=f"TRUNCATE {tables};\n{dump}", check=True, capture_output=True, text=True)
