#!/usr/bin/env python3
"""archive_test.py ARCHIVE ETCD_ARCHIVE: the main jobs, with an archive of `make dist` and a release of etcd for the same system.

The release workflow runs it on Linux, Windows and macOS, so it uses only Python's standard library.
"""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

WINDOWS = os.name == "nt"
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def get(url):
    with HTTP.open(url, timeout=10) as response:
        return response.read()


class Archive(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="etcd mönitor ")))
        self.program = self.unpack(sys.argv[1], "*/bin/etcd-monitor")
        client, peer, self.port = free_ports(3)
        self.url, peer_url = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        self.endpoints = f"--endpoints=localhost:{client}"  # as in the specification; most systems try ::1 first
        self.etcd_program = self.unpack(sys.argv[2], "*/etcd")
        self.etcd = self.start(self.etcd_program, "--log-level=error", f"--initial-cluster=default={peer_url}",
                               f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
                               f"--listen-peer-urls={peer_url}", f"--initial-advertise-peer-urls={peer_url}")
        self.wait_for("etcd", lambda: get(f"{self.url}/health"))

    def unpack(self, archive, pattern):
        shutil.unpack_archive(archive, self.folder)
        [program] = self.folder.glob(pattern + (".exe" if WINDOWS else ""))
        if archive.endswith(".zip"):  # Python does not restore their modes
            program.chmod(0o755)
        return program

    def start(self, *command, env=None):
        process = subprocess.Popen(command, cwd=self.folder, env=env, creationflags=subprocess.CREATE_NEW_PROCESS_GROUP if WINDOWS else 0)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def wait_for(self, what, condition):
        deadline, error = time.monotonic() + 90, None
        while time.monotonic() < deadline:
            try:
                if condition():
                    return
            except OSError as failure:
                error = failure
            time.sleep(0.2)
        self.fail(f"timed out waiting for {what}; last error: {error}")

    def output(self, *arguments, given=b""):
        return subprocess.run([self.program, *arguments, self.endpoints], cwd=self.folder, input=given, stdout=subprocess.PIPE,
                              check=True, timeout=120).stdout

    def test_client_commands(self):
        value = bytes(range(256)) * 3500
        self.output("ctl", "put", "schlüssel", given=value)
        self.assertTrue(self.output("ctl", "get", "schlüssel", "--print-value-only") == value + b"\n")
        self.output("ctl", "snapshot", "save", "snapshot.db")
        self.assertTrue(value in (self.folder / "snapshot.db").read_bytes())
        self.output("bench", "write", "--duration=1s", "--warm-up=0s")

    def test_monitor(self):
        config = {"storage": {"directory": "state"}, "backup": {"directory": "backups"}}
        (self.folder / "config.yaml").write_text(json.dumps(config))
        monitor = self.start(self.program, "--config=config.yaml", self.endpoints, "--api-host=127.0.0.1", f"--api-port={self.port}")
        api = f"http://127.0.0.1:{self.port}"

        def is_healthy():
            self.assertIsNone(monitor.poll())
            return json.loads(get(f"{api}/api/v1/cluster/status"))["healthy"]

        self.wait_for("a healthy cluster", is_healthy)
        self.assertIn(b"<script", get(f"{api}/ui/"))
        self.assertRegex(get(f"{api}/metrics"), rb"\nprocess_resident_memory_bytes [1-9]")
        self.wait_for("a backup, which a child process takes", lambda: list(self.folder.glob("backups/**/*.json")))
        self.etcd.kill()
        self.wait_for("the outage", lambda: not is_healthy())
        monitor.send_signal(signal.CTRL_BREAK_EVENT if WINDOWS else signal.SIGINT)
        self.assertEqual(monitor.wait(60), 0)

    def test_demo(self):
        if WINDOWS:
            self.assertIn(b"not supported on Windows", subprocess.run([self.program, "demo"], capture_output=True, timeout=120).stderr)
            return
        for tool in self.etcd_program.parent.glob("etcd[cu]tl"):
            tool.chmod(0o755)
        path = f"{self.etcd_program.parent}{os.pathsep}{os.environ['PATH']}"
        demo = self.start(self.program, "demo", "--api-host=127.0.0.1", f"--api-port={self.port}", env={**os.environ, "PATH": path})

        def has_three_members():
            self.assertIsNone(demo.poll())
            status = json.loads(get(f"http://127.0.0.1:{self.port}/api/v1/cluster/status"))
            return status["healthy"] and status["member_count"] == 3

        self.wait_for("the demo's cluster", has_three_members)
        demo.send_signal(signal.SIGINT)
        self.assertEqual(demo.wait(60), 0)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    unittest.main(argv=sys.argv[:1])
