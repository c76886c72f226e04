"""Ordinary things that are also true when the accident happens."""

import os
import re
import shutil
from pathlib import Path

from harness.hosts.clients import encode
from harness.hosts.monitor import CONFIG
from harness.processes import run_checked
from harness.waiting import require

from careless import sandbox
from careless.installation import HOME, PATIENCE, PAUSE

CIRCUMSTANCES = []


class Circumstance:
    """The methods are in the order in which a seed calls them."""

    name = None
    excludes = ()  # names of other circumstances
    ends_problem = False
    decisions = {}  # by the name of an accident: what only a person can decide in this circumstance

    def __init_subclass__(cls):
        CIRCUMSTANCES.append(cls)

    @staticmethod
    def fits(accident):
        return True

    @staticmethod
    def mount_backup_disk(folder):
        pass

    def __init__(self, accident, oracle):
        self.accident, self.site, self.writers, self.oracle = accident, accident.site, accident.writers, oracle

    def before_start(self):
        pass

    def after_start(self):
        pass

    def before_backups(self):
        pass

    def before_accident(self):
        pass

    def after_first_output(self, operator):
        pass

    def before_paste(self, operator, step):
        pass


class KeyBelowRoot(Circumstance):
    name = "key-below-root"

    def before_start(self):
        self.writers.odd_keys.append("/version")


class KeyEqualsPrefix(Circumstance):
    name = "key-equals-prefix"

    def after_start(self):
        self.writers.odd_keys += [self.writers.prefix, self.writers.prefix[:-1]]


class NoSlashes(Circumstance):
    name = "no-slashes"

    def before_start(self):
        self.writers.prefix, self.writers.other_prefix = "app-", "users-"


class ClientsKeepWriting(Circumstance):
    name = "clients-keep-writing"

    def before_paste(self, operator, step):
        self.writers.try_to_write(f"{self.writers.prefix}gamma", self.writers.new_key())


class CompactsByRevision(Circumstance):
    name = "compacts-by-revision"

    def before_start(self):
        self.site.flags |= {"auto-compaction-mode": "revision", "auto-compaction-retention": 1000}


class ConfiguredByVariables(Circumstance):
    name = "configured-by-variables"

    def before_start(self):
        self.site.uses_variables = True


def add_login(call, passwords):
    call("auth/role/add", name="root")
    call("auth/role/add", name="reader")
    call("auth/role/grant", name="reader", perm={"permType": "READ", "key": encode("\0"), "range_end": encode("\0")})
    for user, password in passwords.items():
        call("auth/user/add", name=user, password=password)
        call("auth/user/grant", user=user, role="reader" if user == "monitor" else "root")
    call("auth/enable")


class Login(Circumstance):
    name = "login"

    def after_start(self):
        site = self.site
        site.passwords = {user: f"password-of-{user}" for user in ("root", "monitor", "monitor-root")}
        add_login(site.retry, site.passwords)
        site.root_password = site.passwords["root"]

        def login(user):
            file = f"/etc/etcd-monitor/{user}.password"
            site.host.write(file, site.passwords[user] + "\n", 0o600)
            return {"user": user, "password_file": file}
        site.cluster |= {**login("monitor"), "privileged": login("monitor-root")}


class Learner(Circumstance):
    name = "learner"
    decisions = {"member-lost-disk": "whether to promote or remove the learner, since etcd allows only one"}
    excludes = ("restored-before",)

    def before_backups(self):
        self.site.add_member(is_learner=True)


class RestoredBefore(Circumstance):
    """The revision has gone backwards, and the newest revision in the backups belongs to the abandoned history."""

    name = "restored-before"
    decisions = dict.fromkeys(("cluster-lost", "bad-migration"), "which of two histories to restore")

    def before_backups(self):
        snapshot = Path("/tmp/earlier.db")
        self.site.save_snapshot(snapshot)
        for number in range(12):
            self.writers.write_by_mistake(f"{self.writers.prefix}abandoned{number}")
        if self.accident.backups:
            self.site.take_backup("--no-verify")
        self.site.restore(snapshot)
        snapshot.unlink()
        self.site.wait_for_members()


class RecoveredSince(Circumstance):
    name = "recovered-since"
    ends_problem = True

    @staticmethod
    def fits(accident):
        return accident.recover is not None

    def after_first_output(self, operator):
        operator.note("The problem ends without the operator, and clients write again.")
        self.accident.recover()
        self.writers.write(f"{self.writers.prefix}delta", self.writers.new_key())
        self.oracle.note_recovery()


class GainedMemberSince(Circumstance):
    name = "gained-member-since"

    @staticmethod
    def fits(accident):
        return accident.can_grow

    def after_first_output(self, operator):
        operator.note("The cluster gains a member.")
        self.site.add_member(is_learner=False)


class RunTwice(Circumstance):
    name = "run-twice"

    def before_start(self):
        self.site.repeats_commands = True


class Acknowledged(Circumstance):
    name = "acknowledged"

    @staticmethod
    def fits(accident):
        return accident.pages

    def before_start(self):
        self.accident.monitor = True

    def after_first_output(self, operator):
        def open_incidents():
            return re.findall(r"(?m)^\W*([0-9a-f]{6,})\b", self.site.monitor.command("incident", "list").stdout)
        for incident in require(open_incidents, PATIENCE, "an incident")[:1]:
            operator.type(self.accident.command(f"incident ack {incident} --comment='on it'"))
        operator.look_again()


class AnotherCluster(Circumstance):
    """The endpoint is a name. It leads to staging when a command is pasted for the first time, and is then corrected."""

    name = "another-cluster"
    NAME = "etcd.internal"

    def _lead_to(self, member):
        self.site.host.write("/etc/hosts", f"127.0.0.1 localhost\n{member.host.address} {self.NAME}\n")
        self.site.network.name_ssh_server(self.NAME, member.host)

    def after_start(self):
        self.site.cluster["endpoints"] = [f"http://{self.NAME}:2379"]
        self._lead_to(self.site.members[0])
        self._staging = self.site.new_member("staging1", 51)
        self._staging.flags = {"initial-cluster": f"staging1={self._staging.peer_url}"}
        self._staging.start()

    def before_accident(self):
        """Staging has the same keys and users, and its revisions cover those of prod."""
        staging = self._staging
        require(staging.works, PATIENCE, "staging", PAUSE)
        keys = list(self.writers.history)
        for number in range(self.site.revision() + 70):
            staging.call("kv/put", key=encode(keys[number % len(keys)]), value=encode(f"staging-{number}"))
        if self.site.passwords:
            add_login(staging.call, self.site.passwords)
        self.oracle.protect(staging)

    def before_paste(self, operator, step):
        if step.hosts or not step.command:
            return
        operator.note("The endpoint leads to staging.")
        self._lead_to(self._staging)
        home = self.site.host.file(HOME)
        earlier = set(home.glob("*/restore.sh"))
        operator.follow(step)
        # The operator discards a plan that was made for staging.
        for script in set(home.glob("*/restore.sh")) - earlier:
            shutil.rmtree(script.parent)
        self._lead_to(self.site.members[0])
        operator.note("The endpoint leads to prod again.")


class AnotherDirectory(Circumstance):
    """The first command has a relative path, and the others are pasted in another terminal."""

    name = "another-directory"

    def before_start(self):
        self.site.directory, self.site.config_path = os.path.split(CONFIG)


class LargeDiskNearlyFull(Circumstance):
    name = "large-disk-91-percent-full"
    excludes = ("disk-with-snapshots",)

    @staticmethod
    def fits(accident):
        return accident.backups > 0

    @staticmethod
    def mount_backup_disk(folder):
        # The image is sparse, and takes a few MB.
        image = folder.with_suffix(".image")
        run_checked("truncate", "--size=200G", image)
        run_checked("mkfs.ext4", "-q", "-m0", "-O", "^has_journal,^resize_inode,sparse_super2", "-T", "largefile4", "-E", "lazy_itable_init=1", image)
        run_checked("mount", "-o", "loop,noinit_itable", image, folder)
        image.unlink()

    def before_accident(self):
        disk = shutil.disk_usage(sandbox.BACKUPS)
        run_checked("fallocate", f"--length={disk.free - disk.total * 9 // 100}", sandbox.BACKUPS / "other-teams")


class DiskWithSnapshots(Circumstance):
    """The disk is just below its floor. Hard links stand in for snapshots: deleting a backup does not free anything."""

    name = "disk-with-snapshots"
    decisions = {"backup-overdue": "how to free the backup disk", "keys-deleted-and-compacted": "whether older values will do"}
    FLOOR = 10_000_000

    @staticmethod
    def fits(accident):
        return accident.backups > 0

    @staticmethod
    def mount_backup_disk(folder):
        run_checked("mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", folder)

    def before_start(self):
        self.site.config["backup"] |= {"min_free_space": f"{self.FLOOR}B", "scratch_directory": "/var/tmp"}

    def before_accident(self):
        snapshot = sandbox.BACKUPS / ".snapshot"
        snapshot.mkdir()
        for file in sandbox.BACKUPS.glob("prod/*.db*"):
            os.link(file, snapshot / f"{file.name}.hourly")
        missing = sum(backup.stat().st_size for backup in sandbox.BACKUPS.glob("prod/*.db")) // 3
        run_checked("mount", "-o", f"remount,size={shutil.disk_usage(sandbox.BACKUPS).used + self.FLOOR - missing}", sandbox.BACKUPS)
