#!/usr/bin/python3 -B
"""guest_test.py PACKAGE.deb [Recipe|Upgrade]: installs the package in a Debian guest, follows docs/guide/deploy-host.md there or upgrades a
running service, uses the service, and reboots.

This is the only test in which the unit runs with its sandbox. QEMU emulates the processor, so the test does not need KVM.
It needs root, and the programs of `scripts/install-deps.sh --guest`.
"""

import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Program, Receiver, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402

PACKAGE = Path(sys.argv[1]).resolve()
IMAGE = ROOT / ".deps/guest"
CONFIG = "/etc/etcd-monitor/config.yaml"
STATE = "/var/lib/etcd-monitor"
UNIT = ROOT / "deploy/systemd/etcd-monitor.service"
SHELL_PORT = 2323
# The guest's address for this machine's loopback.
OUTSIDE = "10.0.2.2"
ETCD = "https://127.0.0.1:2379"
CONNECTION = f"--endpoints={ETCD} --cacert=/root/ca.crt --cert=/root/client.crt --key=/root/client.key"
ETCDCTL = f"etcdctl {CONNECTION} --dial-timeout=60s --command-timeout=60s"
SERVICE_PID = "systemctl show --value -p MainPID etcd-monitor"
# The service as release 0.8.0 set it up, and a drop-in of the user's.
OLD_RECIPE = f"""cd /etc/systemd/system; mkdir etcd-monitor.service.d; cd etcd-monitor.service.d; copies=/run/credentials/etcd-monitor.service
printf '%s\\n' [Service] LoadCredential=config.yaml:{CONFIG} ExecStart= "ExecStart=etcd-monitor --config=$copies/config.yaml" \\
  LoadCredential={{ca_file:/root/ca.crt,cert_file:/root/client.crt,key_file:/root/client.key,password_file:/root/password}} \\
  Environment=ETCD_MONITOR_{{CACERT=$copies/ca_file,CERT=$copies/cert_file,KEY=$copies/key_file,PASSWORD_FILE=$copies/password_file}} >credentials.conf
printf '%s\\n' [Service] LoadCredential=root:/root/root-password LoadCredential=slack:/root/slack >override.conf
sed -i "s|/root/root-password|$copies/root|; s|/root/slack|$copies/slack|" {CONFIG}
systemctl daemon-reload; systemctl restart etcd-monitor"""


class Guest:
    """Its changes to the disk survive a reboot, and end with QEMU."""

    def __init__(self, console: Path) -> None:
        self.qemu = Program(["qemu-system-x86_64", "-accel", "tcg", "-m", "1024", "-nodefaults", "-display", "none", "-serial", "stdio",
                             "-kernel", str(IMAGE / "vmlinuz"), "-append", "root=/dev/nvme0n1 rw rootwait console=ttyS0 quiet mitigations=off",
                             "-drive", f"id=disk,file={IMAGE}/disk.img,format=raw,if=none,snapshot=on", "-device", "nvme,drive=disk,serial=guest",
                             "-netdev", f"user,id=net,hostfwd=tcp:127.0.0.1:{SHELL_PORT}-:{SHELL_PORT}", "-device", "virtio-net-pci,netdev=net,romfile="],
                            console)

    def run(self, script: str, stdin: bytes = b"", timeout: float = 600) -> tuple[int, str]:
        """In a new root shell. Returns the exit code and both outputs."""
        line = f"head -c {len(stdin)} | bash -e -o pipefail -c {shlex.quote(script)} 2>&1; echo \"exit $?\"; exit\n"
        with socket.create_connection(("127.0.0.1", SHELL_PORT), timeout) as connection:
            connection.sendall(line.encode() + stdin)
            output, _, code = connection.makefile(errors="replace").read().rpartition("exit ")
        return int(code), output

    def wait_for_boot(self, previous: str = "") -> str:
        """Returns the ID of the new boot."""
        read_id = "cat /proc/sys/kernel/random/boot_id"
        wait_for(lambda: self.run(read_id, timeout=10)[1] != previous, 600, "the guest to boot", pause=2)
        self.run("systemctl is-system-running --wait")
        return self.run(read_id)[1]


class GuestCase(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.slack = self.enterContext(Receiver(lambda _: (200, b"ok")))
        self.began = time.monotonic()
        self.guest = Guest(self.folder / "console")
        self.addCleanup(lambda: print((self.folder / "console").read_text(errors="replace")))
        self.addCleanup(self.guest.qemu.stop)

    def type(self, script: str, code: int = 0, prints: str = "", stdin: bytes = b"") -> str:
        result, output = self.guest.run(script, stdin)
        print(f"[{time.monotonic() - self.began:.0f} s] $ {script.strip()}\n{output}", flush=True)
        if result != code or not re.search(prints, output):
            journal = self.guest.run("journalctl -u etcd-monitor -n 60 -o cat")[1]
            self.fail(f"exit code {result}; expected: {code}, and {prints!r} in the output. The journal has:\n{journal}")
        return output

    def wait_until(self, condition: str) -> None:
        self.type(f"for _ in $(seq 80); do if {condition}; then exit; fi; sleep 3; done; false")

    def reboot(self, boot: str) -> None:
        self.type("systemd-run --quiet --on-active=1s --timer-property=AccuracySec=1s systemctl reboot")
        self.guest.wait_for_boot(previous=boot)


class Recipe(GuestCase):
    def start_etcd(self) -> None:
        """With TLS and a login, whose files only root can read."""
        authority = Authority.create(self.folder)
        for name in ("server", "client"):
            authority.issue(self.folder / name)
        authority.issue(self.folder / "renewed")
        files = subprocess.check_output(["tar", "-cC", self.folder, "ca.crt", *(f"{name}.{kind}" for name in ("server", "client", "renewed") for kind in ("crt", "key"))])
        settings = (f"ETCD_LISTEN_CLIENT_URLS={ETCD} ETCD_ADVERTISE_CLIENT_URLS={ETCD} ETCD_CLIENT_CERT_AUTH=true ETCD_BCRYPT_COST=4 "
                    "ETCD_TRUSTED_CA_FILE=/etc/etcd/ca.crt ETCD_CERT_FILE=/etc/etcd/server.crt ETCD_KEY_FILE=/etc/etcd/server.key "
                    "ETCD_QUOTA_BACKEND_BYTES=4000000")
        self.type(f"""tar -xm; install -D -o etcd -t /etc/etcd ca.crt server.*
                      umask 077; echo secret | tee password >root-password; echo http://{OUTSIDE}:{self.slack.port}/hook >slack; chmod 600 client.key
                      printf '%s\\n' {settings} >/etc/default/etcd; systemctl restart etcd
                      for words in 'put /kept value' 'user add root:secret' 'user grant-role root root' 'role add watcher' 'user add watcher:secret' \\
                          'role grant-permission watcher read health' 'user grant-role watcher watcher' 'auth enable'; do
                        {ETCDCTL} $words
                      done""", stdin=files)

    def follow_recipe(self) -> None:
        """Pastes each step twice. The download is not needed, because Debian's etcd is in PATH."""
        page = (ROOT / "docs/guide/deploy-host.md").read_text()
        _, configure, start = re.findall(r"^```bash\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
        flags = f"{CONNECTION} --distribution=systemd --user=watcher --password-file=password --privileged-user=root --privileged-password-file=root-password"
        configure = "SLACK_WEBHOOK_URL=@slack\n" + configure.replace("config init", f"config init {flags}")
        self.type(configure, prints=f"Wrote {CONFIG}")
        self.type(configure, 1, "already has these settings")
        self.type(start, prints=r"(?s)Wrote \S+/apply.conf\n.*Started the service")
        self.type("systemctl cat etcd-monitor", prints="LoadCredential=.*:/root/slack\n")
        self.type(start, prints=r"\ARestarted the service")
        self.assertEqual(re.findall(r"^\$ (.*)", page, re.MULTILINE), ["etcd-monitor doctor"])

    def renew_certificate(self) -> None:
        """First with a key that is half written, then with the whole key."""
        before = self.type(SERVICE_PID).strip()
        self.type("cp renewed.crt client.crt; head -c 80 renewed.key >client.key; etcd-monitor doctor", 1, "FAILED +certificate .* has another one")
        self.wait_until("systemctl is-failed --quiet etcd-monitor-renew")
        self.type(f"journalctl -u etcd-monitor-renew -o cat; test $({SERVICE_PID}) = {before}", prints="(?s)client.key.*keeps running")
        self.type("cp renewed.key client.key")
        began = time.monotonic()
        self.wait_until(f"! {SERVICE_PID} | grep -xE '0|{before}' >/dev/null")
        self.assertLess(time.monotonic() - began, 120)
        self.assertNotIn("certificate", self.type("etcd-monitor doctor"))

    def change_threshold(self) -> None:
        before = self.type(SERVICE_PID).strip()
        self.type(f"echo 'monitoring: {{thresholds: {{max_latency: soon}}}}' >>{CONFIG}; etcd-monitor service apply", 2, "(?s)max_latency.*keeps running")
        self.type(f"test $({SERVICE_PID}) = {before}; systemctl reload etcd-monitor", 3, "not applicable")
        self.type(f"sed -i s/soon/7s/ {CONFIG}; etcd-monitor doctor", 1, r"differs in `monitoring`\.\n.*`etcd-monitor service apply`")
        self.type("etcd-monitor service apply; etcd-monitor doctor; etcd-monitor rules list | grep HighLatency", prints=r"HighLatency.*\b7(000 ?m| ?)s")

    def repair_full_database(self) -> None:
        write = f"head -c 1000000 /dev/zero | tr '\\0' x | {ETCDCTL} --user=root:secret put /large"
        self.type(f"while {write}; do :; done", prints="space exceeded")
        self.wait_until("etcd-monitor status >status || true; grep -q 'repair now' status")
        commands = re.findall(r"(?m)^ *Run\b.*:\n((?: {4}.*\n)+)", self.type("cat status"))[0]
        # Under emulation, a TLS handshake can take longer than the default of 2 s.
        self.type(f"export ETCD_MONITOR_DIAL_TIMEOUT=60s\n{commands.rstrip()} --yes")
        self.type(f"{write}; {ETCDCTL} --user=root:secret get /kept", prints="(?s)OK.*value")
        self.wait_until("etcd-monitor status >/dev/null")

    def update_old_recipe(self) -> None:
        self.type("systemctl stop etcd-monitor; ! systemctl is-active etcd-monitor-renew.timer || exit; rm -r /etc/systemd/system/etcd-monitor{.service.d,-renew.*}")
        self.type(OLD_RECIPE)
        self.expect_working_service()
        self.type("etcd-monitor service apply", prints="Removed .*credentials.conf")
        self.type("systemctl stop etcd-monitor; etcd-monitor service apply", prints="Started")
        self.expect_working_service()

    def expect_working_service(self) -> str:
        """Returns the name of the backup that the service has verified."""
        self.slack.requests.clear()
        backup = re.findall(r"(\S+) is verified", self.type("etcd-monitor doctor", prints="is verified"))[0]
        self.assertTrue(any("Nothing is wrong" in request.text for request in self.slack.requests))
        return backup

    def expect_sandbox(self) -> None:
        self.type("cmp - /lib/systemd/system/etcd-monitor.service", stdin=UNIT.read_bytes())
        self.type("cd /proc/$(systemctl show --value -p MainPID etcd-monitor); grep -E '^(Uid|CapBnd|NoNewPrivs|Seccomp):' status; grep -m1 ' / / ' mountinfo",
                  prints=r"Uid:\s[1-9]\d{2}\s.*\nCapBnd:\s0+\nNoNewPrivs:\s1\nSeccomp:\s2\n.* / / ro,")

    def expect_named_failures(self) -> None:
        """What `doctor` learns from systemd."""
        self.type("systemctl disable etcd-monitor; etcd-monitor doctor", 1, "will not start after a reboot")
        self.type("systemctl stop etcd-monitor; etcd-monitor doctor", 1, "The service is not running")
        self.type(f"echo 'alert: {{}}' >>{CONFIG}; systemctl start etcd-monitor || true; etcd-monitor doctor", 1, "The service has failed: .*alert: unknown key")
        self.type("etcd-monitor config check", 2, f"{CONFIG}:.*unknown key")

    def remove_service(self) -> None:
        self.type(f"sed -i '$d' {CONFIG}; etcd-monitor service apply")
        self.type("etcd-monitor service remove", prints=r"(?s)Stopped the service.*/root/client.key +holds a secret")
        self.type("systemctl is-active etcd-monitor etcd-monitor-renew.timer || true; systemctl is-enabled etcd-monitor || true",
                  prints=r"\Ainactive\ninactive\ndisabled\n")
        self.type(f"test -s {STATE}/state.db; test -s {CONFIG}; cd /etc/systemd/system; find etcd-monitor* -type f",
                  prints=r"\Aetcd-monitor.service.d/override.conf\n\Z")

    def test_recipe_and_reboot(self) -> None:
        boot = self.guest.wait_for_boot()
        self.type("cat >/var/tmp/package.deb; dpkg --install /var/tmp/package.deb", stdin=PACKAGE.read_bytes())
        self.start_etcd()
        self.follow_recipe()
        first = self.expect_working_service()
        self.expect_sandbox()
        self.renew_certificate()
        self.change_threshold()
        self.repair_full_database()

        self.reboot(boot)
        self.assertNotEqual(self.expect_working_service(), first)
        self.type("systemctl is-active etcd-monitor-renew.timer")
        self.type(f"etcd-monitor backup fetch {first} --file=first.db; etcd-monitor ctl --file=first.db get /kept", prints="(?m)^value$")
        self.type(f"sed -i '/^storage:/,+1d' {CONFIG}; etcd-monitor state check; test ! -e data", prints="/var/lib/etcd-monitor/state.db")
        self.update_old_recipe()
        self.expect_named_failures()
        self.remove_service()


class Upgrade(GuestCase):
    """The earlier release is this program with the unit of 0.9.0. tests/e2e opens the files that the releases have written."""

    def run_as_dynamic_user(self) -> None:
        self.type(f"""mkdir -p earlier/{{DEBIAN,lib/systemd/system}}
                      sed -E '/^(Group|RuntimeDirectory.*)=/d; s/^User=.*/DynamicUser=yes/' >earlier/lib/systemd/system/etcd-monitor.service
                      printf '%s\\n' 'Package: etcd-monitor' 'Version: 0' 'Architecture: all' 'Maintainer: test' 'Description: test' >earlier/DEBIAN/control
                      dpkg-deb --build earlier; dpkg --install earlier.deb; dpkg-deb --fsys-tarfile /var/tmp/package.deb | tar -xC / ./usr/bin/etcd-monitor
                      mkdir /etc/etcd-monitor; echo 'groups: []' >rules.yml; chmod 600 rules.yml
                      printf '%s\\n' 'clusters: [{{name: prod, endpoints: [127.0.0.1:2379]}}]' 'api: {{host: 127.0.0.1, auth: {{enabled: true}}}}' \\
                        'backup: {{directory: {STATE}/backups, verify: {{enabled: false}}, changes: {{enabled: false}}}}' >{CONFIG}
                      systemctl daemon-reload; systemctl enable --now etcd-monitor""", stdin=UNIT.read_bytes())
        self.wait_until(f"ls {STATE}/backups/prod/*.json")
        self.type(f"etcd-monitor token create earlier --role=viewer >/dev/null; readlink {STATE}; id -u etcd-monitor", prints=r"private/etcd-monitor\n6\d{4}\n")

    def expect_backup_in(self, directory: str) -> None:
        self.wait_until(f"ls {directory}/prod/*.json")
        self.type(f"stat -c '%U %a' {directory}/prod/*.db", prints=r"\A(etcd-monitor 600\n)+\Z")

    def restart_with_failed_share(self, point: str, directory: str) -> None:
        """A FUSE mount without a program covers the disk. Each access hangs while its descriptor is open, and fails once it is closed."""
        # A failed backup is retried after five minutes, or after the interval if that is shorter.
        self.type(f"sed -i 's|^backup: {{|&interval: 1m, |' {CONFIG}; etcd-monitor service apply; modprobe fuse")
        self.type(f"""exec 9<>/dev/fuse; mount -i -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0,allow_other share {point}
                      setsid sleep infinity </dev/null >/dev/null 2>&1 & echo $! >/run/share.pid""")
        self.type("timeout 120 systemctl restart etcd-monitor")
        self.wait_until("etcd-monitor health")
        self.type("kill $(cat /run/share.pid)")
        self.type(f"ls {point}", 2, "not connected|connection abort")
        self.type("timeout 120 systemctl restart etcd-monitor")
        self.wait_until("etcd-monitor health")
        before = self.type(SERVICE_PID).strip()
        self.type(f"touch /run/share.back; umount --lazy --no-canonicalize --internal-only {point}")
        self.wait_until(f"find {directory}/prod -maxdepth 1 -name '*.db' -newer /run/share.back | grep .")
        self.type(f"test $({SERVICE_PID}) = {before}; sed -i 's|interval: 1m, ||' {CONFIG}; etcd-monitor service apply")

    def test_state_disks_and_deleted_rule_file(self) -> None:
        boot = self.guest.wait_for_boot()
        self.type("cat >/var/tmp/package.deb", stdin=PACKAGE.read_bytes())
        self.run_as_dynamic_user()
        backup = self.type(f"ls {STATE}/backups/prod/*.db").strip()
        self.type("dpkg --install /var/tmp/package.deb; grep ^etcd-monitor: /etc/passwd; systemctl is-active etcd-monitor")
        self.wait_until(f"test ! -L {STATE} && test -z \"$(find {STATE} ! -user etcd-monitor)\"")
        self.type(f"test -s {backup}; test -s {STATE}/history.db; ls -A /var/lib/private | wc -l; etcd-monitor token list", prints=r"(?s)\A0\n.*earlier")

        # Bind mounts take the place of disks.
        self.type(f"""mv {STATE}/backups /var/tmp/; mkdir {STATE}/backups /mnt/disk-2 /disk1 /disk2
                      printf '%s %s none bind,nofail\\n' /disk1 {STATE}/backups /disk2 /mnt/disk-2 >>/etc/fstab; mount -a
                      echo 'alerts: {{rule_files: [/root/rules.yml]}}' >>{CONFIG}; etcd-monitor service apply; rm rules.yml""")
        self.reboot(boot)
        self.wait_until("journalctl -b -u etcd-monitor -o cat | grep 'rules.yml was deleted'")
        self.type("stat -c '%U:%G %a' /run/etcd-monitor", prints="etcd-monitor:etcd-monitor 750")
        self.expect_backup_in("/disk1")

        self.type(f"sed -i '/^alerts/d; s|{STATE}/backups|/mnt/disk-2/etcd|' {CONFIG}; etcd-monitor service apply")
        self.expect_backup_in("/disk2/etcd")
        self.restart_with_failed_share("/mnt/disk-2", "/disk2/etcd")
        self.type("systemctl stop etcd-monitor; systemctl stop 'mnt-disk\\x2d2.mount'\n"
                  "sed -i 's|disk-2 none bind,|disk-2 ext4 |' /etc/fstab; systemctl daemon-reload")
        self.type("systemctl start etcd-monitor; systemctl is-failed 'mnt-disk\\x2d2.mount'")
        self.wait_until("etcd-monitor health")
        self.type("ls -A /mnt/disk-2 | wc -l", prints=r"\A0\n")

        self.type(f"sed -i 's|/mnt/disk-2/etcd|/root/backups|' {CONFIG}; etcd-monitor service apply")
        self.expect_backup_in("/root/backups")
        self.type(f"touch {STATE}/backups/kept; dpkg --purge etcd-monitor; ls {STATE} {STATE}/backups", prints=r"etcd-monitor:\nbackups\n(?s:.*)kept")


def dependencies() -> list[str]:
    """The guest cannot download them."""
    depends = subprocess.check_output(["dpkg-deb", "--field", PACKAGE, "Depends"], text=True)
    return [entry.split()[0] for entry in depends.split(",")]


if __name__ == "__main__":
    if os.getpid() == 1:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
    subprocess.run([ROOT / "scripts/fetch/get-guest.sh", IMAGE, "etcd-server", "etcd-client", "libnss-systemd", *dependencies()], check=True)
    # The guest's shell does not have a login, so only this test may reach it.
    sys.exit(subprocess.call(["setpriv", "--pdeathsig=KILL", "unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, "-B", *sys.argv]))
