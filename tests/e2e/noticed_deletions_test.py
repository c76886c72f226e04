#!/usr/bin/env python3
"""noticed_deletions_test.py ETCD_MONITOR Secured|Flags|Expected|Shares|Objects: the monitor notices deletions on real etcd, and saves their values."""

import json
import os
import re
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any, Dict, List

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = Path(sys.argv.pop(1)).resolve()
DEFINITIONS = "/registry/apiextensions.k8s.io/customresourcedefinitions/"


class DeletionCase(MonitorCase):
    program = MONITOR
    patience = 60

    def setUp(self) -> None:
        super().setUp()
        (self.folder / "etcd-monitor").symlink_to(MONITOR)

    def put_keys(self, pattern: str, count: int, flags: str = "") -> None:
        self.ctl("txn", stdin="\n" + "".join(f"put {flags} {pattern.format(number)} paid\n" for number in range(count)) + "\n\n")

    def compact(self) -> None:
        self.ctl("compaction", "--physical", str(json.loads(self.ctl("put", "tick", "1", "-w=json"))["header"]["revision"]))

    def watch(self, access: Dict[str, Any], *flags: str, **backup: Any) -> None:
        self.configure(access, monitoring={"metrics_interval": "1s"}, backup=backup)
        self.start_monitor(*flags)

    def wait_for_keys(self, count: int) -> None:
        """Also waits for two more scrapes, so that the next change is a separate one."""
        self.wait(f"{count} keys", lambda: self.api("metrics/current")["totals"]["keys"] == count)
        scrapes = self.api("metrics/current")["members"][0]["scrapes"]
        self.wait("more scrapes", lambda: self.api("metrics/current")["members"][0]["scrapes"] >= scrapes + 2)

    def watchers(self, member: str) -> int:
        return int(re.findall(rb"\netcd_debugging_mvcc_watcher_total (\S+)", self.cluster.page(member))[0])

    def deletions(self) -> List[Dict[str, Any]]:
        return self.api("kv/deletions")["deletions"]

    def alert(self) -> Dict[str, Any]:
        def found() -> List[Dict[str, Any]]:
            return [each for each in self.api("alerts")["alerts"] if each["rule"] == "KeysDeleted"]
        self.wait("the alert", found)
        return found()[0]

    def type(self, command: str) -> str:
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                              env={"PATH": f"{self.folder}:{os.environ['PATH']}", "HOME": str(self.folder)})
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr


class Secured(DeletionCase):
    def test_the_printed_command_restores_keys_after_a_compaction(self) -> None:
        authority = Authority.create(self.folder)
        authority.issue(self.folder / "server")
        self.start_cluster(tls={"server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"}, flags=["--bcrypt-cost=4"])
        self.etcdctl.append(f"--cacert={authority.certificate}")
        self.put_keys("/shop/orders/{}", 100)
        for line in ("user add root:secret", "user grant-role root root", "role add monitor", "role grant-permission monitor read health",
                     "user add monitor:word", "user grant-role monitor monitor", "auth enable"):
            self.ctl(*line.split())
        self.etcdctl.append("--user=root:secret")
        access = {"tls": {"ca_file": str(authority.certificate)}, "user": "monitor", "password": "word",
                  "privileged": {"user": "root", "password": "secret"}}
        backup = {"directory": str(self.folder / "backups"), "keep_count": 1, "on_deletion": {"enabled": True},
                  "verify": {"etcd_dir": [os.path.dirname(self.version.etcd)]}}
        self.watch(access, **backup)
        self.wait("the scheduled backup", lambda: self.api("backups")["backups"])
        self.ctl("put", "/shop/orders/late", "newer than the backup")
        self.wait_for_keys(101)
        before = self.ctl("get", "--prefix", "/shop/")

        self.ctl("del", "--prefix", "/shop/")
        self.assertEqual(self.alert()["summary"], "101 of 101 keys were deleted from prod.")
        self.wait("two verified backups", lambda: [(each.get("reason"), each["verification"]["state"]) for each in self.api("backups")["backups"]]
                  == [("mass_deletion", "restored"), (None, "restored")])
        self.compact()
        self.ctl("defrag")
        self.monitor.stop()
        self.watch(access, **backup)
        self.wait("the deletion after a restart", lambda: self.deletions()[0]["backup"])
        self.assertRegex(self.type("etcd-monitor backup restore-plan --config=config.yaml"), r"taken[\s#]+after[\s#]+a[\s#]+deletion")
        self.wait("the command", lambda: self.alert()["next"]["command"])
        listed = self.type(self.alert()["next"]["command"])
        self.type(re.findall(r"etcd-monitor ctl .*undelete .*", listed)[0] + " --yes")
        self.assertEqual(self.ctl("get", "--prefix", "/shop/"), before)


class Flags(DeletionCase):
    def test_printed_commands_have_the_flags_of_the_monitor(self) -> None:
        authority = Authority.create(self.folder)
        authority.issue(self.folder / "server")
        self.start_cluster(tls={"server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"}, flags=["--bcrypt-cost=4"])
        self.etcdctl.append(f"--cacert={authority.certificate}")
        self.put_keys("/shop/orders/{}", 100)
        for line in ("user add root:hunter2", "user grant-role root root", "auth enable"):
            self.ctl(*line.split())
        self.etcdctl.append("--user=root:hunter2")
        (self.folder / "password").write_text("hunter2")
        self.watch({"tls": {"ca_file": str(authority.certificate), "cert_file": f"{self.folder}/server.crt"}},
                   f"--key={self.folder}/server.key", "--user=root", f"--password-file={self.folder}/password",
                   f"--backup-directory={self.folder}/backups", verify={"etcd_dir": [os.path.dirname(self.version.etcd)]})
        self.wait("a verified backup", lambda: self.api("backups")["rto_seconds"])
        self.assertIn("restore.sh", self.type(self.api("backups")["restore_command"]))
        self.wait_for_keys(100)
        before = self.ctl("get", "--prefix", "/shop/")

        self.ctl("del", "--prefix", "/shop/")
        self.wait("the deletion in the change log", lambda: any("are saved in the change log" in each["recovery"] for each in self.deletions()))
        self.assertEqual(len(self.api("backups")["backups"]), 1)
        self.compact()
        listed = self.type(self.api("kv/deletions")["search_command"])
        self.assertIn("undelete /shop/orders/", listed)
        self.assertNotIn("hunter2", listed + json.dumps([self.deletions(), self.api("backups"), self.alert()]))
        self.put_keys("/shop/orders/new-{}", 100)
        for _ in range(2):  # the monitor looks every 2 s
            self.wait_for_keys(101)
        self.assertIsNone(self.deletions()[0]["restored_at"], "these are other keys")
        self.assertEqual(self.alert()["state"], "firing")
        self.type(self.deletions()[0]["command"] + " --yes")
        self.wait("the undo", lambda: self.deletions()[0]["restored_at"])
        self.ctl("del", "--prefix", "/shop/orders/new-")
        self.assertEqual(self.ctl("get", "--prefix", "/shop/"), before)


class Expected(DeletionCase):
    def test_only_lasting_keys_count(self) -> None:
        self.start_cluster()
        lease = self.ctl("lease", "grant", "900").split()[1]
        self.put_keys("/sessions/{}/token", 120, f"--lease={lease}")
        for pattern in ("/registry/events/shop/{}", "/etcd-monitor/bench/{}", "/shop/orders/{}"):
            self.put_keys(pattern, 100)
        self.watch({})
        self.wait_for_keys(420)
        for line, left in ((f"lease revoke {lease}", 300), ("del --prefix /registry/events/", 200), ("del --prefix /etcd-monitor/", 100),
                           ("del --prefix /shop/", 0)):
            self.ctl(*line.split())
            self.wait_for_keys(left)
        alert = self.alert()
        self.assertRegex(alert["summary"], r"^100 of \d+ keys were deleted from prod, under /shop/orders/\.$")
        self.assertIn("Backups are off. etcd keeps the deleted values", json.dumps(alert))
        self.assertEqual(len(self.deletions()), 1)
        self.assertEqual(self.watchers("m1"), 0)
        self.compact()
        self.wait("the compaction", lambda: "may be lost" in self.deletions()[0]["recovery"])


class Shares(DeletionCase):
    def test_a_small_cluster_warns_when_its_lasting_keys_are_gone(self) -> None:
        self.start_cluster()
        lease = self.ctl("lease", "grant", "900").split()[1]
        self.put_keys("/service/pg/config{}", 8)
        self.put_keys("/service/pg/members/{}", 8, f"--lease={lease}")
        self.watch({})
        self.wait_for_keys(16)
        self.ctl("lease", "revoke", lease)
        self.wait_for_keys(8)
        self.assertEqual(self.deletions(), [])
        self.put_keys("/service/pg/members/{}", 8, "--lease=" + self.ctl("lease", "grant", "900").split()[1])
        self.wait_for_keys(16)
        self.ctl("del", "--prefix", "/service/")
        self.assertEqual(self.alert()["summary"], "8 of 8 long-lived keys were deleted from prod, under /service/pg/.")

    def test_leases_are_found_behind_lasting_keys(self) -> None:
        self.start_cluster()
        lease = self.ctl("lease", "grant", "900").split()[1]
        self.put_keys("/app/shop/config/{}", 30)
        self.put_keys("/app/shop/sessions/{}", 120, f"--lease={lease}")
        self.watch({})
        self.wait_for_keys(150)
        self.ctl("lease", "revoke", lease)
        self.wait_for_keys(30)
        self.ctl("del", "--prefix", "/app/")
        self.assertEqual(self.alert()["summary"], "30 of 30 keys were deleted from prod, under /app/shop/.")
        self.assertEqual(len(self.deletions()), 1)

    def test_events_do_not_dilute_the_share_under_another_etcd_prefix(self) -> None:
        self.start_cluster()
        self.ctl("put", "/calico/node", "up")
        for name in ("default", "shop"):
            self.ctl("put", f"/clusters/a/namespaces/{name}", "{}")
        for name in "abcde":
            self.put_keys(f"/clusters/a/events/{name}/{{}}", 100)
        self.put_keys("/clusters/a/secrets/shop/{}", 40)
        api_server = self.enterContext(subprocess.Popen([*self.etcdctl, "watch", "-i"], stdin=subprocess.PIPE, bufsize=0))
        self.addCleanup(api_server.kill)
        api_server.stdin.write(b"".join(b"watch resource%d\n" % number for number in range(20)))
        self.watch({})
        self.wait("the watches of the monitor", lambda: self.watchers("m1") == 22)
        self.wait_for_keys(543)
        self.ctl("del", "/clusters/a/events/a", "/clusters/a/events/c")
        self.wait_for_keys(343)
        self.assertEqual(self.deletions(), [])
        self.ctl("del", "--prefix", "/clusters/a/secrets/")
        self.assertEqual(self.alert()["summary"], "40 of 43 long-lived keys were deleted from prod, under /clusters/a/secrets/.")
        self.ctl("del", "/clusters/a/namespaces/shop")
        self.wait("the namespace", lambda: self.deletions()[0]["target"] == "namespace/shop")


class Objects(DeletionCase):
    def put_object(self, key: str, **metadata: str) -> int:
        value = json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": key.rpartition("/")[2], **metadata}})
        return json.loads(self.ctl("put", key, value, "-w=json"))["header"]["revision"]

    def test_each_is_one_event_and_the_watches_do_no_harm(self) -> None:
        self.start_cluster(members=3, flags=["--election-timeout=5000"])
        for key in ("/registry/namespaces/shop", "/registry/namespaces/default", DEFINITIONS + "widgets.example.com"):
            self.put_object(key)
        leader = self.cluster.leader()
        followers = [name for name in self.cluster.names if name != leader]
        self.etcdctl[1] = f"--endpoints={self.cluster.url(leader)}"
        api_server = self.enterContext(subprocess.Popen([*self.etcdctl, "watch", "-i"], stdin=subprocess.PIPE, bufsize=0))
        self.addCleanup(api_server.kill)
        api_server.stdin.write(b"".join(b"watch resource%d\n" % number for number in range(20)))
        self.watch({}, directory=str(self.folder / "backups"), interval=0, verify={"enabled": False}, on_deletion={"max_per_hour": 1},
                   changes={"enabled": False})
        self.wait("two watches", lambda: sum(map(self.watchers, followers)) == 2)

        begun = self.put_object("/registry/namespaces/shop", deletionTimestamp="2026-01-01T00:00:00Z")
        self.wait("a backup while it is terminating", lambda: any(each["backup"] for each in self.deletions()))
        self.assertIn(f"undelete namespace/shop --deletion={begun}", self.deletions()[0]["command"])
        self.ctl("del", "/registry/namespaces/shop")

        other, watched = sorted(followers, key=self.watchers)
        self.cluster.programs[watched].signal(signal.SIGTERM)
        # etcd would wait 15 s for an open watch: 5 s and two election timeouts.
        self.cluster.programs[watched].process.wait(12)
        self.ctl("del", DEFINITIONS + "widgets.example.com")
        self.wait("two events", lambda: len(self.api("events?type=keys_deleted")["events"]) == 2)
        self.assertEqual([each["target"] for each in self.deletions()], ["crd/widgets.example.com", "namespace/shop"])
        events = json.dumps(self.api("events?type=keys_deleted"))
        self.assertIn("max_per_hour` (1) was reached", events)
        self.assertNotRegex(events, "shop|widgets")
        self.assertEqual([each["reason"] for each in self.api("backups")["backups"]], ["deletion"])

        api_server.kill()
        self.wait("the end of all watches", lambda: self.watchers(leader) + self.watchers(other) == 0)

    def test_a_route_sends_the_command_that_restores_a_namespace(self) -> None:
        webhook = self.enterContext(Receiver())
        self.start_cluster(members=1)
        for name in ("default", "shop", "ci-1"):
            self.put_object(f"/registry/namespaces/{name}", uid=name)
        prices = json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "prices", "namespace": "shop", "uid": "prices"}})
        self.ctl("put", "/registry/configmaps/shop/prices", prices)
        api_server = self.enterContext(subprocess.Popen([*self.etcdctl, "watch", "-i"], stdin=subprocess.PIPE, bufsize=0))
        self.addCleanup(api_server.kill)
        api_server.stdin.write(b"".join(b"watch resource%d\n" % number for number in range(20)))
        self.configure(monitoring={"metrics_interval": "1s"},
                       alerts={"webhook": {"enabled": True, "url": webhook.url},
                               "routing": {"routes": [{"match": ["rule=NamespaceDeleted", "subject!~ci-.*"], "channels": ["webhook"]}]}})
        self.start_monitor()
        self.wait("two more watches", lambda: self.watchers("m1") == 22)

        self.ctl("del", "/registry/namespaces/ci-1")
        self.put_object("/registry/namespaces/shop", uid="shop", deletionTimestamp="2026-01-01T00:00:00Z")
        self.ctl("del", "/registry/configmaps/shop/prices")
        self.ctl("del", "/registry/namespaces/shop")
        self.wait("the message", lambda: "NamespaceDeleted" in webhook.rules())
        sent = [alert for request in webhook.requests for alert in request.body["alerts"]]
        self.assertEqual([(alert["summary"], alert["severity"]) for alert in sent], [("The namespace shop was deleted from prod.", "info")])
        self.assertRegex(self.api("cluster/status")["headline"]["text"], "^Healthy")
        self.type(sent[0]["next"]["command"] + " --yes")
        self.assertEqual(self.ctl("get", "/registry/configmaps/shop/prices", "--print-value-only").strip(), prices)
        self.assertNotIn("deletionTimestamp", self.ctl("get", "/registry/namespaces/shop"))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
