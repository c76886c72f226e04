#!/usr/bin/python3 -B
"""restore_test.py ETCD_MONITOR [Systemd|Machine|Compose|SingleContainer|CLASS.CASE]...: restores and rollbacks under real systemd and a real Docker engine.

It needs root and the programs of scripts/get-hosts.sh. The monitor is not told where etcd keeps its data.
"""

import json
import os
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT  # noqa: E402
from harness.hosts.booted import BootedHost  # noqa: E402

PROGRAM = None
BACKED_UP = {"/changed": "old", "/deleted": "old"}
LATEST = {"/added": "new", "/changed": "new"}


class RestoreCase(unittest.TestCase):
    """A case sets `operator`, the host that has the monitor, and `endpoints`."""

    def type(self, command):
        """unittest shows what is printed only if the case fails."""
        print(f"$ {command}\n{self.operator.run(command)}")

    def etcdctl(self, arguments):
        return f"etcdctl --endpoints={','.join(self.endpoints)} --command-timeout=20s {arguments}"

    def back_up_and_change_keys(self):
        self.operator.write("config.yaml", json.dumps({"clusters": [{"name": "prod", "endpoints": self.endpoints}],
                                                       "backup": {"directory": "/root/backups"}}))
        self.operator.wait_for(self.etcdctl("endpoint health"))
        self.set_keys(BACKED_UP)
        self.type("etcd-monitor backup now --config=config.yaml")
        self.set_keys(LATEST)

    def set_keys(self, keys):
        self.operator.run(self.etcdctl("del --prefix /"))
        for key, value in keys.items():
            self.operator.run(self.etcdctl(f"put {key} {value}"))

    def expect_keys(self, keys):
        # Only members of one writable cluster all have this value.
        probe = os.urandom(8).hex()
        self.operator.run(self.etcdctl(f"put /probe {probe}"))
        for endpoint in self.endpoints:
            words = self.operator.run(f"etcdctl --endpoints={endpoint} --command-timeout=20s get --prefix /").split()
            self.assertEqual(dict(zip(words[::2], words[1::2])), keys | {"/probe": probe}, endpoint)

    def restore(self, flags=""):
        self.type(f"etcd-monitor backup restore-plan --config=config.yaml --scripts=restore {flags}")
        self.type("restore/restore.sh --yes")
        self.expect_keys(BACKED_UP)

    def roll_back(self):
        self.type("restore/rollback.sh --yes")
        self.expect_keys(LATEST)


class Systemd(RestoreCase):
    """Debian's etcd-server package with its own unit. The members are reached with ssh and sudo."""

    ADDRESSES = {f"m{number}": f"192.0.2.{number}" for number in (1, 2, 3)}

    def boot(self, name, etcd, monitor=""):
        host = self.enterContext(BootedHost("systemd_host.sh", name, etcd, monitor))
        host.wait_for("systemctl is-active ssh")
        return host

    def start(self, etcd="3.5", settings=""):
        self.operator = self.boot("operator", etcd, PROGRAM)
        self.operator.run("ip link add lan up type bridge; ip address add 192.0.2.100/24 dev lan")
        self.operator.write(".ssh/config", "User admin\nStrictHostKeyChecking accept-new\nLogLevel ERROR\n")
        self.key = self.operator.run("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub")
        self.members = [self.boot(name, etcd) for name in self.ADDRESSES]
        self.endpoints = [f"http://{address}:2379" for address in self.ADDRESSES.values()]
        cluster = ",".join(f"{name}=http://{address}:2380" for name, address in self.ADDRESSES.items())
        for member in self.members:
            address = self.ADDRESSES[member.name]
            self.operator.connect(member, "lan", f"{address}/24")
            member.write("~admin/.ssh/authorized_keys", self.key)
            member.write("/etc/default/etcd", f"""
ETCD_LISTEN_CLIENT_URLS="http://{address}:2379"
ETCD_ADVERTISE_CLIENT_URLS="http://{address}:2379"
ETCD_LISTEN_PEER_URLS="http://{address}:2380"
ETCD_INITIAL_ADVERTISE_PEER_URLS="http://{address}:2380"
ETCD_INITIAL_CLUSTER="{cluster}"
{settings}
""")
        # A second disk: files cannot be renamed between it and the data directory.
        self.on_members("mount -t tmpfs -o mode=700 tmpfs /srv; chown etcd: /srv")
        self.on_members("systemctl start --no-block etcd")
        self.addCleanup(lambda: print(self.on_members("hostname; tail -n 8 /var/log/etcd.service.log | cut -c -300")))
        self.back_up_and_change_keys()
        self.on_members("test -f /var/lib/etcd/default/member/snap/db")

    def on_members(self, command):
        return "".join(member.run(command) for member in self.members)

    def test_package_of_debian_12(self):
        self.start(etcd="3.4")
        self.restore()
        self.roll_back()

    def test_package_of_debian_13(self):
        self.start()
        self.restore()
        self.roll_back()

    def test_separate_wal_directory(self):
        self.start(settings='ETCD_WAL_DIR="/srv/wal"')
        self.on_members("ls /srv/wal/*.wal")
        self.restore()
        self.roll_back()

    def test_all_data_is_lost(self):
        self.start()
        self.on_members("systemctl stop etcd; rm -r /var/lib/etcd/default")
        self.restore()

    def test_rehearsal_of_the_guide(self):
        self.start()
        guide = (ROOT / "docs/guide/recovery.md").read_text()
        settings = re.search(r"(?s)```ini\n(.*?)```", guide)[1]
        tested = {"test1": "192.0.2.11", "test2": "192.0.2.12"}
        names = "".join(f"{address} {name}\n" for name, address in tested.items()) + "192.0.2.1 alias\n"
        hosts = [self.boot(name, "3.5") for name in tested]
        for host in hosts:
            self.operator.connect(host, "lan", f"{tested[host.name]}/24")
            host.write("~admin/.ssh/authorized_keys", self.key)
            # Debian's package starts etcd with its default settings.
            host.run("systemctl start etcd")
            host.write("/etc/default/etcd", settings.replace("test1", host.name))
        for host in (self.operator, *hosts):
            host.run("cat >>/etc/hosts", names)
        plan = "etcd-monitor backup restore-plan --config=config.yaml --at=latest"
        with self.assertRaisesRegex(AssertionError, "alias has an address of the real cluster"):
            self.type(f"{plan} --rehearse=alias --scripts=refused; refused/rehearse.sh --yes")
        self.type(f"{plan} --rehearse=test1,test2; echo y | rehearsal/rehearse.sh")
        self.assertEqual(self.operator.run("etcdctl --endpoints=test2:2379 get /deleted --print-value-only"), "old\n")
        self.type("rehearsal/clean-up.sh --yes")
        for host in hosts:
            host.run("! grep -rF /deleted /var/lib /var/tmp")
        self.expect_keys(LATEST)


class Machine(RestoreCase):
    """One member of Debian's package on the machine that has the monitor. sshd is stopped."""

    def start(self, address="localhost", settings=""):
        self.operator = self.enterContext(BootedHost("systemd_host.sh", "machine", "3.5", PROGRAM))
        self.operator.wait_for("systemctl is-active ssh")
        self.endpoints = [f"http://{address}:2379"]
        self.operator.write("/etc/default/etcd", settings)
        self.operator.run("systemctl stop ssh; ip address add 192.0.2.1/24 dev lo; systemctl start --no-block etcd")
        self.back_up_and_change_keys()

    def test_default_settings_and_a_leftover_force_new_cluster(self):
        self.start()
        self.operator.write("/etc/default/etcd", "ETCD_FORCE_NEW_CLUSTER=true\n")
        with self.assertRaisesRegex(AssertionError, "(?s)would start with force-new-cluster.*Stopped at: Inspect"):
            self.restore()
        self.expect_keys(LATEST)
        self.operator.run("rm -r /etc/default/etcd restore")
        self.restore()
        self.roll_back()

    def test_own_address_and_sudo(self):
        self.start("192.0.2.1", "ETCD_LISTEN_CLIENT_URLS=http://192.0.2.1:2379\nETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.1:2379\n")
        self.type("chown -R admin /root; runuser -u admin -- sh -ec "
                  "'etcd-monitor backup restore-plan --config=config.yaml --scripts=restore; restore/restore.sh --yes'")
        self.expect_keys(BACKED_UP)


class DockerCase(RestoreCase):
    """Containers with named volumes and published ports. The monitor runs on their host."""

    def start(self, services, endpoints):
        self.operator = self.enterContext(BootedHost("docker_host.sh", "docker", "3.5", PROGRAM))
        self.operator.write("compose.yaml", json.dumps({"name": "prod", "services": services, "volumes": dict.fromkeys(services),
                                                        "networks": {"default": {"ipam": {"config": [{"subnet": "192.0.2.0/24"}]}}}}))
        self.endpoints = endpoints
        self.operator.run("docker compose up --detach")
        self.addCleanup(self.type, "docker compose logs --tail 8 | cut -c -300")
        self.back_up_and_change_keys()

    def write_scripts(self):
        self.type("rm -rf restore; etcd-monitor backup restore-plan --config=config.yaml --scripts=restore --distribution=docker")

    def intercepting(self, cases):
        """The words before a script whose calls of docker first pass these cases of a shell's `case "$*"`."""
        self.operator.write("intercept/docker", f'#!/bin/bash\nPATH=${{PATH#*:}}\ncase "$*" in\n{cases}\nesac\nexec docker "$@"\n')
        self.operator.run("chmod +x intercept/docker")
        return "PATH=/root/intercept:$PATH"

    def expect_failure(self, command, message):
        self.assertIn(message, self.operator.run(f"if {command}; then exit 1; fi"))

    @staticmethod
    def volume(service):
        return f"/var/lib/docker/volumes/prod_{service}/_data"

    def identity_of_data(self, service):
        """Changes when the directory `member` is replaced."""
        return self.operator.run(f"stat -c %i {self.volume(service)}/member")

    def id_of(self, endpoint):
        status = json.loads(self.operator.run(f"etcdctl --endpoints={endpoint} --command-timeout=20s endpoint status -w json"))
        return f"{status[0]['Status']['header']['member_id']:x}"

    def store_member_id(self, service, endpoint):
        """As Bitnami's image does."""
        file = f"{self.volume(service)}/member_id"
        self.operator.run(f"echo {self.id_of(endpoint)} >{file}; chown 1001:0 {file}; chmod 640 {file}")

    def expect_member_id(self, service, endpoint):
        file = f"{self.volume(service)}/member_id"
        self.assertEqual(self.operator.run(f"cat {file}; stat -c '%u %a' {file}"), f"{self.id_of(endpoint)}\n1001 640\n")


class Compose(DockerCase):
    SERVICES = ("etcd1", "etcd2", "etcd3")

    def setUp(self):
        numbers = {name: number for number, name in enumerate(self.SERVICES, 1)}
        addresses = {name: f"192.0.2.1{number}" for name, number in numbers.items()}
        cluster = ",".join(f"{name}=http://{name}:2380" for name in numbers)
        services = {name: {
            "image": "images.test/etcd",
            "command": ["/usr/local/bin/etcd", f"--name={name}", "--data-dir=/etcd-data", f"--initial-cluster={cluster}",
                        "--listen-client-urls=http://0.0.0.0:2379", f"--advertise-client-urls=http://{name}:2379",
                        "--listen-peer-urls=http://0.0.0.0:2380", f"--initial-advertise-peer-urls=http://{name}:2380"],
            "volumes": [f"{name}:/etcd-data"],
            "ports": [f"127.0.0.1:{number}2379:2379"],
            # Docker's own name server needs iptables, which the host does not use.
            "networks": {"default": {"ipv4_address": addresses[name]}},
            "extra_hosts": addresses,
        } for name, number in numbers.items()}
        self.start(services, [f"http://localhost:{number}2379" for number in numbers.values()])

    def test_running_containers(self):
        members = list(zip(self.SERVICES, self.endpoints))
        for member in members:
            self.store_member_id(*member)
        for change in (self.restore, self.roll_back):
            change()
            for member in members:
                self.expect_member_id(*member)

    def test_a_controller_starts_a_container_again(self):
        self.write_scripts()
        controller = self.intercepting(f"""'compose stop '*) docker "$@"; docker compose start etcd2
            while flock -n {self.volume('etcd2')}/member/snap/db true; do sleep 0.2; done; exit ;;""")
        for script, keys in (("restore", BACKED_UP), ("rollback", LATEST)):
            before = [self.identity_of_data(service) for service in self.SERVICES]
            self.expect_failure(f"{controller} restore/{script}.sh --yes", "Pause whatever starts the containers")
            self.assertEqual([self.identity_of_data(service) for service in self.SERVICES], before)
            # Nothing is left that would keep a member from restarting.
            self.operator.run("docker compose restart --timeout=1")
            self.operator.wait_for(self.etcdctl("endpoint health"))
            self.type(f"restore/{script}.sh --yes")
            self.expect_keys(keys)

    def test_removed_containers(self):
        self.operator.run("docker compose down")
        # Without a running member, the distribution cannot be detected.
        self.restore("--distribution=docker")


class SingleContainer(DockerCase):
    """One member with the default name and peer URL, as in the Compose files of Milvus and APISIX."""

    ENDPOINT = "http://localhost:2379"
    FLAGS = "--listen-client-urls=http://0.0.0.0:2379 --data-dir=/etcd"

    def start_service(self, name="etcd", client_url="http://etcd:2379"):
        self.start({name: {"image": "images.test/etcd", "volumes": [f"{name}:/etcd"], "ports": ["127.0.0.1:2379:2379"],
                           "command": f"/usr/local/bin/etcd --advertise-client-urls={client_url} {self.FLAGS}"}}, [self.ENDPOINT])

    def expect_state(self, keys):
        self.expect_keys(keys)
        self.expect_member_id("etcd", self.ENDPOINT)

    def test_no_url_names_the_service(self):
        self.start_service("store", "http://127.0.0.1:2379")
        self.write_scripts()
        self.expect_failure("restore/restore.sh --yes", "export ETCD_SERVICE")
        for script, keys in (("restore", BACKED_UP), ("rollback", LATEST)):
            self.type(f"ETCD_SERVICE=store restore/{script}.sh --yes")
            self.expect_keys(keys)
            self.operator.run(f"test ! -e {self.volume('store')}/member_id")

    def test_a_container_outside_compose_uses_the_volume(self):
        self.start_service()
        self.write_scripts()
        before = self.identity_of_data("etcd")
        other = self.intercepting(f"""'compose stop '*) docker "$@"
            docker run -d --name other -v prod_etcd:/etcd -p 127.0.0.1:2379:2379 images.test/etcd /usr/local/bin/etcd --advertise-client-urls=http://etcd:2379 {self.FLAGS}
            until etcdctl endpoint health; do sleep 0.5; done; exit ;;""")
        self.expect_failure(f"{other} BUSYBOX_IMAGE=images.test/busybox-with-flock restore/restore.sh --yes", "its database is locked")
        self.assertEqual(self.identity_of_data("etcd"), before)
        self.expect_keys(LATEST)
        self.type("docker rm -f other; restore/restore.sh --yes")
        self.expect_keys(BACKED_UP)

    def interrupt(self, script):
        """Ends the script after its next rename in the switch. Then the container is started, as by a controller, and etcd must exit."""
        shortened = self.intercepting("""*restoring*) ;;
            exec*) set -- "${@:1:$#-1}" 'mv() { command mv "$@"; echo Interrupted.; exit 9; }; '"${!#}" ;;""")
        self.expect_failure(f"{shortened} restore/{script}.sh --yes", "Interrupted.")
        listing = f"ls -Ri {self.volume('etcd')}"
        before = self.operator.run(listing)
        self.operator.run("docker compose start; timeout 60 docker wait $(docker compose ps -a -q)")
        self.assertEqual(self.operator.run(listing), before)

    def test_interruptions_between_all_renames(self):
        self.start_service()
        self.store_member_id("etcd", self.ENDPOINT)
        # A restore renames the old data, the new data, the old ID and the new ID.
        for renames, renames_back in ((1, 1), (2, 2), (3, 3), (4, 3)):
            self.write_scripts()
            for _ in range(renames):
                self.interrupt("restore")
            if renames == 4:
                self.type("restore/restore.sh --yes")
                self.expect_state(BACKED_UP)
            for _ in range(renames_back):
                self.interrupt("rollback")
            self.type("restore/rollback.sh --yes")
            self.expect_state(LATEST)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    PROGRAM = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]], buffer=True, verbosity=2)
