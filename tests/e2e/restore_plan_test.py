#!/usr/bin/env python3
"""restore_plan_test.py ETCD_MONITOR [--newest | --nightly] [TEST...]: runs every command of `backup restore-plan` as it is printed, and its scripts, on hosts with directories of
their own, in namespaces for the network and for processes. ssh, scp, systemctl, kubectl, k3s and the kubelet are stand-ins; etcd and all other commands are real."""

import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional, Tuple

if os.environ.get("IN_NAMESPACE") != "yes":
    os.environ["IN_NAMESPACE"] = "yes"
    os.execvp("unshare", ["unshare", "--net", "--pid", "--kill-child", "--mount-proc", sys.executable, "-B", *sys.argv])

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, etcds, get_json, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.s3_service import REGION, S3Service  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))
SELECTION = sys.argv.pop(1) if sys.argv[1:2] in (["--newest"], ["--nightly"]) else ""

# Each host has its own /var/lib, /var/tmp and /etc/kubernetes.
ENTER_HOST = """
for each in var/lib var/tmp etc; do mount --bind "$HOST/$each" "/$each"; done
exec bash -c "$0"
"""

STAND_INS = {
    "scp": """
to=${2#*:}; host=${2%%:*}
cp "$1" "$HOSTS/$host$to"
""",
    # Call number $FAIL_AT fails before or after its effect.
    "ssh": f"""
echo "$*" >>"$HOSTS/calls"
fails() {{ [ "$(wc -l <"$HOSTS/calls") $1" = "$FAIL_AT" ]; }}
! fails before || exit 255
HOST=$HOSTS/$1 unshare --mount --propagation private bash -c '{ENTER_HOST}' "$2" && ! fails after
""",
    "kubectl": """
echo "$*" >>"$HOST/kubectl.log"
""",
    "etcd-service": """
runs() { grep -qs '^State:.[^Z]' "/proc/$(cat "$HOST/pid" 2>/dev/null || echo none)/status"; }
case $1 in
  start) ! runs || exit 0
         setsid setpriv --reuid="$USER_OF_ETCD" --regid=65534 --clear-groups bash "$HOST/etcd.sh" >>"$HOST/log" 2>&1 </dev/null &
         echo $! >"$HOST/pid";;
  stop)  ! runs || kill "$(cat "$HOST/pid")"
         while runs; do sleep 0.05; done;;
esac
""",
    "systemctl": """
case "$*" in
  "stop etcd") etcd-service stop;;
  "start --no-block etcd") etcd-service start;;
  "show --property=User --value etcd") echo "$USER_OF_ETCD";;
  "show --property=MainPID --value etcd") cat "$HOST/pid";;
  "show --property=ExecStart --value etcd") sed 's/^exec \\(.*\\)/{ path=etcd ; argv[]=\\1 ; ignore_errors=no }/' "$HOST/etcd.sh";;
  show*) ;;
  "restart kubelet") kubelet;;
  *k3s) echo "$*" >>"$HOST/k3s.log";;
  *) echo "unknown: $*" >&2; exit 1;;
esac
""",
    # Starts the etcd whose manifest exists. It stops none, like a kubelet that is down.
    "kubelet": """
manifest=/etc/kubernetes/manifests/etcd.yaml
if [ -e $manifest ]; then etcd-service start; fi
""",
    "k3s": """
echo "$*" >>"$HOST/k3s.log"
"""}


class Host:
    """Clients reach it at 10.1.0.N, peers at 10.2.0.N."""

    def __init__(self, case: "PlanCase", number: int):
        self.case, self.name = case, f"m{number}"
        self.client, self.peer = f"10.1.0.{number}", f"10.2.0.{number}"
        self.folder = case.hosts / self.client
        for each in ("var/lib", "var/tmp"):
            (self.folder / each).mkdir(parents=True)
        subprocess.run(["cp", "-a", "/etc", str(self.folder / "etc")], check=True)
        for address in (self.client, self.peer):
            subprocess.run(["ip", "address", "replace", f"{address}/24", "dev", "lo"], check=True)

    def client_url(self) -> str:
        return f"{self.case.scheme}://{self.client}:2379"

    def peer_url(self) -> str:
        return f"{self.case.scheme}://{self.peer}:2380"

    def install(self, members: List["Host"], state: str, *flags: str) -> None:
        """etcd is configured as on the day when the cluster was created."""
        peers = {each.name: each.peer_url() for each in members}
        argv = self.case.version.command(self.name, "/var/lib/etcd", self.client_url(), peers, "--initial-cluster-state", state, *flags)
        (self.folder / "etcd.sh").write_text("exec " + " ".join(argv))
        self.run("install -d -m 700 -o \"$USER_OF_ETCD\" /var/lib/etcd")

    def run(self, command: str) -> str:
        return self.case.execute(["unshare", "--mount", "--propagation", "private", "bash", "-c", ENTER_HOST, command],
                             HOST=str(self.folder))


class PlanCase(MonitorCase):
    program = MONITOR
    port = 8080  # the network belongs to this test
    scheme = "http"
    maxDiff = None
    user = "65534"  # of the service

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.folder.chmod(0o755)
        self.hosts = self.folder / "hosts"
        self.addCleanup(self.stop_all)
        programs = self.folder / "bin"
        programs.mkdir()
        for name, text in STAND_INS.items():
            (programs / name).write_text("#!/bin/bash\n" + text)
            (programs / name).chmod(0o755)
            # A shell would pass over it, and call the machine's own program.
            self.assertTrue(os.access(programs / name, os.X_OK), f"the stand-in {programs / name} cannot run: set TMPDIR to a directory without noexec")
        (programs / "etcd-monitor").symlink_to(MONITOR)
        self.environment = {"PATH": f"{programs}:{os.path.dirname(self.version.etcd)}:/usr/sbin:/usr/bin:/sbin:/bin",
                            "HOME": str(self.folder), "HOSTS": str(self.hosts), "USER_OF_ETCD": self.user, "ETCDCTL_API": "3"}
        self.monitor_environment = self.environment
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        self.members = [Host(self, number) for number in (1, 2, 3)]

    def stop_all(self) -> None:
        for pid in self.hosts.glob("*/pid"):
            try:
                os.kill(int(pid.read_text()), signal.SIGKILL)
            except ProcessLookupError:
                pass

    def execute(self, command: List[str], **environment: str) -> str:
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, env={**self.environment, **environment})
        self.assertEqual(done.returncode, 0, f"{command[-1]}\n{done.stdout}{done.stderr}")
        return done.stdout

    def failure_of(self, command: List[str]) -> str:
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, env=self.environment)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def write_config(self, backup: Optional[Dict[str, Any]] = None, **cluster: Any) -> None:
        self.config = self.folder / "config.yaml"
        endpoints = [each.client_url() for each in self.members]
        # For its change log, the monitor would take a newer backup than the one that a test has prepared.
        backup = {"changes": {"enabled": False}, **(backup or {})}
        self.config.write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": endpoints, **cluster}, {"name": "other", "endpoints": ["10.1.0.99:2379"]}],
            "backup": {"directory": str(self.folder / "backups"), **backup}, "api": {"host": "127.0.0.1", "port": self.port},
            "storage": {"directory": str(self.folder / "state")}}))

    def start(self, *flags: str) -> None:
        for each in self.members:
            each.install(self.members, "new", *flags)
            each.run("systemctl start --no-block etcd")
        self.await_health()

    def ctl(self, *arguments: str, at: int = 0) -> str:
        return self.execute(["etcdctl", f"--endpoints={self.members[at].client_url()}", *self.login, *arguments])

    login: List[str] = []

    def retry_ctl(self, *arguments: str, at: int = 0) -> None:
        """etcd refuses some requests for seconds after members have started or left."""
        deadline = time.monotonic() + 30
        while True:
            try:
                self.ctl(*arguments, at=at)
                return
            except AssertionError as error:
                if time.monotonic() > deadline:
                    self.fail(f"{error}\nThe log of etcd ends with:\n{(self.members[at].folder / 'log').read_text()[-3000:]}")
                time.sleep(0.2)

    def await_health(self) -> None:
        for number in range(len(self.members)):
            self.retry_ctl("endpoint", "health", at=number)

    def backup_command(self, *arguments: str) -> List[str]:
        return ["etcd-monitor", "backup", *arguments, f"--config={self.config}", "--cluster=prod", "-w=json"]

    def backup(self, *arguments: str) -> Dict[str, Any]:
        return json.loads(self.execute(self.backup_command(*arguments)))

    def paste(self, plan: Dict[str, Any]) -> Dict[str, str]:
        """Pastes each block, as an operator who does not read the errors. Returns those of each step."""
        hosts = {each.client: each for each in self.members}
        failed: Dict[str, str] = {}
        for step in plan["steps"]:
            for part in step["run"]:
                try:
                    if part["member"]:
                        hosts[part["host"]].run(part["script"])
                    else:
                        self.execute(["bash", "-c", part["script"]])
                except AssertionError as error:
                    failed[step["title"]] = failed.get(step["title"], "") + str(error).removeprefix(f"1 != 0 : {part['script']}")
        return failed

    def follow(self, plan: Dict[str, Any]) -> None:
        self.assertEqual(self.paste(plan), {})

    def documented(self, heading: str, block: int = 0) -> str:
        """The commands below a heading of the manual, for this cluster."""
        section = (Path(__file__).parents[2] / "docs/guide/recovery.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
        self.assertLess(len(section.splitlines()), 30, "the answer fits on one screen")
        commands = re.findall(r"```bash\n(.*?)\n```", section, re.DOTALL)[block]
        return f"set -e; cd {self.folder}\n" + commands.replace("/etc/etcd-monitor/config.yaml", str(self.config)).replace("etcd2", "m2")

    def scripts(self, *arguments: str) -> Dict[str, str]:
        return self.backup("restore-plan", *arguments, "--run-with=env ssh", f"--scripts={self.folder}/scripts of {time.time_ns()}")["scripts"]

    def run_script(self, script: str, **environment: str) -> int:
        (self.hosts / "calls").write_text("")
        done = subprocess.run([script, "--yes"], capture_output=True, text=True, timeout=120, env={**self.environment, **environment})
        self.output = done.stdout + done.stderr
        return done.returncode

    def finish(self, script: str) -> None:
        self.assertEqual(self.run_script(script), 0, self.output)

    def values(self, key: str) -> List[str]:
        return [self.ctl("get", key, "--print-value-only", at=number).strip() for number in range(len(self.members))]

    def start_with_backup(self, *flags: str) -> None:
        """The key `a` is "old" in the backup, and "new" in the cluster."""
        self.write_config()
        self.start(*flags)
        self.ctl("put", "a", "old")
        self.saved = self.backup("now", "--no-verify")["name"]
        self.ctl("put", "a", "new")

    def page(self, path: str, field: str) -> Any:
        try:
            answer = self.api(f"{path}{'&' if '?' in path else '?'}cluster=prod")
        except OSError:
            return []
        return answer.get(field, [])

    def restores(self) -> List[str]:
        return [each["text"] for each in self.page("events?type=cluster_restored", "events")]

    def add_test_hosts(self, *numbers: int) -> List[Host]:
        """With etcd installed. All hosts share one network, so each is told which address is its own."""
        for name, text in (("ip", '[ "$*" = "-o address" ] || exec "$(PATH=${PATH#*:} type -P ip)" "$@"\n[ -z "$HOST" ] || echo "1: lo inet $(basename "$(readlink -f "$HOST")")/24"'),
                           ("hostname", ":")):
            (self.folder / "bin" / name).write_text(f"#!/bin/bash\n{text}\n")
            (self.folder / "bin" / name).chmod(0o755)
        hosts = [Host(self, number) for number in numbers]
        for each in hosts:
            each.peer = each.client
        for each in hosts:
            each.install(hosts, "new")
        return hosts

    def count_packets_to(self, hosts: List[Host]) -> Callable[[], int]:
        """TCP counts by its first packet: on this shared network, a client of any host may have one of these addresses."""
        addresses = ", ".join(address for each in hosts for address in (each.client, each.peer))
        subprocess.run(["nft", "-f", "-"], check=True, text=True, input=f"""table ip watch {{
            counter real {{ }}
            chain sent {{
                type filter hook output priority 0
                ip daddr {{ {addresses} }} tcp flags & (syn | ack) == syn counter name real
                ip daddr {{ {addresses} }} meta l4proto != tcp counter name real
            }}
        }}
        """)
        self.addCleanup(subprocess.run, ["nft", "delete", "table", "ip", "watch"], check=True)
        return lambda: int(re.findall(r"packets (\d+)", self.execute(["nft", "list", "counter", "ip", "watch", "real"]))[0])

    def lose_disks(self) -> None:
        for each in self.members:
            each.run("systemctl stop etcd; rm -rf /var/lib/etcd")


class Plain(PlanCase):
    def test_a_running_cluster_goes_back(self) -> None:
        self.write_config()
        self.start()
        self.ctl("put", "a", "old")
        self.backup("now")
        self.ctl("put", "a", "new")
        plan = self.backup("restore-plan")
        self.assertEqual(plan["distribution"], "systemd")
        self.follow(plan)
        self.assertEqual(self.ctl("get", "a").split(), ["a", "old"])
        self.assertRegex(self.members[0].run("ls /var/lib/etcd /var/tmp"), r"^/var/lib/etcd:\nmember\nmember.before-restored-\w+\n\n/var/tmp:\n$")
        owner = self.members[0].run("stat -c %u /var/lib/etcd/member /var/lib/etcd/member/snap/db /var/lib/etcd/member.before-*")
        self.assertEqual(set(owner.split()), {self.user})
        for each in self.members[1:]:
            each.run("systemctl stop etcd")
        plan = self.backup("restore-plan", "--distribution=systemd")
        self.assertEqual(plan["notes"], [], "the member that still answers knows the others")
        self.follow(plan)  # also with the old data of the first time
        self.assertEqual(self.ctl("get", "a").split(), ["a", "old"])

    def test_a_failed_block_changes_nothing_and_fails_the_check(self) -> None:
        self.write_config()
        self.start()
        self.ctl("put", "a", "old")
        self.backup("now")
        self.ctl("put", "a", "new")
        plan = self.backup("restore-plan")
        full_disk = self.folder / "bin/etcdutl"
        full_disk.write_text("#!/bin/bash\nmkdir -p /var/lib/etcd/restoring/member; echo no space left on device >&2; exit 1\n")
        full_disk.chmod(0o755)
        etcdctl = self.folder / "bin/etcdctl"  # of 3.4
        etcdctl.symlink_to(full_disk)
        failed = self.paste(plan)
        etcdctl.unlink()
        self.assertEqual([title.split()[0] for title in failed], ["Prepare", "Stop", "Switch", "Start", "Check"])
        self.assertIn("is not the restored one", failed["Check the new cluster, then restart its clients"])
        self.assertEqual(self.ctl("get", "a").split(), ["a", "new"])

    def test_an_empty_cluster_neither_passes_the_check_nor_displaces_the_backup(self) -> None:
        self.members = self.members[:1]
        self.write_config(backup={"keep_count": 1})
        self.start()
        for key in "ab":
            self.ctl("put", key, "old")
        good = self.backup("now")
        self.assertEqual(good["verification"]["state"], "restored")
        self.lose_disks()
        self.start()
        check = ["etcd-monitor", "check", "restore", f"--config={self.config}", "--cluster=prod", "--revision=3", "--keys=2"]
        self.assertIn("has revision 1 and 0 keys", self.failure_of(check))
        self.backup("now")
        self.assertIn(f"`backup restore-plan {good['name']}`", self.failure_of(self.backup_command("restore-plan")))
        # Clients write again, so that no later backup shows the loss.
        for _ in range(2):
            for _ in range(2):
                self.ctl("put", "c", "new")
            self.backup("now")
        self.assertIn("has 1 keys at revision 3", self.failure_of(check))
        self.assertEqual([(each["keys"], each.get("loss_after")) for each in self.backup("list")["backups"]],
                         [(1, None), (2, "the revision fell from 3 to 1")])
        self.follow(self.backup("restore-plan", good["name"]))
        self.assertEqual(self.ctl("get", "", "--prefix", "--keys-only").split(), ["a", "b"])

    def test_the_members_of_today_are_restored(self) -> None:
        self.write_config()
        self.start()
        self.ctl("put", "a", "1")
        self.backup("now")
        old = self.members.pop()
        old.run("systemctl stop etcd")
        listed = json.loads(self.ctl("member", "list", "-w", "json"))["members"]
        self.ctl("member", "remove", next(format(each["ID"], "x") for each in listed if each["name"] == old.name))
        new = Host(self, 4)
        self.retry_ctl("member", "add", new.name, f"--peer-urls={new.peer_url()}")
        self.members.append(new)
        new.install(self.members, "existing")
        new.run("systemctl start --no-block etcd")
        self.await_health()
        self.ctl("put", "a", "2")
        # Only the monitor knows the new member when all have failed.
        self.start_monitor()
        wait_for(lambda: new.name in [each["name"] for each in self.page("cluster/members", "members")], 30, "the new member")
        self.lose_disks()
        plan = self.backup("restore-plan")
        self.assertIn("the monitor last saw", "".join(plan["notes"]))
        self.follow(plan)
        wait_for(lambda: self.restores(), 30, "the event")
        self.assertEqual(self.restores(), ["prod was restored: revision 3 → 2. Restart clients that use watches."])
        alerts = [each["text"] for each in self.page("events?type=alert_firing", "events")]
        self.assertEqual([each for each in alerts if "another cluster" in each], [])
        names = {each["name"] for each in json.loads(self.ctl("member", "list", "-w", "json"))["members"]}
        self.assertEqual(names, {"m1", "m2", "m4"})

    def test_a_snapshot_of_another_program(self) -> None:
        self.members = self.members[:1]
        self.write_config(backup_directory=str(self.folder / "nightly"))
        self.start()
        self.ctl("put", "a", "old")
        snapshot = self.folder / "nightly/etcd.db"
        snapshot.parent.mkdir()
        self.ctl("snapshot", "save", str(snapshot))
        subprocess.run(["zip", "-qjm", snapshot.with_suffix(".zip"), snapshot], check=True)
        self.ctl("put", "a", "new")
        plan = self.backup("restore-plan")
        self.assertIn("`backup_directory`", "".join(plan["notes"]))
        self.follow(plan)
        self.assertEqual(self.ctl("get", "a").split(), ["a", "old"])

    def test_a_backup_from_before_an_upgrade(self) -> None:
        versions = [each for each in etcds.installed() if each.minor < self.version.minor]
        self.members = self.members[:1]
        member = self.members[0]
        self.write_config()
        today, self.version = self.version, versions[-1] if versions else self.version
        self.start()
        self.ctl("put", "a", "old")
        self.backup("now")
        member.run("systemctl stop etcd")
        commands = member.folder / "etcd.sh"
        commands.write_text(commands.read_text().replace(self.version.etcd, today.etcd))
        member.run("systemctl start --no-block etcd")
        self.await_health()
        self.ctl("put", "a", "new")
        self.follow(self.backup("restore-plan"))
        self.assertEqual(self.ctl("get", "a").split(), ["a", "old"])


class Scripts(PlanCase):
    def test_everything_is_lost(self) -> None:
        self.start_with_backup()
        self.lose_disks()
        output = self.execute(["bash", "-c", f"echo y | ({self.documented('The cluster is lost')})"])
        self.assertIn("Every member's hash matches the backup.", output)
        self.assertEqual(self.values("a"), ["old"] * 3)
        self.assertEqual([each.run("ls -A /var/lib/etcd; ls -A /var/tmp") for each in self.members], ["member\n"] * 3)
        self.ctl("put", "a", "newer")
        self.finish(f"{self.folder}/restore/restore.sh")
        self.assertIn("a rollback is not possible", self.failure_of(["bash", "-c", self.documented("The cluster is lost", 1)]))
        self.assertIn("is not an empty directory", self.failure_of(["bash", "-c", self.documented("The cluster is lost")]))
        self.assertEqual(self.values("a"), ["newer"] * 3)

    def test_the_first_screen_restores_the_machine_itself(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup("--force-new-cluster")
        member = self.members[0]
        (self.folder / "restore").mkdir()
        (self.folder / "restore/notes").touch()
        plan = member.run(f"cd {self.folder}; etcd-monitor backup restore {self.saved} --config config.yaml --cluster=prod")
        screen = plan.splitlines()[:24]
        self.assertRegex("\n".join(screen), r"(?s)will be lost.*chosen.*1\. Inspect.*8\. Delete")
        commands = [line.strip() for line in screen if "restore-2" in line]
        self.assertEqual(commands, [f"etcd-monitor backup restore-plan {self.saved} --config=config.yaml --cluster=prod --scripts=restore-2",
                                    "restore-2/restore.sh"])
        member.run(f"cd {self.folder}; {commands[0]}")
        restore = f"cd {self.folder}; echo y | {commands[1]} 2>&1"
        self.assertIn("Remove --force-new-cluster", member.run(f"{restore}; [ $? = 1 ]"))
        self.assertEqual((member.run("ls /var/lib/etcd /var/tmp").split(), self.values("a")), (["/var/lib/etcd:", "member", "/var/tmp:"], ["new"]))
        member.install(self.members, "new")
        member.run(restore)
        self.assertEqual(self.values("a"), ["old"])
        self.assertFalse((self.hosts / "calls").exists(), "ssh was called")

    def test_the_directories_of_a_package(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup("--data-dir=/var/lib/etcd/default", "--wal-dir=/var/lib/etcd/log")
        scripts = self.scripts()
        self.finish(scripts["restore"])
        self.assertEqual(self.values("a"), ["old"])
        self.finish(scripts["rollback"])
        self.assertEqual(self.values("a"), ["new"])

    def test_a_new_address(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        new = Host(self, 4)
        new.peer, self.members = new.client, [new]
        new.install(self.members, "new")
        self.finish(self.scripts(f"--initial-cluster=m4={new.peer_url()}")["restore"])
        self.assertRegex(self.output, r"(?s)does not change m1 .*Only if you are replacing.*systemctl disable.*== Stop etcd")
        self.assertEqual(self.values("a"), ["old"])

    def test_the_rehearsal_of_the_guide(self) -> None:
        """On a machine that has only the bucket, the key and AWS's variables."""
        bucket = S3Service()
        self.addCleanup(bucket.server.shutdown)
        key = str(self.folder / "key.txt")
        self.execute(["age-keygen", "-o", key])
        place = {"bucket": "backups", "endpoint": bucket.url, "region": REGION}
        self.environment |= {"AWS_ACCESS_KEY_ID": "KEY", "AWS_SECRET_ACCESS_KEY": "secret"}
        self.members = self.members[:1]
        self.write_config({"directory": "", "s3": place, "encryption": {"enabled": True, "recipients": [self.execute(["age-keygen", "-y", key]).strip()]}})
        self.start()
        self.ctl("put", "a", "old")
        self.backup("now", "--no-verify")
        self.ctl("put", "a", "new")
        real, [test] = self.members[0], self.add_test_hosts(4)
        (self.folder / "bucket.yaml").write_text(json.dumps({"backup": {"s3": place}}))
        commands = re.sub(r"--rehearse=\S+", f"--rehearse={test.client}", self.documented("Rehearse a restore"))
        packets = self.count_packets_to([real])

        output = self.execute(["bash", "-c", f"echo y | ({commands})"])
        self.assertRegex(output, r"(?s)The rehearsal succeeded.*Restored: +1 key at revision 2\n.*Data loss: +at most.*prepare \d+ s, switch \d+ s, verify \d+ s")
        self.assertNotRegex(output, "clients|disable|prod is restored")
        self.members = [test]
        self.assertEqual(self.values("a"), ["old"])
        self.execute(["bash", "-c", f"cd {self.folder}; {output.splitlines()[-1]} --yes"])
        self.assertEqual(test.run("find /var/lib /var/tmp ! -type d; ls /var/lib/etcd"), "")

        # The form that earlier guides have taught.
        self.environment["AGE_KEY_FILE"] = key
        self.execute(["etcd-monitor", "backup", "restore-plan", f"--config={self.folder}/bucket.yaml", "--at=latest", f"--scripts={self.folder}/old form",
                      f"--initial-cluster=m4={test.peer_url()}"])
        self.finish(f"{self.folder}/old form/restore.sh")
        self.assertNotRegex(self.output.partition("== Stop etcd")[2], "clients first|disable")
        self.assertEqual((self.values("a"), packets()), (["old"], 0))
        self.members = [real]
        self.assertEqual(self.values("a"), ["new"])
        self.assertGreater(packets(), 0, "the counter works")

    def test_a_rehearsal_refuses_the_real_cluster(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        real, [test] = self.members[0], self.add_test_hosts(4)
        packets = self.count_packets_to([real])
        self.assertIn("is a host of the real cluster", self.failure_of(self.backup_command("restore-plan", f"--rehearse={real.peer}", f"--scripts={self.folder}/no")))
        (self.hosts / "10.1.0.9").symlink_to(real.folder)
        test.install([test], "new", f"--advertise-client-urls={real.client_url()}")
        before = real.run("ls -R /var/lib /var/tmp")
        for host, says in (("10.1.0.9", "belongs to the real cluster"), (test.client, f"name {real.client_url()}")):
            scripts = self.scripts(f"--rehearse={host}")
            self.assertIn(says, self.failure_of([scripts["restore"], "--yes"]))
            self.finish(scripts["rollback"])
        self.assertEqual((real.run("ls -R /var/lib /var/tmp"), packets(), self.values("a")), (before, 0, ["new"]))

    def test_old_scripts_notice_what_has_changed(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        member = self.members[0]
        while_working = self.scripts()
        member.run("systemctl stop etcd")
        while_down = self.scripts()
        member.run("systemctl start --no-block etcd")
        self.await_health()
        self.assertEqual(self.run_script(while_down["restore"]), 2, self.output)
        self.assertRegex(self.output, r"\n\nprod is working, although the plan found it down")
        answered = subprocess.run([while_down["restore"]], input=b"y\n", capture_output=True, env=self.environment)
        self.assertEqual((answered.returncode, self.values("a")), (2, ["new"]))
        self.execute(["bash", "-c", 'echo prod | "$0"', while_down["restore"]])
        self.assertEqual(self.values("a"), ["old"])
        self.assertIn("is not the one of this plan", self.failure_of([while_working["restore"], "--yes"]))

        later, unused = self.scripts(self.saved), self.scripts(self.saved)
        self.ctl("member", "add", "m2", "--learner", "--peer-urls=http://10.2.0.2:2380")
        for script in (unused["restore"], while_down["rollback"]):
            self.assertIn("would leave out http://10.2.0.2:2380", self.failure_of([script, "--yes"]))
        listed = json.loads(self.ctl("member", "list", "-w", "json"))["members"]
        self.ctl("member", "remove", next(format(each["ID"], "x") for each in listed if each.get("isLearner")))
        self.finish(later["restore"])
        self.assertIn("is not the one of this plan", self.failure_of([while_down["rollback"], "--yes"]))
        member.run("systemctl stop etcd")
        self.assertIn("Roll back the later restore first", self.failure_of([while_down["rollback"], "--yes"]))
        self.finish(later["rollback"])
        self.finish(while_down["rollback"])
        self.assertEqual(self.values("a"), ["new"])

    def test_etcd_keeps_running_if_it_cannot_read_the_backup(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        snapshot = (self.folder / "backups/prod" / self.saved).read_bytes()
        newer = self.folder / "newer.db"
        # Without its checksum, it is the database of a member.
        newer.write_bytes(re.sub(rb"clusterVersion3\.\d\.0", b"clusterVersion3.9.0", snapshot[:-32]))
        self.assertIn(f"is from etcd 3.9, but this host has etcd {self.version.name}", self.failure_of([self.scripts(str(newer))["restore"], "--yes"]))
        self.assertEqual(self.values("a"), ["new"])

    def test_a_backup_has_older_passwords(self) -> None:
        self.members = self.members[:1]
        self.start()
        for words in ("user add root:old", "user grant-role root root", "user add monitor:old", "user grant-role monitor root", "put a 1", "auth enable"):
            self.ctl(*words.split())
        self.write_config(user="root", password="old")
        saved = self.backup("now", "--no-verify")["name"]

        def set_password(user: str, of_root: str) -> None:
            self.execute(["bash", "-c", f"echo new | etcdctl --endpoints={self.members[0].client_url()} --user=root:{of_root} user passwd {user} --interactive=false"])
        set_password("monitor", "old")
        set_password("root", "old")
        self.write_config({"changes": {}}, user="monitor", password="new", privileged={"user": "root", "password": "new"})
        self.start_monitor()
        wait_for(lambda: self.page("cluster/status", "healthy"), 30, "the monitor")
        script = self.scripts(saved)["restore"]
        for user, of_root in (("root", "old"), ("monitor", "new")):
            self.assertEqual(self.run_script(script), 2, self.output)
            self.assertIn(f"refuses the password of {user}, because a restore", self.output)
            self.assertNotIn("rollback.sh", self.output)
            if user == "root":
                status = [MONITOR, "status", f"--config={self.config}", "--cluster=prod"]
                wait_for(lambda: "backups have stopped" in subprocess.run(status, capture_output=True, text=True, env=self.environment).stdout, 60, "the status", pause=1)
            set_password(user, of_root)
        self.finish(script)

    def test_ctl_does_not_answer_from_the_backups_of_an_ignored_file(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        settings = json.loads(self.config.read_text())
        self.config.write_text(json.dumps(settings | {"clusters": settings["clusters"][:1]}))
        self.assertRegex(self.failure_of(["bash", "-c", f"cd {self.folder}; etcd-monitor ctl deletions --command-timeout=300ms"]),
                         r"^Error: .*\nNothing is listening on .*\n  etcd-monitor ctl --config=config.yaml deletions.*\n$")

    def test_a_member_is_lost(self) -> None:
        self.write_config()
        self.start()
        self.ctl("put", "a", "1")
        lost = self.members[1]
        lost.run("systemctl stop etcd; rm -rf /var/lib/etcd")
        with subprocess.Popen(["bash", "-c", self.documented("A member is lost") + " --yes --wait=40s"], stdout=subprocess.PIPE, text=True,
                              env=self.environment) as replacing:
            assert replacing.stdout
            next(line for line in replacing.stdout if line.startswith("[3/4]"))
            lost.install(self.members, "existing")
            lost.run("systemctl start --no-block etcd")
            output = replacing.stdout.read()
        self.assertIn("Done: 3 of 3 voters up", output)
        self.assertNotIn("=/var/lib/etcd", output, "the default says nothing about this installation")
        self.assertEqual(self.values("a"), ["1"] * 3)

    def test_the_database_of_a_member_and_a_rollback(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        member, copy = self.members[0], self.folder / "db"
        database = str(member.folder / "var/lib/etcd/member/snap/db")
        self.assertIn("in use by a running etcd", self.failure_of(self.backup_command("verify", database)))
        member.run("systemctl stop etcd")
        copy.write_bytes(Path(database).read_bytes()[:10_000])
        for command in ("verify", "restore-plan"):
            self.assertIn(str(copy), self.failure_of(self.backup_command(command, str(copy))))
        copy.write_bytes(subprocess.check_output(["zstd", "-c", database]))
        self.assertEqual(self.backup("verify", str(copy))["verification"]["state"], "restored")
        member.run("systemctl start --no-block etcd")
        self.retry_ctl("put", "a", "newer")
        scripts = self.scripts(str(copy))
        refused = subprocess.run([scripts["restore"]], input=b"n\n", capture_output=True, env=self.environment)
        self.assertEqual((refused.returncode, self.values("a")), (2, ["newer"]))
        self.assertEqual(member.run("ls -A /var/lib/etcd; ls -A /var/tmp"), "member\n", "no copy of the data is left")
        self.finish(scripts["restore"])
        self.assertEqual(self.values("a"), ["new"])
        self.finish(scripts["rollback"])
        self.assertEqual(self.values("a"), ["newer"])
        self.assertIn("was rolled back", self.failure_of([scripts["restore"]]))


class ScriptsNightly(PlanCase):
    def test_a_survivor_comes_before_the_backup(self) -> None:
        self.start_with_backup()
        self.assertEqual(self.values("a"), ["new"] * 3)
        for each in self.members[1:]:
            each.run("systemctl stop etcd; rm -rf /var/lib/etcd")
        self.assertIn("m1 is still running at revision 3", self.failure_of(self.backup_command("restore-plan")))
        plan = self.backup("restore-plan", f"--scripts={self.folder}/restore")
        self.assertEqual([(each["name"], each["chosen"]) for each in plan["candidates"]], [("m1", True), (self.saved, False)])
        self.finish(plan["scripts"]["restore"])
        self.assertEqual(self.values("a"), ["new"] * 3)
        self.assertEqual(list((self.folder / "restore").glob("*.db")), [])

    def test_the_monitor_blames_the_hosts_that_were_left_out(self) -> None:
        self.start_with_backup()
        self.start_monitor()
        wait_for(lambda: self.page("cluster/status", "healthy"), 30, "the monitor")
        first, *others = self.members
        (self.hosts / first.peer).symlink_to(first.folder)
        for each in others:
            each.run("systemctl stop etcd")
        self.finish(self.scripts(self.saved, f"--initial-cluster=m1={first.peer_url()}")["restore"])
        wait_for(self.restores, 30, "the monitor to follow the restore")
        for each in others:
            each.run("systemctl start --no-block etcd")

        def blamed() -> str:
            return " ".join(each["text"] for each in self.page("events?type=alert_firing", "events") if "another cluster" in each["text"])
        wait_for(lambda: all(each.client in blamed() for each in others), 90, "the alerts")
        self.assertNotRegex(blamed(), f"m1|{first.client}")

    def test_a_survivor_that_needs_a_login_is_offered(self) -> None:
        self.start_with_backup()
        for words in ("user add root:secret", "user grant-role root root", "auth enable"):
            self.ctl(*words.split())
        self.write_config(user="root", password="secret")
        for each in self.members[:2]:
            each.run("systemctl stop etcd")
        refusal = self.failure_of(self.backup_command("restore-plan", f"--scripts={self.folder}/restore"))
        self.assertRegex(refusal, r"(?s)(m3|10.1.0.3:2379) is still running.*member/snap/db.*" + self.saved)
        self.assertEqual(self.backup("restore-plan", self.saved, f"--scripts={self.folder}/restore")["candidates"][0]["kind"], "member")

    def test_the_alarm_of_a_full_database_is_disarmed_or_reported(self) -> None:
        self.members = self.members[:1]
        self.write_config()
        self.start("--quota-backend-bytes=1000000", "--backend-batch-limit=1")
        self.execute(["bash", "-c", f"while head -c 100000 /dev/zero | etcdctl --endpoints={self.members[0].client_url()} put a; do :; done"])
        self.backup("now", "--no-verify")
        self.assertIn("NOSPACE", "".join(self.backup("restore-plan")["notes"]))
        self.members[0].install(self.members, "new", "--quota-backend-bytes=500000")
        self.assertEqual(self.run_script(self.scripts()["restore"]), 1)
        self.assertIn("the database is full, so the cluster is read-only", self.output)
        self.members[0].install(self.members, "new")
        self.finish(self.scripts()["restore"])
        self.assertIn("The alarms carried over from the backup were disarmed", self.output)
        self.ctl("put", "b", "1")

    def test_alerts_are_silenced_until_the_switch_fails(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        self.start_monitor()
        wait_for(lambda: self.page("cluster/status", "healthy"), 30, "the monitor")
        self.assertEqual(self.run_script(self.scripts()["restore"], FAIL_AT="5 before"), 255)
        self.assertIn("Stopped at: Stop etcd", self.output)
        silences = get_json(self.port, "/api/v2/silences")
        self.assertEqual([(each["comment"], each["status"]["state"]) for each in silences], [("A restore is in progress.", "expired")])

    def test_the_check_finds_other_values(self) -> None:
        self.members = self.members[:1]
        self.start_with_backup()
        self.execute(["bash", "-c", f"etcd-monitor backup fetch --config={self.config} --cluster=prod >{self.folder}/fetched.db"])
        self.lose_disks()
        self.start()
        self.ctl("put", "a", "odd")
        self.assertIn("have hash", self.failure_of(["etcd-monitor", "check", "restore", f"--config={self.config}", "--cluster=prod",
                                                        "--revision=2", "--keys=1", f"--snapshot={self.folder}/fetched.db"]))


class InterruptionsNightly(PlanCase):
    """Two members, so that a script can stop between them. A separate WAL has the most renames."""

    def setUp(self) -> None:
        super().setUp()
        self.members = self.members[:2]
        self.start_with_backup("--heartbeat-interval=20", "--election-timeout=200", "--wal-dir=/var/lib/etcd/log")

    def interrupt_each_call(self, script: str) -> None:
        """Each run gets one call further than the last one, until there is no such call."""
        for call in range(1, 30):
            for moment in ("before", "after"):
                code = self.run_script(script, FAIL_AT=f"{call} {moment}")
                calls = len((self.hosts / "calls").read_text().splitlines())
                if code == 0 and calls < call:
                    return
                # A failed question only makes the script upload the file again.
                self.assertTrue(calls == call or "sh -c '[ -d" in (self.hosts / "calls").read_text().splitlines()[call - 1], self.output)
        self.fail(self.output)

    def test_both_scripts_continue_after_each_call(self) -> None:
        scripts = self.scripts()
        self.interrupt_each_call(scripts["restore"])
        self.assertEqual(self.values("a"), ["old"] * 2)
        self.interrupt_each_call(scripts["rollback"])
        self.assertEqual(self.values("a"), ["new"] * 2)

    def test_a_rollback_works_after_each_call(self) -> None:
        # Copy: 4 calls; inspect, prepare, stop, switch, start and clean up: 2 each.
        for call in (1, *range(7, 17)):
            with self.subTest(call=call):
                scripts = self.scripts(self.saved)
                self.assertNotEqual(self.run_script(scripts["restore"], FAIL_AT=f"{call} after"), 0)
                self.finish(scripts["rollback"])
                self.assertEqual(self.values("a"), ["new"] * 2)
                self.assertEqual([each.run("ls /var/tmp") for each in self.members], ["", ""])

    def test_a_program_is_killed_during_a_step(self) -> None:
        """The first call of `program` with this argument is killed with the script on its host."""
        for program, argument, is_rollback in (("cat", "", False), ("chown", "restoring", False), ("mv", "restoring", False),
                                               ("sync", "log.new", False), ("mv", "/member.before", False), ("mv", "log.before", False),
                                               ("mv", "-T /var/lib/etcd/log.new", False), ("mv", "Z/member ", False), ("mv", "/member.restored", True),
                                               ("mv", "log.restored", True), ("mv", "log.before", True), ("mv", "/member.before", True)):
            with self.subTest(program=program, argument=argument):
                scripts, killer = self.scripts(self.saved), self.folder / "bin" / program
                if is_rollback:
                    self.finish(scripts["restore"])
                killer.write_text(f'#!/bin/bash\n[[ "$*" == *"{argument}"* ]] || exec /usr/bin/{program} "$@"\nkill -KILL $PPID; exit 1\n')
                killer.chmod(0o755)
                self.assertNotEqual(self.run_script(scripts["rollback" if is_rollback else "restore"]), 0)
                killer.unlink()
                if not is_rollback:
                    self.finish(scripts["restore"])
                    self.assertEqual(self.values("a"), ["old"] * 2)
                self.finish(scripts["rollback"])
                self.assertEqual(self.values("a"), ["new"] * 2)


class SecuredCase(PlanCase):
    scheme = "https"

    def start_secured(self, hosts: List[Host], backup: Optional[Dict[str, Any]] = None) -> Tuple[List[str], List[str]]:
        """Returns the files of the certificates, and the flags of etcd."""
        authority = Authority.create(self.folder / "tls")
        names = ",".join(f"IP:{address}" for each in hosts for address in (each.client, each.peer))
        files = [str(file) for file in (authority.certificate, *authority.issue(self.folder / "tls/member", names, "member"))]
        os.chmod(files[2], 0o644)  # also for the user of etcd
        self.login = [f"--cacert={files[0]}", f"--cert={files[1]}", f"--key={files[2]}"]
        flags = ["--client-cert-auth", "--peer-client-cert-auth", "--trusted-ca-file", files[0], "--cert-file", files[1], "--key-file",
                 files[2], "--peer-trusted-ca-file", files[0], "--peer-cert-file", files[1], "--peer-key-file", files[2]]
        self.start(*flags)
        self.ctl("put", "a", "1")
        self.ctl("user", "add", "root:secret")
        self.ctl("user", "grant-role", "root", "root")
        self.ctl("auth", "enable")
        self.login.append("--user=root:secret")
        (self.folder / "password").write_text("secret")
        self.write_config(backup, tls={"ca_file": files[0], "cert_file": files[1], "key_file": files[2]}, user="root",
                          password_file=str(self.folder / "password"))
        return files, flags


class PointInTimeNightly(SecuredCase):
    def test_a_cluster_under_load_is_destroyed_and_restored_to_a_minute_before(self) -> None:
        bucket = S3Service()
        self.addCleanup(bucket.server.shutdown)
        key = str(self.folder / "key.txt")
        self.execute(["age-keygen", "-o", key])
        self.start_secured(self.members, {
            "changes": {}, "directory": "", "s3": {"bucket": "backups", "endpoint": bucket.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"},
            "encryption": {"enabled": True, "recipients": [self.execute(["age-keygen", "-y", key]).strip()]}})
        self.start_monitor()
        wait_for(lambda: any(name.endswith(".json") for name in bucket.names()), 120, "the first backup")
        written: List[float] = []  # when the key of each number was sent
        with subprocess.Popen([MONITOR, "ctl", "shell", f"--endpoints={self.members[0].client_url()}", *self.login], stdin=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True, bufsize=1) as load:
            assert load.stdin
            while not written or time.time() < written[0] + 80:
                load.stdin.write(f"put /load/{len(written):06} value\n")
                written.append(time.time())
                time.sleep(0.02)
            self.stop_all()
            load.kill()
        destroyed = time.time()
        self.lose_disks()

        # The time is a minute before, however long the commands take.
        at = time.strftime("--at=%H:%M:%S", time.gmtime(destroyed - 60))
        self.assertIn("AGE_KEY_FILE", self.failure_of(self.backup_command("restore-plan", at)))
        self.assertIn("unknown whether they include a mass deletion", "".join(self.backup("restore-plan")["later_changes"]))
        self.environment["AGE_KEY_FILE"] = key
        command = self.documented("Restore to a point in time").splitlines()[:2]
        printed = self.execute(["bash", "-c", "\n".join(command).replace("--at=10m --scripts=restore", f"{at} --run-with='env ssh' --scripts=restore")])
        self.finish(re.findall(r"prompts before stopping etcd\):\n  (.*)", printed)[0])

        def restored_until() -> float:
            keys = self.ctl("get", "/load/", "--prefix", "--keys-only").split()
            self.assertEqual(keys, [f"/load/{number:06}" for number in range(len(keys))])
            return written[len(keys) - 1]
        self.assertAlmostEqual(restored_until(), destroyed - 61.5, delta=1.5)

        # The plan without a time leads to the last stored change. This time, its commands are pasted.
        wait_for(lambda: self.restores(), 60, "the monitor to follow the restore")
        first = min(each["name"] for each in self.backup("list")["backups"])
        offered = self.backup("restore-plan", first)["later_changes"][-1]
        self.follow(json.loads(self.execute(["bash", "-c", offered])))
        self.assertGreater(restored_until(), destroyed - 3)


class EverythingIsLostNightly(SecuredCase):
    def test_the_documented_commands_lose_at_most_the_last_writes(self) -> None:
        bucket = S3Service()
        self.addCleanup(bucket.server.shutdown)
        key = str(self.folder / "key.txt")
        self.execute(["age-keygen", "-o", key])
        self.start_secured(self.members, {
            "changes": {}, "directory": "", "s3": {"bucket": "backups", "endpoint": bucket.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"},
            "encryption": {"enabled": True, "recipients": [self.execute(["age-keygen", "-y", key]).strip()]}})
        self.start_monitor()
        wait_for(lambda: any(name.endswith(".json") for name in bucket.names()), 120, "the first backup")
        answers = self.folder / "answers"
        with answers.open("w") as out, subprocess.Popen([MONITOR, "ctl", "shell", f"--endpoints={self.members[0].client_url()}", *self.login],
                                                        stdin=subprocess.PIPE, stdout=out, stderr=subprocess.DEVNULL, text=True, bufsize=1) as load:
            assert load.stdin
            load.stdin.write("".join(f"put /{number:05} v\n" for number in range(4000)))
            wait_for(lambda: answers.read_text().count("OK") >= 1000, 60, "the load")
            self.stop_all()
            load.kill()
        acknowledged = answers.read_text().count("OK")
        self.lose_disks()

        self.environment["AGE_KEY_FILE"] = key
        self.execute(["bash", "-c", f"echo y | ({self.documented('The cluster is lost')})"])
        restored = len(self.ctl("get", "/", "--prefix", "--keys-only").split())
        print(f"{restored} keys were restored, and {acknowledged} writes had been acknowledged", file=sys.stderr)
        self.assertGreater(restored, acknowledged - 10)


class RehearsalNightly(SecuredCase):
    def test_test_hosts_with_and_without_tls(self) -> None:
        """With the monitor's own configuration. The plain hosts have data and a separate WAL, which the clean-up brings back."""
        self.members = self.members[:1]
        real, tested = self.members[0], self.add_test_hosts(4, 5)
        _, flags = self.start_secured([real, *tested])
        self.backup("now", "--no-verify")
        packets = self.count_packets_to([real])
        login = self.login

        self.members = tested
        for each in tested:
            each.install(tested, "new", *flags)
        self.assertIn("pass the right URL in --rehearse", self.failure_of([self.scripts("--rehearse=10.1.0.4,10.1.0.5")["restore"], "--yes"]))
        scripts = self.scripts("--rehearse=https://10.1.0.4,https://10.1.0.5")
        self.finish(scripts["restore"])
        self.assertEqual(self.values("a"), ["1"] * 2)
        self.assertIn("Run the clean-up.sh", self.failure_of([self.scripts("--rehearse=https://10.1.0.4")["restore"], "--yes"]))
        self.finish(scripts["rollback"])

        self.scheme, self.login = "http", []
        self.start("--wal-dir=/var/lib/etcd/log")
        self.ctl("put", "a", "own")
        scripts = self.scripts("--rehearse=10.1.0.4,10.1.0.5")
        self.finish(scripts["restore"])
        self.login = login[-1:]
        self.assertEqual(self.values("a"), ["1"] * 2)
        self.finish(scripts["rollback"])
        self.login = []
        self.await_health()
        self.assertEqual(self.values("a"), ["own"] * 2)
        self.assertEqual([each.run("ls /var/lib/etcd").split() for each in self.members], [["log", "member"]] * 2)
        self.assertEqual(packets(), 0)


class Secured(SecuredCase):
    def test_a_cluster_with_tls_and_authentication_that_lost_its_disks(self) -> None:
        tls = self.folder / "tls"
        new = Host(self, 4)
        files, flags = self.start_secured([*self.members, new])
        self.backup("now")
        # The token of the monitor gets a raft index that the restored cluster is far from.
        self.execute(["bash", "-c", 'yes "put b 1" | head -n 300 | etcd-monitor ctl shell "$@"', "bash",
                      f"--endpoints={self.members[0].client_url()}", *self.login])
        self.start_monitor()
        wait_for(lambda: self.page("cluster/status", "healthy"), 30, "the monitor")
        self.lose_disks()
        plan = self.backup("restore-plan")
        self.assertIn("the monitor last saw", plan["notes"][0])
        self.follow(plan)
        self.assertEqual(self.ctl("get", "a").split(), ["a", "1"])
        wait_for(lambda: self.restores() and self.page("cluster/status", "healthy"), 60, "the monitor to follow the restore")
        without_file = self.execute([
            "etcd-monitor", "backup", "restore-plan", f"--endpoints={self.members[0].client_url()}", f"--cacert={files[0]}",
            f"--cert={files[1]}", f"--key={files[2]}", "--user=root", f"--password-file={self.folder}/password",
            f"--backup-directory={self.folder}/backups", "--cluster-name=prod"])
        check = next(line.strip() for line in without_file.splitlines() if "etcd-monitor check" in line)
        self.assertIn("Healthy", self.execute(["bash", "-c", check.partition(" --cluster-id")[0]]))
        # A monitor with systemd's credentials gets its key as a flag, and so does the command that it prints.
        partial = self.folder / "partial.yaml"
        settings = json.loads(self.config.read_text())
        del settings["clusters"][1], settings["clusters"][0]["tls"]["key_file"]
        partial.write_text(json.dumps(settings))
        self.execute(["etcd-monitor", "backup", "restore-plan", f"--config={partial}", f"--key={files[2]}", f"--scripts={tls}/completed"])
        script = (tls / "completed/restore.sh").read_text()
        self.assertIn("Healthy", self.execute(["bash", "-c", re.findall(r"(etcd-monitor check restore .*?) --cluster-id", script)[0]]))
        silence = re.findall(r"etcd-monitor silence add .* -o json", script)[0]
        self.assertIn("id", json.loads(self.execute(["bash", "-c", silence, "bash", "1s"])))
        with_password = self.execute(["etcd-monitor", "backup", "restore-plan", f"--endpoints={self.members[0].client_url()}", *self.login,
                                      f"--backup-directory={self.folder}/backups", "--cluster-name=prod"])
        self.assertNotIn(":secret", with_password)
        variable, command = re.findall(r"export the password as (\w+) and run:\n(.*)", with_password)[0]
        self.assertIn("restore.sh", self.execute(["bash", "-c", f"cd {tls}; {command}"], **{variable: "secret"}))

        # A member that joins a restored cluster receives a snapshot, and so knows no earlier token.
        with subprocess.Popen([MONITOR, "member", "add", new.name, f"--peer-urls={new.peer_url()}", f"--config={self.config}", "--cluster=prod",
                               "--yes", "--wait=40s"], stdout=subprocess.PIPE, text=True, env=self.environment) as adding:
            assert adding.stdout
            next(line for line in adding.stdout if line.startswith("[2/3]"))
            new.install([*self.members, new], "existing", *flags)
            new.run("systemctl start --no-block etcd")
            self.assertIn("Done: 4 of 4 voters up", adding.stdout.read())


class Kubernetes(PlanCase):
    user = "root"

    def revision(self) -> int:
        return json.loads(self.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]

    def test_static_pods_of_kubeadm_are_restored_twice(self) -> None:
        self.write_config()
        for each in self.members:
            each.run("mkdir -p /etc/kubernetes/manifests && cd /etc/kubernetes/manifests && "
                     "echo '- --data-dir=/var/lib/etcd' >etcd.yaml && touch kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml")
        self.start()
        self.ctl("put", "/registry/pods/kube-system/etcd-m1", "1")
        # A compaction may delete the newest change, from which a restore raises the revision.
        self.ctl("put", "gone", "1")
        self.ctl("del", "gone")
        self.ctl("compact", "--physical", str(self.revision()))
        self.backup("now")
        release = [int(part) for part in self.version.name.split(".")]
        is_raised = release >= ([3, 5, 10] if release[1] == 5 else [3, 4, 27])
        for is_down in (False, True):
            self.ctl("del", "/registry/pods/kube-system/etcd-m1")
            seen = self.revision()
            if is_down:
                self.lose_disks()
            plan = self.backup("restore-plan")
            self.assertEqual(plan["distribution"], "kubeadm")
            self.follow(plan)
            self.assertIn("--raw=/readyz", (self.members[0].folder / "kubectl.log").read_text())
            self.assertEqual(self.revision() > seen, is_raised)
            self.assertIn("/registry/pods/kube-system/etcd-m1", self.ctl("get", "/registry/pods", "--prefix", "--keys-only"))
        again = self.backup("now")
        self.assertEqual((again["keys"], again["verification"]["state"]), (1, "restored"))

    def test_a_backup_of_events_leaves_the_main_etcd_alone(self) -> None:
        self.members = self.members[:1]
        self.write_config()
        self.start()
        self.ctl("put", "/registry/events/default/e", "1")
        self.backup("now")
        # From here on, this is the main etcd of the host.
        self.ctl("put", "/registry/namespaces/kube-system", "1")
        self.assertIn("separate Kubernetes etcd", self.failure_of(self.backup_command("restore-plan")))
        self.assertIn("replaces the main Kubernetes etcd", self.failure_of(self.backup_command("restore-plan", "--distribution=kubeadm")))
        plan = self.backup("restore-plan", "--distribution=systemd")
        self.assertIn("Set ETCD_SERVICE", "".join(self.paste(plan).values()))
        self.environment["ETCD_SERVICE"] = "etcd"
        self.assertIn("belongs to the main Kubernetes etcd", "".join(self.paste(plan).values()))
        self.assertEqual(self.ctl("get", "/registry/namespaces/kube-system", "--print-value-only"), "1\n")

    def test_k3s_resets_and_joins_only_servers_that_can(self) -> None:
        self.write_config()
        self.start()
        self.ctl("put", "/registry/k3s.cattle.io/addons/kube-system/coredns", "1")
        self.backup("now")
        members = ",".join(f"{each.name}=http://{each.client}:2380" for each in self.members)
        plan = self.backup("restore-plan", f"--initial-cluster={members}")
        plan["steps"] = [step for step in plan["steps"] if not step["title"].startswith(("Check the new", "Delete"))]

        def paste_with(*settings: str) -> List[List[str]]:
            """What each server has run."""
            for each, text in zip(self.members, settings):
                each.run(f"mkdir -p /etc/rancher/k3s; echo '{text}' >/etc/rancher/k3s/config.yaml; : >\"$HOST/k3s.log\"")
            self.paste(plan)
            return [[line.split()[0] for line in (each.folder / "k3s.log").read_text().splitlines()] for each in self.members]
        joins = "server: https://10.1.0.2:6443"
        self.assertEqual(paste_with(joins, "cluster-init: true", f"# {joins}"), [[], [], []])
        self.assertEqual(paste_with(f"# {joins}", joins, '{\n  "server": "https://a:6443"\n}'), [["stop", "server", "start"], *[["stop", "start"]] * 2])
        for each in self.members:
            each.run("mkdir -p /var/lib/ssd/server/db")
        paste_with(*(f"data-dir: /var/lib/ssd\n{text}" for text in ("", joins, joins)))
        self.assertIn(" --data-dir=/var/lib/ssd\n", (self.members[0].folder / "k3s.log").read_text())
        self.assertEqual([each.run("ls /var/lib/ssd/server") for each in self.members], ["db\n", *["db.before-restore\n"] * 2])

    def test_the_survivor_of_two_k3s_servers_gets_a_plan(self) -> None:
        lost, survivor = self.members = self.members[:2]
        self.write_config()
        self.start()
        self.ctl("put", "/registry/k3s.cattle.io/addons/kube-system/coredns", "1", at=1)
        lost.run("systemctl stop etcd")
        self.assertIn("add --scripts=DIR", self.failure_of(self.backup_command("restore-plan")))
        plan = self.backup("restore-plan", f"--scripts={self.folder}/restore")
        self.assertIsNone(plan["scripts"])
        self.assertIn(f"--initial-cluster=m2={survivor.peer_url()} ", "".join(plan["notes"]))
        self.paste({"steps": [step for step in plan["steps"] if step["title"].startswith(("Inspect", "Copy", "Restore"))]})
        self.assertRegex((survivor.folder / "k3s.log").read_text(), "^server --cluster-reset .*\nstart k3s")


def load_tests(loader: unittest.TestLoader, _: Any, __: Any) -> unittest.TestSuite:
    """Tests run on every installed version of etcd. The interruptions take minutes, and do not depend on it."""
    suite = unittest.TestSuite()
    for version in etcds.versions()[-1 if SELECTION == "--newest" else 0:]:
        cases: List[type] = [ScriptsNightly] if SELECTION == "--nightly" else [Plain, Scripts, Secured, Kubernetes]
        if SELECTION == "--nightly" and version.name == etcds.versions()[-1].name:
            cases += [InterruptionsNightly, RehearsalNightly, PointInTimeNightly, EverythingIsLostNightly]
        for case in cases:
            name = f"{case.__name__}Etcd{version.minor.replace('.', '_')}"
            suite.addTests(loader.loadTestsFromTestCase(type(name, (case,), {"version": version})))
    return suite


if __name__ == "__main__":
    unittest.main(warnings="ignore")
