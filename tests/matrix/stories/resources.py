"""A member runs short of disk, CPU, descriptors or space."""

import os
import signal
import subprocess
import time
from contextlib import ExitStack, contextmanager, suppress
from functools import partial

from harness.hosts.clients import Client, Failed, prefix_range
from harness.hosts.monitor import AUTO_REPAIR
from harness.waiting import HarnessError, Repeating, poll, require
from oracle import news
from stories import story

MEGABYTE = 1 << 20
SLOW_WAIT = news.SLOWNESS + 15
# The rules for descriptors and watchers wait two minutes.
QUEUE_WAIT = 180
SMALL_QUOTA = {"quota-backend-bytes": 24 * MEGABYTE}


@contextmanager
def running(*command):
    process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


@contextmanager
def delayed_syncs(member, seconds):
    member.disk.slow_down(seconds)
    try:
        yield
    finally:
        member.disk.recover()


def write_values(member, count, size, keys):
    """Returns the error that ended the writes early, or None."""
    client = Client(member, timeout=20)
    try:
        for n in range(count):
            client.put(f"/bulk/{n % keys}", os.urandom(size))
    except Failed as error:
        return str(error)
    return None


def write_all_values(member, count, size, keys, prefix):
    """Repeats the writes that another story interrupts."""
    client = Client(member, timeout=20)

    def write(n):
        with suppress(Failed):
            return client.put(f"{prefix}{n % keys}", os.urandom(size))

    for n in range(count):
        require(partial(write, n), 300, f"a write to {member.name}")


@story(overlaps=True, slows_disk=True)
def slow_disk(stage):
    member = stage.leader()
    with stage.fault("disk", member, within=SLOW_WAIT) as fault, delayed_syncs(member, 0.4):
        stage.follow_advice(fault)


@story(slows_disk=True)
def stalled_disk(stage):
    member = stage.leader()
    with stage.fault("disk", member) as fault, delayed_syncs(member, 1000):
        stage.follow_advice(fault)


@story(slows_disk=True)
def disk_keeps_stalling(stage):
    member = stage.follower()
    with stage.fault("disk", member, news=member.name):
        for _ in range(10):
            with delayed_syncs(member, 1000):
                time.sleep(5)
            time.sleep(7)


@story(overlaps=True)
def little_cpu(stage):
    """As a CPU limit throttles a container: the process runs for a small part of each period."""
    member = stage.leader()
    pid = member.pid()

    def throttle():
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
            time.sleep(0.45)
            os.kill(pid, signal.SIGCONT)
            time.sleep(0.01)

    with stage.fault("cpu", member, within=SLOW_WAIT) as fault, Repeating(throttle, 0):
        stage.follow_advice(fault)


@story()
def no_descriptors(stage):
    """A client leaks connections. etcd accepts no new one from 150 descriptors below its limit."""
    member = stage.follower()
    with stage.fault("planned work", member):
        member.stop(signal.SIGTERM)
        member.open_files = 512
        member.start()
        stage.deployment.wait_for_members()
    time.sleep(15)
    with stage.fault("descriptors", member, within=QUEUE_WAIT) as fault:
        leaked = []
        with suppress(Failed, OSError):
            while len(leaked) < 420:
                leaked.append(Client(member).connect())
                leaked[-1].request("GET", "/version")
        stage.follow_advice(fault)
        for connection in leaked:
            connection.close()


@story(weight=5)
def large_reads(stage):
    member = stage.leader()
    write_values(member, 100, MEGABYTE // 20, keys=100)

    def read_everything(client):
        with suppress(Failed):
            client.send("kv/range", **prefix_range("/bulk/"))

    with stage.fault("large reads", within=SLOW_WAIT) as fault, ExitStack() as readers:
        for _ in range(16):
            readers.enter_context(Repeating(partial(read_everything, Client(member, timeout=30)), 0.1))
        stage.follow_advice(fault)


@story()
def frozen_watcher(stage):
    member = stage.follower()
    with running(*stage.deployment.etcdctl(member), "watch", "--prefix", "/events/") as watcher:
        time.sleep(5)
        with stage.fault("watcher", member, news="(?i)watch", within=QUEUE_WAIT + 30) as fault:
            watcher.send_signal(signal.SIGSTOP)
            write_all_values(member, 700, 9000, keys=50, prefix="/events/")
            stage.follow_advice(fault)


def fill_database(stage):
    """With old revisions, which a compaction frees."""
    for _ in range(5):  # another story may interrupt the writes
        error = write_values(stage.deployment.leader(), 400, MEGABYTE // 4, keys=4)
        if "space exceeded" in str(error):
            return
    raise HarnessError(f"the database did not fill up: {error}")


def accepts_writes(stage):
    return write_values(stage.deployment.leader(), 1, 1, keys=1) is None


def free_space(stage):
    """After an overlap, a member that missed the repair still has its large file."""
    deployment = stage.deployment
    if accepts_writes(stage) and not stage.overlapping:
        return
    stage.wait_for_other_story()
    poll(lambda: all(member.works() for member in stage.members), 60)  # it may still be catching up
    with suppress(Failed):  # the repair has compacted this revision
        Client(deployment.leader(), timeout=60).call("kv/compaction", revision=deployment.leader().status()["header"]["revision"], physical=True)
    for member in filter(lambda member: member.works(), stage.members):
        Client(member, timeout=60).call("maintenance/defragment")
    for alarm in deployment.call("maintenance/alarm", action="GET").get("alarms", []):
        deployment.call("maintenance/alarm", action="DEACTIVATE", **alarm)


@story(flags=SMALL_QUOTA)
def database_full(stage):
    with stage.fault("database full", news="(?i)database.*full") as fault:
        fill_database(stage)
        fault.within = time.time() - fault.began + 45  # on a busy machine, filling takes minutes
        stage.follow_advice(fault, ends=lambda: accepts_writes(stage))
        free_space(stage)


def approve_repair(stage):
    """Types the next step of the proposal that the operator was notified of, unless none is needed."""
    def proposal():
        newest = {alert["rule"]: alert for _, message in stage.record.messages for alert in message["alerts"]}.get("RepairProposed")
        return newest["next"] if newest and newest["status"] == "firing" else None

    time.sleep(15)  # the plan changes when the other member works again
    poll(lambda: accepts_writes(stage) or proposal(), 120)
    if step := not accepts_writes(stage) and proposal():
        stage.operator.type(step["host"], step["command"])


@story(flags=SMALL_QUOTA, settings=AUTO_REPAIR)
def database_full_auto(stage):
    with stage.fault("database full"):
        fill_database(stage)
        # While another member has a fault, the repair waits for an approval.
        if stage.overlapping and not poll(lambda: accepts_writes(stage), 60):
            stage.wait_for_other_story()
            approve_repair(stage)
        stage.expect("mode: auto", lambda: accepts_writes(stage), 180)
        free_space(stage)


@story()
def disk_full(stage):
    member = stage.follower()
    other = next(each for each in stage.members if each is not member)
    filler = member.data / "filler"
    with stage.fault("disk full", member) as fault:
        pid, room = member.pid(), os.statvfs(member.data)
        with filler.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, room.f_bavail * room.f_frsize - 4096 * 16)
        require(lambda: write_values(other, 4, MEGABYTE // 4, keys=4) or member.pid() != pid, 120, "the full disk to end etcd")
        stage.wait_for_notification(fault)
        filler.unlink()
        stage.follow_advice(fault, ends=stage.start_of(member))
        member.start()
