#!/usr/bin/python3
"""program_test.py ARCHIVE [TEST...]: the static Linux program in roots that lack its libraries, against real servers. Start it through run.sh.

A program for arm64 runs in an emulator on amd64, where it cannot start itself as a child process.
"""

import json
import logging
import lzma
import os
import platform
import pty
import select
import shutil
import signal
import ssl
import stat
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from aiosmtpd.controller import Controller

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Monitor, Program, Receiver, certificates, etcds, free_port, wait_for  # noqa: E402
from harness.postgres import Postgres  # noqa: E402

ARCHIVE = sys.argv.pop(1)
EMULATED = "-arm64-" in Path(ARCHIVE).name and platform.machine() != "aarch64"
PATIENCE = 120
HOST = "sim.test"  # in the servers' certificate
BUNDLES = {"Debian, Ubuntu, Alpine": "etc/ssl/certs/ca-certificates.crt", "RHEL": "etc/pki/tls/certs/ca-bundle.crt",
           "Fedora": "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "SUSE": "etc/ssl/ca-bundle.pem", "LibreSSL": "etc/ssl/cert.pem"}


def output_of(*words):
    return subprocess.run(words, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, timeout=PATIENCE).stdout


def setUpModule():
    global UNPACKED
    folder = Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    shutil.unpack_archive(ARCHIVE, folder)
    [UNPACKED] = folder.iterdir()
    logging.getLogger("mail.log").disabled = True  # it reports the handshakes that a test expects to fail
    os.environ.clear()
    os.environ.update(PATH="/usr/sbin:/usr/bin:/sbin:/bin", GOMAXPROCS="1")


class Mailbox:
    async def handle_DATA(self, *_):
        return "250 OK"


class RootCase(unittest.TestCase):
    """The program alone in an empty root. Outside are a DNS server and an etcd with TLS."""

    def setUp(self):
        self.servers = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.servers.chmod(0o755)
        self.log = self.servers / "monitor.log"
        self.root = self.servers / "root"
        self.mount("tmpfs", self.root)
        shutil.copy(UNPACKED / "bin/etcd-monitor", self.root)
        if EMULATED:
            shutil.copy(ROOT / ".deps/qemu/usr/bin/qemu-aarch64-static", self.root / "qemu")
        self.program = ["chroot", str(self.root), *(["/qemu"] if EMULATED else []), "/etcd-monitor"]

        self.tls = certificates.make(self.servers)
        self.authority = Path(self.tls["ca"]).read_text()
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.tls["server_cert"], self.tls["server_key"])
        self.cluster = self.enterContext(etcds.Cluster(etcds.versions()[-1], self.servers, 1, self.tls))
        self.port = self.cluster.ports["m1"]
        self.endpoints = f"--endpoints=https://{HOST}:{self.port}"
        self.enterContext(Program(["dnsmasq", "--keep-in-foreground", "--conf-file=", "--pid-file=", "--no-resolv", "--no-hosts", "--local=/#/",
                                   "--listen-address=127.0.0.53", "--bind-interfaces", f"--host-record={HOST},127.0.0.1",
                                   f"--srv-host=_etcd-client-ssl._tcp.{HOST},{HOST},{self.port}"], self.servers / "dns.log"))
        wait_for(lambda: output_of("ss", "-Hlun", "sport = :53"), PATIENCE, "the DNS server")

    def mount(self, kind, folder):
        folder.mkdir(exist_ok=True)
        output_of("mount", "-t", kind, kind, folder)
        self.addCleanup(output_of, "umount", "--lazy", folder)

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def use_dns(self):
        self.write("etc/resolv.conf", "nameserver 127.0.0.53\n")

    def configure(self, **settings):
        self.write("config.yaml", json.dumps(settings))

    def command(self, *words, code=0, **variables):
        done = subprocess.run([*self.program, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=PATIENCE, env={**os.environ, **variables})
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def expect(self, what, condition):
        try:
            wait_for(condition, PATIENCE, what, pause=0.3)
        except TimeoutError as error:
            self.fail(f"{error}\n{self.log.read_text()}")

    def start_monitor(self, **variables):
        monitor = self.enterContext(Monitor([*self.program, self.endpoints], self.log, env=variables))
        self.api, self.server = monitor.api, f"--server={monitor.url}"
        self.expect("a healthy cluster", lambda: not monitor.alive() or self.api.json("/api/v1/cluster/status")["healthy"])
        self.assertTrue(monitor.alive(), self.log.read_text())
        return monitor

    def start_channels(self):
        """A webhook and a mail server, both with TLS. Returns their settings."""
        self.webhook = self.enterContext(Receiver(lambda _: (204, b""), tls=self.context))
        mail = Controller(Mailbox(), hostname="127.0.0.1", port=free_port(), tls_context=self.context, require_starttls=True)
        mail.start()
        self.addCleanup(mail.stop)
        return {"webhook": {"enabled": True, "url": f"https://{HOST}:{self.webhook.port}/"},
                "email": {"enabled": True, "smtp_server": HOST, "smtp_port": mail.port, "from": "mon@example.com", "to": ["ann@example.com"]}}

    def start_postgres(self):
        """It requires TLS and a password. Returns the settings of the storage."""
        self.postgres = postgres = Postgres(self.servers / "postgres")
        self.addCleanup(postgres.stop)
        for source, name in (("server_cert", "server.crt"), ("server_key", "server.key")):
            output_of("install", "-o", "postgres", "-m", "600", self.tls[source], postgres.data / name)
        (postgres.data / "pg_hba.conf").write_text("host all postgres 127.0.0.1/32 trust\nhostssl all monitor 127.0.0.1/32 scram-sha-256\n")
        for statement in ("CREATE USER monitor SUPERUSER PASSWORD 'secret'", "ALTER SYSTEM SET ssl = on", "SELECT pg_reload_conf()"):
            postgres.sql(statement)
        url = f"postgresql://monitor@{HOST}:{postgres.port}/postgres?sslmode=verify-full&sslrootcert=system"
        return {"type": "postgres", "directory": "/state", "postgres": {"url": url, "password_file": "/" + self.write("password", "secret").name}}


class MainJobs:
    """For a root that has /proc, /dev and /tmp, and trusts the test's authority."""

    def test_commands(self):
        self.command("check", self.endpoints)
        self.command("ctl", "put", "größe", "saved", self.endpoints)
        self.assertIn("saved", self.command("ctl", "get", "größe", f"--discovery-srv={HOST}"))
        self.command("bench", "write", "--ops=500", "--warm-up=0s", self.endpoints)
        self.command("ctl", "snapshot", "save", "snapshot.db", self.endpoints)
        snapshot = self.root / "snapshot.db"
        for name, packed in (("packed.xz", lzma.compress(snapshot.read_bytes())), ("packed.zst", output_of("zstd", "-qc", snapshot))):
            (self.root / name).write_bytes(packed)
            self.assertIn("saved", self.command("ctl", "get", "größe", f"--file={name}"))

    def test_monitor(self):
        self.configure(alerts=self.start_channels(), storage=self.start_postgres())
        monitor = self.start_monitor()
        self.assertIn(b"<script", self.api.get("/ui/")[1])
        self.cluster.kill("m1")
        self.expect("the notification", lambda: any('"critical"' in request.text for request in self.webhook.requests))
        self.expect("events in PostgreSQL", lambda: self.postgres.sql("SELECT count(*) FROM etcd_monitor.event") != "0")
        if not EMULATED:
            self.assertNotIn(".so", Path(f"/proc/{monitor.pid}/maps").read_text())
        monitor.signal(signal.SIGTERM)
        self.assertEqual(monitor.process.wait(PATIENCE), 0, self.log.read_text())

    def test_backup(self):
        self.cluster.ctl("put", "a", "saved")
        self.configure(storage={"directory": "/state"}, backup={"directory": "/backups"})
        if EMULATED:
            self.command("backup", "now", self.endpoints)
        else:
            self.start_monitor()
            self.expect("a backup, which a child process takes", lambda: list(self.root.glob("backups/default/*.json")))
        self.command("backup", "fetch", "--file=fetched.db")
        self.assertIn("saved", self.command("ctl", "get", "a", "--file=fetched.db"))

    def test_time_zones(self):
        for zone, code in (("Europe/Berlin", 0), ("Europe/Atlantis", 2)):
            self.configure(alerts={"delivery": {"digest_location": zone}})
            self.command("config", "check", code=code)
        self.configure()
        self.start_monitor(TZ="Asia/Kolkata")
        self.assertIn("+05:30", self.command("history", "events", self.server, TZ="Asia/Kolkata"))

    def test_top(self):
        for locale in ("C.UTF-8", "C"):
            ours, theirs = pty.openpty()
            top = subprocess.Popen([*self.program, "top", self.endpoints], stdin=theirs, stdout=theirs, stderr=theirs,
                                   env={**os.environ, "TERM": "xterm-256color", "LC_ALL": locale})
            for cleanup in ((os.close, ours), (os.close, theirs), (top.wait,), (top.kill,)):
                self.addCleanup(*cleanup)
            shown = b""
            while b"quit" not in shown and select.select([ours], [], [], PATIENCE)[0]:
                shown += os.read(ours, 65_536)
            self.assertIn(b"\x1b[?1049h", shown, "the terminal's second screen")
            os.write(ours, b"q")
            self.assertEqual(top.wait(PATIENCE), 0)


class EmptyRoot(RootCase):
    def test_needs_no_file(self):
        self.command("check", f"--endpoints=https://localhost:{self.port}", "--cacert=/" + self.write("ca.pem", self.authority).name)

    def test_hosts_file(self):
        self.write("ca.pem", self.authority)
        self.command("ctl", "get", "a", self.endpoints, "--cacert=ca.pem", code=1)
        self.write("etc/hosts", f"127.0.0.1 {HOST}\n")
        self.command("ctl", "get", "a", self.endpoints, "--cacert=ca.pem")

    def test_each_client_finds_the_authorities(self):
        self.use_dns()
        self.configure(alerts=self.start_channels(), storage=self.start_postgres())

        def connect(code, **variables):
            for words in (["ctl", "get", "a", self.endpoints], ["alerts", "test", "webhook"], ["alerts", "test", "email"]):
                self.assertIn("certificate" if code else "", self.command(*words, code=code, **variables), words)
            self.assertIn("certificate" if code else "no monitor has registered", self.command("fleet", "status", code=1, **variables))

        connect(1)
        hashed = output_of("openssl", "x509", "-in", self.tls["ca"], "-noout", "-hash").decode().strip()
        for system, name in {**BUNDLES, "a folder": f"etc/ssl/certs/{hashed}.0"}.items():
            with self.subTest(system):
                bundle = self.write(name, self.authority)
                connect(0)
                bundle.unlink()
        connect(0, SSL_CERT_FILE="/" + self.write("own.pem", self.authority).name)

    def test_notices(self):
        folder = UNPACKED / "share/doc/etcd-monitor"
        self.assertIn("GNU LESSER GENERAL PUBLIC LICENSE", (folder / "third-party-licenses.txt").read_text())
        names = {package["name"] for package in json.loads((folder / "etcd-monitor.spdx.json").read_text())["packages"]}
        self.assertLessEqual({"libc6-dev", "libssl-dev", "libnghttp2-dev", "curl", "postgresql-17", "libarchive", "ncurses", "tzdata"}, names)


class MinimalRoot(MainJobs, RootCase):
    """What a container without an image has, and one authority."""

    def setUp(self):
        super().setUp()
        self.use_dns()
        self.write(BUNDLES["RHEL"], self.authority)
        self.mount("proc", self.root / "proc")
        for folder in ("dev", "tmp"):
            (self.root / folder).mkdir()
        os.mknod(self.root / "dev/null", stat.S_IFCHR | 0o666, os.makedev(1, 3))
        (self.root / "dev/stdin").symlink_to("/proc/self/fd/0")


@unittest.skipIf(EMULATED, "the emulator makes the system calls")
class OldKernel(MinimalRoot):
    """The system calls that Linux 3.17 does not have fail."""

    def setUp(self):
        super().setUp()
        calls = "clone3,close_range,copy_file_range,epoll_pwait2,faccessat2,membarrier,openat2,pidfd_open,preadv2,pwritev2,rseq,statx"
        self.program[:0] = ["strace", "-DDfqq", f"--output={self.servers}/calls", f"--trace={calls}", f"--inject={calls}:error=ENOSYS"]


class OldDebian(MainJobs, RootCase):
    """Its settings name only modules that the program cannot load."""

    def setUp(self):
        super().setUp()
        output_of("cp", "-a", f"{ROOT}/.deps/old-debian/.", self.root)
        self.use_dns()
        self.mount("proc", self.root / "proc")
        with (self.root / "etc/ssl/certs/ca-certificates.crt").open("a") as bundle:
            bundle.write(self.authority)
        self.write("etc/nsswitch.conf", "passwd: compat\nhosts: hesiod\n")
        self.write("etc/ssl/openssl.cnf", "openssl_conf = a\n[a]\nalg_section = b\n[b]\ndefault_properties = fips=yes\n")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
