"""A cluster with a host for each member, and its monitor. tests/matrix and tests/careless derive their installations from it."""

import os
import shlex
import shutil
import signal
import threading
from contextlib import suppress

from . import systemd
from ..processes import run_checked
from ..slow_sync import Disk
from ..waiting import HarnessError, poll, require
from .clients import Client, Failed, encode
from .host import Host
from .monitor import MonitorService
from .network import PREFIX
from .stand_in import Refused

DATA_DIR = "/var/lib/etcd"
DISK_SIZE = "512m"


class Member:
    """One etcd on a host of its own. Changes to `etcd`, `flags` and `open_files` apply from its next start."""

    certificate = None  # the file with which it serves clients

    def __init__(self, deployment, host):
        self.deployment, self.host, self.name = deployment, host, host.name
        self.etcd, self.flags, self.open_files = deployment.cell.first_etcd, {}, None
        self.data = host.file(DATA_DIR)
        self.disk = Disk(host.folder / "sync-delay") if deployment.cell.slows_disk else None
        self.changing = threading.Lock()  # a story and the operator may start a container at the same moment
        host.run(f"mkdir -p {DATA_DIR}; mount -t tmpfs -o mode=700,size={DISK_SIZE} tmpfs {DATA_DIR}")

    @property
    def client_url(self):
        return f"{self.deployment.scheme}://{self.host.address}:2379"

    @property
    def peer_url(self):
        return f"{self.deployment.scheme}://{self.host.address}:2380"

    def default_flags(self):
        listen = f"{self.deployment.scheme}://0.0.0.0"
        return {"name": self.name, "data-dir": DATA_DIR, "logger": "zap",
                "listen-client-urls": f"{listen}:2379", "advertise-client-urls": self.client_url,
                "listen-peer-urls": f"{listen}:2380", "initial-advertise-peer-urls": self.peer_url,
                "initial-cluster": self.deployment.initial_cluster(), **self.deployment.cell.story.flags}

    def pid(self):
        return min(self.host.pids("etcd"), default=None)

    def start(self):
        """Does nothing if etcd runs."""
        if self.pid():
            return
        prefix = self.disk.prefix if self.disk else []
        limit = ["prlimit", f"--nofile={self.open_files}"] if self.open_files else []
        flags = [f"--{name}={value}" for name, value in (self.default_flags() | self.flags).items()]
        self.host.install(*self.etcd.programs)
        self.launch(shlex.join([*prefix, *limit]), shlex.join(["etcd", *flags]))
        poll(self.pid, 5, pause=0.1)

    def launch(self, wrapper, command):
        # Many cells share a few cores, and idle threads of Go would spin on them.
        self.host.run(f"GOMAXPROCS=1 setsid --fork {wrapper} {command} </dev/null >>/var/log/etcd.log 2>&1")

    def crash(self):
        """Kills the process. The caller starts it again, as the supervisor would."""
        self.host.kill("etcd")

    def stop(self, how=signal.SIGKILL):
        """The member stays down until it is started."""
        self.host.kill("etcd", how)

    def terminate(self):
        """As a container runtime stops it."""
        with suppress(ProcessLookupError, TypeError):
            os.kill(self.pid(), signal.SIGTERM)
        poll(lambda: not self.pid(), 10, pause=0.1)
        self.stop()

    def lose_data(self):
        for entry in self.data.iterdir():
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()

    def status(self):
        with suppress(Failed):
            return Client(self).call("maintenance/status")
        return None

    def works(self):
        with suppress(Failed):
            return bool(Client(self).call("kv/range", key=encode("/")))
        return False

    def log(self):
        return self.host.file("/var/log/etcd.log").read_text(errors="replace")


class Service(Member):
    """Runs under systemd, on a host that accepts ssh."""

    unit = {"TimeoutStopSec": 20}

    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        systemd.install_stand_ins(host)
        systemd.write_unit(host, "etcd", self.unit)
        deployment.network.accept_ssh(host)

    def launch(self, wrapper, command):
        systemd.write_unit(self.host, "etcd", self.unit | {"X-Wrapper": wrapper, "ExecStart": command})
        self.host.run("systemctl start etcd")


class Deployment:
    name = None
    features = frozenset()  # what stories may need: "tls", "login"
    left_out = {}           # story: why it makes no sense here
    no_pair = None          # why it cannot run a monitor and its standby
    no_recording = None     # why its monitor cannot record its steps
    supervised = False      # a controller starts the members, so no command of an operator does
    weight = 1              # how many ordinary cells one of its cells counts as
    start_seconds = 30      # from the start of a member until it must work
    host_type, member_type, monitor_type = Host, Member, MonitorService

    scheme = "http"
    tls = None              # the ssl.SSLContext of applications
    authority = None
    root_password = None

    def __init__(self, network, cell):
        self.network, self.cell, self.passwords = network, cell, {}
        self.members = [self.member_type(self, self.host_type(network, f"etcd{n}", f"{PREFIX}.1{n}")) for n in range(1, cell.members + 1)]
        self.monitor = self.monitor_type(self)

    @classmethod
    def prepare(cls, cells):
        """Runs once before these cells, outside their namespaces: the place for downloads and for work that they share."""

    def start(self):
        """Starts etcd, but not the monitor."""
        for member in self.members:
            member.start()
        self.wait_for_members()

    def access(self):
        """The monitor's settings for the cluster."""
        return {"endpoints": [member.client_url for member in self.members]}

    def etcdctl(self, member):
        """The command of an application that uses this member."""
        return [self.cell.etcd.folder / "etcdctl", f"--endpoints={self.scheme}://{member.host.address}:2379"]

    def host_named(self, name):
        """The host that an operator would go to for this name in a next step, or None."""
        return next((host for host in self.network.hosts if name in (host.name, host.address)), None)

    def member_named(self, name):
        """For stand-ins."""
        for member in self.members:
            if member.name == name:
                return member
        raise Refused(f"there is no host {name}")

    def initial_cluster(self):
        return ",".join(f"{member.name}={member.peer_url}" for member in self.members)

    def wait_for_members(self, seconds=180):
        require(lambda: all(member.works() for member in self.members), seconds, "all members to work")

    def leader(self):
        def find():
            statuses = ((member, member.status()) for member in self.members)
            return next((member for member, status in statuses if status and status.get("leader") == status["header"]["member_id"]), None)
        return require(find, 180, "a leader")

    def call(self, path, **body):
        """A request to any member that serves it."""
        for member in self.members:
            try:
                return Client(member, timeout=10).call(path, **body)
            except Failed as error:
                last = error
        raise HarnessError(f"no member serves {path}: {last}")

    def save_snapshot(self, file):
        run_checked(*self.etcdctl(self.leader()), "snapshot", "save", file)

    def restore(self, snapshot):
        """Restores all members without the product."""
        for member in self.members:
            member.stop()
        for member in self.members:
            member.lose_data()
            run_checked(member.etcd.restorer, "snapshot", "restore", snapshot, "--skip-hash-check", f"--name={member.name}",
                        f"--data-dir={member.data}/new", f"--initial-cluster={self.initial_cluster()}",
                        f"--initial-advertise-peer-urls={member.peer_url}", f"--initial-cluster-token={snapshot.stem}")
            (member.data / "new/member").rename(member.data / "member")
            (member.data / "new").rmdir()
        for member in self.members:
            member.start()
