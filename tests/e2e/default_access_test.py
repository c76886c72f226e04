#!/usr/bin/python3 -B
"""default_access_test.py ETCD_MONITOR: with default settings, clients without a credential read no private text and change nothing.
Viewers do not see written prefixes, and failing channels and stores do not show their secrets.

It needs root, for a second network namespace and the user nobody."""

import json
import os
import re
import shutil
import signal
import socketserver
import subprocess
import sys
import threading
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, Program, Receiver, free_port  # noqa: E402

MARKER = "m4rk3r"
ADDRESS = "192.0.2.1"
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
PUBLIC = {"/", "/health", "/metrics", "/openapi.json", "/docs/runbooks/{rule}", "/api/v1/cluster/status", "/api/v1/cluster/leader",
          "/api/v1/metrics/current", "/api/v1/metrics/latency"}
SILENCE = json.dumps({"matchers": ["cluster=prod"], "for": "1h"})


class DefaultAccess(MonitorCase):
    program = Path(sys.argv[1]).resolve()

    def command(self, *words, prefix=()):
        """In another directory than the monitor's, with only the port."""
        return subprocess.run([*prefix, self.copy, *words, f"--api-port={self.port}"], capture_output=True, text=True, cwd="/",
                              env=self.monitor_environment)

    def own(self, path):
        done = self.command("api", path)
        if done.returncode != 0:
            raise OSError(done.stderr)
        return done.stdout

    def curl(self, client, path, *flags):
        prefix, host = self.clients[client]
        done = subprocess.run([*prefix, "curl", "-q", "-si", "--noproxy", "*", "--max-time", "20", "-w", "\n%{http_code}", *flags,
                               f"http://{host}:{self.port}{path}"], capture_output=True)
        text, _, status = done.stdout.decode(errors="replace").rpartition("\n")
        return int(status), text

    def setUp(self):
        super().setUp()
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        other = self.enterContext(Program(["unshare", "--net", "sleep", "600"], self.folder / "other.log"))
        self.wait("the other machine", lambda: os.readlink(f"/proc/{other.pid}/ns/net") != os.readlink("/proc/self/ns/net"))
        enter = ["nsenter", "--target", str(other.pid), "--net"]
        for prefix, line in (([], f"link add near type veth peer name far netns {other.pid}"), ([], f"addr add {ADDRESS}/24 dev near"),
                             ([], "link set near up"), (enter, "addr add 192.0.2.2/24 dev far"), (enter, "link set far up")):
            subprocess.run([*prefix, "ip", *line.split()], check=True)
        self.clients = {"stranger": (enter, ADDRESS), "local user": (NOBODY, "127.0.0.1")}
        # The user nobody may not be able to enter the build directory.
        self.folder.chmod(0o755)
        self.copy = self.folder / "etcd-monitor"
        self.copy.touch()
        subprocess.run(["mount", "--bind", self.program, self.copy], check=True)
        self.addCleanup(subprocess.run, ["umount", self.copy])
        self.home = self.folder / "home"
        self.home.mkdir()
        self.monitor_environment = {"PATH": os.environ["PATH"], "HOME": str(self.home), "ETCD_MONITOR_API_ANONYMOUS_ROLE": ""}

    def evidence(self):
        return self.monitor_log() if (self.folder / "monitor.log").exists() else ""

    def plant_markers(self):
        webhook = self.enterContext(Receiver())
        self.start_cluster()
        keys = "".join(f'put /{MARKER}-prefix/{MARKER}-key-{number} {MARKER}-value\n' for number in range(120))
        self.ctl("txn", stdin=f"\n{keys}\n\n")
        rule = {"alert": "Custom", "expr": "etcd_server_has_leader == 1", "labels": {"severity": "critical", "team": f"{MARKER}-label"},
                "annotations": {"summary": f"{MARKER}-summary"}}
        self.configure(api={"host": "0.0.0.0", "keys": True}, monitoring={"metrics_interval": "1s"},
                       backup={"directory": str(self.folder / f"{MARKER}-backups"), "interval": 0},
                       alerts={"webhook": {"enabled": True, "url": f"{webhook.url}?{MARKER}-url"}, "rules": [rule],
                               "exec": {"enabled": True, "command": [shutil.which("false"), f"{MARKER}-argument"]}})
        self.start_monitor()
        self.wait("the custom alert", lambda: f"{MARKER}-summary" in self.own("/api/v1/alerts"))
        # The API server of Kubernetes stores the name of the writer in the value.
        pod = json.dumps({"kind": "Widget", "apiVersion": "a/v1", "metadata": {"managedFields": [
            {"manager": f"{MARKER}-writer", "operation": "Update", "time": "2100-01-01T00:00:00Z"}]}})

        def is_written():
            self.ctl("put", f"/registry/a/widgets/{MARKER}-namespace/one", pod)
            return f"{MARKER}-writer" in self.own("/api/v1/writes")
        self.wait("a sample of the writes", is_written)
        self.ctl("del", "--prefix", f"/{MARKER}-prefix/")
        self.wait("the alert about the deletion", lambda: f"{MARKER}-prefix" in self.own("/api/v1/alerts"))
        self.wait("an incident", lambda: json.loads(self.own("/api/v1/incidents"))["incidents"])
        self.incident = json.loads(self.own("/api/v1/incidents"))["incidents"][0]["id"]
        for words in (["incident", "note", self.incident, f"--comment={MARKER}-note"],
                      ["silence", "add", "HighLatency", "--cluster=prod", f"--comment={MARKER}-silence", "--by=ann"]):
            done = self.command(*words)
            self.assertEqual(done.returncode, 0, done.stderr)
        for path in ("/api/v1/cluster/status", f"/api/v1/incidents/{self.incident}", "/api/v1/silences", "/api/v1/config"):
            self.assertIn(MARKER, self.own(path), path)

    def changeable_state(self):
        lists = {name: json.loads(self.own(f"/api/v1/{path}"))[name] for name, path in
                 {"silences": "silences", "benchmarks": "performance/benchmark", "repairs": "repairs"}.items()}
        changes = [entry for entry in json.loads(self.own("/api/v1/audit?limit=1000"))["entries"] if entry["status"] < 400]
        return lists, changes, json.loads(self.ctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]

    def check_all_routes(self):
        before = self.changeable_state()
        paths = json.loads(self.own("/openapi.json"))["paths"]
        self.assertGreater(len(paths), 60)
        files = ["/ui/", "/docs/guide/README.md", *re.findall(r"/ui/assets/[\w.-]+", self.curl("stranger", "/ui/")[1])]
        self.assertGreater(len(files), 2)
        for client in self.clients:
            for route, method in [(route, method) for route in paths for method in paths[route]] + [(file, "get") for file in files]:
                with self.subTest(client=client, method=method, route=route):
                    path = route.replace("{id}", self.incident).replace("{rule}", "KeysDeleted")
                    body = [] if method == "get" else ["-H", "Content-Type: application/json", "-d", SILENCE]
                    status, text = self.curl(client, f"{path}?cluster=prod", "-X", method.upper(), *body)
                    self.assertNotIn(MARKER, text)
                    self.assertNotIn(str(self.folder), text)
                    if not route.startswith("/auth/") or (method, route) == ("post", "/auth/link"):
                        self.assertEqual(status, 200 if route in PUBLIC or route in files else 401)
        self.assertEqual(self.changeable_state(), before)
        self.assertEqual(before[0]["silences"][0]["created_by"], "ann")

    def check_routes_as_a_viewer(self):
        def is_sampled():
            for number in range(3):
                self.ctl("put", f"/customers/alice/{number}", "value")
            return "/customers/" in self.own("/api/v1/writes")
        self.wait("a sample of the writes", is_sampled)
        created = subprocess.run([self.program, "token", "create", "wall", "--role=viewer", f"--config={self.config}"], capture_output=True, text=True)
        login = ["-H", f"Authorization: Bearer {created.stdout.strip()}"]
        self.wait("the token", lambda: self.curl("local user", "/api/v1/alerts", *login)[0] == 200)
        for route, methods in json.loads(self.own("/openapi.json"))["paths"].items():
            if "get" in methods and "stream" not in route:
                with self.subTest(route=route):
                    text = self.curl("local user", route.replace("{id}", self.incident) + "?cluster=prod", *login)[1]
                    self.assertNotIn("/customers/", text)

    def check_commands_of_another_user(self):
        status = self.command("status", prefix=NOBODY)
        self.assertRegex(status.stdout, rf"(?s)^prod: \w+\n.*m1 +leader.*: sudo etcd-monitor status --api-port={self.port}\n$", status.stderr)
        self.assertNotIn(MARKER, status.stdout)
        refused = self.command("silence", "add", "NoLeader", "--for=5m", prefix=NOBODY)
        self.assertEqual(refused.returncode, 1)
        printed = refused.stderr.partition(": sudo ")[2]
        subprocess.run(["sh", "-c", f"./{printed}"], cwd=self.folder, env=self.monitor_environment, check=True, capture_output=True)
        self.assertIn("NoLeader", self.own("/api/v1/silences"))

    def check_credentials_over_plain_http(self):
        created = subprocess.run([self.program, "token", "create", "cron", "--role=admin", f"--config={self.config}"], capture_output=True, text=True)
        link = self.command("open").stdout.strip()
        cookie = re.search(r"Set-Cookie: ([^;]+)", self.curl("stranger", "/auth/login", "-d", link.partition("?")[2])[1])[1]
        for header in (f"Authorization: Bearer {created.stdout.strip()}", f"Cookie: {cookie}"):
            self.wait("the credential", lambda: self.curl("stranger", "/api/v1/alerts", "-H", header)[0] == 200)
            change = ["-H", header, "-H", "Content-Type: application/json", "-d", SILENCE]
            self.assertEqual(self.curl("stranger", "/api/v1/silences", *change)[0], 403)
            self.assertEqual(self.curl("local user", "/api/v1/silences?dry_run=true", *change)[0], 200)
            self.assertEqual(self.curl("local user", "/auth/link", "-H", header, "-X", "POST")[0], 403)

    def test_only_credentials_give_access(self):
        self.plant_markers()
        self.check_all_routes()
        self.check_routes_as_a_viewer()
        self.check_commands_of_another_user()
        self.check_credentials_over_plain_http()
        self.monitor.stop()
        self.assertEqual(list(self.home.iterdir()), [])


class RedisWithoutAuth(socketserver.StreamRequestHandler):
    """As a Redis in which AUTH is renamed."""

    def handle(self):
        words = self.request.recv(4096).decode().split("\r\n")[2::2]
        self.wfile.write(f"-ERR unknown command '{words[0]}', with args beginning with: {words[1:]}\r\n".encode())


class FailuresKeepSecrets(MonitorCase):
    """Each secret is a short word without digits, and each server sends back what it has received."""

    program = DefaultAccess.program
    secret = "mrkr"

    def command(self, *words):
        done = subprocess.run([self.program, *words, f"--config={self.config}"], capture_output=True, text=True)
        return done.stdout + done.stderr

    def test_no_failing_channel_or_store_shows_one(self):
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        secret = self.secret
        echo = self.enterContext(Receiver(lambda request: (400, f"{request.path} has the wrong key {secret}".encode())))
        redis = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), RedisWithoutAuth))
        threading.Thread(target=redis.serve_forever, daemon=True).start()
        self.addCleanup(redis.shutdown)
        url = f"{echo.url}/{secret}"
        closed = free_port()
        channels = {**{chat: {"webhook_url": url} for chat in ("slack", "teams", "discord", "mattermost")},
                    "webhook": {"url": echo.url, "headers": [f"X-Key: {secret}"]},
                    "pagerduty": {"url": echo.url, "routing_key": secret},
                    "opsgenie": {"api_url": echo.url, "api_key": secret},
                    "telegram": {"api_url": echo.url, "bot_token": f"1:{secret}", "chat_id": "1"},
                    "ntfy": {"url": echo.url, "topic": secret},
                    "alertmanager": {"urls": [echo.url], "username": "ann", "password": secret},
                    "email": {"smtp_server": "127.0.0.1", "smtp_port": closed, "from": "a@example.com", "to": ["b@example.com"],
                              "username": "ann", "password": secret},
                    "exec": {"command": [sys.executable, "-c", "import argparse; argparse.ArgumentParser().parse_args()", f"--token={secret}"]}}
        types = re.search(r"available channels: (.*)", subprocess.run([self.program, "alerts", "test", "unknown", "--config=/dev/null"],
                                                                     capture_output=True, text=True).stderr)[1]
        self.assertCountEqual(channels, types.split(", "))
        self.start_cluster()
        self.configure(alerts={**{name: {"enabled": True, **options} for name, options in channels.items()},
                               "heartbeat": {"enabled": True, "url": url}},
                       export={"remote_write": {"enabled": True, "url": url, "interval": "1s"}},
                       storage={"type": "postgres", "postgres": {"url": f"postgresql://127.0.0.1:{closed}/monitor", "password": secret}},
                       queue={"type": "redis", "redis": {"url": f"redis://127.0.0.1:{redis.server_address[1]}", "password": secret}},
                       backup={"interval": 0,
                               "s3": {"endpoint": echo.url, "bucket": "backups", "access_key": "id", "secret_key": secret, "session_token": secret}})
        self.start_monitor()
        self.wait("the monitor", lambda: self.api("cluster/status")["healthy"])
        shown = {name: self.command("alerts", "test", name) for name in channels}
        for name in set(channels) - {"email"}:
            self.assertIn("<secret>", shown[name], name)
        self.wait("the failed push", lambda: re.search("cannot push metrics.*<secret>", self.monitor_log()))
        shown["doctor"] = self.command("doctor")
        for store in ("postgres", "redis", "bucket", "heartbeat"):
            self.assertRegex(shown["doctor"], rf"(?mi)^ *failed +{store} ")
        shown |= {path: json.dumps(self.api(path)) for path in ("alerts/channels", "alerts", "incidents", "audit", "events", "config")}
        shown |= {"status": self.command("status"), "log": self.monitor_log()}
        for place, text in shown.items():
            self.assertNotIn(secret, text, place)

    def test_no_refused_reload_shows_one(self):
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        chat = self.enterContext(Receiver())
        program = self.folder / f"page {self.secret}"
        program.symlink_to(shutil.which("true"))
        self.start_cluster()
        self.configure(alerts={"slack": {"enabled": True, "webhook_url": chat.url}, "exec": {"enabled": True, "command": [str(program)]}})
        self.start_monitor()
        self.wait("the monitor", lambda: self.api("cluster/status")["healthy"])
        program.unlink()
        shown = {"test": self.command("alerts", "test", "exec")}
        self.assertIn("No such file", shown["test"])
        mistakes = [f"slack: {{webhook_url_file: '{chat.url}/{self.secret}'}}", f"slack: {{enabled: true, webhook_url {self.secret}}}",
                    f"email: {{password: !{self.secret} a}}", f"exec: {{enabled: true, command: ['page --token {self.secret}']}}"]
        for count, mistake in enumerate(mistakes, 1):
            self.config.write_text(f"alerts: {{{mistake}}}")
            os.kill(self.monitor.pid, signal.SIGHUP)
            self.wait("the refusal", lambda: self.monitor_log().count("reload refused") >= count)
            shown[mistake] = self.command("config", "check") + json.dumps(self.api("alerts"))
        self.wait("its notification", lambda: any("reload" in str(request.body) for request in chat.requests))
        shown |= {path: json.dumps(self.api(path)) for path in ("alerts/channels", "alerts/history", "incidents", "events")}
        shown |= {"chat": str(chat.requests), "log": self.monitor_log()}
        for place, text in shown.items():
            self.assertNotIn(self.secret, text, place)


if __name__ == "__main__":
    if sys.argv[2:] != ["inside"]:
        os.execvp("unshare", ["unshare", "--net", "--mount", sys.executable, "-B", *sys.argv[:2], "inside"])
    unittest.main(argv=sys.argv[:1])
