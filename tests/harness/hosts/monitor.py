"""The product under test, as a service on one host or on a pair of hosts."""

import json
import signal
import subprocess
from contextlib import ExitStack, contextmanager
from pathlib import Path

from . import crashes
from ..api import get_json
from ..processes import OPEN_ACCESS, run_checked
from ..waiting import require
from .host import Host
from .network import PREFIX

CONFIG = "/etc/etcd-monitor/config.yaml"
# Tells the service from the commands that the operator runs beside it.
SERVICE = f"--config={CONFIG}"
WEBHOOK_PORT = 9000
AUTO_REPAIR = {"etcd": {"remediation": {"mode": "auto", "only_monitor": True}}}


def merged(base, more):
    both = dict(base)
    for key, value in more.items():
        both[key] = merged(both[key], value) if isinstance(both.get(key), dict) else value
    return both


def start_postgres(network):
    host = Host(network, "postgres", f"{PREFIX}.110")
    programs = sorted(Path("/usr/lib/postgresql").glob("*/bin"))[-1]
    host.run(f"""chmod 755 /var/lib; install -d -o postgres /var/lib/db; cd /
        as_postgres="setpriv --reuid=postgres --regid=postgres --clear-groups"
        $as_postgres {programs}/initdb --pgdata=/var/lib/db --auth=trust --no-sync
        echo 'host all all 0.0.0.0/0 trust' >>/var/lib/db/pg_hba.conf
        $as_postgres {programs}/pg_ctl start --pgdata=/var/lib/db --log=/var/lib/db/log --options="-h 0.0.0.0 -k ''" """)
    return f"postgresql://postgres@{host.address}/postgres"


class MonitorService:
    def __init__(self, deployment):
        self.deployment = deployment
        network, cell = deployment.network, deployment.cell
        self.backups = network.folder / "backups"
        self.steps = network.folder / "steps"
        self.hosts = [Host(network, f"monitor{n}", f"{PREFIX}.10{n}") for n in ((1, 2) if cell.pair else (1,))]
        for host in self.hosts:
            host.install(*cell.etcd.programs)
            host.file("/usr/local/bin/etcd-monitor").symlink_to(cell.program)
        network.install_ssh(self.hosts)

    @property
    def host(self):
        """Where the operator works, and types the commands that name no host."""
        return self.hosts[0]

    def settings(self):
        """Everything else is a default."""
        deployment, cell = self.deployment, self.deployment.cell
        versions = sorted({str(cell.etcd.folder), str(cell.first_etcd.folder)})
        settings = {"etcd": {"name": "prod", **deployment.access()},
                    "storage": {"directory": "/var/lib/etcd-monitor"},
                    "alerts": {"webhook": {"enabled": True, "url": f"http://{deployment.network.address}:{WEBHOOK_PORT}/"}},
                    "backup": {"directory": str(self.backups), "verify": {"etcd_dir": versions}}}
        if cell.pair:
            settings["storage"] |= {"type": "postgres", "postgres": {"url": start_postgres(deployment.network)}}
            settings["fleet"] = {"enabled": True}
        if cell.auto:
            settings = merged(settings, AUTO_REPAIR)
        return merged(settings, cell.story.settings)

    def install(self):
        text = json.dumps(self.settings(), indent=2)
        for host in self.hosts:
            host.write(CONFIG, text)
            self._start(host)

    def _start(self, host):
        variables = OPEN_ACCESS | ({"ETCDMON_RECORDING": self.steps} if self.deployment.cell.records else {})
        host.spawn("env", *(f"{name}={value}" for name, value in variables.items()), "etcd-monitor", SERVICE, log="/var/log/etcd-monitor.log")
        require(lambda: self._get(host.address, "/health"), 60, f"the monitor on {host.name}")

    def restart(self):
        """Of a pair, the active monitor is killed, and returns as the standby."""
        if len(self.hosts) == 1:
            active = self.host
            active.kill("etcd-monitor", signal.SIGTERM, SERVICE)
        else:
            active = require(self._active, 30, "an active monitor")
            active.kill("etcd-monitor", argument=SERVICE)
            require(self._active, 60, "the takeover")
        self._start(active)

    def _active(self):
        return next((host for host in self.hosts if (self._get(host.address, "/health") or {}).get("status") == "ok"), None)

    def reload(self):
        for host in self.hosts:
            run_checked("kill", "-HUP", min(host.pids("etcd-monitor", SERVICE)))

    @contextmanager
    def cut_off_from(self, members):
        addresses = ", ".join(member.host.address for member in members if member.host.address)
        with ExitStack() as stack:
            for host in self.hosts:
                stack.enter_context(host.dropping(outgoing=f"ip daddr {{ {addresses} }} tcp dport {{ 2379, 2381 }}"))
            yield

    def addresses(self):
        return [host.address for host in self.hosts]

    def get(self, path):
        """The answer of the API, or None."""
        return next(filter(None, (self._get(address, path) for address in self.addresses())), None)

    @staticmethod
    def _get(address, path):
        try:
            return get_json(8080, path, address)
        except (OSError, ValueError):
            return None

    def command(self, *arguments):
        """Runs a command of the product beside the monitor, with its configuration."""
        done = subprocess.run([*self.host.enter, "etcd-monitor", *arguments], env={**self.host.environment, "ETCD_MONITOR_CONFIG": CONFIG},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
        crashes.check(f"`etcd-monitor {arguments[0]}`", done.returncode, done.stderr)
        return done

    def log(self):
        return "".join(host.file("/var/log/etcd-monitor.log").read_text(errors="replace") for host in self.hosts)
