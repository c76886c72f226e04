"""Packets are lost."""

import time
from contextlib import suppress

from harness.hosts.clients import Client, Failed
from harness.waiting import Repeating
from stories import story


@story()
def link_cut(stage):
    leader, follower = stage.leader(), stage.follower()
    address = leader.host.address
    with stage.fault("network", follower, leader) as fault, follower.host.dropping(f"ip saddr {address}", f"ip daddr {address}"):
        stage.follow_advice(fault)


@story(overlaps=True)
def link_flaps(stage):
    member = stage.follower()
    with stage.fault("network", member):
        for _ in range(6):
            with stage.network.unplugged(member.host):
                time.sleep(12)
            time.sleep(8)


@story()
def large_packets(stage):
    leader, follower = stage.leader(), stage.follower()
    client = Client(leader)

    def write_large_value():
        with suppress(Failed):
            client.put("/large", "x" * 20000)

    match = f"ip saddr {leader.host.address} meta length gt 1200"
    with Repeating(write_large_value, 1), stage.fault("network", follower, leader) as fault, follower.host.dropping(match):
        stage.follow_advice(fault)


@story()
def monitor_cut_off(stage):
    """First from one member, then from all."""
    member = stage.follower()
    with stage.fault("monitor's network", member, news=member.name) as first, stage.monitor.cut_off_from([member]):
        stage.follow_advice(first)
        with stage.fault("monitor's network", news="(?i)monitor") as second, stage.monitor.cut_off_from(stage.members):
            stage.follow_advice(second)
