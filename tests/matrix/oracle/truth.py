"""What was true in each second, from the log of the clients and the state of the processes."""

import re
import statistics
from collections import defaultdict

from harness.hosts.clients import TIMEOUT

# The default of --max-latency-ms.
SLOW = 0.1
# The limit of HeartbeatFailures, in a minute.
LATE_HEARTBEATS = 6
# A member that answers for longer than this between two timeouts has recovered.
RECOVERED = 15


def is_about_slowness(alert):
    return bool(re.search("Latency|Slow$|Durations|Heartbeat|MonitorStalled", alert["rule"]))


def episodes(seconds, gap):
    """Groups seconds that are at most `gap` apart."""
    groups = []
    for second in sorted(seconds):
        if groups and second - groups[-1][-1] <= gap:
            groups[-1].append(second)
        else:
            groups.append([second])
    return groups


def last(seconds, before):
    return set(range(int(before) - seconds, int(before)))


def answers_between_timeouts(requests):
    """By member, the seconds in which one of its clients had a timeout, then an answer, and soon another timeout."""
    seconds, timed_out, answered = defaultdict(set), {}, set()
    for request in sorted(requests, key=lambda request: request.began):
        client = request.member, request.key is None
        if not request.error:
            answered.add(client)
        elif "timed out" in request.error:
            if client in answered and client in timed_out and request.began - timed_out[client] <= TIMEOUT + RECOVERED:
                seconds[request.member].update(range(int(timed_out[client]), int(request.began + request.seconds) + 1))
            timed_out[client] = request.began
            answered.discard(client)
    return seconds


class Truth:
    """Most attributes are sets of whole seconds, some of them by member."""

    def __init__(self, record):
        self.members = record.members
        self.failing, self.unreachable, self.absent, self.slow_at = (defaultdict(set) for _ in range(4))
        no_writes, waiting, stopped, frozen = (defaultdict(set) for _ in range(4))
        durations = defaultdict(list)
        for request in record.requests:
            # A client sends one request a second, so a result stands until the next one.
            covered = range(int(request.began), int(request.began + request.seconds) + 2)
            if request.key and request.seconds > 10 * SLOW:
                waiting[request.member].update(covered)
            for second in covered:
                if not request.error:
                    durations[request.member, request.key is None, second].append(request.seconds)
                    continue
                self.failing[request.member].add(second)
                if request.key:
                    no_writes[request.member].add(second)
                if not request.connected:
                    self.unreachable[request.member].add(second)
                if "refused" in request.error:
                    stopped[request.member].add(second)
        for sample in record.processes:
            for member in sample.absent:
                self.absent[member] |= {int(sample.at), int(sample.at) + 1}
            for member in sample.frozen:
                frozen[member] |= {int(sample.at), int(sample.at) + 1}
        for (member, _, second), taken in durations.items():
            if statistics.mean(taken) > SLOW:
                self.slow_at[member].add(second)
        self.outage = set.intersection(*(no_writes[member] for member in record.members))
        # If the outage is shorter than its timeout, a write only waits.
        self.standstill = set.intersection(*(no_writes[member] | waiting[member] for member in record.members))
        self.slow = set().union(*self.slow_at.values())
        self.very_slow = {second for (_, _, second), taken in durations.items() if statistics.mean(taken) > 3 * SLOW}
        self.slow_everywhere = set.intersection(*(self.slow_at[member] for member in record.members))
        # An overloaded cell is not judged at all, but the monitor may also notice a short spike.
        self.spikes = {int(sample.at) for sample in record.processes if sample.late > SLOW}
        self._late_heartbeats = record.late_heartbeats
        # Such a member answers only now and then. Whether it is slow or failing depends on the observer's timing and timeout.
        self.intermittent = answers_between_timeouts(record.requests)
        self.injected = defaultdict(set)  # by cause
        self.touched = defaultdict(set)   # by member
        for fault in record.faults:
            lasted = set(range(int(fault.began), int(fault.ended) + 1))
            self.injected[fault.cause] |= lasted
            for member in fault.members or record.members:
                self.touched[member] |= lasted
                if fault.cause == "cpu":  # it also runs only now and then
                    self.intermittent[member] |= lasted - self.absent[member]
                if fault.cause == "process":  # neither a frozen process nor a removed container refuses connections
                    stopped[member] |= lasted & (frozen[member] | self.absent[member]) & no_writes[member]
        self.without_majority = {second for second in set().union(*stopped.values())
                                 if 2 * sum(second in seconds for seconds in stopped.values()) > len(self.members)}
        self.any_intermittent = set().union(*self.intermittent.values())
        # One slow request is no slowness.
        self.sluggish = {second for episode in episodes(self.slow, 3) if len(episode) >= 8 for second in episode}
        self.trouble = set().union(*self.failing.values(), *self.injected.values())

    def may_fail(self, member):
        """The seconds in which an observer may see requests to this member fail."""
        return self.failing[member] | self.intermittent[member]

    def is_in_log(self, alert, window):
        """Clients need not notice late heartbeats, so etcd's own log decides about them."""
        if alert["rule"] != "HeartbeatFailures":
            return False
        times = sorted(at for at in self._late_heartbeats.get(alert["subject"], ()) if int(at) in window)
        return any(later - first <= 60 for first, later in zip(times, times[LATE_HEARTBEATS:], strict=False))

    def explains(self, alert, window):
        """Whether anything in these seconds could make the alert true. A busy machine makes real members slow."""
        was_slow = is_about_slowness(alert) and window & (self.sluggish | self.spikes)
        return bool(window & self.trouble or was_slow or self.is_in_log(alert, window))
