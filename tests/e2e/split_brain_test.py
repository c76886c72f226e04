#!/usr/bin/env python3
"""split_brain_test.py ETCD_MONITOR: the first member of a cluster is replaced, and starts without data but with its old flags, as kubeadm's
manifest makes it do. It then leads a second cluster with the same id. Servers that were started with etcd's defaults even have the same member id.
Members that were listed without `member add` form a second cluster with another id."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from typing import Any, Dict, List

if os.environ.get("IN_NAMESPACE") != "yes":
    os.environ["IN_NAMESPACE"] = "yes"
    os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, etcds, wait_for  # noqa: E402

MONITOR = sys.argv.pop(1)
ETCD = etcds.versions()[-1]


def url(number: int, port: int = 2379) -> str:
    return f"http://127.0.0.1{number}:{port}"


def ctl(number: int, *arguments: str) -> subprocess.CompletedProcess:
    return subprocess.run([ETCD.etcdctl, f"--endpoints={url(number)}", *arguments], capture_output=True, text=True)


class SplitBrain(unittest.TestCase):
    def start(self, *argv: str, log: str) -> Program:
        program = Program(list(argv), self.folder / f"{log}.log")
        self.addCleanup(program.stop)
        return program

    def launch(self, number: int, size: int, state: str) -> Program:
        name, peers = f"cp{number}", {f"cp{each}": url(each, 2380) for each in range(1, size + 1)}
        return self.start(*ETCD.command(name, self.folder / name, url(number), peers, f"--initial-cluster-state={state}"), log=name)

    def start_member(self, number: int) -> Program:
        member = self.launch(number, number, "new" if number == 1 else "existing")
        self.insist(number, "endpoint", "health")
        return member

    def insist(self, number: int, *arguments: str) -> None:
        """etcd refuses some requests for seconds after members have started or left."""
        wait_for(lambda: ctl(number, *arguments).returncode == 0, 40, " ".join(arguments), pause=0.3)

    def member_ids(self):
        return [member["id"] for member in Http("127.0.0.1", 8080).json("/api/v1/cluster/members")["members"]]

    def alerts(self) -> List[Dict[str, Any]]:
        return [each for each in Http("127.0.0.1", 8080).json("/api/v1/alerts")["alerts"] if each["rule"] == "SplitBrain"]

    def check(self, *numbers: int) -> Dict[str, Any]:
        done = subprocess.run([MONITOR, "check", "-w=json", "--endpoints=" + ",".join(map(url, numbers))], capture_output=True, text=True)
        return {"code": done.returncode, "checks": [each["check"] for each in json.loads(done.stdout)["verdicts"]]}

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)

    def start_alone(self, number: int, *addresses: int) -> Program:
        """With etcd's default name and advertised URLs, so that only the data differs."""
        server = self.start(ETCD.etcd, f"--data-dir={self.folder}/db{number}", "--listen-client-urls=" + ",".join(map(url, (number, *addresses))),
                            "--advertise-client-urls=http://localhost:2379", f"--listen-peer-urls={url(number, 2380)}", log=f"db{number}")
        self.insist(number, "endpoint", "health")
        return server

    def test_servers_with_default_ids_are_not_one_member(self) -> None:
        first = self.start_alone(1, 4)
        self.start(MONITOR, "--endpoints=" + ",".join(map(url, (1, 2, 3, 4))), "--api-host=127.0.0.1", "--health-check-interval=5s",
                   f"--storage-directory={self.folder}/state", log="monitor")
        writer = self.start("bash", "-c", f"while :; do {ETCD.etcdctl} --endpoints={url(1)} put key value; done", log="writer")
        for restarts in (True, False):
            result = self.check(1, 4)
            self.assertEqual(result["code"], 0)
            self.assertIn("DuplicateEndpoint", result["checks"])
            if restarts:
                first.stop()
                first = self.start_alone(1, 4)
        self.assertEqual(self.alerts(), [])
        writer.stop()

        for number in (2, 3):
            self.start_alone(number)
        self.insist(3, "put", "key", "other")
        wait_for(lambda: any("3 separate clusters" in each["summary"] for each in self.alerts()), 40, "the alert", pause=0.3)
        step = self.alerts()[0]["next"]
        self.assertIn("never formed one cluster", step["text"])
        subprocess.run(["bash", "-ec", step["command"]], cwd=self.folder, check=True, capture_output=True,
                       env={"PATH": f"{Path(MONITOR).resolve().parent}:{os.environ['PATH']}"})
        self.assertEqual(len(list(self.folder.glob("*.db"))), 3, "the next step saves each server once")
        result = self.check(1, 2, 3)
        self.assertEqual((result["code"], result["checks"][0]), (1, "SplitBrain"))
        self.assertFalse({"DuplicateEndpoint", "DataRolledBack"} & set(result["checks"]))

    def test_an_empty_majority_is_not_taken_for_the_real_cluster(self) -> None:
        members = {1: self.start_member(1), 2: self.launch(2, 3, "new"), 3: self.launch(3, 3, "new")}
        for key in "abc":
            self.insist(1, "put", key, "value")
        for number in (2, 3):
            self.insist(number, "endpoint", "health")

        def check(*late: int) -> Dict[str, Any]:
            for number in late:
                os.kill(members[number].pid, signal.SIGSTOP)
                threading.Timer(0.3, os.kill, (members[number].pid, signal.SIGCONT)).start()
            done = subprocess.run([MONITOR, "check", "-w=json", "--endpoints=" + ",".join(map(url, members))], capture_output=True, text=True)
            self.assertEqual(done.returncode, 1, done.stdout)
            return json.loads(done.stdout)

        for late in ((1,), (2, 3)):
            result = check(*late)
            self.assertRegex(result["verdicts"][0]["summary"],
                             rf"2 different clusters: cp1 \({url(1)}, 3 keys, revision 4\) \| cp2 and cp3 \(\S+, 0 keys, revision 1\)")
        subprocess.run(["bash", "-ec", result["next"]["command"]], cwd=self.folder, check=True, capture_output=True,
                       env={"PATH": f"{Path(MONITOR).resolve().parent}:{os.environ['PATH']}"})
        self.assertEqual(len(list(self.folder.glob("*.db"))), 2, "the next step saves both clusters")

        for command in ("user add root:secret", "user grant-role root root", "auth enable"):
            self.insist(1, *command.split())
        self.assertRegex(check(1)["verdicts"][0]["summary"], rf"{url(1)}[^|]* \(?keys unknown")

    def test_an_empty_twin_is_critical(self) -> None:
        first = self.start_member(1)
        old_id = json.loads(ctl(1, "endpoint", "status", "-w=json").stdout)[0]["Status"]["header"]["member_id"]
        # The address of the twin is not among the endpoints.
        self.start(MONITOR, f"--endpoints={url(2)}", "--api-host=127.0.0.1", "--health-check-interval=5s", f"--storage-directory={self.folder}/state",
                   log="monitor")
        for number in (2, 3):
            self.insist(1, "member", "add", f"cp{number}", f"--peer-urls={url(number, 2380)}")
            self.start_member(number)
        first.stop()
        self.insist(2, "member", "remove", f"{old_id:x}")
        self.insist(2, "member", "add", "cp1", "--learner", f"--peer-urls={url(1, 2380)}")
        self.assertNotIn("SplitBrain", self.check(1, 2, 3)["checks"])
        self.assertEqual(self.alerts(), [])
        # With the old member list, the monitor would take the twin for a member, and report two leaders instead.
        wait_for(lambda: old_id not in self.member_ids() and len(self.member_ids()) == 3, 30, "the new member list", pause=0.3)

        shutil.rmtree(self.folder / "cp1")
        twin = self.start_member(1)
        wait_for(self.alerts, 40, "the alert", pause=0.3)
        alert = self.alerts()[0]
        self.assertEqual((alert["severity"], alert["state"]), ("critical", "firing"))
        self.assertIn(f"cp1 at {url(1)}", alert["summary"])
        subprocess.run(["bash", "-ec", alert["next"]["command"]], cwd=self.folder, check=True, capture_output=True,
                       env={"PATH": f"{Path(MONITOR).resolve().parent}:{os.environ['PATH']}"})
        self.assertEqual(len(list(self.folder.glob("*.db"))), 2, "the next step saves both sides")
        for numbers in ((1, 2, 3), (2, 3, 1), (3,)):
            result = self.check(*numbers)
            self.assertEqual((result["code"], result["checks"][0]), (1, "SplitBrain"), numbers)

        twin.stop()
        self.assertNotIn("SplitBrain", self.check(1, 2, 3)["checks"])
        wait_for(lambda: "SplitBrain" not in json.dumps(Http("127.0.0.1", 8080).json("/api/v1/cluster/status")["verdicts"]), 30, "the end", pause=0.3)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
