"""Hosts with etcd as a service, on which a case can go wrong in any way."""

import itertools
import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))

from harness import etcds  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.hosts.host import Host  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.waiting import require  # noqa: E402
from operator_steps import Operator, change_variables  # noqa: E402

DATA = "/var/lib/etcd"
SETTINGS = "/etc/default/etcd"
YAML = "/etc/etcd.yml"
KEYS = {f"/app/{number}": "v" * 200 for number in range(100)}


class Member:
    def __init__(self, stage, number):
        self.stage, self.name = stage, f"m{number}"
        self.host = Host(stage.network, self.name, f"{PREFIX}.{number}")
        self.host.write("/usr/local/bin/systemctl", (HERE / "systemctl").read_text(), 0o755)
        self.host.write("/usr/local/bin/journalctl", '#!/bin/sh\ncase "$*" in *"-u etcd"*) cat /var/log/journal ;; esac\n', 0o755)
        self.host.write(SETTINGS, "")
        self.host.run(f"""getent passwd etcd || {{ echo etcd:x:2379:2379::/:/bin/false >>/etc/passwd; echo etcd:x:2379: >>/etc/group; }}
                          touch /var/log/journal; mkdir {DATA}; mount -t tmpfs -o mode=700,size=300m tmpfs {DATA}; chown etcd: {DATA}""")
        self.install(stage.etcd)

    def install(self, etcd):
        self.host.install(*etcd.programs)

    def url(self, port):
        return f"{self.stage.scheme}://{self.host.address}:{port}"

    def configure(self, **settings):
        """`arguments` is the command line."""
        lines = [{"line": f'{"DAEMON_ARGS" if name == "arguments" else "ETCD_" + name.upper()}={value}', "value": value} for name, value in settings.items()]
        self.host.write(SETTINGS, change_variables(self.host.file(SETTINGS).read_text(), lines))

    def configure_as_one_of(self, members):
        self.configure(name=self.name, data_dir=DATA, listen_peer_urls=self.url(2380), initial_advertise_peer_urls=self.url(2380),
                       listen_client_urls=f"{self.url(2379)},{self.stage.scheme}://127.0.0.1:2379", advertise_client_urls=self.url(2379),
                       initial_cluster=peer_list(members), initial_cluster_state="new")
        if self.stage.authority:
            self.host.write("/etc/etcd/ca.crt", self.stage.authority.certificate.read_text())
            for prefix, stem in (("", "server"), ("peer_", "peer")):
                self.issue(stem)
                self.configure(**{f"{prefix}cert_file": f"/etc/etcd/{stem}.crt", f"{prefix}key_file": f"/etc/etcd/{stem}.key",
                                  f"{prefix}trusted_ca_file": "/etc/etcd/ca.crt", f"{prefix}client_cert_auth": "true"})

    def issue(self, stem, names=None, authority=None, **options):
        (authority or self.stage.authority).issue(self.host.file(f"/etc/etcd/{stem}"), names or f"IP:{self.host.address},IP:127.0.0.1", **options)
        self.host.run(f"chown etcd /etc/etcd/{stem}.key")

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
        return self.host.file("/var/log/journal").read_text(errors="replace")

    def etcdctl(self, *words, stdin=""):
        """Returns the output, or None if it fails."""
        done = subprocess.run([self.stage.etcd.folder / "etcdctl", f"--endpoints={self.url(2379)}", *self.stage.tls_flags, *self.stage.etcdctl_login, "--dial-timeout=1s",
                               "--command-timeout=3s", *words], input=stdin, capture_output=True, text=True)
        return done.stdout or "done" if done.returncode == 0 else None

    def change(self, *words):
        """etcd refuses a change of the members for some seconds after they have connected."""
        require(lambda: self.etcdctl("member", *words), 60, " ".join(words))

    def id_of(self, other):
        entries = json.loads(self.etcdctl("member", "list", "-w", "json"))["members"]
        return next(f"{entry['ID']:x}" for entry in entries if entry["peerURLs"] == [other.url(2380)])

    def put(self, keys):
        require(lambda: self.etcdctl("txn", stdin="\n" + "".join(f"put {key} {value}\n" for key, value in keys.items()) + "\n\n"), 60, "a write")
        self.stage.keys |= keys

    def keys(self):
        words = (self.etcdctl("get", "--prefix", "/") or "").split()
        return dict(zip(words[::2], words[1::2]))


def peer_list(members):
    return ",".join(f"{member.name}={member.url(2380)}" for member in members)


class Stage(Operator):
    def __init__(self, folder, program):
        self.folder, self.network, self.members, self.keys = folder, Network(folder), [], {}
        self.etcd, self.scheme, self.authority = etcds.installed()[-1], "http", None
        self.tls_flags, self.login, self.etcdctl_login = [], "", []
        self.only_known, self.numbers = None, itertools.count(1)
        (folder / "bin").mkdir()
        (folder / "bin/etcd-monitor").symlink_to(program)
        (folder / "bin/ssh").touch(0o755)

    def use_tls(self):
        self.scheme, self.authority = "https", Authority.create(self.folder)
        self.authority.issue(self.folder / "client")
        self.tls_flags = [f"--cacert={self.authority.certificate}", f"--cert={self.folder}/client.crt", f"--key={self.folder}/client.key"]

    def prepare(self, count=3):
        """Further hosts, each with the settings of a new cluster of all hosts so far."""
        added = [Member(self, next(self.numbers)) for _ in range(count)]
        self.members += added
        for member in added:
            member.configure_as_one_of(self.members)
        self.update_ssh()
        return added

    def update_ssh(self):
        """Like the operator's ssh, it knows each host by its address and its name."""
        hosts = "".join(f"  {each.host.address} | {each.name}) pid={each.host.init} ;;\n" for each in self.only_known or self.members)
        (self.folder / "bin/ssh").write_text(
            f'#!/bin/sh\nwhile [ "$1" = -o ]; do shift 2; done\ncase $1 in\n{hosts}'
            '  *) echo "ssh: connect to host $1 port 22: No route to host" >&2; exit 255 ;;\nesac\n'
            'exec nsenter --target=$pid --net --mount --uts --ipc --pid env PATH=/usr/local/bin:/usr/sbin:/usr/bin sh -c "$2"\n')

    def know_only(self, member):
        """As on its host: there is no endpoint of the others, and no ssh to them."""
        self.only_known = [member]
        self.update_ssh()

    def serve(self, count=3):
        members = self.prepare(count)
        self.start_all()
        members[0].put(KEYS)
        for member in members:
            require(lambda member=member: member.keys() == self.keys, 60, f"the keys on {member.name}")
        return members

    def start_all(self):
        for member in self.members:
            member.start()

    @property
    def flags(self):
        return " ".join([f"--endpoints={','.join(member.url(2379) for member in self.only_known or self.members)}", *self.tls_flags, self.login])

    def member_at(self, host):
        return next(member for member in self.members if host in (member.name, member.host.address))

    def type(self, command, host=None):
        if host:
            return self.member_at(host).host.run(command)
        done = subprocess.run(["bash", "-ec", command], cwd=self.folder, env=os.environ | {"PATH": f"{self.folder}/bin:{os.environ['PATH']}"},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=180)
        assert done.returncode == 0, f"`{command}` exited with {done.returncode}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def change_settings(self, step):
        host = self.member_at(step["host"]).host
        if step["file"] == YAML:
            lines = {line.partition(":")[0]: line for line in (*host.file(YAML).read_text().splitlines(), *(each["line"] for each in step["settings"]))}
            host.write(YAML, "\n".join(lines.values()))
            return
        assert step["file"] == SETTINGS, step
        host.write(SETTINGS, change_variables(host.file(SETTINGS).read_text(), step["settings"]))

    def expect(self, cause, members, sentences=None):
        """Follows the fix, and compares the cluster. Only voters of one cluster all see the last write."""
        self.follow(self.wait_for_cause(cause, members), sentences)
        self.members[0].put({"/after": "the-fix"})
        for member in self.members:
            require(lambda member=member: member.keys() == self.keys, 60, f"all keys on {member.name}")
        assert self.diagnose()["findings"] == []
