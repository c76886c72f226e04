"""etcd as Debian's package installs it: a service with its own user and a journal, configured by variables in a file."""

import os
import re
import signal
from contextlib import suppress

from . import systemd
from ..waiting import require
from .host import Host

DATA = "/var/lib/etcd"
SETTINGS = "/etc/default/etcd"
UNIT = {"Description": "etcd - highly-available key value store", "User": "etcd", "EnvironmentFile": SETTINGS, "ExecStart": "etcd $DAEMON_ARGS",
        "TimeoutStopSec": 5, "X-Journal": "yes"}


class DebianMember:
    def __init__(self, network, name, address, etcd, disk_size):
        self.name, self.host = name, Host(network, name, address)
        systemd.install_stand_ins(self.host)
        systemd.write_unit(self.host, "etcd", UNIT)
        self.host.write(SETTINGS, "")
        self.host.run(f"""getent passwd etcd || {{ echo etcd:x:2379:2379::/:/bin/false >>/etc/passwd; echo etcd:x:2379: >>/etc/group; }}
                          mkdir {DATA}; mount -t tmpfs -o mode=700,size={disk_size} tmpfs {DATA}; chown etcd: {DATA}""")
        self.install(etcd)

    def install(self, etcd):
        self.host.install(*etcd.programs)

    def settings(self):
        return self.host.file(SETTINGS).read_text()

    def configure(self, **settings):
        """`arguments` is the command line. An empty value removes a setting."""
        text = self.settings()
        for name, value in settings.items():
            variable = "DAEMON_ARGS" if name == "arguments" else f"ETCD_{name.upper()}"
            text = re.sub(rf"(?m)^{variable}=.*\n", "", text) + (f"{variable}={value}\n" if value else "")
        self.host.write(SETTINGS, text)

    def install_certificate(self, stem, authority, names, **options):
        """`stem` is "server" or "peer". The options are those of Authority.issue()."""
        authority.issue(self.host.file(f"/etc/etcd/{stem}"), names, **options)
        self.host.run(f"chown etcd /etc/etcd/{stem}.key")

    def require_certificates(self, stem, authority, names):
        prefix = "peer_" if stem == "peer" else ""
        self.host.write("/etc/etcd/ca.crt", authority.certificate.read_text())
        self.install_certificate(stem, authority, names)
        self.configure(**{f"{prefix}cert_file": f"/etc/etcd/{stem}.crt", f"{prefix}key_file": f"/etc/etcd/{stem}.key",
                          f"{prefix}trusted_ca_file": "/etc/etcd/ca.crt", f"{prefix}client_cert_auth": "true"})

    def start(self):
        self.host.run("systemctl start etcd")

    def stop(self):
        self.host.run("systemctl stop etcd")

    def wait_until_down(self):
        require(lambda: not self.host.file("/run/etcd.pid").exists(), 60, f"the end of {self.name}", pause=0.05)

    def signal(self, number):
        for pid in self.host.pids("etcd"):
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def crash(self):
        self.signal(signal.SIGKILL)
        self.wait_until_down()

    def log(self):
        return self.host.file("/var/log/etcd.log").read_text(errors="replace")
