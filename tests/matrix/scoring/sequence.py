"""Draws the faults of a seed, stages them, and asks the views about each."""

import itertools
import json
import random
import threading
import time
from contextlib import ExitStack
from datetime import UTC, datetime
from typing import NamedTuple

from harness.waiting import HarnessError, require
from oracle.record import Look
from scoring.faults import FAULTS, FLAGS, HEALTHY, TRAFFIC, harmless
from scoring.statements import LOAD
from stories import Story

# The monitor learns the usual values in this time.
WARM_UP = 45
PAUSES = 10, 30
# After the start of the fault that is joined.
OVERLAPS = 20, 40
LATER = 10 * 60


class Step(NamedTuple):
    kind: str
    delay: int      # seconds after the cluster has recovered, or after the start of the fault that it joins
    joins: bool
    choice: int     # seeds the choice of members
    traffic: str = ""  # a key of TRAFFIC: it begins with the delay, and ends with the fault


def can_be_joined(kind):
    return len(FAULTS[kind].targets) == 1


def draw(seed, count, parts):
    """The steps of each part. No kind occurs twice before each has occurred once. Neighbours overlap if they can.

    Harmless traffic precedes every third fault that is no load itself, and each part has a healthy minute after one of its faults.
    """
    choice, kinds, groups = random.Random(seed), [], []
    while len(kinds) < count:
        kinds += choice.sample(sorted(set(FAULTS) - {HEALTHY}), len(FAULTS) - 1)
    del kinds[count:]
    while kinds:
        pair = sorted(kinds[:2], key=lambda kind: FAULTS[kind].joins)
        group = pair if can_be_joined(pair[0]) and FAULTS[pair[-1]].joins else kinds[:1]
        del kinds[:len(group)]
        groups.append([Step(kind, choice.randint(*(OVERLAPS if n else PAUSES)), bool(n), choice.randrange(1000)) for n, kind in enumerate(group)])
    unloaded = [group for group in groups if not LOAD & {step.kind for step in group}]
    for group, traffic in zip(unloaded[::3], itertools.cycle(TRAFFIC)):
        group[0] = group[0]._replace(traffic=traffic)
    dealt = [[] for _ in range(parts)]
    for group in groups:
        min(dealt, key=seconds_of).extend(group)
    dealt = [steps for steps in dealt if steps]
    for steps in dealt:
        place = choice.choice([n for n in range(1, len(steps) + 1) if n == len(steps) or not steps[n].joins])
        steps.insert(place, Step(HEALTHY, PAUSES[0], False, 0))
    return dealt


def seconds_of(steps):
    """Without the time for injections and repairs."""
    began = ended = 0
    for step in steps:
        began = (began if step.joins else ended) + step.delay
        ended = max(ended, began + FAULTS[step.kind].seconds)
    return ended


def choose_members(stage, step):
    leader, free = stage.deployment.leader(), random.Random(step.choice).sample(stage.members, len(stage.members))
    for role in FAULTS[step.kind].targets:
        member = next(each for each in free if role == "any" or (each is leader) == (role == "leader"))
        free.remove(member)
        yield member


def ask(stage, fault, about=None):
    """`about`: the time for `explain`, if the fault is over."""
    def output(*command):
        done = stage.monitor.command(*command)
        if not done.stdout:
            raise HarnessError(f"`etcd-monitor {' '.join(command)}` printed nothing: {done.stderr.strip()}")
        return done.stdout

    def get(path):
        return require(lambda: stage.monitor.get(f"/api/v1/{path}"), 30, path)

    at = time.time()
    explain = ["explain", *([datetime.fromtimestamp(about, UTC).strftime("--at=%Y-%m-%dT%H:%M:%SZ")] if about else [])]
    stage.record.looks.append(Look(
        at, fault.began, bool(about), json.loads(output("status", "-o", "json")), output("status"), json.loads(output(*explain, "-o", "json")),
        output(*explain), get("alerts")["alerts"], [get(f"incidents/{incident['id']}") for incident in get("incidents")["incidents"]]))


def play_step(stage, step, later_looks):
    kind, members = FAULTS[step.kind], list(choose_members(stage, step))
    with stage.fault(step.kind, *members) as fault, kind.inject(stage, *members):
        time.sleep(kind.seconds)
        stage.note(f"fault is read: {step.kind}")
        later_looks.append(threading.Timer(LATER, ask, (stage, fault, time.time())))
        later_looks[-1].daemon = True
        later_looks[-1].start()
        ask(stage, fault)


def play(stage, steps):
    """Returns after the last fault, with the threads that will ask again."""
    running, later_looks, traffic = [], [], ExitStack()

    def recover():
        while running:
            running.pop().join()
        traffic.close()
        if stage.record.error:
            raise HarnessError("a fault could not be staged")
        stage.deployment.wait_for_members()

    time.sleep(WARM_UP)
    for step in map(Step._make, steps):
        if not step.joins:
            recover()
        if step.traffic:
            traffic.enter_context(stage.fault(step.traffic))
            traffic.enter_context(harmless(step.traffic, stage.members[step.choice % len(stage.members)]))
        time.sleep(step.delay)
        running.append(threading.Thread(target=play_step, args=(stage, step, later_looks), daemon=True))
        running[-1].start()
    recover()
    stage.note("everything works")
    return later_looks


STORY = Story("sequence", "score", play, flags=FLAGS, slows_disk=True)
