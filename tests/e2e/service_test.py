#!/usr/bin/python3 -B
"""service_test.py ETCD_MONITOR: `service apply`, its timer and `service remove`, with a stand-in for systemctl.

It needs root. All that these commands change is in a mount namespace of its own. tests/guest has the real systemd.
"""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, MonitorCase, Receiver  # noqa: E402

PRIVATE_HOST = """
for place in /run /var/lib /var/log /srv /usr/local/sbin; do mount -t tmpfs -o mode=755 tmpfs $place; done
for place in /etc /usr/local/lib; do
  mkdir -p /run/upper$place /run/work$place
  mount -t overlay -o lowerdir=$place,upperdir=/run/upper$place,workdir=/run/work$place overlay $place
done
mount -t tmpfs -o mode=755 tmpfs /etc/systemd/system
install "$0" /usr/local/sbin/etcd-monitor; install "$1/tests/harness/hosts/systemctl" /usr/local/sbin
install -D -m 644 -t /usr/local/lib/systemd/system "$1/deploy/systemd/etcd-monitor.service"
install -D -m 644 "$1/deploy/systemd/etcd-monitor.sysusers" /usr/local/lib/sysusers.d/etcd-monitor.conf
shift; PATH=/usr/local/sbin:$PATH ETCDMON_PRIVATE_HOST=1 exec "$@"
"""
UNITS = Path("/etc/systemd/system")
CONFIG = Path("/etc/etcd-monitor/config.yaml")
SECRET = Path("/etc/etcd-monitor/url")
STATE = Path("/var/lib/etcd-monitor/state.db")


class Service(MonitorCase):
    def evidence(self):
        return Path("/var/log/etcd-monitor.log").read_text()

    def service(self, *words, code=0):
        done = subprocess.run(["etcd-monitor", "service", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
        print(f"$ etcd-monitor service {' '.join(words)}\n{done.stdout}", flush=True)
        self.assertEqual(done.returncode, code)
        return done.stdout

    def write_config(self, *clusters):
        CONFIG.write_text(json.dumps({"clusters": [{"name": name, "endpoints": [self.cluster.urls]} for name in clusters],
                                      "api": {"host": "127.0.0.1", "port": self.port, "anonymous_role": "admin"},
                                      "alerts": {"webhook": {"enabled": True, "url_file": str(SECRET)}},
                                      "backup": {"directory": "/srv/share/backups", "verify": {"enabled": False}}}))

    def fail_share(self):
        """As after the death of a FUSE program: it stays mounted, and each access fails."""
        with open("/dev/fuse", "r+b", buffering=0) as fuse:
            options = f"fd={fuse.fileno()},rootmode=40000,user_id=0,group_id=0,allow_other"
            subprocess.run(["mount", "-i", "-t", "fuse", "-o", options, "share", "/srv/share"], check=True, pass_fds=[fuse.fileno()])

    def test_apply_and_remove(self):
        self.start_cluster()
        receiver = self.enterContext(Receiver())
        self.addCleanup(subprocess.run, ["systemctl", "disable", "--now", "etcd-monitor.service"])
        CONFIG.parent.mkdir(exist_ok=True)
        SECRET.write_text(receiver.url)
        self.write_config("prod", "shop")
        self.assertNotIn("LoadCredential", self.service("apply"))
        self.wait("a backup", lambda: list(Path("/srv/share/backups/prod").glob("*.json")))

        CONFIG.write_text("")
        self.assertRegex(self.service("apply", code=2), "(?s)the file is empty.*keeps running")
        self.service("apply", "--if-renewed")
        self.wait("the note of the timer", lambda: "the file is empty" in json.dumps(self.api("alerts?cluster=etcd-monitor")))

        self.write_config("prod")
        self.fail_share()
        self.assertRegex(self.service("apply"), "(?s)backups will fail.*no longer watches shop.*Restarted")
        self.assertEqual(receiver.rules().count("CoverageLost"), 1)
        self.wait("the service", lambda: self.api("cluster/status")["healthy"])

        own = UNITS / "etcd-monitor.service.d/override.conf"
        own.write_text("[Service]\n")
        listed = self.service("remove")
        self.assertRaises(OSError, self.api, "cluster/status")
        self.assertEqual([file for file in UNITS.rglob("*") if file.is_file()], [own])
        self.assertRegex(listed, f"{SECRET} +holds a secret")
        for kept in (CONFIG, own.parent, STATE.parent, "/srv/share/backups"):
            self.assertIn(f"  {kept} ", listed)
        self.assertIn("restore-plan --scripts", listed)
        self.assertTrue(CONFIG.exists() and SECRET.exists() and STATE.exists())
        self.assertIn("not set up", self.service("remove"))


if __name__ == "__main__":
    if "ETCDMON_PRIVATE_HOST" not in os.environ:
        program = sys.argv.pop(1)
        os.execvp("unshare", ["unshare", "--mount", "sh", "-ec", PRIVATE_HOST, program, str(ROOT), sys.executable, "-B", *sys.argv])
    unittest.main()
