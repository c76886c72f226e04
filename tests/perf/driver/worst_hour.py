"""What the change log costs etcd in its worst hour: after a huge deletion, and with a huge backlog."""

import json
import threading
import time
from pathlib import Path
from typing import Callable, List, Tuple

from harness import Http, Program, bulk, etcds, free_port, tool, wait_for

from .measuring import scratch
from .report import Section

GOAL = 1.5
# etcd gives a request 5 s and two election timeouts, which is not enough for the deletion.
LONG_REQUESTS = ["--election-timeout=20000"]


class Trial:
    """One member, and a monitor with backups and otherwise default settings."""

    def __init__(self, cluster: etcds.Cluster, has_log: bool):
        self.cluster, self.has_log, self.port = cluster, has_log, free_port()
        self.config = cluster.folder / "config.yaml"
        self.config.write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": [cluster.urls]}], "api": {"host": "127.0.0.1", "port": self.port},
            "storage": {"directory": str(cluster.folder / "state")},
            "backup": {"directory": str(cluster.folder / "backups"), "verify": {"enabled": False}, **({} if has_log else {"on_deletion": {"enabled": False}})}}))

    def page(self) -> dict:
        return Http("127.0.0.1", self.port).json("/api/v1/backups")

    def monitor(self) -> Program:
        return Program([tool("etcd-monitor"), f"--config={self.config}"], self.cluster.folder / "monitor.log")

    def await_quiet(self) -> None:
        revision = json.loads(self.cluster.ctl("put", "last", "v", "-w=json", "--command-timeout=2m"))["header"]["revision"]

        def is_quiet() -> bool:
            page = self.page()
            has_all = page["changes"]["state"] == "capturing" and page["changes"]["revision"] >= revision
            return bool(page["backups"]) and not page["activity"] and (has_all or not self.has_log)
        wait_for(is_quiet, 300, "the backup and the change log", pause=0.5)

    def cost(self, work: Callable[[], None]) -> Tuple[float, float, int]:
        """CPU seconds, the peak of RssAnon in MB, and gaps."""
        etcd, peaks, done = self.cluster.programs["m1"], [], threading.Event()

        def sample() -> None:
            while not done.wait(0.05):
                peaks.append(etcd.memory()["RssAnon"])
        sampler = threading.Thread(target=sample)
        sampler.start()
        before = etcd.cpu()
        try:
            work()
            self.await_quiet()
            time.sleep(10)
        finally:
            done.set()
            sampler.join()
        return etcd.cpu() - before, max(peaks), len(self.page()["changes"]["gaps"])


def deletion(trial: Trial, share: int) -> Tuple[float, float, int]:
    bulk.put_keys(trial.cluster.ports["m1"], [b"/jobs/%07d" % number for number in range(1_000_000 // share)])
    with trial.monitor():
        trial.await_quiet()
        time.sleep(20)  # the count of keys
        return trial.cost(lambda: trial.cluster.ctl("del", "--prefix", "/jobs/", "--command-timeout=2m"))


def backlog(trial: Trial, share: int) -> Tuple[float, float, int]:
    with trial.monitor():
        trial.await_quiet()
    started: List[Program] = []

    def write_and_start() -> None:
        bulk.overwrite(trial.cluster.ports["m1"], b"/status", b"x" * 300_000, 2_000 // share)
        started.append(trial.monitor())
    try:
        return trial.cost(write_and_start)
    finally:
        for monitor in started:
            monitor.stop()


def measure(quick: bool) -> Section:
    section = Section(
        "worst_hour", "The change log in etcd's worst hour",
        "One member and a monitor with backups, against the same without a change log or a backup on deletion. One request deletes a million keys; or 2,000 values of "
        "300 kB are written while the monitor is stopped, and then it starts. Both count from these writes until ten seconds after the log has caught up. "
        "Memory is the peak of RssAnon. The backlog leaves a gap, so its CPU includes the extra backup of 600 MB.", quick=quick)
    rows = []
    for version in etcds.versions()[-1 if quick else -2:]:
        for name, story in (("deletion", deletion), ("backlog", backlog)):
            costs = []
            for has_log in (False, True):
                with scratch() as folder, etcds.Cluster(version, Path(folder), members=1, flags=LONG_REQUESTS) as cluster:
                    costs.append(story(Trial(cluster, has_log), 5 if quick else 1))
            off, on = costs
            for index, what in enumerate(("CPU", "memory")):
                section.row(f"{name}, etcd {version.name}: {what}", f"≤ {GOAL}", f"{on[index] / off[index]:.2f}", on[index] <= GOAL * off[index])
            rows.append([f"{name}, {version.name}", f"{off[0]:.1f}", f"{on[0]:.1f}", f"{off[1]:.0f}", f"{on[1]:.0f}", str(on[2])])
    section.table("etcd's process", ["", "CPU without, s", "with", "memory without, MB", "with", "gaps"], rows)
    return section
