"""Data is damaged, lost and restored."""

import os
import re
import shutil
import signal
import time
from typing import NamedTuple

from harness import ROOT
from harness.hosts.clients import Client
from harness.waiting import HarnessError
from stories import story
from stories.operations import replace
from stories.resources import write_all_values

NO_SCHEDULE = {"backup": {"interval": "0s"}}
DATABASE = "member/snap/db"
# A restore of kubeadm's control plane waits for kubelets and API servers.
RESTORE_SECONDS = 600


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


def paste_restore_plan(stage, backup):
    """Block by block, as an operator who does not read the errors."""
    plan = stage.command("backup", "restore-plan", str(backup.file))
    for step in plan["steps"] if plan else ():
        stage.note(f"restore plan: {step['title']}")
        for block in step["run"]:
            # Release 0.3.0 prints only the lines.
            stage.operator.type(block["host"], block.get("script") or "\n".join(block["commands"]), changes=False)


def fail_restores(host):
    """All other commands work, so that the plan gets past its checks."""
    for program in ("etcdctl", "etcdutl"):
        path = f"/usr/local/bin/{program}"
        if os.path.lexists(host.file(path)):
            host.file(path).rename(host.file(f"{path}.real"))
            host.write(path, f"""#!/bin/sh
case "$*" in *"snapshot restore"*) echo 'Error: no space left on device' >&2; exit 1 ;; esac
exec {path}.real "$@"
""", 0o755)


def write_scripts(stage, *source):
    """The paths of the scripts, or None."""
    plan = stage.command("backup", "restore-plan", *map(str, source), f"--scripts=/var/tmp/restore-{time.time_ns()}")
    return plan and plan["scripts"]


def run_script(stage, script, began):
    succeeded = stage.operator.type(None, script, patience=RESTORE_SECONDS)
    stage.record.restores.append((began, time.time()))
    return succeeded and stage.expect(script, stage.all_work, stage.deployment.start_seconds)


def restore(stage, file, *source):
    """Without `source`, the product chooses the data. If it fails, the harness restores `file`."""
    stage.wait_for_other_story()
    scripts = write_scripts(stage, *source)
    if not (scripts and run_script(stage, scripts["restore"], time.time())):
        stage.note("the cluster is restored without the product")
        stage.deployment.restore(file)
        stage.deployment.wait_for_members()


def roll_back(stage, backup, *source):
    with stage.fault("data"):
        restore(stage, backup.file, *source)
        stage.record.rollbacks.append((backup.began, time.time()))


def fetch_from_pod(stage):
    """With the command of the documentation for an API server that is down. Returns the path of the file."""
    command = re.search(r"^nsenter .* >(\S+)", (ROOT / "docs/guide/recovery.md").read_text(), re.MULTILINE)
    stage.operator.type(None, command[0])
    return f"./{command[1]}"


@story(settings={"monitoring": {"hash_check_interval": "20s"}})
def members_diverge(stage):
    member, good, bad = stage.follower(), b"value that is right", b"value that is wrong"
    Client(member, timeout=20).put("/diverges", good)
    time.sleep(2)
    with stage.fault("data", member, news="(?i)different data|diverge|differs", within=150) as fault:
        member.stop(signal.SIGTERM)
        file = member.data / DATABASE
        if good not in file.read_bytes():
            raise HarnessError("the value is not in the database file")
        file.write_bytes(file.read_bytes().replace(good, bad))
        member.start()
        stage.follow_advice(fault)
        replace(stage, member)


@story(settings=NO_SCHEDULE)
def total_loss(stage):
    backup = back_up(stage)
    # A real cluster is older than the monitor's login, which therefore has a raft index that the restored cluster lacks.
    write_all_values(stage.deployment.leader(), 1000, 1, keys=1, prefix="/history/")
    stage.restart_monitor()
    time.sleep(15)
    stage.wait_for_other_story()
    with stage.fault("process") as fault:
        for member in stage.members:
            member.stop()
            member.lose_data()
        stage.wait_for_notification(fault)
        roll_back(stage, backup, *([fetch_from_pod(stage)] if stage.deployment.name == "kubeadm" else []))


@story(settings=NO_SCHEDULE)
def second_restore(stage):
    older = back_up(stage)
    time.sleep(10)
    newer = back_up(stage)
    for backup in (newer, older):
        time.sleep(30)
        roll_back(stage, backup, backup.file.name)


@story(settings=NO_SCHEDULE)
def aborted_restore(stage):
    """The script is interrupted twice when the members are switched but not started. Its rollback loses no write."""
    back_up(stage)
    stage.wait_for_other_story()
    scripts = write_scripts(stage)
    if not scripts:
        return
    script = stage.monitor.host.file(scripts["restore"])
    script.write_text(script.read_text().replace("  begin 'Start ", "  kill -TERM $$\n  begin 'Start "))
    with stage.fault("process"):
        began = time.time()
        for _ in range(2):
            stage.operator.type(None, f"{scripts['restore']}; [ $? = 130 ]", patience=RESTORE_SECONDS)
        run_script(stage, scripts["rollback"], began)


@story(settings=NO_SCHEDULE)
def failed_restore(stage):
    """The plan is pasted block by block, and the operator misses that `snapshot restore` fails."""
    backup = back_up(stage)
    stage.wait_for_other_story()
    with stage.fault("data"):
        for host in (stage.monitor.host, *(member.host for member in stage.members)):
            # On a node without etcd's programs, the plan would copy working ones from the pod.
            if not os.path.lexists(host.file("/usr/local/bin/etcdctl")) and host is not stage.monitor.host:
                host.install(*stage.deployment.cell.etcd.programs)
            fail_restores(host)
        paste_restore_plan(stage, backup)
        for member in stage.members:
            member.start()


@story(settings=NO_SCHEDULE)
def one_survivor(stage):
    """The runbook of QuorumLost: restore the survivor's data, which is newer than any backup."""
    backup = back_up(stage)
    stage.wait_for_other_story()
    survivor = stage.deployment.leader()
    lost = [member for member in stage.members if member is not survivor]
    with stage.fault("process", *lost) as fault:
        for member in lost:
            member.stop()
            member.lose_data()
        stage.wait_for_notification(fault)
        with stage.fault("data"):
            source = []
            # A login needs a quorum, so the survivor cannot send a snapshot.
            if "login" in stage.deployment.features:
                survivor.stop(signal.SIGTERM)
                source.append(shutil.copy(survivor.data / DATABASE, stage.network.folder / "survivor.db"))
            restore(stage, backup.file, *source)
