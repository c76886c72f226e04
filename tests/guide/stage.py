"""What the reader of the guide has: the cluster `prod` on three hosts, a machine for the monitor, and a Slack webhook.

The hosts are those of tests/harness. etcd is real; systemctl, journalctl and ssh are stand-ins."""

import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import sys
import termios
import time
from contextlib import suppress
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Receiver, etcds  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.hosts.debian import DATA, DebianMember  # noqa: E402
from harness.hosts.host import Host  # noqa: E402
from harness.hosts.monitor import CONFIG  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.waiting import HarnessError, require  # noqa: E402

NAMES = ("etcd1", "etcd2", "etcd3")
SLACK_URL = "http://slack.example.com/webhook"
# These rules would show how busy the test machine is, or how long the test has run.
UNSTEADY = ("KnownBadVersion HeartbeatFailures FsyncSlow CommitSlow etcdHighFsyncDurations etcdHighCommitDurations etcdMemberCommunicationSlow "
            "etcdGRPCRequestsSlow etcdHighNumberOfFailedGRPCRequests etcdHighNumberOfFailedProposals PendingProposals ApplyLag RevisionStall "
            "MonitorStalled ErrorBudget").split()


class Terminal(Host):
    """The monitor's machine. Commands run on a pseudo-terminal, so that errors and prompts appear where the reader sees them."""

    directory = "/var/lib/ops"

    def __init__(self, network, program, name="monitor", address=f"{PREFIX}.10"):
        super().__init__(network, name, address)
        # The program prints its own path, which a symbolic link would not hide.
        self.write("/usr/local/bin/etcd-monitor", "")
        self.run(f"mount --bind {program} /usr/local/bin/etcd-monitor; mkdir -p /etc/etcd-monitor {self.directory}")
        self.environment |= {"HOME": self.directory, "TMPDIR": "/var/tmp", "NO_COLOR": "1", "TERM": "dumb", "GOMAXPROCS": "1"}

    def type(self, command, answers=(), meanwhile=None):
        """Returns the exit code and the output. `answers` are typed at prompts; `meanwhile` is called with the output so far."""
        screen, device = pty.openpty()
        termios.tcsetwinsize(device, (50, 120))
        script = f"cd {self.directory}; trap 'env -0 >/run/environment' EXIT\n{command}"
        process = subprocess.Popen([*self.enter, "setsid", "--ctty", "--wait", "bash", "-eo", "pipefail", "-c", script],
                                   stdin=device, stdout=device, stderr=device, env=self.environment)
        os.close(device)
        output, answers, deadline = b"", list(answers), time.monotonic() + 120
        # Reading fails once the command has closed the terminal.
        with suppress(OSError):
            while time.monotonic() < deadline:
                if select.select([screen], [], [], 0.1)[0]:
                    output += os.read(screen, 65536)
                elif answers and re.search(rb"[]:?] $", output):
                    os.write(screen, f"{answers.pop(0)}\n".encode())
                elif meanwhile:
                    meanwhile(output.decode(errors="replace"))
            raise HarnessError(f"`{command}` did not end:\n{output.decode(errors='replace')}")
        code = process.wait()
        os.close(screen)
        self.environment = dict(entry.split("=", 1) for entry in self.file("/run/environment").read_text().split("\0") if entry)
        # A line that was overwritten shows only its last text.
        lines = re.sub(r"\x1b\[[\d;?]*[A-Za-z]", "", output.decode()).rstrip().splitlines(keepends=True)
        return code, "".join(f"{line.rstrip()}\n" for line in lines if not line.endswith("\r"))

    def start(self, command, ready):
        """In a second terminal, until the end of the test."""
        log = f"/var/log/terminal-{time.time_ns()}"
        process = self.spawn("bash", "-c", f"cd {self.directory}; exec {command}", log=log)
        require(lambda: ready in self.file(log).read_text() or process.poll() is not None, 60, f"`{ready}` from `{command}`", pause=0.1)
        if process.poll() is not None:
            raise HarnessError(f"`{command}` ended:\n{self.file(log).read_text()}")

    def stop_monitor(self):
        self.kill("etcd-monitor", signal.SIGINT)


class Member(DebianMember):
    def __init__(self, stage, name):
        super().__init__(stage.network, name, f"{PREFIX}.{name[-1]}", stage.etcd, disk_size="1g")
        stage.network.dns.set(name, self.host.address)
        stage.network.accept_ssh(self.host)
        self.configure(name=name, data_dir=DATA, listen_peer_urls="http://0.0.0.0:2380", initial_advertise_peer_urls=f"http://{name}:2380",
                       listen_client_urls=f"{stage.scheme}://0.0.0.0:2379", advertise_client_urls=f"{stage.scheme}://{name}:2379",
                       initial_cluster=",".join(f"{each}=http://{each}:2380" for each in NAMES), initial_cluster_state="new")

    def lose_disk(self):
        self.crash()
        self.host.run(f"rm -r {DATA}/member")


class Stage:
    def __init__(self, folder, program):
        # The examples name the version of etcd, so they always run on the same one.
        self.etcd = etcds.by_minor()["3.5"]
        self.folder, self.program, self.network = folder, program, Network(folder)
        self.scheme, self.members, self._access = "http", {}, []
        self.slack = Receiver(lambda _: (200, b"ok"), (self.network.address, 80))
        self.network.dns.set("slack.example.com", self.network.address)
        self.terminal = Terminal(self.network, program)
        self.terminal.install(*self.etcd.programs)
        self.terminal.environment["SLACK_WEBHOOK_URL"] = SLACK_URL
        self.network.install_ssh([self.terminal])

    def start_cluster(self, tls=False, **settings):
        """etcd1 leads. With `tls`, the terminal's directory gets ca.crt, client.crt and client.key."""
        self.scheme = "https" if tls else "http"
        self.members = {name: Member(self, name) for name in NAMES}
        if tls:
            authority = Authority.create(self.folder)
            files = self.terminal.file(self.terminal.directory)
            authority.issue(files / "client")
            shutil.copy(authority.certificate, files / "ca.crt")
            self._access = [f"--{flag}={self.terminal.directory}/{file}" for flag, file in (("cacert", "ca.crt"), ("cert", "client.crt"), ("key", "client.key"))]
        for member in self.members.values():
            member.configure(**settings)
            if tls:
                member.require_certificates("server", authority, f"DNS:{member.name}")
            member.start()
        self.make_leader("etcd1")

    def start_other_cluster(self, name):
        """It has one member, with this name."""
        host = Host(self.network, name, f"{PREFIX}.30")
        self.network.dns.set(name, host.address)
        host.install(*self.etcd.programs)
        host.spawn("etcd", f"--name={name}", "--data-dir=/var/tmp/etcd", "--listen-client-urls=http://0.0.0.0:2379",
                   f"--advertise-client-urls=http://{name}:2379", log="/var/log/etcd")
        require(lambda: "ready to serve client requests" in host.file("/var/log/etcd").read_text(), 60, f"the start of {name}", pause=0.1)

    def etcdctl(self, arguments, stdin=None):
        endpoints = ",".join(f"{self.scheme}://{name}:2379" for name in NAMES)
        return self.terminal.run(f"etcdctl --endpoints={endpoints} {' '.join(self._access)} {arguments}", stdin=stdin)

    def make_leader(self, name):
        def leads():
            with suppress(HarnessError):
                self.etcdctl("endpoint health")
                status = json.loads(self.etcdctl("endpoint status -w json"))[NAMES.index(name)]["Status"]
                if status["leader"] == status["header"]["member_id"]:
                    return True
                self.etcdctl(f"move-leader {status['header']['member_id']:x}")
            return False
        require(leads, 60, f"{name} to lead", pause=0.1)

    def put(self, keys):
        """In one transaction, so that the revision is the same in every run."""
        self.etcdctl("txn", stdin="\n" + "".join(f"put {key} {value}\n" for key, value in keys.items()) + "\n\n")

    def require_login(self, root_password):
        for arguments in (f"user add root:{root_password}", "user grant-role root root", "auth enable"):
            self.etcdctl(arguments)
        self._access.append(f"--user=root:{root_password}")

    def start_monitor(self, cluster=None, terminal=None, ready="found prod", **sections):
        """With short intervals, and a latency limit that a busy test machine meets. `sections` are merged into the configuration."""
        terminal = terminal or self.terminal
        # However slowly the test runs, the alert of a stopped member stays pending.
        rules = [{"name": "MemberUnreachable", "for": "1h"}, *({"name": name, "enabled": False} for name in UNSTEADY)]
        settings = {"clusters": [{"name": "prod", "endpoints": [f"{name}:2379" for name in NAMES], "distribution": "systemd", **(cluster or {})}],
                    "monitoring": {"metrics_interval": "1s", "health_check_interval": "2s", "thresholds": {"max_latency": "5s"}},
                    "storage": {"directory": "/var/lib/etcd-monitor"},
                    "alerts": {"slack": {"enabled": True, "webhook_url": SLACK_URL}, "rules": rules}}
        settings |= {key: settings.get(key, {}) | value for key, value in sections.items()}
        terminal.write(CONFIG, json.dumps(settings))
        terminal.environment["ETCD_MONITOR_CONFIG"] = CONFIG
        terminal.start("etcd-monitor", ready)
