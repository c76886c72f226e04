"""Notifications although nothing is wrong: healthy clusters under load, watched with every default."""

import json
import os
import time
from pathlib import Path

from harness import Program, Receiver, etcds, tool, wait_for

from .measuring import scratch
from .monitor import Monitor
from .report import Section

RATE = int(os.environ.get("CONTROL_RATE", 400))


def minutes(quick: bool) -> float:
    """The hour of design is for the night: CONTROL_MINUTES=60 tests/perf/run.py control. CONTROL_RATE leaves the machine to others."""
    return float(os.environ.get("CONTROL_MINUTES", 0.5 if quick else 10))


def load(cluster: etcds.Cluster, folder: Path, seconds: float) -> Program:
    """Reads and writes at a steady rate, as applications make them."""
    return Program([tool("etcd-monitor"), "bench", "mixed", f"--endpoints={cluster.urls}", f"--rate={RATE}", "--clients=20",
                    f"--duration={int(seconds)}s", "--force"], folder / "load.log")


def measure(quick: bool) -> Section:
    section = Section(
        "control", "False alerts",
        f"A healthy three-member cluster of each etcd version serves {RATE} reads and writes a second. One monitor with default settings watches "
        "them, and a webhook receives its notifications. Informational alerts, such as KnownBadVersion, are not counted.", quick=quick)
    seconds = 60 * minutes(quick)
    with scratch() as top, Receiver() as receiver:
        top = Path(top)
        clusters = []
        try:
            for version in etcds.versions():
                folder = top / version.minor
                folder.mkdir()
                clusters.append((version, folder, etcds.Cluster(version, folder).__enter__()))
            config = top / "config.yaml"
            config.write_text(json.dumps({
                "clusters": [{"name": "v" + version.minor.replace(".", "-"), "endpoints": cluster.urls.split(",")}
                             for version, _, cluster in clusters],
                "storage": {"directory": str(top / "state")},
                "alerts": {"webhook": {"enabled": True, "url": receiver.url}}}))
            with Monitor([f"--config={config}"], top, read_stdout=False) as monitor:
                wait_for(lambda: all(row["healthy"] for row in monitor.clusters()), 30, "healthy clusters")
                loads = [load(cluster, folder, seconds) for _, folder, cluster in clusters]
                time.sleep(seconds)
                for program in loads:
                    program.stop()
                history = monitor.api.json("/api/v1/alerts/history")["history"]
        finally:
            for _, _, cluster in clusters:
                cluster.__exit__(None, None, None)
    fired = [event["alert"] for event in history if event["what"] in ("firing", "changed")]
    pages = [alert for alert in fired if alert["severity"] != "info"]
    infos = sorted({f"{alert['rule']} ({alert['cluster']})" for alert in fired if alert["severity"] == "info"})
    section.row(f"warnings and critical alerts in {seconds / 60:.3g} minutes under load", "0", str(len(pages)), not pages)
    section.notes = [f"Requests at the webhook: {len(receiver.requests)}. Infos: {', '.join(infos) or 'none'}."]
    section.notes += [f"{alert['cluster']}: {alert['rule']} {alert['subject']}: {alert['summary']}" for alert in pages]
    return section
