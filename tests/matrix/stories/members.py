"""Processes end, hang and return."""

import os
import signal
import time

from harness.waiting import poll
from stories import story
from stories.operations import replace


@story()
def quiet(stage):
    time.sleep(150)
    stage.compare_outputs()


def die(stage, *members):
    with stage.fault("process", *members) as fault:
        for member in members:
            member.stop()
        stage.follow_advice(fault, ends=stage.start_of(*members))
        for member in members:
            member.start()


@story(overlaps=True)
def follower_dies(stage):
    die(stage, stage.follower())


@story(overlaps=True)
def leader_dies(stage):
    die(stage, stage.leader())


@story()
def quorum_lost(stage):
    die(stage, *(stage.follower() for _ in range(len(stage.members) // 2 + 1)))


@story(overlaps=True)
def member_hangs(stage):
    member = stage.follower()
    with stage.fault("process", member) as fault:
        os.kill(member.pid(), signal.SIGSTOP)
        stage.follow_advice(fault)
        if pid := member.pid():
            os.kill(pid, signal.SIGCONT)


@story(overlaps=True)
def member_flaps(stage):
    member = stage.follower()
    with stage.fault("process", member):
        for _ in range(4):
            member.stop(signal.SIGTERM)
            time.sleep(25)
            member.start()
            time.sleep(12)


@story()
def crash_loop(stage):
    member = stage.follower()
    with stage.fault("process", member, news=member.name, within=150) as fault:
        while time.time() < fault.began + fault.within and not stage.notification_of(fault):
            member.crash()
            time.sleep(5)
            member.start()
            poll(member.works, 30)
            time.sleep(5)
        stage.follow_advice(fault)


@story()
def empty_disk(stage):
    member = stage.follower()
    with stage.fault("process", member) as fault:
        member.stop()
        member.lose_data()
        member.start()
        stage.wait_for_notification(fault)
        replace(stage, member)
