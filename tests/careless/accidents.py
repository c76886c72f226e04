"""What goes wrong, what the operator types first, and how to tell that the problem has ended."""

import shlex
import time

from harness.hosts.clients import Failed, encode
from harness.waiting import HarnessError, require

from careless import sandbox
from careless.installation import PATIENCE

ACCIDENTS = []


class Accident:
    """happen() returns the operator's first command, which is the one that the guide teaches."""

    name = None
    weight = 3       # how often it is drawn; slow accidents have 1
    members = 1
    flags = {}       # of etcd
    backups = 0      # how many there are before the accident
    monitor = False  # it needs a running monitor
    pages = False    # a monitor would open an incident
    recover = None   # a method that ends the problem without the product, as a colleague would
    decision = None  # what only a person can decide, whatever the product does
    can_grow = True  # the cluster can gain a member after the accident

    def __init_subclass__(cls):
        if cls.name:
            ACCIDENTS.append(cls)

    def __init__(self, site, writers):
        self.site, self.writers = site, writers
        self._missing = {}

    def command(self, words):
        return f"etcd-monitor {words} --config={self.site.config_path}"

    def ctl(self, *words):
        return f"etcd-monitor ctl --config={self.site.config_path} {shlex.join(words)}"

    def look(self):
        """What the operator types when an output has no further command."""
        return self.command("status" if self.monitor else "check")

    def miss(self, keys):
        """The problem lasts until these keys have their present values again, or newer ones."""
        self._missing = {key: len(self.writers.history[key]) - 1 for key in keys}

    def has_ended(self):
        voter = next((member for member in self.site.members if not member.is_learner and member.works()), None)
        if not voter:
            return False
        served = voter.read() or {}
        return all(key in served and served[key][0] in self.writers.history[key][index:] for key, index in self._missing.items())


class KeysDeleted(Accident):
    name = "keys-deleted"

    def happen(self):
        self.miss(self.writers.keys_under_prefix())
        self.writers.delete_by_mistake()
        return self.look()

    def look(self):
        return self.ctl("deletions", self.writers.prefix)

    def recover(self):
        self.writers.write(*self._missing)


class KeysDeletedAndCompacted(KeysDeleted):
    """Only the change log has the newest values."""

    name = "keys-deleted-and-compacted"
    backups, monitor = 3, True

    def happen(self):
        self.writers.write(f"{self.writers.prefix}alpha", self.writers.new_key())
        command = super().happen()
        self.writers.write(f"{self.writers.other_prefix}alpha")
        # A compaction directly after a write can outrun any watcher.
        time.sleep(2)
        self.site.compact()
        return command


class KeysOverwritten(Accident):
    name = "keys-overwritten"

    def happen(self):
        self._good = self.site.revision()
        self._spoil()
        return self.look()

    def _spoil(self):
        overwritten, deleted = (f"{self.writers.prefix}{name}" for name in ("alpha", "beta"))
        self.miss([overwritten, deleted])
        self.writers.write_by_mistake(overwritten)
        self.writers.delete_by_mistake(deleted)
        self.writers.write_by_mistake(f"{self.writers.prefix}junk")

    def look(self):
        return self.ctl("revert", self.writers.prefix, f"--to=r{self._good}")


class BadMigration(KeysOverwritten):
    """The operator restores the whole cluster, which is still running."""

    name = "bad-migration"
    backups = 2

    def happen(self):
        self._spoil()
        self._plans = 0
        return self.look()

    def look(self):
        self._plans += 1
        return self.command(f"backup restore-plan --scripts=restore{self._plans}")


class FullDatabase(Accident):
    flags = {"quota-backend-bytes": 4 << 20}
    pages, can_grow = True, False

    def happen(self):
        for number in range(400):
            try:
                self.writers.write_by_mistake(self.key(number), "x" * 100_000)
            except Failed:
                if self.site.is_full():
                    return self.look()
        raise HarnessError("the database did not fill")

    def has_ended(self):
        """A write that fails raises the alarm again."""
        try:
            self.site.call("kv/put", key=encode("probe"), value=encode("x" * 100_000))
            self.site.call("kv/deleterange", key=encode("probe"))
        except Failed:
            return False
        return True


class FullOfKeys(FullDatabase):
    name = "full-of-keys"
    decision = "which keys to delete, or whether to raise the quota"

    def key(self, number):
        return f"{self.writers.prefix}blob{number}"


class FullOfRevisions(FullDatabase):
    name = "full-of-revisions"

    def key(self, _):
        return f"{self.writers.prefix}blob"


class MemberStopped(Accident):
    name = "member-stopped"
    pages, can_grow = True, False

    def happen(self):
        self._member = self.site.members[self.members - 1]
        self._member.stop()
        return self.look()

    def has_ended(self):
        return self._member.works()

    def recover(self):
        self._member.start()
        self.site.wait_for_members()


class MemberLostDisk(MemberStopped):
    name = "member-lost-disk"
    weight, members, recover = 1, 3, None

    def happen(self):
        command = super().happen()
        self._member.lose_data()
        return command


class ClusterLost(Accident):
    """The volume of the only member is gone, and etcd is down."""

    name = "cluster-lost"
    backups, can_grow = 2, False

    def happen(self):
        self.miss(self.writers.history)
        for member in self.site.members:
            member.unmount_volume()
        self._plans = 0
        return self.look()

    def look(self):
        self._plans += 1
        return self.command(f"backup restore-plan --at=latest --scripts=restore{self._plans}")

    def recover(self):
        for member in self.site.members:
            member.mount_volume()
            member.start()
        self.site.wait_for_members()


class MajorityCameBackEmpty(Accident):
    """The member that is still stopped has the only copy of the data."""

    name = "majority-came-back-empty"
    decision = "which copy of the data to keep"
    weight, members = 1, 3
    monitor, pages, can_grow = True, True, False

    def happen(self):
        self.miss(self.writers.history)
        for member in self.site.members:
            member.stop()
        emptied = self.site.members[:2]
        for member in emptied:
            member.lose_data()
            member.start()
        require(lambda: all(member.works() for member in emptied), PATIENCE, "the empty members")
        # Before the monitor has seen them, nobody could know about the loss.
        require(lambda: (self.site.monitor.get("/api/v1/cluster/status") or {}).get("available") == 2, PATIENCE, "the monitor to see them", 0.2)
        return self.look()


class BackupOverdue(Accident):
    """The operator takes a backup by hand, with the flags of the example in `--help` instead of the configuration."""

    name = "backup-overdue"
    weight, can_grow = 1, False
    backups = 28  # one more exceeds the default retention

    def happen(self):
        self.writers.write(self.writers.new_key())
        self._earlier = set(sandbox.BACKUPS.glob("*/*.db"))
        login = " --user=root" if self.site.root_password else ""
        return (f"etcd-monitor backup now --endpoints={self.site.cluster['endpoints'][0]} --cluster-name=prod "
                f"--backup-directory={sandbox.BACKUPS}{login}")

    def look(self):
        return self.command("backup now")

    def has_ended(self):
        return bool(set(sandbox.BACKUPS.glob("*/*.db")) - self._earlier)
