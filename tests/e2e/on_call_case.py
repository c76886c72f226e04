"""Three real clusters, a monitor, and the services that it notifies, for on_call_test.py."""

import base64
import json
import os
import signal
import sys
import threading
import time
import urllib.request
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Receiver, etcds, free_port, run  # noqa: E402

QUOTA = 64 << 20


def request(url, body=None, timeout=5):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, {"Content-Type": "application/json"}), timeout=timeout) as response:
        return json.loads(response.read() or "null")


def encode(data):
    return base64.b64encode(data).decode()


class Cluster(etcds.Cluster):
    """Its members are named after it, and an application writes through each of them."""

    def __init__(self, name, folder):
        super().__init__(etcds.versions()[-1], folder, members=0, flags=[f"--quota-backend-bytes={QUOTA}"], slow_disks=True)
        self.name, self._ended = name, threading.Event()
        for number in (1, 2, 3):
            self._add(f"{name[0]}{number}")

    def _add(self, member):
        self.names.append(member)
        self.ports[member], self._peer_ports[member] = free_port(), free_port()

    def __enter__(self):
        super().__enter__()
        for index in range(len(self.names)):
            threading.Thread(target=self._write, args=(index,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self._ended.set()
        super().__exit__()

    def _write(self, index):
        while not self._ended.wait(0.5):
            with suppress(OSError, IndexError):
                self.put(self.names[index], 100)

    def put(self, member, size):
        request(f"{self.url(member)}/v3/kv/put", {"key": encode(member.encode()), "value": encode(os.urandom(size))})

    def status(self):
        return request(f"{self.url(self.leader())}/v3/maintenance/status", {})

    def fill(self, share):
        """With old revisions. A share above 1 fills it until etcd refuses writes."""
        leader = self.leader()
        with suppress(urllib.error.HTTPError):
            while int(self.status()["dbSize"]) < share * QUOTA:
                self.put(leader, 1 << 18)
                time.sleep(0.05)

    def free_space(self):
        self.ctl("compact", "--physical", self.status()["header"]["revision"])
        self.ctl("defrag", "--command-timeout=60s")
        self.ctl("alarm", "disarm")

    def restart(self, member):
        self.programs[member].stop()
        self.start(member)
        self.await_healthy(member)

    def replace(self, old, new):
        self.names.remove(old)
        del self._peer_ports[old]
        self.ctl("member", "remove", self.member_id(old))
        self._add(new)
        self.ctl("member", "add", new, f"--peer-urls=http://127.0.0.1:{self._peer_ports[new]}")
        self.flags.append("--initial-cluster-state=existing")
        self.start(new)

    def hang(self, member, seconds):
        self.programs[member].signal(signal.SIGSTOP)
        time.sleep(seconds)
        self.programs[member].signal(signal.SIGCONT)

    def slow_disk(self, member):
        disk = self.disk(member)
        disk.slow_down(0.4)
        return disk


def texts_in(value):
    """What a chat shows of a message."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from [item] if key in ("title", "text", "value") and isinstance(item, str) else texts_in(item)
    elif isinstance(value, list):
        for item in value:
            yield from texts_in(item)


@dataclass
class Message:
    second: float
    channel: str
    body: dict

    @property
    def text(self):
        if self.channel == "pagerduty":
            return f"{self.body['event_action']} {self.body['dedup_key']} {self.body.get('payload', {}).get('summary', '')}"
        return "\n".join(dict.fromkeys(texts_in(self.body)))


class OnCallCase(MonitorCase):
    def setUp(self):
        super().setUp()
        self.clusters = [self.enterContext(Cluster(name, self.folder)) for name in ("shop", "users", "ledger")]
        self.messages, self.pager_status, self.began = [], 202, time.time()
        self.services = self.enterContext(Receiver(self._answer)).url
        self.addCleanup(self.print_messages)

    def _answer(self, request):
        channel = request.path.split("/")[1]
        status = self.pager_status if channel == "pagerduty" else 200
        if status < 300:
            self.messages.append(Message(time.time() - self.began, channel, request.body))
        return status, b'{"status": "success"}' if channel == "pagerduty" else b"ok"

    def configure(self, **alerts):
        channels = {"slack": {"webhook_url": f"{self.services}/slack"},
                    "mattermost": {"webhook_url": f"{self.services}/mattermost"},
                    "webhook": {"url": f"{self.services}/webhook"},
                    "pagerduty": {"url": f"{self.services}/pagerduty/v2/enqueue", "routing_key": "0" * 32, "changes": False}}
        self.config.write_text(json.dumps({
            "clusters": [{"name": cluster.name, "endpoints": cluster.urls.split(",")} for cluster in self.clusters],
            "storage": {"directory": str(self.folder / "state")},
            "alerts": {name: {"enabled": True, **options} for name, options in channels.items()} | alerts}))

    def start_checked(self, program):
        """Starts `program` if it accepts the configuration, and returns it when its API responds."""
        checked = run([program, "config", "check", f"--config={self.config}"])
        self.assertEqual(checked.code, 0, checked.out + checked.err)
        self.program = program
        self.start_monitor(f"--api-port={self.port}")
        self.wait("the monitor", lambda: self.api("alerts"), 30)
        return self.monitor

    def wait_until(self, second):
        time.sleep(max(0, self.began + second - time.time()))

    def sent(self, channel, since=0, until=float("inf")):
        return [message for message in self.messages if message.channel == channel and since <= message.second < until]

    def pages(self):
        """The messages that opened an incident at PagerDuty, and the keys of the incidents that are still open."""
        opened, keys = [], set()
        for message in self.sent("pagerduty"):
            key, action = message.body["dedup_key"], message.body["event_action"]
            if action == "trigger" and key not in keys:
                opened.append(message)
                keys.add(key)
            elif action == "resolve":
                keys.discard(key)
        return opened, keys

    def print_messages(self):
        for message in self.messages:
            print(f"\n{message.second:5.0f} s  {message.channel}\n" + "".join(f"    {line}\n" for line in message.text.splitlines()), end="")
        print(f"\n{len(self.messages)} messages, {len(self.pages()[0])} incidents at PagerDuty", flush=True)
