#!/usr/bin/env python3
"""explain_test.py ETCD_MONITOR [INCIDENT...]: stages incidents on real clusters and checks that `explain` names their root cause.

All of it runs in a network namespace of its own. Needs root, nft, setpriv and the controllers `cpu` and `blkio` of
control groups (version 1).
"""

import argparse
import asyncio
import base64
import gzip
import http.client
import json
import os
import re
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Dict, List, Optional, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Monitor, Program, certificates, etcds, free_port, get_json, monitor_config, run, wait_for  # noqa: E402

IN_OWN_NETWORK = "EXPLAIN_TEST_NETWORK"
BATCH = 4  # clusters at the same time
CONTROL_GROUPS = Path("/sys/fs/cgroup")
# If they fire before the fault, the machine is too busy to show what the fault changes.
BUSY_MACHINE = ("HeartbeatFailures", "HighLatency", "MonitorStalled", "etcdGRPCRequestsSlow")
MIB = 1 << 20


def rfc3339(at: float) -> str:
    return datetime.fromtimestamp(at, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


class Load:
    """Clients that put and read small keys at a steady rate."""

    def __init__(self, cluster: etcds.Cluster, per_second: float, size: int = 200):
        self._cluster = cluster
        self._pause = 1 / per_second
        self._value = base64.b64encode(os.urandom(size)).decode()
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _connect(self, name: str) -> http.client.HTTPConnection:
        port = self._cluster.ports[name]
        if not self._cluster.tls:
            return http.client.HTTPConnection("127.0.0.1", port, timeout=3)
        context = ssl.create_default_context(cafile=self._cluster.tls["ca"])
        return http.client.HTTPSConnection("127.0.0.1", port, timeout=3, context=context)

    def _run(self) -> None:
        connections: Dict[str, http.client.HTTPConnection] = {}
        count = 0
        while not self._stop.wait(self._pause):
            count += 1
            name = self._cluster.names[count % len(self._cluster.names)]
            key = base64.b64encode(f"small/{count % 500}".encode()).decode()
            path, body = ("range", {"key": key}) if count % 3 == 0 else ("put", {"key": key, "value": self._value})
            try:
                connection = connections.setdefault(name, self._connect(name))
                connection.request("POST", f"/v3/kv/{path}", json.dumps(body))
                connection.getresponse().read()
            except (OSError, http.client.HTTPException):
                connections.pop(name).close()

    def stop(self) -> None:
        self._stop.set()
        self._thread.join()


class DelayProxy:
    """Forwards connections to a port. `delay` seconds pass before anything that it received is sent on."""

    def __init__(self, target: int):
        self._target = target
        self.delay = 0.0
        self.port = free_port()
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        asyncio.set_event_loop(self._loop)
        self._loop.run_until_complete(asyncio.start_server(self._accept, "127.0.0.1", self.port))
        self._loop.run_forever()

    async def _accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            to_reader, to_writer = await asyncio.open_connection("127.0.0.1", self._target)
        except OSError:
            writer.close()
            return
        await asyncio.gather(self._forward(reader, to_writer), self._forward(to_reader, writer))

    async def _forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while piece := await reader.read(1 << 16):
                # Later pieces wait no longer than this one, so that the delay does not limit the throughput.
                self._loop.call_later(self.delay, writer.write, piece)
        except OSError:
            pass
        self._loop.call_later(self.delay, writer.close)

    def stop(self) -> None:
        self._loop.call_soon_threadsafe(self._loop.stop)


class CauseLog:
    """What the status names as the cause of slow requests, once a second."""

    def __init__(self, incident: "Incident"):
        self.seen: Dict[str, int] = {}
        self._incident = incident
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        while not self._stop.wait(1):
            try:
                cause = self._incident.get("/api/v1/cluster/status").get("cause")
            except (OSError, ValueError):
                continue
            if cause:
                kind = f"{cause['kind']} {cause['member'] or ''}".strip()
                self.seen[kind] = self.seen.get(kind, 0) + 1
                self._incident.evidence[kind] = cause["evidence"]

    def stop(self) -> Dict[str, int]:
        self._stop.set()
        self._thread.join()
        return self.seen


class Incident:
    """A cluster with a monitor and clients, and what goes wrong after a quiet time."""

    name = ""
    what = ""
    first_causes: Tuple[str, ...] = ()  # one of them must be in the top two findings; empty: not checked
    status_cause = ""  # what the status must name most often meanwhile; empty: not checked
    observed = ""  # for what is no cause: a pattern that `explain` must print
    flags: Tuple[str, ...] = ()
    writes = 15.0

    def __init__(self, monitor: str, version: etcds.Version, folder: Path, quiet: float, lasts: float):
        self.monitor_program, self.version, self.folder = monitor, version, folder
        self.quiet, self.lasts = quiet, lasts
        self.cluster: etcds.Cluster
        self.programs: List[Program] = []
        self.began = self.broke = 0.0
        self.port = free_port()
        self.status_causes: Dict[str, int] = {}
        self.evidence: Dict[str, List[str]] = {}
        self.disturbances: List[str] = []  # alerts that fired before the fault

    def make_cluster(self) -> etcds.Cluster:
        return etcds.Cluster(self.version, self.folder, members=3, flags=self.flags)

    def prepare(self) -> None:
        """Fills the cluster before the monitor starts."""

    def fault(self) -> None:
        raise NotImplementedError

    def heal(self) -> None:
        """Ends what the fault started."""

    def get(self, path: str) -> Any:
        return get_json(self.port, path)

    def stage(self) -> None:
        self.cluster = self.make_cluster()
        load: Optional[Load] = None
        try:
            with self.cluster:
                self.prepare()
                load = Load(self.cluster, self.writes)
                config = self.folder / "config.yaml"
                tls = {"tls": {"ca_file": self.cluster.tls["ca"]}} if self.cluster.tls else {}
                config.write_text(json.dumps(monitor_config(self.cluster.urls, self.folder, self.port, tls)))
                self.programs.append(Monitor([self.monitor_program, f"--config={config}"], self.folder / "monitor.log", self.port))
                wait_for(lambda: self.get("/api/v1/cluster/status")["healthy"], 60, "a healthy cluster")
                self.began = time.time()
                time.sleep(self.quiet)
                self.disturbances = [alert["summary"] for alert in self.get("/api/v1/alerts")["alerts"]
                                     if alert["rule"] in BUSY_MACHINE and alert["state"] == "firing"]
                self.broke = time.time()
                causes = CauseLog(self)
                self.fault()
                time.sleep(max(0.0, self.broke + self.lasts - time.time()))
                self.heal()
                self.status_causes = causes.stop()
                self.examine()
                load.stop()
        finally:
            for program in reversed(self.programs):
                program.stop()

    def examine(self) -> None:
        """Reads all that the tests need while the monitor runs."""
        self.record = self.recording()
        at = rfc3339(self.broke + min(self.lasts, 120))
        self.explanation = self.get(f"/api/v1/explain?at={at}")
        self.printed = run([self.monitor_program, "explain", f"--at={at}", f"--server=http://127.0.0.1:{self.port}"]).out

    def recording(self) -> Dict[str, Any]:
        """The same that `explain` reads."""
        start = self.began // 60 * 60
        events = self.get(f"/api/v1/events?cluster=prod&limit=1000&from={rfc3339(start - 120)}")["events"]
        members = self.get("/api/v1/cluster/members")["members"]
        return {"incident": self.name, "what": self.what, "etcd": self.version.name, "from": rfc3339(start),
                "fault_began": rfc3339(self.broke),
                "certificates": [{"member": member["name"], "not_after": each["not_after"]}
                                 for member in members for each in member["certificates"]],
                "events": list(reversed(events))}


class Throttled(Incident):
    """The kernel limits a resource, by default of the leader from the fault on."""

    controller = ""
    limits: Dict[str, str] = {}

    def fault(self) -> None:
        self.throttle(self.cluster.leader())

    def throttle(self, *members: str) -> None:
        self.group = CONTROL_GROUPS / self.controller / f"etcdmon-{self.name}-{os.getpid()}"
        self.group.mkdir()
        for name, limit in self.limits.items():
            (self.group / name).write_text(limit.format(disk=self.disk()))
        for member in members:
            (self.group / "cgroup.procs").write_text(str(self.cluster.programs[member].pid))

    def heal(self) -> None:
        for pid in (self.group / "cgroup.procs").read_text().split():
            (self.group.parent / "cgroup.procs").write_text(pid)
        self.group.rmdir()

    def disk(self) -> str:
        device = self.folder.stat().st_dev
        return f"{os.major(device)}:{os.minor(device)}"


class SlowDisk(Throttled):
    name = "slow-disk"
    what = "the disk of the leader does 6 writes a second"
    first_causes = ("disk",)
    status_cause = "disk"
    controller = "blkio"
    limits = {"blkio.throttle.write_iops_device": "{disk} 6"}


class CpuStarvation(Throttled):
    name = "cpu-starvation"
    what = "the leader gets 2 % of a core"
    first_causes = ("cpu",)
    status_cause = "cpu"
    controller = "cpu"
    limits = {"cpu.cfs_period_us": "100000", "cpu.cfs_quota_us": "2000"}


class LinkFault(Incident):
    """Each member has a user of its own, so that the packet filter can tell them apart."""

    first_causes = ("network",)
    status_cause = "network"

    def make_cluster(self) -> etcds.Cluster:
        self.folder.chmod(0o777)
        wrapper = self.folder / "etcd"
        wrapper.write_text(f'#!/bin/sh\nexec setpriv --reuid=6100"${{2#m}}" --clear-groups {self.version.etcd} "$@"\n')
        wrapper.chmod(0o755)
        version = etcds.Version(os.path.dirname(self.version.etcd))
        version.etcd = str(wrapper)
        return etcds.Cluster(version, self.folder, members=3, flags=self.flags)

    def filter(self, hook: str, rules: Dict[Tuple[str, str], str]) -> None:
        """Applies a rule to the packets that a member sends to the peer port of another one."""
        table = f"inet {self.name}"
        script = [f"add table {table}", f"add chain {table} out {{ {hook} }}"]
        for (source, target), verdict in rules.items():
            port = self.cluster._peer_ports[target]
            script.append(f"add rule {table} out meta skuid 6100{source[1:]} tcp dport {port} {verdict}")
        subprocess.run(["nft", "-f", "-"], input="\n".join(script) + "\n", text=True, check=True)

    def heal(self) -> None:
        subprocess.run(["nft", "delete", "table", "inet", self.name], check=True)


class CutLink(LinkFault):
    name = "cut-link"
    what = "the leader and a follower cannot reach each other"
    status_cause = ""

    def fault(self) -> None:
        leader = self.cluster.leader()
        other = next(name for name in self.cluster.names if name != leader)
        self.filter("type filter hook output priority 0;", {(leader, other): "drop", (other, leader): "drop"})


class SlowNetwork(LinkFault):
    name = "slow-network"
    what = "everything between m3 and the other members takes 150 ms longer each way"
    first_causes = ()
    status_cause = ""
    observed = "ound trips between m3 and"

    def make_cluster(self) -> etcds.Cluster:
        self.cluster = super().make_cluster()
        self.proxies = {}
        for source, target in (("m1", "m3"), ("m2", "m3"), ("m3", "m1"), ("m3", "m2")):
            self.proxies[source, target] = DelayProxy(self.cluster._peer_ports[target])
        self.filter("type nat hook output priority -100;",
                    {link: f"redirect to :{proxy.port}" for link, proxy in self.proxies.items()})
        return self.cluster

    def fault(self) -> None:
        for proxy in self.proxies.values():
            proxy.delay = 0.15

    def heal(self) -> None:
        for proxy in self.proxies.values():
            proxy.delay = 0


class LargeRanges(Incident):
    name = "large-ranges"
    what = "clients read 30 MB at once, again and again"
    observed = "ata sent to clients rose"

    def prepare(self) -> None:
        value = base64.b64encode(os.urandom(100_000)).decode()
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.ports["m1"], timeout=30)
        for number in range(300):
            key = base64.b64encode(f"big/{number}".encode()).decode()
            connection.request("POST", "/v3/kv/put", json.dumps({"key": key, "value": value}))
            connection.getresponse().read()

    def fault(self) -> None:
        url = self.cluster.url(self.cluster.leader())
        until = self.broke + self.lasts
        while time.time() < until:
            # Other formats cost etcdctl more CPU than the server.
            readers = [subprocess.Popen([self.version.etcdctl, f"--endpoints={url}", "-w", "protobuf", "get",
                                         "--prefix", "big/"], env={**os.environ, "ETCDCTL_API": "3"},
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for _ in range(8)]
            for reader in readers:
                reader.wait()


class ExpiredCertificate(Incident):
    name = "expired-certificate"
    what = "the certificates of all members expire; a member restarts"
    first_causes = ("certificate",)

    def make_cluster(self) -> etcds.Cluster:
        files = certificates.make(self.folder)
        # Valid for 90 days that end a minute after the quiet time. The start of the cluster takes some seconds.
        seconds = int(self.quiet) + 20
        self.end = time.time() + seconds
        certificates.Authority(self.folder / "ca.crt", self.folder / "ca.key").sign_again(Path(files["server_cert"]), seconds, days=90)
        return etcds.Cluster(self.version, self.folder, members=3, tls=files, flags=self.flags)

    def fault(self) -> None:
        time.sleep(max(0.0, self.end + 5 - time.time()))
        self.cluster.kill("m2")
        self.cluster.start("m2")


class FullQuota(Incident):
    name = "quota"
    what = "a client writes large values until the database reaches its quota"
    flags = (f"--quota-backend-bytes={64 * MIB}",)
    first_causes = ("database",)

    def fault(self) -> None:
        value = base64.b64encode(os.urandom(400_000)).decode()
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.ports["m1"], timeout=30)
        for number in range(300):
            key = base64.b64encode(f"big/{number}".encode()).decode()
            connection.request("POST", "/v3/kv/put", json.dumps({"key": key, "value": value}))
            answer = connection.getresponse()
            answer.read()
            if answer.status != 200:
                return
            time.sleep(0.4)


class LeaderFlapping(Incident):
    name = "leader-flapping"
    what = "the leader changes every 8 s"
    first_causes = ("leader",)

    def fault(self) -> None:
        while time.time() < self.broke + self.lasts:
            leader = self.cluster.leader()
            target = self.cluster.names[(self.cluster.names.index(leader) + 1) % 3]
            run(["/usr/bin/env", "ETCDCTL_API=3", self.version.etcdctl, f"--endpoints={self.cluster.url(leader)}",
                 "move-leader", self.cluster.member_id(target)])
            time.sleep(8)


class MoreWrites(Incident):
    name = "more-writes"
    what = "a deployment multiplies the writes"
    observed = "rites rose"

    def fault(self) -> None:
        self.second = Load(self.cluster, 4 * self.writes)

    def heal(self) -> None:
        self.second.stop()


class ManyRevisions(Incident):
    """Many old revisions of small keys."""

    transactions = 700

    def prepare(self) -> None:
        value = base64.b64encode(os.urandom(60)).decode()

        def fill(part: int) -> None:
            connection = http.client.HTTPConnection("127.0.0.1", self.cluster.ports["m1"], timeout=60)
            for _ in range(self.transactions):
                keys = (base64.b64encode(f"k/{part}/{key}".encode()).decode() for key in range(120))
                puts = [{"requestPut": {"key": key, "value": value}} for key in keys]
                connection.request("POST", "/v3/kv/txn", json.dumps({"success": puts}))
                connection.getresponse().read()

        threads = [threading.Thread(target=fill, args=(part,)) for part in range(3)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()


class Compaction(ManyRevisions, Throttled):
    name = "compaction"
    what = "a compaction removes 250,000 versions of keys; the members share a disk with 250 writes a second"
    first_causes = ("compaction",)
    status_cause = "compaction"

    controller = "blkio"
    limits = {"blkio.throttle.write_iops_device": "{disk} 250"}

    def prepare(self) -> None:
        super().prepare()
        self.throttle(*self.cluster.names)

    def fault(self) -> None:
        revision = json.loads(self.cluster.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]
        self.cluster.ctl("--command-timeout=120s", "compaction", "--physical", str(revision))


class Defragmentation(ManyRevisions):
    name = "defragmentation"
    what = "the leader defragments its database again and again"
    first_causes = ("defragmentation",)
    status_cause = "defragmentation"

    def fault(self) -> None:
        url = self.cluster.url(self.cluster.leader())
        while time.time() < self.broke + self.lasts / 2:
            run(["/usr/bin/env", "ETCDCTL_API=3", self.version.etcdctl, "--command-timeout=120s", f"--endpoints={url}",
                 "defrag"])


INCIDENTS = (SlowDisk, CutLink, ExpiredCertificate, LeaderFlapping, CpuStarvation, MoreWrites, FullQuota, LargeRanges,
             SlowNetwork, Compaction, Defragmentation)


def check(incident: Incident) -> str:
    """What is wrong with the explanation; empty: nothing."""
    found = [each["cause"] for each in incident.explanation.get("findings", []) if each["rank"] <= 2]
    # "disk" of the cluster and "disk m1" are the same cause.
    seen: Dict[str, int] = {}
    for kind, seconds in incident.status_causes.items():
        cause = kind.split()[0]
        seen[cause] = seen.get(cause, 0) + seconds
    if incident.status_cause and max(seen, key=lambda cause: seen[cause], default="") != incident.status_cause:
        return (f"the status must name {incident.status_cause} as the cause: {incident.status_causes} "
                f"{incident.evidence}")
    if not re.search(incident.observed, incident.printed):
        return f"expected the observation {incident.observed!r}"
    if not incident.first_causes or any(cause in incident.first_causes for cause in found):
        return ""
    return f"expected one of {incident.first_causes} in the top two: {found}"


def write_recording(incident: Incident, folder: Path) -> None:
    with gzip.GzipFile(folder / f"incident-{incident.name}.json.gz", "wb", mtime=0) as out:
        out.write(json.dumps(incident.record, separators=(",", ":")).encode())


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("monitor")
    options.add_argument("incidents", nargs="*", help="names; default: all")
    options.add_argument("--quiet", type=float, default=420, help="seconds before the fault")
    options.add_argument("--lasts", type=float, default=150, help="seconds with the fault")
    options.add_argument("--record", type=Path, help="writes the history of each incident into this folder")
    given = options.parse_intermixed_args()
    known = {kind.name: kind for kind in INCIDENTS}
    unknown = set(given.incidents) - set(known)
    if unknown:
        options.error(f"unknown incident {', '.join(unknown)}; there are: {', '.join(known)}")
    if IN_OWN_NETWORK not in os.environ:
        os.environ[IN_OWN_NETWORK] = "yes"
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    chosen = [known[name] for name in given.incidents] or list(INCIDENTS)
    version = etcds.versions()[-1]
    failed: List[Incident] = []
    for first in range(0, len(chosen), BATCH):
        failed += stage_batch(chosen[first:first + BATCH], version, given)
    # Other clusters on the same machine may have been the reason, so these get it for themselves.
    disturbed = [incident for incident in failed if incident.disturbances]
    still_failed = [incident for incident in failed if not incident.disturbances]
    for incident in disturbed:
        print(f"== {incident.name} is staged again, alone: before the fault, {incident.disturbances[0]}", flush=True)
        still_failed += stage_batch([type(incident)], version, given)
    for incident in still_failed:
        print(f"failed: {incident.name}" + (" (this machine is too busy)" if incident.disturbances else ""))
    return 1 if still_failed else 0


def stage_batch(kinds: List[type], version: etcds.Version, given: argparse.Namespace) -> List[Incident]:
    """Returns the incidents that failed."""
    failed: List[Incident] = []
    with tempfile.TemporaryDirectory(prefix="explain-", ignore_cleanup_errors=True) as scratch:
        Path(scratch).chmod(0o755)
        incidents = []
        for kind in kinds:
            folder = Path(scratch) / kind.name
            folder.mkdir()
            incidents.append(kind(str(Path(given.monitor).resolve()), version, folder, given.quiet, given.lasts))
        problems: Dict[str, str] = {}

        def stage(incident: Incident) -> None:
            try:
                incident.stage()
                problems[incident.name] = check(incident)
            except Exception as error:  # a cluster that did not start must not hide the results of the others
                problems[incident.name] = repr(error)

        threads = [threading.Thread(target=stage, args=(incident,)) for incident in incidents]
        for thread in threads:
            thread.start()
        for incident, thread in zip(incidents, threads):
            thread.join()
            problem = problems[incident.name]
            if given.record and getattr(incident, "record", None):
                write_recording(incident, given.record)
            print(f"== {incident.name}: {problem or 'ok'}\ncauses in the status, by second: {incident.status_causes}\n"
                  f"{getattr(incident, 'printed', '')}", flush=True)
            if problem:
                failed.append(incident)
    return failed


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    sys.exit(main())
