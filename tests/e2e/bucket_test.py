#!/usr/bin/env python3
"""bucket_test.py ETCD_MONITOR [TEST...]: backups in a bucket, with every source of credentials. Needs root.
SeaweedFsNightly needs scripts/fetch/get-seaweedfs.sh.

All of it runs in a network namespace that has only a loopback interface, so that no request can reach a service of the machine."""

import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any, Dict, List
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Program, etcds, wait_for  # noqa: E402
from harness.s3_service import REGION, S3Service  # noqa: E402

IN_OWN_NETWORK = "BUCKET_TEST_IN_OWN_NETWORK"
WEED = Path(__file__).parents[2] / ".deps/seaweedfs/bin/weed"
MONITOR = os.path.abspath(sys.argv[1])


def on_loopback(url: str) -> str:
    """The guard of all tests that request credentials."""
    host = urllib.parse.urlsplit(url).hostname
    assert host == "127.0.0.1", f"{url} is not on loopback"
    return url


class BucketCase(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.service = S3Service()
        self.addCleanup(self.service.server.server_close)
        self.addCleanup(self.service.server.shutdown)
        self.endpoints = ["127.0.0.1:1"]
        self.backup: Dict[str, Any] = {"scratch_directory": str(self.folder / "scratch")}
        self.s3: Dict[str, Any] = {"bucket": "backups", "endpoint": self.service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}
        # Also those that no test uses, so that a mistake cannot reach their default addresses.
        self.services = {"AWS_ENDPOINT_URL_STS": on_loopback(f"{self.service.url}/credentials/sts"),
                         "AWS_EC2_METADATA_SERVICE_ENDPOINT": on_loopback(f"{self.service.url}/credentials/instance")}

    def command(self, *arguments: str) -> List[str]:
        config = self.folder / "config.yaml"
        config.write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": self.endpoints}], "backup": {**self.backup, "s3": self.s3},
            "storage": {"directory": str(self.folder / "state")}}))
        return [MONITOR, "backup", *arguments, f"--config={config}", "-w=json"]

    def environment(self, **variables: str) -> Dict[str, str]:
        assert "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI" not in variables, "its address cannot be changed"
        on_loopback(variables.get("AWS_CONTAINER_CREDENTIALS_FULL_URI", self.service.url))
        return {"PATH": os.environ["PATH"], "HOME": str(self.folder), **self.services, **variables}

    def run_backup(self, *arguments: str, **variables: str) -> subprocess.CompletedProcess:
        return subprocess.run(self.command(*arguments), env=self.environment(**variables), capture_output=True, text=True, timeout=90)


class Credentials(BucketCase):
    def test_every_source(self) -> None:
        token = self.folder / "token"
        (self.folder / ".aws").mkdir()
        (self.folder / ".aws/credentials").write_text("[nightly]\naws_access_key_id = FILE\naws_secret_access_key = file secret\n")
        self.service.accounts.update({"OPTION": ("s", "temporary"), "VARIABLE": ("v", "t"), "FILE": ("file secret", "")})
        cases: Dict[str, Any] = {
            "options": ({"access_key": "OPTION", "secret_key": "s", "session_token": "temporary"}, {}, ""),
            "variables": ({}, {"AWS_ACCESS_KEY_ID": "VARIABLE", "AWS_SECRET_ACCESS_KEY": "v", "AWS_SESSION_TOKEN": "t"}, ""),
            "profile": ({"profile": "nightly"}, {}, ""),
            "web identity": ({}, {"AWS_WEB_IDENTITY_TOKEN_FILE": str(token), "AWS_ROLE_ARN": "arn:aws:iam::1:role/POD"}, "identity\n"),
            "container": ({}, {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.service.url}/credentials/container",
                               "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(token)}, "pod"),
            "instance": ({"instance_credentials": True}, {}, "")}
        place = {name: self.s3[name] for name in ("bucket", "endpoint", "region")}
        for name, (options, variables, text) in cases.items():
            with self.subTest(name):
                token.write_text(text)
                self.s3 = {**place, **options}
                done = self.run_backup("list", **variables)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(json.loads(done.stdout)["backups"], [])
        self.assertEqual(self.service.issued, 3, "once for the whole command, of a web identity, a container and an instance")

    def test_without_credentials_no_service_is_asked(self) -> None:
        del self.s3["access_key"], self.s3["secret_key"]
        done = self.run_backup("list")
        self.assertEqual(done.returncode, 1)
        self.assertIn("no credentials for the bucket: set `backup.s3.access_key`", done.stderr)
        self.assertEqual(self.service.requests, [])

    def test_what_is_wrong_is_named(self) -> None:
        for changes, expected in (({"secret_key": "other"}, "the bucket refused the request: SignatureDoesNotMatch"),
                                  ({"region": "us-east-1"}, f"set `backup.s3.region` to {REGION}"),
                                  ({"access_key": "OLD"}, "InvalidAccessKeyId")):
            with self.subTest(expected):
                before = self.s3
                self.s3 = {**before, **changes}
                done = self.run_backup("list")
                self.s3 = before
                self.assertEqual(done.returncode, 1)
                self.assertIn(expected, done.stderr)

    def test_the_region_of_the_environment(self) -> None:
        del self.s3["region"]
        self.assertEqual(self.run_backup("list", AWS_REGION=REGION).returncode, 0)
        self.assertIn(f"set `backup.s3.region` to {REGION}", self.run_backup("list", AWS_REGION="eu-other-1").stderr)
        with mock.patch("harness.s3_service.REGION", "us-east-1"):
            self.assertEqual(self.run_backup("list", AWS_REGION="eu-other-1").returncode, 0, "the bucket is in the default region")

    def test_objects_of_other_programs_may_have_any_name(self) -> None:
        self.service.objects.update({f"prod/{name}.json": b"{}" for name in ("a b", "a&b", "a+b", "a?b#c", "ä%41")})
        done = self.run_backup("list")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(len(self.service.requests), 3 + 5 + 1, "three pages, each object, and the list of the change log")

    def test_the_newest_damaged_record_is_named(self) -> None:
        self.service.objects.update({f"prod/prod-2026010{day}T000000Z-r7.db.json": b"{" for day in (1, 2)})
        done = self.run_backup("list")
        self.assertEqual((done.returncode, json.loads(done.stdout)["backups"]), (0, []))
        self.assertIn("cannot read the record prod-20260102T000000Z-r7.db.json and 1 more in ", done.stderr)

    def test_a_service_that_does_not_answer_is_named(self) -> None:
        self.service.delay = 60
        self.backup["timeout"] = "10s"
        done = self.run_backup("list")
        self.assertIn(f"took longer than `backup.timeout`: {self.service.url} has not responded", done.stderr)


class ClusterCase(BucketCase):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = etcds.Cluster(etcds.versions()[-1], self.folder, members=1)
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        self.endpoints = self.cluster.urls.split(",")
        self.backup["verify"] = {"etcd_dir": [os.path.dirname(self.cluster.version.etcd)]}

    def put_megabytes(self, count: int) -> None:
        for number in range(count):
            body = json.dumps({"key": f"a{number:07}", "value": "eHh4" * 250_000}).encode()
            urllib.request.urlopen(f"{self.cluster.urls}/v3/kv/put", body, timeout=20).close()

    def run_json(self, *arguments: str) -> Dict[str, Any]:
        done = self.run_backup(*arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return json.loads(done.stdout)


class Uploads(ClusterCase):
    def test_a_service_that_fails_and_is_slow(self) -> None:
        self.put_megabytes(20)
        refusals = [(503, "SlowDown", "Please reduce your request rate."), (400, "RequestTimeout", "The connection was idle.")]
        self.service.refuse = lambda method, key: refusals.pop() if refusals and method == "PUT" and key.endswith(".db") else None
        self.run_json("now", "--no-verify")
        self.assertEqual(refusals, [])
        refusals.append((503, "SlowDown", "Please reduce your request rate."))
        self.service.refuse = lambda method, key: refusals.pop() if refusals and key.endswith(".db") else None
        self.service.delay = 0.2
        self.assertEqual(self.run_json("verify")["verification"]["state"], "restored")

    def test_a_bucket_with_object_lock_on_a_virtual_host(self) -> None:
        self.put_megabytes(20)
        self.s3["endpoint"] = f"http://localhost:{self.service.port}"
        self.s3["addressing_style"] = "virtual"
        self.service.broken_connections = 2
        made = self.run_json("now")
        self.assertEqual(self.service.names(), [f"prod/{made['name']}", f"prod/{made['name']}.json"])
        self.assertIn("partNumber=2", "".join(self.service.requests))
        self.assertEqual(self.run_json("verify")["verification"]["state"], "restored")
        self.assertEqual([each["name"] for each in self.run_json("list")["backups"]], [made["name"]])

    def test_the_printed_download_works_with_each_kind_of_credentials(self) -> None:
        made = self.run_json("now")
        self.service.accounts["TEMPORARY"] = ("s", "token+of/a role=")
        copy = self.folder / "copy.db"
        for variables in ({"AWS_ACCESS_KEY_ID": "KEY", "AWS_SECRET_ACCESS_KEY": "secret"},
                          {"AWS_ACCESS_KEY_ID": "TEMPORARY", "AWS_SECRET_ACCESS_KEY": "s", "AWS_SESSION_TOKEN": "token+of/a role="}):
            self.s3 = {name: self.s3[name] for name in ("bucket", "endpoint", "region")}
            done = self.run_backup("restore-plan", **variables)
            self.assertEqual(done.returncode, 0, done.stderr)
            plan = json.loads(done.stdout)
            self.assertIn("set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, if they are temporary, AWS_SESSION_TOKEN", " ".join(plan["notes"]))
            commands = (command for step in plan["steps"] for block in step["run"] for command in block["commands"])
            download = next(command for command in commands if "S3_SECRET" in command).replace(f"/var/tmp/{made['name']}", str(copy))
            # Earlier releases asked for these names.
            older = dict(zip(("S3_KEY", "S3_SECRET", "S3_TOKEN"), variables.values()))
            for shell, given in (("bash", variables), ("dash", variables), ("zsh", variables), ("dash", {"AWS_SESSION_TOKEN": "of other keys", **older})):
                if not shutil.which(shell):
                    continue
                with self.subTest(shell, **given):
                    downloaded = subprocess.run([shell, "-c", download], capture_output=True, text=True, timeout=30, env=self.environment(**given))
                    self.assertEqual(downloaded.returncode, 0, downloaded.stderr)
                    self.assertEqual(hashlib.sha256(copy.read_bytes()).hexdigest(), made["sha256"])
                    copy.unlink()

    def test_a_damaged_object_is_not_restored(self) -> None:
        good = self.run_json("now")
        self.put_megabytes(1)
        damaged = self.run_json("now")
        key = next(key for key in self.service.objects if damaged["name"] in key and not key.endswith(".json"))
        self.service.objects[key] = self.service.objects[key][:200] + b"damage" + self.service.objects[key][206:]
        plan = self.run_json("restore-plan", f"--scripts={self.folder}/restore")
        self.assertIn(f"{damaged['name']} is newer, but damaged", plan["notes"][0])
        self.assertEqual(hashlib.sha256((self.folder / "restore" / good["name"]).read_bytes()).hexdigest(), good["sha256"])

    def test_a_refused_upload_is_named_and_leaves_nothing(self) -> None:
        self.put_megabytes(20)
        self.service.refuse = lambda method, key: (403, "AccessDenied", "Access Denied") if method == "PUT" and key.endswith(".db") else None
        done = self.run_backup("now")
        self.assertEqual(done.returncode, 1)
        self.assertIn("the bucket refused the request: AccessDenied: Access Denied (HTTP 403)", done.stderr)
        self.assertEqual((self.service.objects, self.service.uploads), ({}, {}))

    def test_without_an_answer_no_snapshot_is_taken(self) -> None:
        self.service.refuse = lambda method, key: (503, "SlowDown", "Please reduce your request rate.")
        self.backup["timeout"] = "10s"
        done = self.run_backup("now")
        self.assertEqual(done.returncode, 1)
        self.assertIn("SlowDown: Please reduce your request rate. (HTTP 503)", done.stderr)
        self.assertFalse(any(each.startswith("PUT") for each in self.service.requests))

    def interrupt_upload(self, number: int) -> None:
        self.service.delay = 0.3
        running = subprocess.Popen(self.command("now"), env=self.environment(), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        while running.poll() is None and not any("partNumber=1" in each for each in self.service.requests):
            time.sleep(0.01)
        self.assertIsNone(running.poll(), "it ended before the interruption")
        running.send_signal(number)
        running.wait(timeout=10)
        self.service.delay = 0

    def test_sigterm_leaves_nothing(self) -> None:
        self.put_megabytes(40)
        self.interrupt_upload(signal.SIGTERM)
        self.assertEqual((self.service.objects, self.service.uploads), ({}, {}))
        self.assertEqual([each.name for each in self.folder.glob("scratch/*/*")], ["lock"])

    def test_what_a_killed_process_left_is_deleted_after_two_days(self) -> None:
        self.put_megabytes(40)
        self.interrupt_upload(signal.SIGKILL)
        self.assertEqual((len(self.service.objects), len(self.service.uploads)), (1, 1))
        key, text = next(iter(self.service.objects.items()))
        first = self.run_json("now")
        self.assertEqual(len(self.service.uploads), 1, "another monitor may still send it")
        record = json.loads(text)
        record["taken_at"] = "2026-01-01T00:00:00Z"
        self.service.objects[key] = json.dumps(record).encode()
        self.cluster.ctl("put", "a", "1")
        second = self.run_json("now")
        self.assertEqual(self.service.uploads, {})
        self.assertEqual([each["name"] for each in self.run_json("list")["backups"]], [second["name"], first["name"]])
        self.assertEqual(len(self.service.objects), 4)


class SeaweedFsNightly(ClusterCase):
    URL = "http://127.0.0.1:9000"  # the network namespace is our own

    def setUp(self) -> None:
        super().setUp()
        self.s3["endpoint"] = on_loopback(self.URL)
        data = self.folder / "seaweedfs"
        data.mkdir()
        (data / "users.json").write_text(json.dumps({"identities": [
            {"name": "test", "actions": ["Admin", "Read", "Write", "List"], "credentials": [{"accessKey": "KEY", "secretKey": "secret"}]}]}))
        # Its parts talk through sockets with fixed names in /tmp. The new /tmp may hide the program and the data, but not the working directory.
        own_tmp = ["unshare", "--mount", "sh", "-c", 'exec 3<"$0" && mount -t tmpfs tmpfs /tmp && mkdir /tmp/data && '
                   'mount --no-canonicalize --bind . /tmp/data && exec /proc/self/fd/3 "$@"']
        server = Program(["env", f"--chdir={data}", *own_tmp, str(WEED), "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-dir=/tmp/data", "-s3",
                          "-s3.port=9000", "-s3.config=/tmp/data/users.json", "-master.volumeSizeLimitMB=64", "-volume.max=30"], self.folder / "seaweedfs.log")
        self.addCleanup(server.stop)
        self.addCleanup(server.signal, signal.SIGKILL)
        wait_for(lambda: self.put(""), 120, "the bucket")
        wait_for(lambda: self.put("/other", "data"), 120, "a volume")

    def put(self, target: str, body: str = "") -> bool:
        return subprocess.run(["curl", "--fail", "--silent", "--max-time", "20", "--request", "PUT", "--aws-sigv4", f"aws:amz:{REGION}:s3", "--user", "KEY:secret",
                               "--header", f"x-amz-content-sha256: {hashlib.sha256(body.encode()).hexdigest()}", "--header", "Content-Type: text/xml",
                               "--data-binary", body, f"{self.URL}/backups{target}"], env=self.environment(), capture_output=True).returncode == 0

    def back_up_a_change(self) -> Dict[str, Any]:
        self.cluster.ctl("put", "a", "1")
        return self.run_json("now", "--no-verify")

    def names(self) -> List[str]:
        return [each["name"] for each in self.run_json("list")["backups"]]

    def assert_the_plan_downloads(self, made: Dict[str, Any]) -> None:
        download = next(line for step in self.run_json("restore-plan")["steps"] for part in step["run"] for line in part["commands"] if "--aws-sigv4" in line)
        with tempfile.TemporaryDirectory() as copies:
            subprocess.run(["sh", "-c", download.replace(f"/var/tmp/{made['name']}", f"{copies}/copy.db")], check=True, timeout=60, capture_output=True,
                           env=self.environment(S3_KEY="KEY", S3_SECRET="secret"))
            self.assertEqual(os.listdir(copies), ["copy.db"])
            self.assertEqual(hashlib.sha256(Path(copies, "copy.db").read_bytes()).hexdigest(), made["sha256"])

    def test_backups_are_stored_verified_downloaded_and_deleted(self) -> None:
        self.backup["keep_count"] = 1
        self.put_megabytes(20)
        first = self.back_up_a_change()
        self.assertEqual(self.run_json("verify")["verification"]["state"], "restored")
        self.assert_the_plan_downloads(first)

        self.backup["compression"] = "gzip"
        second = self.back_up_a_change()
        self.assertEqual(self.names(), [second["name"], first["name"]], "the last good one stays")
        self.assertEqual(self.run_json("verify")["verification"]["state"], "restored")
        self.assert_the_plan_downloads(second)
        third = self.back_up_a_change()
        self.assertEqual(self.names(), [third["name"], second["name"]])
        self.assertNotIn("warning", third)

        self.assertTrue(self.put("?versioning=", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"))
        self.assertIn("the bucket has versioning", self.back_up_a_change()["warning"])

        self.s3["secret_key"] = "other"
        self.assertIn("SignatureDoesNotMatch", self.run_backup("list").stderr)


if __name__ == "__main__":
    if IN_OWN_NETWORK not in os.environ:
        os.environ[IN_OWN_NETWORK] = "yes"
        os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    networks = [line.split(":")[0].strip() for line in Path("/proc/net/dev").read_text().splitlines()[2:]]
    assert [name for name in networks if Path(f"/sys/class/net/{name}").exists() or name == "lo"] == networks
    assert not Path("/proc/net/route").read_text().splitlines()[1:], "this network namespace reaches other hosts"
    del sys.argv[1]
    unittest.main(warnings="ignore")
