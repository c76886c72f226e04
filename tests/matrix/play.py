"""play.py CELL RECORD: plays one cell, given as JSON, and saves its record. run.py starts it in namespaces of its own."""

import json
import re
import shutil
import sys
import threading
import time
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from applications import Applications  # noqa: E402
from cells import Cell  # noqa: E402
from harness import Receiver  # noqa: E402
from harness.hosts.clients import decode, prefix_range  # noqa: E402
from harness.hosts.host import is_frozen  # noqa: E402
from harness.hosts.monitor import WEBHOOK_PORT  # noqa: E402
from harness.hosts.network import Network  # noqa: E402
from harness.processes import run_checked  # noqa: E402
from harness.waiting import Repeating, poll, require  # noqa: E402
from oracle import news  # noqa: E402
from oracle.record import Processes, Record, Seen, firing, seconds_of  # noqa: E402
from scoring import faults  # noqa: E402
from stage import Stage  # noqa: E402

# Rates need two scrapes.
WARM_UP = 22
# After the end of all alerts, time for a late notification.
TAIL = 30
STATUS_FIELDS = ("state", "headline", "cause")
LATE_HEARTBEAT = re.compile(r'"ts":"([^"]+)".*leader failed to send out heartbeat on time')


def receive_notifications(record):
    def answer(request):
        record.messages.append(Seen(time.time(), request.body))
        return 204, b""

    Receiver(answer, (Network.address, WEBHOOK_PORT))


def observe(stage):
    record = stage.record

    def look_at_processes():
        began = time.time()
        time.sleep(0.5)
        at, pids = time.time(), {member.name: member.pid() for member in stage.members}
        record.processes.append(Processes(at, [name for name, pid in pids.items() if not pid], time.time() - began - 0.5,
                                          [name for name, pid in pids.items() if pid and is_frozen(pid)]))

    def look_at_headline():
        if status := stage.monitor.get("/api/v1/cluster/status"):
            record.statuses.append(Seen(time.time(), {name: status[name] for name in STATUS_FIELDS}))

    return [Repeating(look_at_processes, 1), Repeating(look_at_headline, 3)]


def play_stories(stage, cell):
    if cell.seed is None:
        return cell.story.play(stage)
    second, head_start, restart_after = cell.overlap()
    stage.note(f"overlap {cell.seed}: {second.name} begins {head_start:.0f} s earlier")
    stage.overlapping = threading.Thread(target=second.play, args=(stage,), daemon=True)
    restart = threading.Timer(restart_after, stage.restart_monitor)
    stage.overlapping.start()
    restart.start()
    time.sleep(head_start)
    cell.story.play(stage)
    stage.overlapping.join()
    restart.join()


def open_alerts(monitor, pending_of=()):
    """Those that fire, and the pending ones of these rules."""
    alerts = require(lambda: monitor.get("/api/v1/alerts"), 30, "the alerts")["alerts"]
    return [alert for alert in alerts if (alert["state"] == "firing" or alert["rule"] in pending_of) and alert["severity"] != "info"]


def settle(stage):
    """Waits until the monitor has had nothing to report for a while, or until the oracle's time for that is over."""
    record, calm_since = stage.record, time.time()
    rules = require(lambda: stage.monitor.get("/api/v1/rules"), 30, "the rules")["rules"]
    may_still_fire = {rule["name"] for rule in rules if rule["for_seconds"] < news.SETTLE}

    def is_calm():
        nonlocal calm_since
        newest = {message["dedup_key"]: message for _, message in record.messages}
        if open_alerts(stage.monitor, may_still_fire) or any(map(firing, newest.values())) or record.statuses[-1].body["state"] != "healthy":
            calm_since = time.time()
        return time.time() - calm_since > TAIL

    poll(is_calm, news.SETTLE + 20, pause=3)


def read_final_state(stage):
    record, monitor = stage.record, stage.monitor
    record.open_alerts = open_alerts(monitor)
    record.late_heartbeats = {member.name: [seconds_of(stamp) for stamp in LATE_HEARTBEAT.findall(member.log())] for member in stage.members}
    stored = stage.deployment.call("kv/range", **prefix_range(Applications.PREFIX), keys_only=True)
    record.keys = [decode(entry["key"]) for entry in stored.get("kvs", [])]
    record.voters = sum(not member.get("isLearner") for member in stage.deployment.call("cluster/member/list")["members"])
    record.backups = [file.name for file in monitor.backups.glob("*/*.db")]
    record.silences = [silence["id"] for silence in monitor.get("/api/v1/silences")["silences"]]
    record.incidents = [monitor.get(f"/api/v1/incidents/{incident['id']}") for incident in monitor.get("/api/v1/incidents")["incidents"]
                        if incident["severity"] != "info"]
    record.report = json.loads(monitor.command("report", "-w", "json").stdout)["incidents"]


def play(cell, deployment, record):
    stage = Stage(deployment, record)
    record.members = [member.name for member in deployment.members]
    deployment.start()
    receive_notifications(record)
    applications = Applications(deployment.members, record.requests)
    deployment.monitor.install()
    record.began = time.time()
    observers = observe(stage)
    time.sleep(WARM_UP)
    if silence := stage.command("alerts", "silence", "add", "rule=BenchmarkRegression", "--for=2h", "--comment=must survive"):
        record.silences_made.append(silence["id"])
    play_stories(stage, cell)
    deployment.wait_for_members()
    stage.note("everything works")
    settle(stage)
    stage.compare_outputs()
    record.ended = time.time()
    for each in (*observers, applications):
        each.stop()
    read_final_state(stage)


def play_sequence(cell, deployment, record, path):
    stage = Stage(deployment, record)
    record.members = [member.name for member in deployment.members]
    deployment.start()
    faults.prepare(stage)
    receive_notifications(record)
    Applications(deployment.members, record.requests, keys=60).add_service(deployment.members, (faults.SERVICE, faults.SERVICE_PASSWORD))
    deployment.monitor.install()
    record.began = time.time()
    observe(stage)
    with Repeating(lambda: record.save(path), 60):
        later_looks = cell.story.play(stage, cell.sequence)
        # The rest of the time has no faults, and would double the size of the recording.
        shutil.copy(deployment.monitor.steps, path.with_suffix(".steps"))
        for look in later_looks:
            look.join()
    record.ended = time.time()


def main(options, path):
    cell, record = Cell(**options | {"program": Path(options["program"])}), Record(began=time.time())

    def fail(error):
        record.error = record.error or "".join(traceback.format_exception(error))
        record.ended = time.time()

    threading.excepthook = lambda failure: fail(failure.exc_value)
    folder = path.with_suffix(".files")
    folder.mkdir(exist_ok=True)
    run_checked("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
    # faketime names its semaphore by a pid, which other cells have too, and a killed PostgreSQL leaves its memory there.
    run_checked("mount", "-t", "tmpfs", "tmpfs", "/dev/shm")
    deployment = None
    try:
        deployment = cell.deployment(Network(folder), cell)
        if cell.sequence:
            play_sequence(cell, deployment, record, path)
        else:
            play(cell, deployment, record)
            if cell.records:
                shutil.copy(deployment.monitor.steps, path.with_suffix(".steps"))
    except Exception as error:
        fail(error)
    record.save(path)
    if deployment:
        for name, source in [*((member.name, member) for member in deployment.members), ("monitor", deployment.monitor)]:
            print(f"==== log of {name}\n{source.log()[-200_000:]}")


if __name__ == "__main__":
    main(json.loads(sys.argv[1]), Path(sys.argv[2]))
