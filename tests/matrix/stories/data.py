"""Data is damaged, lost and restored."""

import shutil
import signal
import time
from typing import NamedTuple

from rig.clients import Client
from rig.waiting import RigError
from stories import story
from stories.operations import replace

NO_SCHEDULE = {"backup": {"interval": "0s"}}
DATABASE = "member/snap/db"


class Backup(NamedTuple):
    file: object
    began: float


def back_up(stage):
    began, folder = time.time(), stage.monitor.backups / "prod"
    before = set(folder.glob("*.db"))
    if stage.command("backup", "now") is None:
        file = stage.network.folder / f"etcdctl-{int(began)}.db"
        stage.deployment.save_snapshot(file)
        return Backup(file, began)
    (file,) = set(folder.glob("*.db")) - before
    stage.record.backups_made.append(file.name)
    return Backup(file, began)


def type_restore_plan(stage, backup, stop_at_error=True):
    """True if every block of the plan succeeded."""
    plan = stage.command("backup", "restore-plan", str(backup.file))
    if not plan:
        return False
    succeeded = True
    for step in plan["steps"]:
        stage.note(f"restore plan: {step['title']}")
        for block in step["run"]:
            # Release 0.3.0 prints only the lines.
            succeeded &= stage.operator.type(block["host"], block.get("script") or "\n".join(block["commands"]), changes=stop_at_error)
            if stop_at_error and not succeeded:
                return False
    return succeeded


def restore(stage, backup):
    stage.wait_for_other_story()
    if not (type_restore_plan(stage, backup) and stage.expect("the restore plan", stage.all_work, stage.deployment.start_seconds)):
        stage.note("the cluster is restored without the product")
        stage.deployment.restore(backup.file)
        stage.deployment.wait_for_members()


def roll_back(stage, backup):
    with stage.fault("data"):
        restore(stage, backup)
        stage.record.rollbacks.append((backup.began, time.time()))


@story(settings={"monitoring": {"hash_check_interval": "20s"}})
def members_diverge(stage):
    member, good, bad = stage.follower(), b"value that is right", b"value that is wrong"
    Client(member).put("/diverges", good)
    time.sleep(2)
    with stage.fault("data", member, news="(?i)different data|diverge|differs", within=150) as fault:
        member.stop(signal.SIGTERM)
        file = member.data / DATABASE
        if good not in file.read_bytes():
            raise RigError("the value is not in the database file")
        file.write_bytes(file.read_bytes().replace(good, bad))
        member.start()
        stage.follow_advice(fault)
        replace(stage, member)


@story(settings=NO_SCHEDULE)
def total_loss(stage):
    backup = back_up(stage)
    # A real cluster is older than the monitor's login, which therefore has a raft index that the restored cluster lacks.
    client = Client(stage.deployment.leader())
    for _ in range(1000):
        client.put("/history", "x")
    stage.restart_monitor()
    time.sleep(15)
    stage.wait_for_other_story()
    with stage.fault("process") as fault:
        for member in stage.members:
            member.stop()
            member.lose_data()
        stage.wait_for_notification(fault)
        roll_back(stage, backup)


@story(settings=NO_SCHEDULE)
def second_restore(stage):
    older = back_up(stage)
    time.sleep(10)
    newer = back_up(stage)
    for backup in (newer, older):
        time.sleep(30)
        roll_back(stage, backup)


@story(settings=NO_SCHEDULE)
def failed_restore(stage):
    """The plan is pasted block by block, and the operator misses that its first use of etcdutl fails."""
    backup = back_up(stage)
    stage.wait_for_other_story()
    with stage.fault("data"):
        for host in (stage.monitor.host, *(member.host for member in stage.members)):
            for program in ("etcdctl", "etcdutl"):
                host.write(f"/usr/local/bin/{program}", "#!/bin/sh\necho 'Error: no space left on device' >&2\nexit 1\n", 0o755)
        type_restore_plan(stage, backup, stop_at_error=False)
        for member in stage.members:
            member.start()


@story(settings=NO_SCHEDULE)
def one_survivor(stage):
    """The runbook of QuorumLost: restore from the survivor's database, which is newer than any backup."""
    back_up(stage)
    stage.wait_for_other_story()
    survivor = stage.deployment.leader()
    lost = [member for member in stage.members if member is not survivor]
    with stage.fault("process", *lost) as fault:
        for member in lost:
            member.stop()
            member.lose_data()
        stage.wait_for_notification(fault)
        with stage.fault("data"):
            survivor.stop(signal.SIGTERM)
            restore(stage, Backup(shutil.copy(survivor.data / DATABASE, stage.network.folder / "survivor.db"), fault.began))
