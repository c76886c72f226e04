"""The switch between the hosts of a cell, with DNS and SSH. The clients and the notification channel are at its address."""

import signal
import subprocess
from contextlib import contextmanager

from . import stand_in
from ..processes import run_checked
from ..waiting import require

PREFIX = "10.77.0"


class NameServer:
    def __init__(self, folder, address):
        self.address, self._names, self._file = address, {}, folder / f"names-{address}"
        self._file.touch()
        pid_file = folder / f"names-{address}.pid"
        run_checked("ip", "address", "add", f"{address}/24", "dev", "switch")
        self._process = subprocess.Popen(
            ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/", "--user=root",
             "--bind-interfaces", f"--listen-address={address}", f"--addn-hosts={self._file}", f"--pid-file={pid_file}",
             f"--log-facility={folder}/dnsmasq.log"])
        require(pid_file.exists, 30, "dnsmasq", pause=0.05)

    def set(self, name, address):
        """Without an address, the name does not exist."""
        self._names[name] = address
        self._file.write_text("".join(f"{address} {name}\n" for name, address in self._names.items() if address))
        self._process.send_signal(signal.SIGHUP)


class Network:
    address = f"{PREFIX}.254"

    def __init__(self, folder):
        self.folder, self.hosts, self._ssh_servers = folder, [], {}
        run_checked("sh", "-ec", "ip link set lo up; ip link add name switch type bridge; ip link set switch address 02:ff:00:00:00:01 up")
        self.dns = NameServer(folder, self.address)
        (folder / "ssh").mkdir()

    def connect(self, host):
        self.hosts.append(host)
        run_checked("sh", "-ec", f"ip link add name {self._port(host)} type veth peer name eth0 netns {host.init}; "
                                 f"ip link set {self._port(host)} master switch up")

    def _port(self, host):
        return f"port{self.hosts.index(host)}"

    @contextmanager
    def unplugged(self, host):
        run_checked("ip", "link", "set", self._port(host), "nomaster")
        try:
            yield
        finally:
            run_checked("ip", "link", "set", self._port(host), "master", "switch")

    def accept_ssh(self, host):
        """Lets ssh run commands on this host, and scp copy to its /var/tmp."""
        for name in (host.name, host.address):
            (self.folder / "ssh" / name).symlink_to(host.folder / "files")
            self._ssh_servers[name] = host

    def name_ssh_server(self, name, host):
        """The stand-in for ssh does not resolve names."""
        self._ssh_servers[name] = host

    def install_ssh(self, hosts):
        def run_remotely(call, name, command):
            if name not in self._ssh_servers:
                raise stand_in.Refused(f"connect to host {name} port 22: Connection refused")
            return call.run_on(self._ssh_servers[name], f"sh -c {command}")

        stand_in.install(hosts, "ssh", {r"(?:-o \S+ )*(\S+) (.+)": run_remotely})
        for host in hosts:
            self._install_scp(host)

    def _install_scp(self, host):
        host.write("/usr/local/bin/scp", f"""#!/bin/sh
target={self.folder}/ssh/${{2%%:*}}
[ -d "$target" ] || {{ echo "ssh: connect to host ${{2%%:*}} port 22: Connection refused" >&2; exit 255; }}
exec cp "$1" "$target${{2#*:}}"
""", 0o755)
