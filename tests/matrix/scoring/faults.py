"""The faults of a sequence. Each is a context manager that injects the fault and repairs it."""

import itertools
import os
import random
import signal
import time
from contextlib import ExitStack, contextmanager, suppress
from typing import Any, Callable, Iterator, NamedTuple

from harness.hosts.clients import Client, Failed, encode, prefix_range
from harness.waiting import Repeating, require
from stories.resources import MEGABYTE, delayed_syncs, fill_database, free_space, write_values

FLAGS = {"quota-backend-bytes": 64 * MEGABYTE}
SERVICE, SERVICE_PASSWORD = "billing", "password of billing"
# Seconds until a fault is read: after an outage, a failing member or a change of load, and slowness.
SHORT, MEDIUM, LONG = 50, 85, 120

FAULTS = {}
# No fault: a time without one, for which `explain` must name no problem.
HEALTHY = "healthy-minute"
# Harmless requests that begin shortly before a fault of another kind: their path, their body, and the seconds between them.
TRAFFIC = {"harmless-lists": ("kv/range", prefix_range("/bulk/"), 1),
           "harmless-reads": ("kv/range", {"key": encode("/config/1")}, 0.01),
           "harmless-backups": ("maintenance/snapshot", {}, 15)}


class Kind(NamedTuple):
    inject: Callable
    seconds: int
    targets: tuple  # roles of the members: "leader", "follower", or "any"
    joins: bool     # can begin during the fault of one member


def fault(seconds, *targets, joins=False):
    def register(inject):
        FAULTS[inject.__name__.replace("_", "-")] = Kind(contextmanager(inject), seconds, targets, joins)
        return inject
    return register


def write_configuration(stage):
    client = Client(stage.deployment.leader(), timeout=20)
    for first in range(0, 900, 100):
        client.call("kv/txn", success=[{"request_put": {"key": encode(f"/config/{n}"), "value": encode("x" * 50)}} for n in range(first, first + 100)])


def prepare(stage):
    """Creates the data and the user that the faults need, before the monitor starts."""
    write_configuration(stage)
    write_values(stage.deployment.leader(), 40, MEGABYTE // 20, keys=40)
    stage.deployment.call("auth/user/add", name=SERVICE, password=SERVICE_PASSWORD)
    stage.deployment.call("auth/user/grant", user=SERVICE, role="root")


@fault(MEDIUM, "any")
def dead_process(_, member):
    member.stop()
    yield
    member.start()


@fault(MEDIUM, "any")
def lost_host(stage, member):
    with stage.network.unplugged(member.host):
        member.stop()
        yield
    member.start()


@fault(MEDIUM, "any")
def frozen_member(_, member):
    os.kill(member.pid(), signal.SIGSTOP)
    yield
    os.kill(member.pid(), signal.SIGCONT)


@fault(SHORT, "any", "any")
def lost_quorum(_, *members):
    for member in members:
        member.stop()
    yield
    for member in members:
        member.start()


def without_links(member, peers):
    addresses = ", ".join(peer.host.address for peer in peers)
    return member.host.dropping(f"ip saddr {{ {addresses} }}", f"ip daddr {{ {addresses} }}")


@fault(MEDIUM, "follower", "leader")
def cut_link(_, follower, leader):
    with without_links(follower, [leader]):
        yield


@fault(MEDIUM, "any")
def member_cut_off(stage, member):
    with without_links(member, [peer for peer in stage.members if peer is not member]):
        yield


@fault(LONG, "any")
def slow_disk(_, member):
    with delayed_syncs(member, 0.4):
        yield


@fault(LONG, "follower", "follower")
def two_slow_disks(_, *members):
    """Their common datastore stalls for changing times."""
    delays = itertools.cycle((1.5, 3, 0.4, 1.5, 3, 0.6, 1))

    def change_delay():
        seconds = next(delays)
        for member in members:
            member.disk.slow_down(seconds)

    with Repeating(change_delay, 4.5):
        yield
    for member in members:
        member.disk.recover()


@fault(LONG, "follower")
def starved_follower(_, member):
    pid, pauses = member.pid(), random.Random(0)

    def throttle():
        os.kill(pid, signal.SIGSTOP)
        time.sleep(pauses.uniform(0.2, 0.6))
        os.kill(pid, signal.SIGCONT)
        time.sleep(0.03)

    with Repeating(throttle, 0):
        yield


@fault(LONG, joins=True)
def lossy_monitor_link(stage):
    addresses = ", ".join(member.host.address for member in stage.members)
    with stage.monitor.host.dropping(f"ip saddr {{ {addresses} }} numgen random mod 100 lt 20"):
        yield


@fault(SHORT)
def full_database(stage):
    fill_database(stage)
    yield
    free_space(stage)


def repeating(request, interval):
    def attempt():
        with suppress(Failed):
            request()
    return Repeating(attempt, interval)


def harmless(traffic: str, member: Any) -> Repeating:
    (path, body, interval), client = TRAFFIC[traffic], Client(member, timeout=30)
    return repeating(lambda: client.send(path, **body), interval)


@fault(MEDIUM)
def healthy_minute(_: Any) -> Iterator[None]:
    """It is read when the values of the last minute no longer include the previous fault."""
    yield


@fault(MEDIUM, joins=True)
def write_storm(stage):
    """150 writes a second, instead of 8."""
    leader, numbers = stage.deployment.leader(), itertools.count()
    with ExitStack() as writers:
        for client in (Client(leader) for _ in range(3)):
            writers.enter_context(repeating(lambda client=client: client.put(f"/storm/{next(numbers) % 10}", "x" * 100), 0.02))
        yield


@fault(MEDIUM, "any")
def large_reads(_, member):
    """6 MB a second."""
    client = Client(member, timeout=30)
    with repeating(lambda: client.send("kv/range", **prefix_range("/bulk/")), 1 / 3):
        yield


@fault(SHORT, joins=True)
def deletion(stage):
    Client(stage.deployment.leader(), timeout=20).call("kv/deleterange", **prefix_range("/config/"))
    yield
    write_configuration(stage)


@fault(MEDIUM, joins=True)
def changed_password(stage):
    """One service keeps the old password."""
    def change_to(password):
        Client(stage.deployment.leader(), timeout=20).call("auth/user/changepw", name=SERVICE, password=password)

    change_to("rotated")
    yield
    change_to(SERVICE_PASSWORD)


@fault(5, "any", "any", "any")
def rolling_restart(_, *members):
    """It is not announced, and is read when the last member is back."""
    for member in members:
        time.sleep(8)
        member.terminate()
        time.sleep(6)
        member.start()
        require(member.works, 60, f"the restart of {member.name}")
    yield
