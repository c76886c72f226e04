#!/usr/bin/python3
"""program_test.py ETCD_MONITOR_EXE [TEST...]: the Windows program, alone in a folder, against real servers. Start it through in-wine.sh."""

import gzip
import hashlib
import json
import lzma
import os
import random
import shutil
import signal
import ssl
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from aiosmtpd.controller import Controller

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, Receiver, etcds, free_port, wait_for  # noqa: E402
from harness.certificates import self_signed  # noqa: E402
from harness.postgres import Postgres  # noqa: E402

BUILT = Path(sys.argv.pop(1)).resolve()
EXE = ["wine64", r".\etcd-monitor.exe"]
PATIENCE = 150


def output_of(*words):
    return subprocess.run(words, check=True, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE).stdout


def make_certificate(name):
    """NAME.crt is its own authority. Returns the context of a server."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*self_signed(Path(name), name))
    return context


class Mailbox(list):
    async def handle_DATA(self, _server, _session, envelope):
        self.append(envelope.content)
        return "250 OK"


class WindowsCase(unittest.TestCase):
    def setUp(self):
        self.servers = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.servers.chmod(0o755)
        self.log = self.servers / "monitor.log"
        self.log.touch()
        os.chdir(self.enterContext(tempfile.TemporaryDirectory(prefix="Zoë's 文件 ")))
        shutil.copy(BUILT, ".")
        for name in [name for name in os.environ if name.startswith(("ETCD_", "ETCDCTL_", "XDG_", "SSL_")) or name.lower().endswith("_proxy")]:
            del os.environ[name]
        self.api = Http("127.0.0.1", 8080)
        self.addCleanup(self.api.close)

    def start_etcd(self, members=1, **options):
        cluster = etcds.Cluster(etcds.versions()[-1], self.servers, members, **options)
        cluster.ports["m1"] = 2379
        return self.enterContext(cluster)

    def start_webhook(self, tls=None):
        self.webhook = self.enterContext(Receiver(lambda _: (204, b""), tls=tls))
        return {"enabled": True, "url": self.webhook.url + "/"}

    def configure(self, **settings):
        Path("config.yaml").write_text(json.dumps(settings, indent=1), encoding="utf-16", newline="\r\n")  # as PowerShell 5 does

    def start_monitor(self, *flags):
        monitor = self.enterContext(Program([*EXE, *flags], self.log))
        self.expect("a healthy cluster", lambda: not monitor.alive() or self.api.json("/api/v1/cluster/status")["healthy"])
        self.assertTrue(monitor.alive(), self.log.read_text())
        return monitor

    def press_ctrl_c(self, program, code=0):
        program.signal(signal.SIGINT)
        self.assertEqual(program.process.wait(PATIENCE), code, self.log.read_text())

    def command(self, *words, code=0, stdin=b""):
        done = subprocess.run([*EXE, *words], input=stdin, capture_output=True, timeout=PATIENCE)
        self.stdout = done.stdout
        text = (done.stdout + done.stderr).decode(errors="replace")
        self.assertEqual(done.returncode, code, text)
        return text

    def expect(self, what, condition, evidence=None):
        try:
            wait_for(condition, PATIENCE, what, pause=0.5)
        except TimeoutError as error:
            self.fail(f"{error}\n{(evidence or self.log.read_text)()}")

    def assert_private(self, *paths):
        """Wine derives the mode from the access control list. Without one, everybody can read a file."""
        for path in paths:
            self.assertEqual(Path(path).stat().st_mode & 0o007, 0, path)


class Specification(WindowsCase):
    def test_monitoring(self):
        cluster = self.start_etcd(3)
        monitor = self.start_monitor("--endpoints=localhost:2379", "--api-port=8080")
        self.assertIn(b"<script", self.api.get("/ui/")[1])
        self.assertIn(b"\nprocess_resident_memory_bytes ", self.api.get("/metrics")[1])
        self.assertIn("Healthy", self.command("status"))
        self.assertIn("in use", self.command("--endpoints=localhost:2379", code=1))
        self.press_ctrl_c(monitor)
        self.start_monitor(f"--endpoints={cluster.urls.replace('http://', '')}", "--api-port=8080", "--health-check-interval=30s",
                           "--metrics-interval=10s", "--max-latency-ms=100", "--max-db-size-mb=8192")
        self.expect("the database size", lambda: self.api.json("/api/v1/metrics/current")["db_size"])

    def test_benchmark(self):
        cluster = self.start_etcd()
        self.assertRegex(self.command("--run-benchmark", "--benchmark-type=mixed", "--benchmark-ops=10000", "--endpoints=localhost:2379"),
                         r"Successful\D+10,?000\b")
        endless = self.enterContext(Program([*EXE, "bench", "write", "--duration=10m", "--rate=50", "--endpoints=localhost:2379"], self.log))
        self.expect("load", lambda: len(cluster.ctl("get", "", "--prefix", "--keys-only").split()) > 5)
        self.press_ctrl_c(endless, 130)
        self.assertEqual(cluster.ctl("get", "", "--prefix"), "")


class Monitor(WindowsCase):
    def test_reports_a_killed_member_and_keeps_a_silence(self):
        cluster = self.start_etcd(3)
        self.configure(alerts={"webhook": self.start_webhook()})
        monitor = self.start_monitor(f"--endpoints={cluster.urls}")
        self.command("silence", "add", "HighLatency", "--comment=größere 磁盘")
        self.assert_private("data/state.db", "data/state.db-wal", "data/history.db")
        self.assertIn("another", self.command("--api-port=8081", code=1))
        cluster.kill("m3")
        self.expect("the notification", lambda: "MemberUnreachable" in self.webhook.rules())
        self.assertIn("refuse", json.dumps(self.api.json("/api/v1/alerts")))
        cluster.start("m3")
        self.press_ctrl_c(monitor)
        for action in ("backup", "restore"):
            self.command("state", action, "copy.db")
        self.start_monitor(f"--endpoints={cluster.urls}")
        self.assertIn("größere 磁盘", self.command("silence", "list"))
        self.assertIn("m3", self.command("history", "events", "--type=member_down"))

    def test_postgresql_and_redis(self):
        cluster = self.start_etcd()
        postgres, port = Postgres(self.servers / "postgres"), str(free_port())
        self.addCleanup(postgres.stop)
        self.enterContext(Program(["redis-server", "--bind", "127.0.0.1", "--port", port, "--save", ""], self.servers / "redis.log"))
        self.configure(alerts={"webhook": self.start_webhook()}, storage={"type": "postgres", "postgres": {"url": postgres.url}},
                       queue={"type": "redis", "redis": {"url": f"redis://127.0.0.1:{port}", "deliver_after": "5m"}})
        monitor = self.start_monitor()
        cluster.kill("m1")
        self.expect("a notification through Redis", lambda: self.webhook.rules())
        self.assertIn("etcdmon", output_of("redis-cli", "-p", port, "keys", "*"))
        self.expect("events in PostgreSQL", lambda: postgres.sql("SELECT count(*) FROM etcd_monitor.event") != "0")
        self.press_ctrl_c(monitor)

    def test_scheduled_backup(self):
        self.start_etcd().ctl("put", "a", "saved")
        self.configure(backup={"directory": "Sicherungen ä", "interval": "1m"})
        monitor = self.start_monitor()
        folder = Path("Sicherungen ä/default")
        self.expect("a backup", lambda: list(folder.glob("*.db")) + list(folder.glob("*.gz")))
        self.press_ctrl_c(monitor)
        self.assertIn("not supported on Windows", self.command("backup", "now"))
        self.assert_private(*folder.iterdir())
        self.command("backup", "fetch", "--file=fetched.db")
        self.assertIn("saved", self.command("ctl", "get", "a", r"--file=.\fetched.db"))
        self.assertIn("snapshot restore", self.command("backup", "restore-plan"))

    def test_change_log(self):
        cluster = self.start_etcd()
        cluster.ctl("put", "a", "first")
        self.configure(backup={"directory": "backups", "interval": "1m", "changes": {"interval": "1h"}})
        monitor = self.start_monitor()
        self.expect("a backup", lambda: list(Path("backups/default").glob("*.db")))
        for value in ("second", "third"):
            cluster.ctl("put", "a", value)

        def segments():
            return [path for path in Path("backups/default/changes").rglob("*") if path.is_file()]

        self.expect("a segment that the next backup has closed", lambda: len(segments()) > 1)
        self.press_ctrl_c(monitor)
        self.assertNotIn("has ended", self.log.read_text())
        self.assert_private(*segments())
        self.command("backup", "extract", "--rev=3", "--file=earlier.db")
        self.assertIn("second", self.command("ctl", "get", "a", "--file=earlier.db"))

    def test_login_over_https(self):
        self.start_etcd()
        make_certificate("api")
        self.configure(api={"auth": {"enabled": True}, "tls": {"cert_file": "api.crt", "key_file": "api.key"}})
        self.command("token", "create", "ann", "--role=viewer")
        token = self.stdout.strip()
        self.enterContext(Program(EXE, self.log))
        self.expect("the API", lambda: subprocess.run([*EXE, "health", "--ready"], capture_output=True).returncode == 0)
        Path("config.yaml").unlink()
        self.command("login", "https://127.0.0.1:8080", "--cacert=api.crt", stdin=token + b"\r\n")
        self.addCleanup(self.command, "logout")
        self.assert_private(next(Path(os.environ["WINEPREFIX"]).glob("drive_c/users/*/AppData/Roaming/etcd-monitor/login.json")))
        self.assertIn("Healthy", self.command("status"))


class Service(WindowsCase):
    def control(self, *words):
        return subprocess.run(["wine64", "sc", words[0], "etcd-monitor", *words[1:]], capture_output=True, text=True, timeout=PATIENCE).stdout

    def install(self):
        program = output_of("wine64", "winepath", "--windows", "etcd-monitor.exe").strip()
        self.control("create", "binPath=", f'"{program}" --endpoints=localhost:2379 --api-port=8080')
        self.addCleanup(self.control, "delete")
        self.addCleanup(self.control, "stop")

    def test_starts_in_its_own_folder_and_stops(self):
        self.start_etcd()
        self.configure(storage={"directory": "state"}, backup={"directory": "backups"})
        self.install()
        self.control("start")
        self.expect("a healthy cluster", lambda: self.api.json("/api/v1/cluster/status")["healthy"])
        self.assertIn("RUNNING", self.control("query"))
        self.expect("a backup, which a child process takes", lambda: list(Path("backups").glob("**/*.json")))
        self.assertTrue(Path("state/state.db-wal").exists())
        self.control("stop")
        self.expect("the stop", lambda: "STOPPED" in self.control("query"))
        self.assertRegex(self.control("query"), r"WIN32_EXIT_CODE +: 0 ")
        self.assertFalse(Path("state/state.db-wal").exists(), "SQLite deletes it when the database is closed")

    def test_an_invalid_configuration_is_a_failure(self):
        self.configure(no_such_section={})
        self.install()
        self.control("start")
        self.expect("the failure", lambda: "1066" in self.control("query"), lambda: self.control("query"))


class Channels(WindowsCase):
    def test_only_known_authorities_are_trusted(self):
        webhook = self.start_webhook(make_certificate("büro"))
        make_certificate("other")
        cluster = self.start_etcd(tls={"server_cert": "büro.crt", "server_key": "büro.key"}, flags=["--client-cert-auth", "--trusted-ca-file=other.crt"])
        client = [f"--endpoints={cluster.urls}", "--cert=other.crt", "--key=other.key"]

        def connect(ca_file, code):
            self.configure(alerts={"webhook": {**webhook, "tls": {"ca_file": ca_file}}})
            for words in (["alerts", "test", "webhook"], ["ctl", "get", "a", *client, f"--cacert={ca_file}"]):
                self.assertIn("certificate" if code else "", self.command(*words, code=code))

        connect("", 1)
        connect("büro.crt", 0)
        der = ssl.PEM_cert_to_DER_cert(Path("büro.crt").read_text())
        digest = hashlib.sha1(der).digest()
        key = rf"HKLM\Software\Microsoft\SystemCertificates\Root\Certificates\{digest.hex().upper()}"
        blob = b"".join(struct.pack("<III", kind, 1, len(value)) + value for kind, value in ((3, digest), (32, der)))
        output_of("wine64", "reg", "add", key, "/v", "Blob", "/t", "REG_BINARY", "/d", blob.hex(), "/f")
        self.addCleanup(output_of, "wine64", "reg", "delete", key, "/f")
        connect("", 0)
        connect("other.crt", 1)

    def test_mail(self):
        mails = Mailbox()
        server = Controller(mails, hostname="127.0.0.1", port=free_port(), tls_context=make_certificate("mail"), require_starttls=True)
        server.start()
        self.addCleanup(server.stop)
        self.configure(alerts={"delivery": {"digest_location": "Europe/Berlin"}, "email": {
            "enabled": True, "smtp_server": "127.0.0.1", "smtp_port": server.port, "ca_file": "mail.crt", "from": "mon@example.com", "to": ["ann@example.com"]}})
        self.command("alerts", "test", "email")
        self.assertEqual(len(mails), 1)

    def test_programs_get_their_arguments_and_input(self):
        cluster, key = self.start_etcd(), 'a "b\\" ä & %PATH% c\\'
        Path("page.bat").write_text("exit 0")
        for command, code in (([r".\etcd-monitor", "ctl", "put", key], 0), (["cmd", "/c", "exit 0"], 0), (["cmd", "/c", "exit 3"], 1), ([r".\page.bat"], 1)):
            self.configure(alerts={"exec": {"enabled": True, "command": command}})
            self.command("alerts", "test", "exec", code=code)
        self.assertIn("alerts", json.loads(cluster.ctl("get", key, "--print-value-only")))


class Commands(WindowsCase):
    def test_values_snapshots_and_undelete(self):
        self.start_etcd()
        value = b"\r\n\x1a\n" + random.Random(1).randbytes(899_996)
        self.command("ctl", "put", "/größe/1", stdin=value)
        for _ in range(2):  # the second one replaces the file
            self.command("ctl", "snapshot", "save", r".\snap ä.db")
        self.assert_private("snap ä.db")
        snapshot = Path("snap ä.db").read_bytes()
        for name, packing in (("snap.gz", gzip), ("snap.xz", lzma)):
            Path(name).write_bytes(packing.compress(snapshot))
            self.command("backup", "fetch", rf".\{name}")
            self.assertTrue(self.stdout == snapshot, name)
        self.command("ctl", "shell", stdin="del /größe/1\r\n".encode())
        self.assertEqual(self.stdout, b"1\n")
        self.command("ctl", "undelete", "/größe/")
        self.command("ctl", "get", "/größe/1", "--print-value-only")
        self.assertTrue(self.stdout == value + b"\n")

    def test_check(self):
        cluster = self.start_etcd(3)
        self.command("check", f"--endpoints={cluster.urls}")
        cluster.kill("m2", "m3")
        for _ in range(5):  # it must also end while calls are in progress
            self.assertIn("refuse", self.command("check", f"--endpoints={cluster.urls}", code=1))

    def test_a_child_ends_with_its_parent(self):
        cluster = self.start_etcd()
        for number in (signal.SIGINT, signal.SIGKILL):
            parent = self.enterContext(Program([*EXE, "ctl", "lock", number.name, "--", EXE[1], "ctl", "lock", "inner"], self.log))
            self.expect("the child", lambda: cluster.ctl("get", "inner", "--prefix"))
            parent.signal(number)
            parent.process.wait(PATIENCE)
            if number == signal.SIGINT:
                self.assertEqual(cluster.ctl("get", "", "--prefix"), "", "both have released their locks")
            self.expect("its end", lambda: not cluster.ctl("get", "inner", "--prefix"))

    def test_console(self):
        cluster = self.start_etcd()
        self.start_monitor()

        def screen():
            return output_of("tmux", "capture-pane", "-p", "-J")

        output_of("tmux", "-f", "/dev/null", "new-session", "-d", "-x", "100", "-y", "30", "sh")
        self.addCleanup(output_of, "tmux", "kill-server")
        for keys, text in (("wine64 etcd-monitor.exe top; echo code $?\r", "q quit"), ("", "█"), ("q", "code 0"),
                           ("clear; wine64 etcd-monitor.exe ctl shell; echo code $?\r", "not supported on Windows"), ("", "code 4"),
                           ("clear; wine64 etcd-monitor.exe ctl user add root\r", "Password of"), ("größe\r", "again"), ("größe\r", "created")):
            output_of("tmux", "send-keys", "-l", keys)
            self.expect(text, lambda: text in screen(), screen)
        self.assertNotIn("größe", screen())
        cluster.ctl("auth", "enable")
        cluster.ctl("get", "a", "--user=root:größe")

    def test_refusals(self):
        Path("fleet.yaml").write_text("{fleet: {enabled: true}, storage: {type: postgres}}")
        for words in (["demo"], ["--config=fleet.yaml"], ["backup", "verify", "--backup-directory=b"], ["health", "--pid=1"]):
            self.assertIn("is not supported on Windows: ", self.command(*words, code=2))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
