#!/usr/bin/env python3
"""contract_test.py ETCD_MONITOR NODE_TOOLS: compares the API of a monitor of a real etcd with its /openapi.json."""

import base64
import hashlib
import hmac
import http.client
import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional, Tuple

import jsonschema

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Monitor, Receiver, etcds, wait_for  # noqa: E402

MONITOR, NODE_TOOLS = sys.argv[1:3]
del sys.argv[1:3]
METHODS = ("get", "post", "put", "delete", "patch")
# Without authentication these answer with an error; access_test.cpp tests them.
LOGIN_ROUTES = ("/auth/login", "/auth/callback", "/auth/link", "/auth/logout")
# Repairs are off; repairs_test.py tests them.
ACCEPT_LOSS = "/api/v1/losses/{id}/accept"  # lost_data_test.py has a loss
REPAIR_ROUTES = ("/api/v1/repairs/{id}/approve", "/api/v1/repairs/{id}/reject")
# Neither repairs nor backups are configured, so none can be started.
TURNED_OFF = ("/api/v1/repairs", "/api/v1/backups")


def configuration(folder: Path, etcd: str, receiver: str) -> Dict:
    return {
        "clusters": [{"name": "prod", "endpoints": [etcd]}],
        "monitoring": {"pulse_interval": "200ms", "health_check_interval": "1s", "metrics_interval": "1s"},
        "api": {"keys": True},
        "storage": {"directory": str(folder / "state")},
        "alerts": {
            "rules": [{"alert": "Always", "expr": "etcd_server_has_leader > 0", "for": "0s"}],
            "webhook": {"enabled": True, "url": receiver + "/accepted"},
            "mattermost": {"enabled": True, "webhook_url": receiver + "/refused"}}}


def closed(schema: Any) -> Any:
    """A copy of the schema that allows only the described members."""
    if isinstance(schema, list):
        return [closed(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    copy = {name: closed(part) for name, part in schema.items()}
    if isinstance(copy.get("properties"), dict) and "type" in copy:
        copy.setdefault("additionalProperties", False)
    return copy


class ContractCase(unittest.TestCase):
    """A monitor for all tests of a class, and its contract."""

    @classmethod
    def start(cls, configuration: Dict) -> None:
        config = cls.folder / "config.yaml"
        config.write_text(json.dumps(configuration))
        cls.port = cls.enterClassContext(Monitor([MONITOR, f"--config={config}"], cls.folder / "monitor.log")).port
        wait_for(lambda: cls.ask("get", "/health")[0] == 200, 20, "the monitor to answer")
        cls.document = json.loads(cls.ask("get", "/openapi.json")[2])
        cls.schemas = closed(cls.document)

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        cls.addClassCleanup(scratch.cleanup)
        cls.folder = Path(scratch.name)

    @classmethod
    def ask(cls, method: str, path: str, body: Any = None, headers: Optional[Dict[str, str]] = None) -> Tuple[int, str, str]:
        """Status, media type and text of an answer. Of an event stream, the events up to `resumed`."""
        connection = http.client.HTTPConnection("127.0.0.1", cls.port, timeout=20)
        try:
            text = json.dumps(body) if isinstance(body, dict) else body
            own = {"Content-Type": "application/json"} if isinstance(body, dict) else {}
            connection.request(method.upper(), path, text, {**own, **(headers or {})})
            response = connection.getresponse()
            media = response.headers.get_content_type()
            if media != "text/event-stream":
                return response.status, media, response.read().decode()
            lines = []
            while not lines or "resumed" not in lines[-1]:
                lines.append(response.readline().decode())
            return response.status, media, "".join(lines)
        except ConnectionRefusedError:
            return 0, "", ""
        finally:
            connection.close()

    def resolved(self, part: Dict) -> Dict:
        for name in part.get("$ref", "#").split("/")[1:]:
            part = self.document if part.get("$ref") else part
            part = part[name]
        return part

    def check(self, operation: Dict, answer: Tuple[int, str, str]) -> None:
        status, media, text = answer
        answers = operation["responses"]
        described = self.resolved(answers.get(str(status)) or answers[f"{status // 100}XX"])
        self.assertIn(media, described["content"])
        if not media.endswith("json"):
            return
        resolver = jsonschema.RefResolver("", self.schemas)
        validator = jsonschema.Draft202012Validator(closed(described["content"][media]["schema"]), resolver=resolver)
        for error in validator.iter_errors(json.loads(text)):
            self.fail(f"{'/'.join(map(str, error.path))}: {error.message}")


class Contract(ContractCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        receiver = cls.enterClassContext(Receiver(lambda request: (200 if request.path == "/accepted" else 404, b"")))
        cluster = etcds.Cluster(etcds.versions()[-1], cls.folder, members=1)
        cls.addClassCleanup(cluster.__exit__)
        cluster.__enter__()
        cls.start(configuration(cls.folder, cluster.url("m1"), receiver.url))
        wait_for(lambda: cls.ask("get", "/health?ready")[0] == 200, 20, "the monitor to be ready")
        cls.made: Dict[str, str] = {}

    def first(self, path: str, name: str, wanted: Callable[[Dict], bool] = lambda _: True) -> str:
        """Waits for an entry in this list, and returns its id."""
        found: List[str] = []

        def has_entry() -> bool:
            found[:] = [each["id"] for each in json.loads(self.ask("get", path)[2])[name] if wanted(each)]
            return bool(found)
        wait_for(has_entry, 20, f"one of the {name}")
        return found[0]

    def with_id(self, path: str) -> str:
        path = path.replace("{rule}", "QuorumLost.md")
        if "{id}" not in path:
            return path
        if "/dead-letters/" in path:
            one = self.first("/api/v1/alerts/dead-letters", "dead_letters")
        elif path.startswith("/api/v1/alerts/"):
            one = self.first("/api/v1/alerts", "alerts", lambda alert: alert["state"] == "firing")
        elif path.startswith("/api/v1/incidents/"):
            one = self.first("/api/v1/incidents", "incidents")
        elif path in REPAIR_ROUTES or path == ACCEPT_LOSS:
            one = "none"
        elif path.startswith("/api/v2/silence/"):
            one = self.made["/api/v1/silences"]
        else:
            one = self.made[path.split("/{id}")[0]]
        return path.replace("{id}", urllib.parse.quote(one))

    def operations(self) -> List[Tuple[str, str, Dict]]:
        """All operations, with DELETE last."""
        found = [(method, path, item[method]) for path, item in self.document["paths"].items() for method in METHODS
                 if method in item]
        return sorted(found, key=lambda each: each[0] == "delete")

    def query(self, operation: Dict) -> List[Tuple[str, str]]:
        parameters = [self.resolved(parameter) for parameter in operation.get("parameters", [])]
        return [(p["name"], str(p["example"])) for p in parameters if p["in"] == "query" and "example" in p]

    def test_every_operation_answers_as_described(self) -> None:
        for method, path, operation in self.operations():
            with self.subTest(f"{method} {path}"):
                body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("example")
                query = urllib.parse.urlencode(self.query(operation))
                answer = self.ask(method, f"{self.with_id(path)}?{query}", body)
                if (method, path) in (("get", "/auth/login"), ("get", "/auth/logout"), ("post", "/auth/logout")):
                    self.assertEqual(answer[0], 200 if (method, path) == ("get", "/auth/logout") else 303, answer)
                    continue
                refused = path in (*LOGIN_ROUTES, *REPAIR_ROUTES, ACCEPT_LOSS) or (method == "post" and path in TURNED_OFF)
                # A count of the keys waits for a benchmark or a fault to end; key_count_test.py tests when.
                refused |= path == "/api/v1/kv/prefixes/count" and answer[0] == 409
                self.assertEqual(answer[0] // 100, 4 if refused else 2, answer)
                self.check(operation, answer)
                if answer[0] in (201, 202) and method == "post":
                    self.made[path] = json.loads(answer[2]).get("id")

    def test_only_channels_that_accepted_a_message_are_notified(self) -> None:
        def notified() -> List[List[str]]:
            return [alert["notified"] for alert in json.loads(self.ask("get", "/api/v1/alerts")[2])["alerts"]]
        wait_for(lambda: ["webhook"] in notified(), 20, "the notified channels")

    def test_a_dry_run_creates_no_silence(self) -> None:
        operation = self.document["paths"]["/api/v1/silences"]["post"]
        example = operation["requestBody"]["content"]["application/json"]["example"]
        before = self.ask("get", "/api/v1/silences")[2]
        answer = self.ask("post", "/api/v1/silences?dry_run=true", example)
        self.assertEqual(answer[0], 200, answer)
        self.check(operation, answer)
        self.assertEqual(self.ask("get", "/api/v1/silences")[2], before)

    def test_errors_are_described_problems(self) -> None:
        for method, path, operation in self.operations():
            with self.subTest(f"{method} {path}"):
                refused = self.ask(method, path.replace("{id}", "none") + "?cluster=none&limit=x&from=x", {"none": "x"})
                if refused[0] >= 400:
                    self.check(operation, refused)

    def test_no_answer_is_cached_without_validation(self) -> None:
        for method, path, operation in self.operations():
            if method != "get" or path in LOGIN_ROUTES:
                continue
            with self.subTest(path):
                connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
                connection.request("HEAD", f"{self.with_id(path)}?{urllib.parse.urlencode(self.query(operation))}")
                self.assertIn(connection.getresponse().headers["Cache-Control"], ("no-store", "no-cache"))
                connection.close()

    def test_an_unchanged_page_is_described(self) -> None:
        for method, path, operation in self.operations():
            if method != "get" or path in LOGIN_ROUTES or path == "/api/v1/stream" or "{id}" in path:
                continue
            with self.subTest(path):
                wanted = f"{self.with_id(path)}?{urllib.parse.urlencode(self.query(operation))}"
                status = self.ask("get", wanted, headers={"If-None-Match": "*"})[0]
                self.assertEqual(status, 304 if "304" in operation["responses"] else 200)

    @unittest.skipUnless(shutil.which("promtool"), "skipped: promtool is not installed")
    def test_promtool_accepts_the_metrics(self) -> None:
        done = subprocess.run(["promtool", "check", "metrics"], input=self.ask("get", "/metrics")[2],
                              capture_output=True, text=True, timeout=20)
        self.assertEqual(done.stdout + done.stderr, "")

    def test_every_path_is_described(self) -> None:
        listed = re.findall(r"^(GET|POST|PUT|DELETE|PATCH) +(/\S*) ", self.ask("get", "/")[2], re.MULTILINE)
        self.assertEqual({(method.lower(), path) for method, path in listed},
                         {(method, path) for method, path, _ in self.operations()})

    def test_the_manual_lists_every_endpoint(self) -> None:
        generator = ROOT / "scripts/generate/api_endpoints.py"
        page = subprocess.run([sys.executable, generator], input=json.dumps(self.document), capture_output=True, check=True, text=True).stdout
        self.assertEqual((ROOT / "docs/reference/endpoints.md").read_text(encoding="utf-8").splitlines(), page.splitlines(), f"see {generator}")

    def test_redocly_accepts_the_document(self) -> None:
        file = self.folder / "openapi.json"
        file.write_text(json.dumps(self.document))
        # Alert ids are hexadecimal, so alerts/{id}/ack and alerts/dead-letters/{id} never match the same path. Logins redirect.
        command = [f"{NODE_TOOLS}/node_modules/.bin/redocly", "lint", str(file),
                   "--skip-rule=no-ambiguous-paths", "--skip-rule=operation-2xx-response"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, cwd=self.folder,
                              env={"PATH": "/usr/local/bin:/usr/bin:/bin", "REDOCLY_TELEMETRY": "off",
                                   "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertNotIn("warning", done.stderr, done.stderr)


class LoginContract(ContractCase):
    """Logins, and tokens as issuers write them."""

    SECRET = "s" * 40

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        done = subprocess.run([MONITOR, "user", "hash"], input=b"correct horse battery\n", capture_output=True, check=True)
        issuer = {"url": "https://issuer.test", "audiences": ["a"], "roles": {"sre": "admin"}, "secret": cls.SECRET}
        cls.start({"clusters": [{"name": "prod", "endpoints": ["127.0.0.1:1"]}],
                   "storage": {"directory": str(cls.folder / "state")},
                   "api": {"auth": {"enabled": True, "issuers": [issuer], "users": [
                       {"name": "ann", "password_hash": done.stdout.decode().split()[-1], "roles": ["admin"]}]}}})

    def test_errors_are_described(self) -> None:
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        requests = [("post", "/auth/login", "user=ann&password=wrong", form, 401),
                    ("post", "/auth/login", "", form, 401),
                    ("get", "/auth/callback", None, {}, 400),
                    ("get", "/auth/callback?code=x&state=y", None, {}, 400)]
        for method, path, body, headers, status in requests:
            for accept, media in (("*/*", "application/problem+json"), ("text/html,*/*;q=0.8", "text/html")):
                with self.subTest(f"{method} {path} {accept}"):
                    answer = self.ask(method, path, body, {**headers, "Accept": accept})
                    self.assertEqual(answer[:2], (status, media))
                    self.check(self.document["paths"][path.split("?")[0]][method], answer)

    def test_a_token_may_have_200_groups(self) -> None:
        def coded(data: bytes) -> bytes:
            return base64.urlsafe_b64encode(data).rstrip(b"=")

        def answer(groups: int) -> Tuple[int, str, str]:
            names = [f"{i:08x}-0000-4000-8000-000000000000" for i in range(groups)] + ["sre"]
            claims = {"iss": "https://issuer.test", "aud": "a", "sub": "ann", "exp": int(time.time()) + 600, "groups": names}
            signed = coded(b'{"alg":"HS256"}') + b"." + coded(json.dumps(claims).encode())
            token = signed + b"." + coded(hmac.new(self.SECRET.encode(), signed, hashlib.sha256).digest())
            return self.ask("get", "/api/v1/clusters", headers={"Authorization": f"Bearer {token.decode()}"})
        self.assertEqual(answer(200)[0], 200)
        refused = answer(900)
        self.assertEqual(refused[0], 401)
        self.assertIn("the limit is 32768 bytes", refused[2])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
