"""The servers of a seed: etcd as a service on hosts of its own, and the product on the operator's host."""

import json
import shlex
from contextlib import suppress
from types import SimpleNamespace

from harness import etcds
from harness.hosts import systemd
from harness.hosts.clients import Client, Failed, decode, encode
from harness.hosts.deployment import DATA_DIR, Deployment, Service
from harness.hosts.host import Host
from harness.hosts.monitor import CONFIG, WEBHOOK_PORT
from harness.hosts.network import PREFIX, Network
from harness.waiting import HarnessError, poll, require

from careless import sandbox

PATIENCE = 60
PAUSE = 0.05
EVERYTHING = {"key": encode("\0"), "range_end": encode("\0")}
HOME = "/var/lib/operator"
VARIABLES = "/etc/default/etcd"


class Member(Service):
    unit = {"EnvironmentFile": VARIABLES, "KillSignal": "SIGKILL"}

    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        host.install(*self.etcd.programs)
        self.is_learner = False

    def settings(self):
        return self.default_flags() | self.flags

    def install_unit(self):
        # Nobody updates a unit when another member joins.
        self.flags.setdefault("initial-cluster", self.deployment.initial_cluster())
        if self.deployment.uses_variables:
            flags, variables = [], {f"ETCD_{name.upper().replace('-', '_')}": value for name, value in self.settings().items()}
        else:
            flags, variables = [f"--{name}={value}" for name, value in self.settings().items()], {}
        self.host.write(VARIABLES, "".join(f"{name}={value}\n" for name, value in variables.items()))
        systemd.write_unit(self.host, "etcd", self.unit | {"ExecStart": shlex.join(["etcd", *flags])})

    def start(self):
        self.install_unit()
        self.host.run("systemctl start etcd")

    def stop(self):
        self.host.run("systemctl stop etcd")

    def runs(self):
        return self.host.file("/run/etcd.pid").exists()

    def call(self, path, **body):
        """A member that came back empty has no login."""
        try:
            return Client(self, timeout=10).call(path, **body)
        except Failed as failure:
            if "authentication is not enabled" not in str(failure):
                raise
        return Client(self, timeout=10, login=("", None)).call(path, **body)

    def read(self):
        """Its keys with their values and revisions, or None if it does not respond."""
        with suppress(Failed):
            entries = self.call("kv/range", **EVERYTHING, serializable=True).get("kvs", [])
            return {decode(each["key"]): (decode(each.get("value", "")), int(each["mod_revision"])) for each in entries}
        return None

    def _refusal(self):
        try:
            self.call("kv/range", key=encode("/"))
        except Failed as failure:
            return str(failure)
        return None

    def works(self):
        return self.is_up() if self.is_learner else self._refusal() is None

    def is_up(self):
        """A learner refuses reads and logins."""
        refusal = self._refusal()
        return refusal is None or "learner" in refusal

    def unmount_volume(self):
        """The data is out of everyone's reach until mount_volume()."""
        self.stop()
        self.host.run(f"mount -t tmpfs -o mode=700 tmpfs {DATA_DIR}")

    def mount_volume(self):
        self.stop()
        self.host.run(f"umount {DATA_DIR}")


class Installation(Deployment):
    """Circumstances change `flags`, `config`, `uses_variables` and `directory` before start()."""

    member_type = Member

    def __init__(self, members):
        etcd = etcds.Version(sandbox.ETCD)
        self.flags = {"bcrypt-cost": 4}
        if members == 1:
            self.flags |= {"heartbeat-interval": 50, "election-timeout": 500}
        super().__init__(Network(sandbox.HOSTS), SimpleNamespace(
            members=members, etcd=etcd, first_etcd=etcd, program=sandbox.PROGRAM, slows_disk=False, pair=False, records=False,
            story=SimpleNamespace(flags=self.flags)))
        self.host = self.monitor.host
        self.cluster = {"name": "prod", "distribution": "systemd", **self.access()}
        self.config = {"clusters": [self.cluster], "storage": {"directory": "/var/lib/etcd-monitor"}}
        self.uses_variables = False
        self.config_path, self.directory, self.repeats_commands = CONFIG, HOME, False
        self.host.environment |= {"HOME": HOME, "NO_COLOR": "1", "GOMAXPROCS": "1"}
        self.host.run(f"mkdir {HOME}")

    def new_member(self, name, number):
        return Member(self, Host(self.network, name, f"{PREFIX}.{number}"))

    def add_member(self, is_learner):
        number = len(self.members) + 1
        member = self.new_member(f"etcd{number}", 10 + number)
        # Before 3.6, etcd allows only one learner.
        joins_as_learner = not any(each.is_learner for each in self.members)
        # etcd refuses until all members have been connected for 5 s.
        added = self.retry("cluster/member/add", peerURLs=[member.peer_url], isLearner=joins_as_learner)["member"]
        self.members.append(member)
        member.is_learner, member.flags = joins_as_learner, {"initial-cluster-state": "existing"}
        member.start()
        self.wait_for_members()
        if joins_as_learner and not is_learner:
            self.retry("cluster/member/promote", ID=added["ID"])
            member.is_learner = False

    def write_config(self):
        self.host.write(CONFIG, json.dumps(self.config, indent=2))

    def start_monitor(self):
        self.config["alerts"] = {"webhook": {"enabled": True, "url": f"http://{self.network.address}:{WEBHOOK_PORT}/"}}
        self.config["monitoring"] = {"pulse_interval": "500ms", "health_check_interval": "2s", "metrics_interval": "1s"}
        self.write_config()
        self.host.spawn("etcd-monitor", f"--config={CONFIG}", log="/var/log/etcd-monitor.log")
        require(lambda: (self.monitor.get("/api/v1/cluster/status") or {}).get("available"), PATIENCE, "the monitor's first check", 0.2)

    def monitor_log(self):
        log = self.host.file("/var/log/etcd-monitor.log")
        return log.read_text(errors="replace") if log.exists() else ""

    def take_backup(self, *flags):
        done = self.monitor.command("backup", "now", *flags)
        if done.returncode:
            raise HarnessError(f"backup now failed before the accident: {done.stdout}{done.stderr}")

    def wait_for_members(self, seconds=PATIENCE):
        require(lambda: all(member.works() for member in self.members), seconds, "all members to work", PAUSE)

    def settle(self):
        """Waits for members that a command has started. They may never work, for example without a quorum."""
        def has_settled():
            running = [member for member in self.members if member.runs()]
            voters = [member for member in self.members if not member.is_learner]
            return 2 * sum(member in running for member in voters) <= len(voters) or all(member.is_up() for member in running)
        poll(has_settled, 15, PAUSE)

    def call(self, path, **body):
        failure = "no member runs"
        for member in self.members:
            try:
                if not member.is_learner:
                    return member.call(path, **body)
            except Failed as error:
                failure = error
        raise Failed(f"{path}: {failure}")

    def retry(self, path, **body):
        failures = []

        def attempt():
            try:
                return self.call(path, **body)
            except Failed as failure:
                failures.append(failure)
        if answer := poll(attempt, PATIENCE, 0.2):
            return answer
        raise HarnessError(failures[-1])

    def revision(self):
        return int(self.retry("kv/range", key=encode("/"))["header"]["revision"])

    def compact(self):
        self.retry("kv/compaction", revision=self.revision(), physical=True)

    def member_names(self):
        """None if the cluster does not respond. A member that has not started yet is known by its peer URL."""
        with suppress(Failed):
            by_url = {member.peer_url: member.name for member in self.members}
            return {by_url.get(each["peerURLs"][0], each.get("name")) for each in self.call("cluster/member/list")["members"]}
        return None

    def is_full(self):
        return bool(self.retry("maintenance/alarm", action="GET").get("alarms"))

    def etcdctl(self, member):
        return [*super().etcdctl(member), *([f"--user=root:{self.root_password}"] if self.root_password else [])]
