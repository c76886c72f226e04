"""A machine or container: its own network, processes, host name, programs and files."""

import os
import shutil
import signal
import subprocess
from contextlib import contextmanager, suppress
from pathlib import Path

from . import crashes
from ..processes import run_checked
from ..waiting import HarnessError, require

SYSTEM_PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# The machine that runs the tests may have these. A host has them only if its deployment installs them.
NOT_INSTALLED = ("etcd etcdctl etcdutl etcd-monitor systemctl journalctl docker podman kubectl crictl helm ssh scp").split()


def processes():
    """Yields the id and the fields of /proc/PID/stat that follow it: name, state, parent."""
    for entry in os.listdir("/proc"):
        if entry.isdigit():
            with suppress(OSError):
                name, _, rest = Path(f"/proc/{entry}/stat").read_text().partition("(")[2].rpartition(") ")
                state, parent = rest.split()[:2]
                yield int(entry), name, state, int(parent)


def is_frozen(pid):
    with suppress(OSError):
        return "State:\tT" in Path(f"/proc/{pid}/status").read_text()
    return False


def end(process, how=signal.SIGKILL):
    """Ends a process of Host.spawn() with its children."""
    with suppress(ProcessLookupError):
        os.killpg(process.pid, how)
    process.wait()


def has_argument(pid, argument):
    return argument is None or Path(f"/proc/{pid}/cmdline").read_text().split("\0")[1:2] == [argument]


class Host:
    # Runs in the new namespaces, in the folder of the host.
    setup = f"""
        for top in usr etc; do
          mkdir -p upper/$top work/$top
          mount -t overlay overlay -o lowerdir=/$top,upperdir=upper/$top,workdir=work/$top /$top
        done
        for top in run var/lib var/log var/tmp root; do mkdir -p files/$top; done
        for top in run var/lib var/log var/tmp; do mount --bind files/$top /$top; done
        for program in {' '.join(NOT_INSTALLED)}; do rm -f /usr/bin/$program /usr/local/bin/$program; done
        rm -f /etc/resolv.conf /etc/hosts"""
    # What an operator finds in a shell.
    path = SYSTEM_PATH

    def __init__(self, network, name, address):
        self.network, self.name, self.address = network, name, None
        self.folder = network.folder / "hosts" / name
        self.folder.mkdir(parents=True, exist_ok=True)
        self.environment = {"PATH": SYSTEM_PATH, "HOME": str(self.folder / "files/root"), "LC_ALL": "C.UTF-8", "TZ": "UTC"}
        # Process 1 is a shell because it must reap orphans.
        script = f"set -e; hostname {name}\n{self.setup}\necho ready; while :; do sleep 3600 & wait $!; done"
        holder = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "--ipc", "--pid", "--fork", "--mount-proc", "bash", "-c", script],
                                  cwd=self.folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, env=self.environment)
        if holder.stdout.readline() != b"ready\n":
            raise HarnessError(f"the host {name} could not be set up")
        self.init = next(pid for pid, _, _, parent in processes() if parent == holder.pid)
        self.enter = ["nsenter", f"--target={self.init}", "--net", "--mount", "--uts", "--ipc", "--pid"]
        self.write("/etc/hosts", f"127.0.0.1 localhost\n::1 localhost\n127.0.1.1 {name}\n")
        self.write("/etc/resolv.conf", f"nameserver {network.dns.address}\n")
        network.connect(self)
        self.move_to(address)

    def file(self, path):
        """Where the harness finds a file of this host."""
        return Path(f"/proc/{self.init}/root") / path.lstrip("/")

    def write(self, path, text, mode=0o644):
        file = self.file(path)
        file.parent.mkdir(parents=True, exist_ok=True)
        if file.is_symlink():
            file.unlink()
        file.write_text(text)
        file.chmod(mode)

    def install(self, *programs):
        for program in programs:
            target = self.file("/usr/local/bin") / program.name
            target.unlink(missing_ok=True)
            if program.is_relative_to("/usr"):  # the host has its own /usr
                shutil.copy(program, target)
            else:
                target.symlink_to(program)

    def run(self, script, **options):
        return run_checked("env", "-i", *(f"{name}={value}" for name, value in self.environment.items()), *self.enter, "bash", "-ec", script, **options)

    def spawn(self, *command, log="/var/log/messages"):
        with self.file(log).open("ab") as output:
            process = subprocess.Popen([*self.enter, *map(str, command)], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                       env=self.environment, start_new_session=True)
        if "etcd-monitor" in command:
            crashes.watch(f"the monitor on {self.name}", process)
        return process

    def pids(self, program, argument=None):
        """The processes of this name, and with this first argument, that use the network of this host, by their ids in the harness."""
        own, found = os.readlink(f"/proc/{self.init}/ns/net"), []
        for pid, name, state, _ in processes():
            with suppress(OSError):
                if name == program and state != "Z" and os.readlink(f"/proc/{pid}/ns/net") == own and has_argument(pid, argument):
                    found.append(pid)
        return found

    def kill(self, program, how=signal.SIGKILL, argument=None):
        """Signals the processes of this name, and waits for their end."""
        pids = set(self.pids(program, argument))
        for pid in pids:
            with suppress(ProcessLookupError):
                os.kill(pid, how)
        require(lambda: not pids & set(self.pids(program)), 60, f"the end of {program} on {self.name}", pause=0.1)

    def in_network(self, script, **options):
        return run_checked("nsenter", f"--target={self.init}", "--net", "sh", "-ec", script, **options)

    def move_to(self, address):
        """Gives the host another address, or none. The MAC address follows it, so that no neighbour has a stale one."""
        self.address = address
        self.in_network("ip link set lo up; ip address flush dev eth0")
        if address:
            mac = "02:00:" + ":".join(f"{int(part):02x}" for part in address.split("."))
            self.in_network(f"ip link set eth0 address {mac} up; ip address add {address}/24 dev eth0; "
                            f"ip route replace default via {self.network.address}")

    @contextmanager
    def dropping(self, incoming=None, outgoing=None):
        """Drops the packets that match these conditions of nftables."""
        table = f"inet fault_{os.urandom(4).hex()}"
        chains = [f"chain {hook} {{ type filter hook {hook} priority 0; {match} drop; }}\n"
                  for hook, match in (("prerouting", incoming), ("postrouting", outgoing)) if match]
        self.in_network("nft -f -", stdin=f"table {table} {{\n{''.join(chains)}}}\n")
        try:
            yield
        finally:
            self.in_network(f"nft delete table {table}")


class Container(Host):
    """Has only the programs that its deployment installs."""

    setup = Host.setup + "\nmount -t tmpfs tmpfs /usr/local/bin; mount -t tmpfs tmpfs /dev/shm"
    path = "/usr/local/bin"
