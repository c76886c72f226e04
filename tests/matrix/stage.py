"""What a story acts on. The stage records what the story does; it judges nothing."""

import json
import re
import shlex
import threading
import time
from contextlib import contextmanager
from dataclasses import dataclass

from harness.hosts.monitor import CONFIG
from harness.waiting import HarnessError, poll
from on_call import Operator
from oracle import claims, news
from oracle.record import Comparison, Fault, Followed, bad_news, firing
from oracle.truth import is_about_slowness

# Long enough for the oracle to demand a notification about a member.
DEFAULT_WAIT = news.MEMBER_FAILS + 15


@dataclass
class Injected:
    cause: str
    members: tuple
    began: float
    news: str | None
    within: float


def parsed(output):
    return json.loads(output) if output.startswith("{") else None


class Stage:
    def __init__(self, deployment, record):
        self.deployment, self.record = deployment, record
        self.members, self.monitor, self.network = deployment.members, deployment.monitor, deployment.network
        self.operator = Operator(deployment, record)
        self.overlapping = None  # the thread of a second story
        self._taken, self._choosing = set(), threading.Lock()
        self._typing = threading.Lock()  # two stories may follow the same step, which writes the same files

    def note(self, text):
        self.record.notes.append((time.time(), text))

    def _take(self, candidates):
        """Two stories never break the same member."""
        with self._choosing:
            free = [member for member in [*candidates, *self.members] if member not in self._taken]
            if not free:
                raise HarnessError("the stories need more members than the cluster has")
            self._taken.add(free[0])
            return free[0]

    def leader(self):
        return self._take([self.deployment.leader()])

    def follower(self):
        leader = self.deployment.leader()
        return self._take([member for member in self.members if member is not leader])

    def wait_for_other_story(self):
        """Before work that an operator would not begin during another incident."""
        if self.overlapping not in (None, threading.current_thread()):
            self.overlapping.join()

    @contextmanager
    def fault(self, cause, *members, news=None, within=DEFAULT_WAIT):
        """The block injects and repairs a fault of these members, or of all. `news` is for what clients cannot see."""
        injected = Injected(cause, members, time.time(), news, within)
        names = [member.name for member in members]
        self.note(f"fault begins: {cause} {' '.join(names)}")
        try:
            yield injected
        finally:
            self.record.faults.append(Fault(cause, names, injected.began, time.time(), news, injected.within))
            self.note(f"fault ends: {cause} {' '.join(names)}")

    def notification_of(self, fault):
        pattern = fault.news or "|".join(["(?i)critical", *(rf"\b{member.name}\b" for member in fault.members)] if fault.members else [r"\w"])
        return next((message for at, message in reversed(self.record.messages)
                     if at >= fault.began and re.search(pattern, bad_news(message))
                     # On a busy machine, a member may be slow for another reason.
                     and not (fault.cause in ("process", "database full") and all(map(is_about_slowness, firing(message)[:1])))), None)

    def wait_for_notification(self, fault):
        """Returns when the fault was reported or its time is over, after a look at all outputs."""
        poll(lambda: self.notification_of(fault), fault.began + fault.within - time.time())
        time.sleep(max(10, fault.began + claims.DELAY + 10 - time.time()))  # only then can a headline be false
        self.compare_outputs()

    def compare_outputs(self):
        at, before = time.time(), self.monitor.get("/api/v1/cluster/status")
        top, check = self.monitor.command("top").stdout, self.monitor.command("check", "-w", "json").stdout
        status = self.monitor.command("status", "-o", "json").stdout
        after = self.monitor.get("/api/v1/cluster/status")
        # An overlap may restart the monitor at any moment.
        if before and after and not any(restart > at - 20 for restart in self.record.restarts):
            self.record.comparisons.append(Comparison(at, before, parsed(check), top, after, parsed(status), time.time()))

    def follow_advice(self, fault, ends=None):
        """Waits for the notification, and types its next step. With `ends`, the step has to make that condition true."""
        self.wait_for_notification(fault)
        message = self.notification_of(fault)
        step = firing(message)[0]["next"] if message else (self.monitor.get("/api/v1/cluster/status") or {}).get("next")
        if not step:
            return
        self.note(f"next step: {step['text']}")
        if step["command"]:
            with self._typing:
                self.operator.type(step["host"], step["command"], changes=step["touches"] != "nothing")
        # During two faults, the first step may be about the other one.
        if ends and not (self.overlapping and self.overlapping.is_alive()):
            self.expect(step["text"], ends, self.deployment.start_seconds)

    def start_of(self, *members):
        """What a next step about these dead members has to achieve."""
        return None if self.deployment.supervised else lambda: all(member.works() for member in members)

    def expect(self, action, condition, seconds):
        helped = bool(poll(condition, seconds, pause=1))
        self.record.followed.append(Followed(time.time(), action, helped))
        return helped

    def command(self, *arguments):
        """The operator runs a command of the product that has to succeed. Returns its JSON output, or None."""
        output = self.monitor.host.file("/var/tmp/output.json")
        line = shlex.join(["etcd-monitor", *arguments, f"--config={CONFIG}", "-w", "json"])
        return json.loads(output.read_text()) if self.operator.type(None, f"{line} >/var/tmp/output.json") else None

    def all_work(self):
        return all(member.works() for member in self.members)

    def restart_monitor(self):
        self.note("the monitor is restarted")
        self.record.restarts.append(time.time())
        self.monitor.restart()
