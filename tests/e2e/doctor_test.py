#!/usr/bin/env python3
"""doctor_test.py ETCD_MONITOR: `doctor` passes on a set-up that works, and names what is wrong with one that does not."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Program, Receiver, free_port  # noqa: E402
from harness.certificates import Authority, self_signed  # noqa: E402
from harness.postgres import Postgres  # noqa: E402
from harness.s3_service import REGION, S3Service  # noqa: E402


class Doctor(MonitorCase):
    program = str(Path(sys.argv.pop(1)).resolve())

    def setUp(self):
        super().setUp()
        self.answer = 200
        self.webhook = self.enterContext(Receiver(lambda _: (self.answer, b"no such hook")))
        self.alerts = {"webhook": {"enabled": True, "url": self.webhook.url}}
        self.backup = {"directory": str(self.folder / "backups"), "verify": {"etcd_dir": [str(Path(self.version.etcdctl).parent)]}}
        self.start_cluster(flags=["--bcrypt-cost=4"])

    def command(self, *words, stdin="", **variables):
        """In the directory of config.yaml."""
        return subprocess.run([self.program, *words], cwd=self.folder, env=os.environ | {"ETCD_MONITOR_LOGIN_FILE": str(self.folder / "login.json")} | variables,
                              input=stdin, capture_output=True, text=True, timeout=200)

    def expect(self, code, *patterns, flags=(), **variables):
        result = self.command("doctor", *flags, **variables)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        for pattern in patterns:
            self.assertRegex(result.stdout, pattern)
        return result.stdout

    def start_answering_monitor(self):
        self.start_monitor()
        self.wait("the monitor", lambda: self.command("health").returncode == 0)

    def api_certificate(self):
        """Its name is not that of the loopback address."""
        certificate, key = self_signed(self.folder / "api", "monitor", "DNS:monitor.example.com")
        return {"cert_file": str(certificate), "key_file": str(key)}

    def test_a_set_up_and_its_changes(self):
        self.configure(alerts=self.alerts, backup=self.backup, api={"tls": self.api_certificate()})
        self.expect(1, "FAILED +configuration +No monitor answers", "unknown +backups", flags=["--wait=1ms"])
        self.start_answering_monitor()
        result = json.loads(self.expect(0, flags=["-o", "json"]))
        self.assertEqual([(each["check"], each["result"]) for each in result["checks"]],
                         [(name, "ok") for name in ("configuration", "members", "permissions", "channels", "backups")])
        self.assertIn("Nothing is wrong", self.webhook.requests[-1].text)

        self.answer = 404
        self.expect(1, "FAILED +channels +webhook: .*HTTP 404")
        self.assertRegex(self.command("status").stdout, "Notifications to webhook are failing.*HTTP 404")
        self.assertIn("this shell", self.command("alerts", "test", "webhook").stdout)
        self.answer = 200

        settings = json.loads(self.config.read_text())
        settings["alerts"]["webhook"]["timeout"] = "20s"
        self.config.write_text(json.dumps(settings))
        self.expect(1, "older configuration: .* differs in `alerts`", "unknown +channels")
        other = self.folder / "other.yaml"
        other.write_text(json.dumps(settings))
        self.expect(1, rf"Another monitor holds .* process {self.monitor.process.pid}, with {self.config}", flags=[f"--config={other}"])
        self.monitor.signal(signal.SIGHUP)
        self.wait("the reload", lambda: "reloaded" in self.monitor_log())
        self.config.write_text(f"# A comment changes nothing.\n{json.dumps(settings, indent=2)}")
        self.expect(0)
        self.assertNotIn("are failing", self.command("status").stdout)
        self.assertEqual(len(list(self.folder.glob("backups/prod/*.db"))), 1, "a repeated check takes no further backup")

        other.write_text(json.dumps(settings | {"api": {"port": self.port}}))
        self.expect(1, "Another monitor holds https://", flags=[f"--config={other}"])
        # Without the file of the local token, which has the scheme.
        self.expect(1, "answers only with TLS", flags=[f"--config={other}"], HOME=str(self.folder / "other"))
        other.write_text(json.dumps(settings | {"api": {"port": self.webhook.port}}))
        self.expect(1, "Another program holds", flags=[f"--config={other}"])

    def test_servers_that_work(self):
        self.folder.chmod(0o755)
        postgres, bucket, port = Postgres(self.folder / "postgres"), S3Service(), free_port()
        self.addCleanup(postgres.stop)
        self.addCleanup(bucket.server.server_close)
        self.addCleanup(bucket.server.shutdown)
        self.addCleanup(Program(["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""], self.folder / "redis.log").stop)
        self.wait("Redis", lambda: "Ready to accept" in (self.folder / "redis.log").read_text())
        self.configure(alerts=self.alerts, storage={"type": "postgres", "directory": str(self.folder / "state"), "postgres": {"url": postgres.url}},
                       queue={"type": "redis", "redis": {"url": f"redis://127.0.0.1:{port}"}},
                       backup={"verify": self.backup["verify"],
                               "s3": {"bucket": "backups", "endpoint": bucket.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}})
        self.start_answering_monitor()
        self.expect(0, "ok +postgres", "ok +redis", "ok +bucket", "is verified")

    def test_servers_that_do_not_work(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        refusing = self.enterContext(socket.socket())
        refusing.bind(("127.0.0.1", 0))
        closed = f"127.0.0.1:{refusing.getsockname()[1]}"
        self.answer = 404
        self.configure(alerts={"heartbeat": {"enabled": True, "url": self.webhook.url}},
                       storage={"type": "postgres", "directory": str(self.folder / "state"), "postgres": {"url": f"postgresql://monitor@{closed}/monitor"}},
                       queue={"type": "redis", "redis": {"url": f"redis://{closed}"}},
                       backup={"s3": {"bucket": "backups", "endpoint": f"http://127.0.0.1:{silent.getsockname()[1]}", "access_key": "a", "secret_key": "b"}})
        self.start_answering_monitor()
        self.wait("the members", lambda: self.command("status").returncode == 0)
        began = time.monotonic()
        self.expect(1, "FAILED +heartbeat .*HTTP 404", "FAILED +postgres .*refused", "FAILED +redis .*refused", "FAILED +bucket .*no answer within 10 s",
                    "unknown +backups")
        self.assertLess(time.monotonic() - began, 15)

    def test_routes_silences_and_alerts_through_prometheus(self):
        def route(cluster: str) -> None:
            self.configure(alerts={"heartbeat": {"enabled": True, "url": self.webhook.url},
                                   "routing": {"routes": [{"name": "quiet", "match": [f"cluster={cluster}"], "channels": ["none"]}]}})

        route("prod")
        self.start_answering_monitor()
        self.expect(1, "FAILED +channels .*\n.*--alerts-via-prometheus")
        self.assertEqual(self.command("silence", "add", "--cluster=prod", "--for=365d", "--comment=later").returncode, 0)
        self.expect(0, "ok +channels", "ok +routes", "ok +heartbeat", "warning +silences +prod: All alerts are silenced", flags=["--alerts-via-prometheus"])
        route("prdo")
        self.monitor.signal(signal.SIGHUP)
        self.wait("the reload", lambda: "reloaded" in self.monitor_log())
        self.expect(1, "FAILED +routes .*did you mean prod", flags=["--alerts-via-prometheus"])

    def test_the_example_key_of_older_guides(self):
        encryption = {"enabled": True, "recipients": ["age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"]}
        self.configure(alerts=self.alerts, backup=self.backup | {"encryption": encryption})
        self.assertRegex(self.command("config", "check").stdout, "(?s)warning: .* the example key.*is valid")
        self.start_answering_monitor()
        self.expect(1, "ok +channels", "FAILED +backups .* the example key")

    def test_its_requests_do_not_count_as_those_of_clients(self):
        for words in ("user add root:secret", "user grant-role root root", "user add watcher:secret", "role add watcher",
                      "role grant-permission watcher read health", "user grant-role watcher watcher", "auth enable"):
            self.ctl(*words.split())
        self.configure({"user": "watcher", "password": "secret"}, alerts=self.alerts, monitoring={"metrics_interval": "1s"})
        self.start_answering_monitor()

        def counted(name):
            lines = self.command("api", "/metrics").stdout.splitlines()
            return sum(float(line.split()[-1]) for line in lines if line.startswith(f"etcdmon_member_{name}_total"))

        self.wait("the first pages", lambda: self.api("metrics/current")["rejected"] is not None)
        self.assertIn("etcd allows monitoring", self.command("doctor").stdout)
        # A later page has this write, and so the requests before it.
        self.ctl("--user=root:secret", "put", "key", "value")
        self.wait("the next page", lambda: counted("write_requests"))
        self.assertEqual(counted("rejected_requests"), 0)

    def test_logins(self):
        for words in ("user add root:secret", "user grant-role root root", "user add watcher:secret", "role add watcher",
                      "role grant-permission watcher read health", "user grant-role watcher watcher", "auth enable"):
            self.ctl(*words.split())
        authority = Authority.create(self.folder)
        authority.issue(self.folder / "api")
        self.configure({"user": "watcher", "password": "secret"}, alerts={**self.alerts, "external_url": f"http://localhost:{self.port}"}, backup=self.backup,
                       api={"tls": {"cert_file": str(self.folder / "api.crt"), "key_file": str(self.folder / "api.key")}, "auth": {"enabled": True}})
        self.start_answering_monitor()
        # In another home, a command does not find the local token.
        self.expect(2, "unknown +configuration .* requires a valid token", "unknown +members", HOME=str(self.folder / "other"))
        token = self.command("token", "create", "ann", "--role=operator").stdout.strip()
        denied = "FAILED +permissions +prod: etcd does not allow backups for the user watcher"
        self.expect(1, "ok +members", denied, "Fix: .*`privileged: ", "unknown +backups", ETCD_MONITOR_TOKEN=token)

        self.ctl("--user=root:secret", "user", "grant-role", "watcher", "root")
        login = self.command("login", f"https://127.0.0.1:{self.port}", f"--cacert={authority.certificate}", stdin=token)
        self.assertEqual(login.returncode, 0, login.stderr)
        self.expect(0, "etcd allows monitoring and backups", "is verified", "warning +scrape .* Prometheus needs a token", "`scheme: https` and `authorization: ",
                    f"warning +links .* to https://localhost:{self.port}")
        self.assertRegex(self.command("config", "check").stdout, "(?s)warning: the links .*note: with logins, Prometheus needs a token")
        self.assertIn("etcdmon_build_info", self.command("api", "/metrics").stdout)
        self.assertNotIn("scrape", self.command("doctor").stdout)


if __name__ == "__main__":
    unittest.main()
