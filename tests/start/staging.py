"""Hosts with etcd as a service, on which a case can go wrong in any way."""

import itertools
import json
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import etcds  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.hosts.debian import DATA, SETTINGS, DebianMember  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.waiting import require  # noqa: E402
from operator_steps import Operator, change_variables  # noqa: E402

YAML = "/etc/etcd.yml"
KEYS = {f"/app/{number}": "v" * 200 for number in range(100)}


class Member(DebianMember):
    def __init__(self, stage, number):
        super().__init__(stage.network, f"m{number}", f"{PREFIX}.{number}", stage.etcd, disk_size="300m")
        self.stage = stage

    @property
    def _names(self):
        return f"IP:{self.host.address},IP:127.0.0.1"

    def url(self, port):
        return f"{self.stage.scheme}://{self.host.address}:{port}"

    def configure_as_one_of(self, members):
        self.configure(name=self.name, data_dir=DATA, listen_peer_urls=self.url(2380), initial_advertise_peer_urls=self.url(2380),
                       listen_client_urls=f"{self.url(2379)},{self.stage.scheme}://127.0.0.1:2379", advertise_client_urls=self.url(2379),
                       initial_cluster=peer_list(members), initial_cluster_state="new")
        for stem in ("server", "peer") if self.stage.authority else ():
            self.require_certificates(stem, self.stage.authority, self._names)

    def issue(self, stem, names=None, authority=None, **options):
        self.install_certificate(stem, authority or self.stage.authority, names or self._names, **options)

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

    @property
    def environment(self):
        return os.environ | {"PATH": f"{self.folder}/bin:{os.environ['PATH']}"}

    def member_at(self, host):
        return next(member for member in self.members if host in (member.name, member.host.address))

    def type(self, command, host=None):
        if host:
            return self.member_at(host).host.run(command)
        done = subprocess.run(["bash", "-ec", command], cwd=self.folder, env=self.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400)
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

    def start_fix(self):
        return subprocess.Popen(f"exec etcd-monitor check --hosts --fix --yes {self.flags}", shell=True, cwd=self.folder, env=self.environment,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def expect(self, cause, members, sentences=None):
        self.follow(self.wait_for_cause(cause, members), sentences)
        self.expect_all_keys()

    def expect_all_keys(self):
        """Only voters of one cluster all see the last write."""
        self.members[0].put({"/after": "the-fix"})
        for member in self.members:
            require(lambda member=member: member.keys() == self.keys, 60, f"all keys on {member.name}")
        assert self.diagnose()["findings"] == []
