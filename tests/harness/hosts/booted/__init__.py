"""A host with its own root file system, which boots real systemd or Docker. It has no connection to the machine's network."""

import os
import pathlib
import signal
import subprocess
import tempfile

from ...processes import ROOT
from ...waiting import poll

HERE = pathlib.Path(__file__).resolve().parent
DEPS = ROOT / ".deps"
NAMESPACES = ["--mount", "--pid", "--net", "--uts", "--ipc"]
# Nothing is inherited: a proxy or DOCKER_HOST would lead out of the test.
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin", "HOME": "/root"}
TIMEOUT_SECONDS = 420
READY = "The root is ready."


class BootedHost:
    def __init__(self, script, name, etcd, monitor=""):
        """`etcd` is the version of the unpacked Debian packages, and `monitor` the path of etcd-monitor if the host has it."""
        self.name = name
        self._folder = tempfile.TemporaryDirectory(prefix="etcdmon-host-")
        self._log = pathlib.Path(self._folder.name, "boot.log")
        variables = {"NAME": name, "DEPS": DEPS, "ETCD": DEPS / f"etcd-{etcd}", "MONITOR": monitor}
        with self._log.open("w") as log:
            # The host also ends if the test is killed.
            self._unshare = subprocess.Popen(["setpriv", "--pdeathsig=KILL", "unshare", *NAMESPACES, "--kill-child", HERE / script],
                                             cwd=self._folder.name, env=ENVIRONMENT | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._init = None

    def __enter__(self):
        poll(lambda: READY in self._log.read_text() or self._unshare.poll() is not None, TIMEOUT_SECONDS, pause=0.1)
        if READY not in (log := self._log.read_text()):
            self.__exit__()
            raise AssertionError(f"{self.name} did not boot:\n{log}")
        self._init = int(subprocess.check_output(["pgrep", "--parent", str(self._unshare.pid)]))
        return self

    def __exit__(self, *_):
        if self._unshare.poll() is None:
            os.kill(self._init or self._unshare.pid, signal.SIGKILL)
        self._unshare.wait()
        self._folder.cleanup()

    def run(self, command, stdin=""):
        """Runs a shell command in /root and returns its output, which is also part of the error if the command fails."""
        result = subprocess.run(["nsenter", f"--target={self._init}", *NAMESPACES, "timeout", str(TIMEOUT_SECONDS), "sh", "-ec", f"cd; {command}"],
                                env=ENVIRONMENT, input=stdin, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if result.returncode:
            raise AssertionError(f"`{command}` exited with {result.returncode} on {self.name}:\n{result.stdout}")
        return result.stdout

    def wait_for(self, command):
        self.run(f"end=$(($(date +%s) + 60)); until {command}; do [ $(date +%s) -lt $end ]; sleep 0.5; done")

    def write(self, path, text):
        self.run(f"mkdir -p $(dirname {path}); cat >{path}", text)

    def connect(self, other, bridge, address):
        """Connects another host to a bridge of this one."""
        subprocess.run(["nsenter", f"--target={self._init}", "--net", "ip", "link", "add", other.name, "up", "master", bridge,
                        "type", "veth", "peer", "eth0", "netns", str(other._init)], check=True)
        other.run(f"ip address add {address} dev eth0; ip link set eth0 up")
