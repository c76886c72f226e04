#!/usr/bin/env python3
"""explain_log_test.py ETCD_MONITOR: `explain-log` with files as users have them, and each command that it prints, on a real etcd."""

import bz2
import gzip
import json
import lzma
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Optional

HERE = Path(__file__).parent
MONITOR = Path(sys.argv.pop(1)).resolve()
LINE = '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","msg":"slow fdatasync","took":"1.2s"}\n'
FOUND = "The disk is too slow for etcd's write-ahead log."


def explain(*words: str, standard_input: Optional[bytes] = None, **variables: str) -> "subprocess.CompletedProcess[str]":
    done = subprocess.run([MONITOR, "explain-log", *words], input=standard_input, capture_output=True, timeout=30,
                          env={**os.environ, **variables})
    return subprocess.CompletedProcess(words, done.returncode, done.stdout.decode(), done.stderr.decode())


class Files(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def test_reads_and_refuses(self) -> None:
        packed = gzip.compress(LINE.encode())
        zstd = subprocess.run(["zstd"], input=LINE.encode(), capture_output=True, check=True).stdout
        table = [
            ("text.log", LINE.encode(), 0, "1 line at 2026-03-01 10:00:00 UTC: 1 matters.", ""),
            ("two.log", (LINE + LINE.replace("10:00:00", "10:31:40")).encode(), 0,
             "2 lines from 2026-03-01 10:00:00 UTC to 2026-03-01 10:31:40 UTC: 2 matter.", ""),
            ("calm.log", LINE.replace("warn", "info").replace("slow fdatasync", "ready").encode(), 0, "no known problems", ""),
            ("last line without an end", LINE.strip().encode(), 0, FOUND, ""),
            ("windows.log", b"\xef\xbb\xbf" + LINE.replace("\n", "\r\n").encode(), 0, FOUND, ""),
            ("carriage returns.log", (LINE * 2).replace("\n", "\r").encode(), 0, "2 times", ""),
            ("copytruncate.log", bytes(1_000_000) + LINE.encode(), 0, FOUND, ""),
            ("power-failure.log", LINE.encode() + bytes(512) + LINE.encode(), 0, "2 times", ""),
            ("unknown.log", b"ERROR: the store answered 404\n", 0, "no known problems, but 1 warning or error is not understood", ""),
            ("powershell.log", LINE.encode("utf-16"), 0, FOUND, ""),
            ("rotated.log.1.gz", packed + packed, 0, "2 times", ""),
            ("cut.log.gz", packed[:-9], 1, "", "is truncated"),
            ("rotated.log.2.bz2", bz2.compress(LINE.encode()), 0, FOUND, ""),
            ("rotated.log.3.xz", lzma.compress(LINE.encode()), 0, FOUND, ""),
            ("rotated.log.4.zst", zstd, 0, FOUND, ""),
            ("cut.log.xz", lzma.compress(LINE.encode())[:-9], 1, "", "damaged or truncated"),
            ("cut.log.zst", zstd[:-3], 1, "", "damaged or truncated"),
            ("cut.log.bz2", bz2.compress(LINE.encode())[:-9], 1, "", "bzip2 failed"),
            ("appended.log.xz", lzma.compress(LINE.encode()) * 2, 0, "2 times", ""),
            ("long.log.xz", lzma.compress(LINE.encode() * 9000), 0, "9,000 times", ""),
            ("empty.log.xz", lzma.compress(b""), 1, "", "it is empty"),
            ("logs.zip", b"PK\x03\x04...", 1, "", "unzip -p "),
            ("program.log", b"\x7fELF\x00\x01", 1, "", "binary file"),
            ("empty.log", b"", 1, "", "it is empty"),
        ]
        for name, content, code, out, err in table:
            with self.subTest(name):
                file = self.folder / name
                file.write_bytes(content)
                done = explain(str(file))
                self.assertEqual(done.returncode, code, done)
                self.assertIn(out, done.stdout)
                self.assertIn(err, done.stderr)
        for name in ("rotated.log.3.xz", "rotated.log.4.zst"):
            with self.subTest(f"{name} without programs"):
                self.assertIn(FOUND, explain(str(self.folder / name), PATH="/none").stdout)
                self.assertIn(FOUND, explain("-", standard_input=(self.folder / name).read_bytes(), PATH="/none").stdout)
        self.assertIn("install bzip2", explain(str(self.folder / "rotated.log.2.bz2"), PATH="/none").stderr)
        self.assertIn("bzip2 -dc FILE |", explain("-", standard_input=bz2.compress(LINE.encode())).stderr)
        for file, reason in ((self.folder / "none.log", "No such file"), (self.folder, "Is a directory")):
            done = explain(str(file))
            self.assertEqual(done.returncode, 1, done)
            self.assertIn(reason, done.stderr)

    def test_merges_members_by_time(self) -> None:
        for member, second in (("m1", "05"), ("m2", "01")):
            (self.folder / member).mkdir()
            (self.folder / member / "etcd.log").write_text(LINE.replace("10:00:00", f"10:00:{second}"))
        done = explain(*(str(self.folder / member / "etcd.log") for member in ("m1", "m2")), "-w", "json")
        finding, = json.loads(done.stdout)["findings"]
        self.assertEqual((finding["first"], finding["members"]), ("2026-03-01T10:00:01Z", ["m1", "m2"]))

    def test_a_missing_file_does_not_turn_the_others_into_a_message(self) -> None:
        (self.folder / "m1.log").write_text(LINE)
        done = explain(str(self.folder / "m1.log"), "member two")
        self.assertIn(FOUND, done.stdout)
        self.assertIn("cannot read member two", done.stderr)

    def test_names_the_client_of_large_reads(self) -> None:
        line = {"level": "warn", "msg": "request stats", "time spent": "1.5s", "remote": "10.0.0.7:4711", "response size": 5_000_000,
                "response type": "/etcdserverpb.KV/Range", "request content": 'key:"/pods/" range_end:"/pods0" '}
        log = (json.dumps(line) + "\n").encode() * 2
        self.assertRegex(explain("-", standard_input=log).stdout, r"10\.0\.0\.7 +2 +10 MB +1\.5 s +Range /pods/\*")
        self.assertEqual(json.loads(explain("-", "-w", "json", standard_input=log).stdout)["slow_requests"],
                         [{"client": "10.0.0.7", "operation": "Range", "key": "/pods/*", "count": 2, "total_bytes": 10_000_000,
                           "slowest_seconds": 1.5}])

    def test_explains_messages(self) -> None:
        for words, code, text in ((["mvcc: database space exceeded"], 0, "3.4 to 3.7"),
                                  (["database", "space", "exceeded"], 0, "mvcc: database space exceeded"),
                                  (["some", "new", "message"], 1, "unknown message"),
                                  (["panic: a"], 0, "how etcd is run. For other commands, add --distribution.\n  journalctl -u etcd"),
                                  (["--distribution=k3s", "panic: a"], 0, "journalctl -u k3s"),
                                  (["--distribution=x", "a"], 2, "use one of"),
                                  (["--limit=x", "a"], 2, "--limit"),
                                  (["--config=x", "a"], 2, "--config: has no effect"),
                                  (["--time-zone=Mars", "a"], 2, "Mars")):
            with self.subTest(words):
                done = explain(*words)
                self.assertEqual(done.returncode, code, done)
                self.assertIn(text, done.stdout + done.stderr)

    def test_an_interrupt_prints_what_was_read(self) -> None:
        pipe = subprocess.PIPE
        with subprocess.Popen([MONITOR, "explain-log", "-"], stdin=pipe, stdout=pipe, stderr=pipe) as program:
            assert program.stdin
            program.stdin.write(LINE.encode())
            program.stdin.flush()
            time.sleep(1)
            program.send_signal(signal.SIGINT)
            self.assertEqual(program.wait(10), 130)
            assert program.stdout
            self.assertIn(FOUND, program.stdout.read().decode())


class Commands(unittest.TestCase):
    def test_own_commands_work_as_printed(self) -> None:
        """Those of other programs depend on the machine."""
        messages = json.loads(explain("--list", "-w", "json", "--distribution=kubeadm").stdout)
        commands = sorted({message["next"]["command"] or "" for message in messages})
        own = [command for command in commands if command.startswith("etcd-monitor ")]
        self.assertGreater(len(own), 5)
        with tempfile.TemporaryDirectory() as folder:
            (Path(folder) / "etcd-monitor").symlink_to(MONITOR)
            # The commands use the default endpoint. These variables replace it.
            script = 'export ETCDCTL_ENDPOINTS="$ETCD_URL" ETCD_MONITOR_ENDPOINTS="$ETCD_URL"\n'
            script += "\n".join(f"({command}) || echo 'FAILED {command}'" for command in own)
            done = subprocess.run([HERE / "with_etcd.sh", "bash", "-c", script], capture_output=True, text=True, timeout=100,
                                  env={**os.environ, "PATH": f"{folder}:{os.environ['PATH']}"})
        self.assertNotIn("FAILED", done.stdout, done.stdout + done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)
        for command in commands:
            self.assertEqual(subprocess.run(["bash", "-n", "-c", command], check=False).returncode, 0, command)


if __name__ == "__main__":
    unittest.main()
