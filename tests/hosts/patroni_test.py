#!/usr/bin/python3 -B
"""patroni_test.py ETCD_MONITOR [Patroni.CASE]...: restores the etcd of a real Patroni with PostgreSQL, as docs/guide/applications.md says.

It needs root, PostgreSQL, and the programs of scripts/get-hosts.sh. etcd has a login, and all times are the defaults, so a case takes minutes.
"""

import json
import os
import re
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT  # noqa: E402
from harness.hosts.booted import DEPS, BootedHost  # noqa: E402
from harness.waiting import require  # noqa: E402

PROGRAM = None
MEMBERS = {f"m{number}": f"192.0.2.{number}" for number in (1, 2, 3)}
NODES = {"pg1": "127.0.0.11", "pg2": "127.0.0.12"}
ETCDCTL = f"etcdctl --endpoints={','.join(f'{address}:2379' for address in MEMBERS.values())} --command-timeout=20s"
PATRONI = f"PYTHONPATH={DEPS}/patroni/usr/lib/python3/dist-packages {DEPS}/patroni/usr/bin/patroni"
# The monitor expects back only the clients that it has seen for two whole minutes.
REGULAR_SECONDS = 150


class Patroni(unittest.TestCase):
    """etcd runs on three hosts under systemd. The operator's host has the monitor and both nodes of Patroni."""

    def type(self, command):
        print(f"$ {command}\n{(output := self.operator.run(command))}", flush=True)
        return output

    def on_members(self, command):
        for member in self.members:
            member.run(command)

    def boot(self, name, monitor=""):
        host = self.enterContext(BootedHost("systemd_host.sh", name, "3.5", monitor))
        host.wait_for("systemctl is-active ssh")
        return host

    def setUp(self):
        self.operator = self.boot("operator", PROGRAM)
        self.operator.run("ip link add lan up type bridge; ip address add 192.0.2.100/24 dev lan")
        self.operator.write(".ssh/config", "User admin\nStrictHostKeyChecking accept-new\nLogLevel ERROR\n")
        key = self.operator.run("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub")
        self.members = [self.boot(name) for name in MEMBERS]
        cluster = ",".join(f"{name}=http://{address}:2380" for name, address in MEMBERS.items())
        for member in self.members:
            url = f"http://{MEMBERS[member.name]}"
            self.operator.connect(member, "lan", f"{MEMBERS[member.name]}/24")
            member.write("~admin/.ssh/authorized_keys", key)
            member.write("/etc/default/etcd", f"ETCD_LISTEN_CLIENT_URLS={url}:2379\nETCD_ADVERTISE_CLIENT_URLS={url}:2379\nETCD_INITIAL_CLUSTER={cluster}\n"
                                              f"ETCD_LISTEN_PEER_URLS={url}:2380\nETCD_INITIAL_ADVERTISE_PEER_URLS={url}:2380\n")
        self.on_members("systemctl start --no-block etcd")
        self.operator.wait_for(f"{ETCDCTL} endpoint health")
        # A token holds the raft index of its login. A cluster that has run for a while is far ahead of a restored one.
        self.operator.run(f"for i in $(seq 400); do {ETCDCTL} put /app/$((i % 40)) $i; done; "
                          f"{ETCDCTL} user add root:secret; {ETCDCTL} user grant-role root root; {ETCDCTL} auth enable")
        self.operator.write("password", "secret")
        self.operator.write("config.yaml", json.dumps({
            "clusters": [{"name": "prod", "endpoints": [f"http://{address}:2379" for address in MEMBERS.values()], "user": "root",
                          "password_file": "/root/password"}],
            "backup": {"directory": "/root/backups"}, "storage": {"directory": "/root/state"}}))
        self.operator.run("setsid etcd-monitor --config=config.yaml >monitor.log 2>&1 </dev/null &")
        self.addCleanup(self.type, "grep -hE 'FIRING|RESOLVED' monitor.log || true; tail -n 12 /srv/pg*.log | cut -c -200")

    def start_patroni(self, **settings):
        self.operator.run("mount -t tmpfs tmpfs /srv; chown postgres /srv; chmod 1777 /dev/shm")
        for name, address in NODES.items():
            self.operator.write(f"/srv/{name}.yml", json.dumps({
                "scope": "main", "name": name, "restapi": {"listen": f"{address}:8008", "connect_address": f"{address}:8008"},
                "etcd3": {"hosts": [f"{each}:2379" for each in MEMBERS.values()], "username": "root", "password": "secret"},
                "bootstrap": {"dcs": {"ttl": 30, "loop_wait": 10, "retry_timeout": 10} | settings},
                "postgresql": {"listen": f"{address}:5432", "connect_address": f"{address}:5432", "data_dir": f"/srv/{name}",
                               "bin_dir": str(max(Path("/usr/lib/postgresql").glob("*/bin"))), "pgpass": f"/srv/{name}.pass",
                               "parameters": {"unix_socket_directories": ""}, "pg_hba": ["host all all 127.0.0.0/8 trust", "host replication all 127.0.0.0/8 trust"],
                               "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "postgres"}}}}))
        self.start("pg1")
        self.expect_primary("pg1")
        self.start("pg2")
        require(lambda: self.sql("pg1", "select count(*) from pg_stat_replication where state = 'streaming'") == "1", 120, "a replica")

    def start(self, node):
        self.operator.run(f"cd /srv; {PATRONI.replace(' ', ' setsid setpriv --reuid=postgres --regid=postgres --clear-groups ', 1)} {node}.yml "
                          f">>{node}.log 2>&1 </dev/null & echo $! >{node}.pid")

    def stop(self, node):
        """As systemd does it, which kills a process that takes too long."""
        self.operator.run(f"pid=$(cat /srv/{node}.pid); kill $pid; timeout 30 tail --pid=$pid -f /dev/null || kill -9 $pid")

    def patronictl(self, arguments):
        return self.type(f"LC_ALL=C.UTF-8 {PATRONI}ctl -c /srv/pg1.yml {arguments}")

    def sql(self, node, query):
        """None if it fails."""
        try:
            return self.operator.run(f"PGCONNECT_TIMEOUT=3 psql -qAt -h {NODES[node]} -U postgres -f - -v ON_ERROR_STOP=1", query).strip()
        except AssertionError:
            return None

    def primaries(self):
        return [node for node in NODES if self.sql(node, "create table if not exists writes (); insert into writes default values") is not None]

    def expect_primary(self, node):
        require(lambda: self.primaries() == [node], 120, f"{node} as the only primary", pause=2)

    def restore(self):
        self.type("etcd-monitor backup restore-plan --cluster=prod --at=latest --scripts=restore" if not self.backup
                  else f"etcd-monitor backup restore-plan {self.backup} --scripts=restore")
        self.assertIn("Restart every client", self.type("restore/restore.sh --yes --replace-working-cluster").split("restored and verified")[1])

    backup = ""

    def wait_for_log(self, pattern, seconds):
        require(lambda: re.search(pattern, self.operator.run("cat monitor.log")), seconds, pattern, pause=2)

    def lose_all_data(self):
        self.type("etcd-monitor backup now")
        time.sleep(REGULAR_SECONDS)
        self.on_members("systemctl stop etcd; rm -r /var/lib/etcd/default")

    def test_restart_is_forgotten(self):
        self.start_patroni()
        self.lose_all_data()
        require(lambda: not self.primaries(), 90, "the demotion of the primary", pause=2)
        self.restore()
        self.wait_for_log("have not come back after the restore", 150)
        self.assertRegex(self.type("etcd-monitor status || true"), "(?s)Clients have not come back.*Restart")
        self.assertEqual(self.primaries(), [])
        for node in NODES:
            self.stop(node)
            self.start(node)
        self.wait_for_log("The missing clients of prod are back", 180)
        self.assertEqual(len(self.primaries()), 1)
        self.assertRegex(status := self.type("etcd-monitor status || true"), r"^prod: ")
        self.assertNotIn("not come back", status)

    def test_failsafe_mode_keeps_the_primary(self):
        self.start_patroni(failsafe_mode=True)
        self.lose_all_data()
        time.sleep(45)
        self.assertEqual(self.primaries(), ["pg1"])
        self.restore()
        self.wait_for_log("have not come back after the restore", 150)
        self.assertEqual(self.primaries(), ["pg1"])

    def back_up_and_switch_over(self):
        self.backup = re.search(r"prod-\S+\.db", self.type("etcd-monitor backup now"))[0]
        self.patronictl("switchover --leader pg1 --candidate pg2 --force")
        self.expect_primary("pg2")

    def test_steps_of_the_guide(self):
        self.start_patroni()
        self.back_up_and_switch_over()
        time.sleep(REGULAR_SECONDS)
        self.assertIn("Success", self.patronictl("pause --wait"))
        for node in NODES:
            self.stop(node)
        self.restore()
        self.assertEqual(self.primaries(), ["pg2"])
        self.assertEqual(self.type("etcd-monitor ctl --config=config.yaml get /service/main/leader --print-value-only").strip(), "pg1")
        self.assertNotIn("pause", self.type("etcd-monitor ctl --config=config.yaml get /service/main/config"))
        guide = (ROOT / "docs/guide/applications.md").read_text()
        self.type(re.search(r"etcd-monitor ctl --config=\S+ del [^`\n]*", guide)[0].replace("NAME", "main").replace("/etc/etcd-monitor/", ""))
        self.start("pg2")
        require(lambda: "pg2" in self.operator.run("etcd-monitor ctl --config=config.yaml get /service/main/leader"), 60, "the leader key", pause=1)
        self.start("pg1")
        end = time.monotonic() + 120
        while time.monotonic() < end:
            self.assertEqual(self.primaries(), ["pg2"])
            time.sleep(2)
        self.assertNotIn("have not come back", self.operator.run("cat monitor.log"))

    def test_restored_leader_key_promotes_the_old_primary(self):
        self.start_patroni()
        self.back_up_and_switch_over()
        self.assertIn("Success", self.patronictl("pause --wait"))
        for node in NODES:
            self.stop(node)
        self.restore()
        for node in NODES:
            self.start(node)
        self.expect_primary("pg1")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    PROGRAM = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]], buffer=True, verbosity=2)
