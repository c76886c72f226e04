#!/usr/bin/env python3
"""released_commands_test.py ETCD_MONITOR [--record=FOLDER]: commands keep the exit codes and JSON fields of the newest release.

The lines of released_commands.txt run in order. Fields may be added, but not removed or given another type.
"""

import contextlib
import gzip
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS))
from harness import Http, Program, etcds, free_port, wait_for  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))
LINES = [line for line in (TESTS / "e2e/released_commands.txt").read_text().splitlines() if line and not line.startswith("#")]
RECORDING = "command-results.jsonl.gz"
# The keys of these objects are data.
MAPS = {"labels", "annotations", "detail"}
# A busy machine can make a cluster unhealthy for a moment, so these are repeated.
DEPEND_ON_HEALTH = ("status", "check", "health", "member add", "maintenance start", "bench write", "ctl endpoint")
TYPES = {bool: "boolean", int: "number", float: "number", str: "string"}


def shape_of(values):
    """What the values have in common: a type's name, {field: shape}, [shape], or None if that is unknown."""
    values = [value for value in values if value is not None]
    if len({TYPES.get(type(value), type(value)) for value in values}) != 1:
        return None
    if isinstance(values[0], list):
        return [shape_of(item for value in values for item in value)]
    if isinstance(values[0], dict):
        return {key: shape_of({} if key in MAPS and isinstance(value[key], dict) else value[key] for value in values)
                for key in values[0] if all(key in value for value in values)}
    return TYPES[type(values[0])]


def differences(shape, values, path=""):
    """Null and empty lists match any shape, because they depend on timing. For the same reason, one item with a field is enough."""
    values = [value for value in values if value is not None]
    if shape is None or not values:
        return []
    matching = [value for value in values if (TYPES.get(type(value)) == shape if isinstance(shape, str) else type(value) is type(shape))]
    if not matching:
        return [f"{path} has another type"]
    if isinstance(shape, list):
        return differences(shape[0], [item for value in matching for item in value], path + "[]")
    found = []
    for key in shape if isinstance(shape, dict) else ():
        fields = [value[key] for value in matching if key in value]
        found += differences(shape[key], fields, f"{path}.{key}") if fields else [f"{path}.{key} is missing"]
    return found


def documents_in(text):
    for parts in ([text], text.splitlines()):
        with contextlib.suppress(ValueError):
            return [document for document in map(json.loads, parts) if isinstance(document, (dict, list))]
    return []


def start_servers(stack, folder):
    """A monitor of the clusters prod and full, and a cluster for ctl. Returns the values of the placeholders."""
    values = {"closed": f"127.0.0.1:{free_port()}", "tests": shlex.quote(str(TESTS))}
    # The fields of ctl depend on etcd's version, and every machine has this one.
    version = etcds.installed()[0]
    for name in ("prod", "spare", "full"):
        (folder / name).mkdir()
        cluster = stack.enter_context(etcds.Cluster(version, folder / name, members=1, flags=["--bcrypt-cost=4"]))
        values.update({name: cluster.urls, name + "_id": cluster.member_id("m1")})
    alarm = {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": str(int(values["full_id"], 16))}
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(values["full"] + "/v3/maintenance/alarm", json.dumps(alarm).encode()).close()
    port = free_port()
    (folder / "values.csv").write_text("timestamp,value\n" + "".join(f"{1700000000 + 60 * i},{i % 3}\n" for i in range(50)))
    (folder / "config.yaml").write_text(json.dumps({
        "clusters": [{"name": name, "endpoints": [values[name]]} for name in ("prod", "full")],
        "api": {"host": "127.0.0.1", "port": port}, "storage": {"directory": str(folder / "state")},
        "alerts": {"exec": {"enabled": True, "command": ["/bin/cat"]}},
        "backup": {"directory": str(folder / "backups"), "interval": "0s"}}))
    stack.enter_context(Program([MONITOR, f"--config={folder}/config.yaml"], folder / "monitor.log"))
    api = Http("127.0.0.1", port)
    stack.callback(api.close)
    incidents = "/api/v1/incidents?cluster=full"
    wait_for(lambda: api.get("/health?ready")[0] == 200 and api.json(incidents)["incidents"], 60, "an incident")
    incident = api.json(incidents)["incidents"][0]
    return {**values, "monitor": f"http://127.0.0.1:{port}", "incident": incident["id"], "alert": incident["cause"]}


def play(codes):
    """The finished process of each line. `codes` are the expected exit codes."""
    results = {}
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        values = start_servers(stack, folder)
        for line in LINES:
            command, _, stdin = line.format(**values).partition(" <<< ")
            environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "ETCDCTL_ENDPOINTS": values["spare"]}
            deadline = time.monotonic() + 30
            while True:
                results[line] = subprocess.run([MONITOR, *shlex.split(command)], input=stdin.replace("\\n", "\n"), capture_output=True,
                                               text=True, errors="replace", timeout=120, cwd=folder, env=environment)
                if codes.get(line) in (None, results[line].returncode) or not line.startswith(DEPEND_ON_HEALTH) or time.monotonic() > deadline:
                    break
                time.sleep(1)
            if found := re.search(r'"id": ?"(\w+)"|"ID":(\d+)', results[line].stdout):
                values["id"] = found[1] or format(int(found[2]), "x")
    return results


class Case(unittest.TestCase):
    def test_the_comparison_allows_only_additions(self):
        shape = shape_of([{"a": [{"b": 1}]}])
        for value, expected in (({"a": [{"b": 0.5, "c": 1}], "d": 1}, []), ({"a": []}, []), ({"a": [{"c": 1}]}, [".a[].b is missing"]),
                                ({"a": [{"b": "1"}]}, [".a[].b has another type"]), ({"a": {"b": 1}}, [".a has another type"])):
            self.assertEqual(differences(shape, [value]), expected)

    def test_every_command_has_a_line(self):
        def words_after(path):
            return subprocess.check_output([MONITOR, "complete", f"etcd-monitor {path}"], text=True).split()
        # Workloads share one output, and the subcommands of demo need a running demo.
        paths = [f"{command} {word}".strip() for command in words_after("")
                 for word in (command not in ("bench", "demo") and words_after(command + " ")) or [""]]
        self.assertEqual([path for path in paths if not any(f"{line} ".startswith(path + " ") for line in LINES)], [])
        self.assertEqual(len(LINES), len(set(LINES)), "the recordings identify a line by its text")

    def test_exit_codes_and_fields_are_those_of_the_releases(self):
        releases = {path.parent.name: list(map(json.loads, gzip.decompress(path.read_bytes()).splitlines()))
                    for path in TESTS.glob(f"data/released/*/{RECORDING}")}
        self.assertTrue(releases)
        results = play({line: code for rows in releases.values() for line, code, _ in rows})
        for release, rows in releases.items():
            for line, code, shape in rows:
                with self.subTest(line, release=release):
                    done = results[line]
                    self.assertEqual(done.returncode, code, done.stderr + done.stdout[:2000])
                    documents = documents_in(done.stdout)
                    self.assertTrue(documents or shape is None, "the output is not JSON")
                    self.assertEqual(differences(shape, documents), [])


def record(folder):
    rows = [[line, done.returncode, shape_of(documents_in(done.stdout)) if " json" in line else None] for line, done in play({}).items()]
    (folder / RECORDING).write_bytes(gzip.compress("".join(json.dumps(row) + "\n" for row in rows).encode(), mtime=0))


if __name__ == "__main__":
    if sys.argv[-1].startswith("--record="):
        record(Path(sys.argv[-1].removeprefix("--record=")))
    else:
        unittest.main()
