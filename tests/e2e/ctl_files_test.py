#!/usr/bin/env python3
"""ctl_files_test.py ETCD_MONITOR [--all-versions] [TEST...]: `ctl --file`, `ctl history`, `ctl deletions` and `ctl undelete` on real etcd."""

import base64
import http.client
import http.server
import json
import os
import random
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.request
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional, Sequence

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import certificates, etcds  # noqa: E402
from harness.s3_service import REGION, S3Service  # noqa: E402

MONITOR = os.path.abspath(sys.argv.pop(1))
NAMESPACE = "/registry/namespaces/shop"
DEFINITION = "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com"
WIDGET = "/registry/example.com/widgets/shop/blue"
SECRET = "/registry/secrets/shop/login"
HTTP2_PREFACE_BYTES, HTTP2_HEADERS = 24, 1


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def stored(kind: str, uid: str, owner: str = "", terminating: bool = False, **spec: Any) -> str:
    """An object as an API server stores it with --storage-media-type=application/json."""
    metadata: Dict[str, Any] = {"uid": uid}
    if owner:
        metadata["ownerReferences"] = [{"uid": owner}]
    if terminating:
        metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    return json.dumps({"kind": kind, "apiVersion": "v1", "metadata": metadata, "spec": spec})


def kms(key_id: str) -> str:
    return f"k8s:enc:kms:v2:vault:\n\x04data\x12{chr(len(key_id))}{key_id}"


# In the order in which they must be written.
SHOP = {DEFINITION: stored("CustomResourceDefinition", "crd"),
        NAMESPACE: stored("Namespace", "ns"),
        WIDGET: stored("Widget", "widget"),
        "/registry/persistentvolumeclaims/shop/data": stored("PersistentVolumeClaim", "claim", volumeName="disk"),
        "/registry/deployments/shop/web": stored("Deployment", "web", template={}),
        "/registry/replicasets/shop/web-1": stored("ReplicaSet", "web-1", owner="web", template={}),
        SECRET: "k8s:enc:aescbc:v1:key1:login",
        "/registry/configmaps/shop/of-secret": stored("ConfigMap", "map", owner="the secret"),
        "/registry/controllerrevisions/shop/r": stored("ControllerRevision", "r", owner="web-1")}
OTHERS = {"/registry/namespaces/default": stored("Namespace", "default"),
          "/registry/secrets/default/token": "k8s:enc:aescbc:v1:key1:token",
          "/registry/persistentvolumes/disk": stored("PersistentVolume", "disk", claimRef={"uid": "claim"})}


class CtlCase(unittest.TestCase):
    version = etcds.versions()[-1]
    flags: Sequence[str] = ()

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        cls.addClassCleanup(scratch.cleanup)
        cls.top = Path(scratch.name)
        cls.cluster = etcds.Cluster(cls.version, cls.top, members=1, flags=["--heartbeat-interval=20", "--election-timeout=200", *cls.flags])
        cls.addClassCleanup(cls.cluster.__exit__)
        cls.cluster.__enter__()

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(dir=self.top))
        self.snapshots = self.folder / "etcd-monitor"
        self.environment = {"PATH": os.environ["PATH"], "XDG_STATE_HOME": str(self.folder), "TMPDIR": str(self.folder)}
        self.clear()

    def call(self, path: str, **body: Any) -> Dict[str, Any]:
        with urllib.request.urlopen(f"{self.cluster.urls}/v3/{path}", json.dumps(body).encode(), timeout=20) as response:
            return json.load(response)

    def put(self, values: Dict[str, str], **more: Any) -> int:
        return [int(self.call("kv/put", key=encoded(key), value=encoded(value), **more)["header"]["revision"]) for key, value in values.items()][-1]

    def delete(self, *keys: str) -> int:
        return [int(self.call("kv/deleterange", key=encoded(key))["header"]["revision"]) for key in keys][-1]

    def contents(self) -> Dict[str, str]:
        """In the order in which they were written, as far as revisions tell."""
        found = self.call("kv/range", key=encoded("/"), range_end=encoded("0"), sort_target="MOD", sort_order="ASCEND").get("kvs", [])
        return {base64.b64decode(kv["key"]).decode(): base64.b64decode(kv.get("value", "")).decode() for kv in found}

    def compact(self) -> int:
        revision = self.put({"tick": ""})
        self.call("kv/compaction", revision=revision, physical=True)
        return revision

    def delete_prefix(self, prefix: str) -> int:
        return json.loads(self.ctl("del", "--prefix", prefix, "-w=json"))["header"]["revision"]

    def separate_deletions(self) -> None:
        for _ in range(10):
            self.put({"tick": ""})

    def clear(self) -> None:
        self.call("kv/deleterange", key=encoded("/"), range_end=encoded("0"))
        self.compact()
        shutil.rmtree(self.snapshots, ignore_errors=True)

    def command(self, *words: str, endpoint: str = "") -> List[str]:
        return [MONITOR, "ctl", f"--endpoints={endpoint or self.cluster.urls}", *words]

    def ctl(self, *words: str, code: int = 0, says: str = "", endpoint: str = "") -> str:
        done = subprocess.run(self.command(*words, endpoint=endpoint), env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=60, cwd=self.folder)
        self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        self.assertIn(says, done.stdout + done.stderr)
        return done.stdout

    def answer(self, words: List[str], question: bytes, meanwhile: Dict[str, str], answer: bytes = b"y\n") -> int:
        user, terminal = os.openpty()
        self.addCleanup(os.close, user)
        with subprocess.Popen(self.command(*words), env=self.environment, stdin=terminal, stdout=terminal, stderr=terminal) as run:
            os.close(terminal)
            screen = b""
            while question not in screen:
                if not select.select([user], [], [], 60)[0]:
                    run.kill()
                    self.fail(f"the question was not asked: {screen!r}")
                screen += os.read(user, 4096)
            self.put(meanwhile)
            os.write(user, answer)
            return run.wait(20)

    def type_commands(self, text: str) -> List[str]:
        """Runs the commands in `text`, and returns their outputs."""
        return [subprocess.check_output([MONITOR, *shlex.split(line)[1:]], env=self.environment, cwd=self.folder, stdin=subprocess.DEVNULL, text=True)
                for line in text.splitlines() if line.startswith("  etcd-monitor ")]

    def save(self, name: str = "saved.db") -> str:
        self.ctl("snapshot", "save", name)
        return f"--file={name}"

    def save_like_earlier_releases(self) -> Path:
        """Up to 0.9.0, each command that read the history left such a snapshot."""
        cluster = int(self.call("kv/range", key=encoded("tick"))["header"]["cluster_id"])
        self.snapshots.mkdir(exist_ok=True)
        file = self.snapshots / f"undelete-{cluster:x}-{time.time_ns():016x}.db"
        self.save(str(file))
        return file

    def sent_bytes(self) -> float:
        with urllib.request.urlopen(f"{self.cluster.urls}/metrics", timeout=20) as page:
            return float(re.findall(r"(?m)^etcd_network_client_grpc_sent_bytes_total (.*)", page.read().decode())[0])

    def saved_files(self) -> List[Path]:
        return sorted(self.snapshots.glob("*"), key=lambda path: path.stat().st_mtime_ns)

    def delete_shop(self, finish: bool = True) -> None:
        """As the namespace controller does it."""
        self.put({NAMESPACE: stored("Namespace", "ns", terminating=True)})
        self.put({WIDGET: stored("Widget", "widget", terminating=True)})
        self.delete(*(key for key in self.contents() if "/shop/" in key), DEFINITION, *([NAMESPACE] if finish else []))


class Files(CtlCase):
    def test_a_file_answers_like_the_cluster(self) -> None:
        self.put({"/a/1": "z", "/a/2": "yy", "/b": "xxx", "/big/1": "1" * 300_000, "/big/2": "2" * 300_001, **SHOP})
        old = self.put({"/a/1": "new"})
        self.delete("/a/2")
        file = self.save()
        for line in ("get /b", "get /none", "get /a /c", "get /a --from-key --keys-only", "get / --prefix -w json", "get /a --prefix --limit=1 -w json",
                     f"get /a --prefix --rev={old} --limit=1 -w json", "get / --prefix --sort-by=MODIFY --order=DESCEND --limit=3 -w json",
                     "get /a /bb --sort-by=VALUE", f"get / --prefix --min-mod-rev={old} -w json", "get /b --print-value-only",
                     "get deploy -n shop", "decode deployment/web -n shop -w yaml", "decode widgets.example.com -A -w json",
                     "history /a/1", "history /a/2 -w json", "history widget.example.com/blue -n shop"):
            with self.subTest(line):
                live, read = self.ctl(*line.split()), self.ctl(*line.split(), file, endpoint="127.0.0.1:1")
                if line.startswith("get") and line.endswith("json"):
                    live, read = (json.loads(text) | {"header": json.loads(text)["header"]["revision"]} for text in (live, read))
                self.assertEqual(read, live)
        self.ctl("get", "/", "--prefix", "--count-only", "-w=fields", file, says=f'"Count" : {len(self.contents())}')
        self.ctl("get", "/b", "--rev=1", file, code=1, says="has been compacted")
        live, read = (json.loads(self.ctl("du", "/a/", "-w=json", *more)) for more in ([], [file]))
        self.assertEqual(read.pop("old_revisions_bytes"), len("/a/1z" "/a/2yy" "/a/2"))
        self.assertEqual(read | {"prefixes": []}, live | {"prefixes": []})

    def test_pages_with_guessed_ends_have_each_key_once(self) -> None:
        keys = sorted(f"/p/{'ab~'[number % 3]}/{number}" for number in range(14_000))
        for start in range(0, len(keys), 128):
            self.call("kv/txn", success=[{"request_put": {"key": encoded(key)}} for key in keys[start:start + 128]])
        self.put({"/q": "outside"})
        for limit in (9_334, 20_000):
            reply = json.loads(self.ctl("get", "/p/", "--prefix", f"--limit={limit}", "-w=json"))
            self.assertTrue([kv["key"] for kv in reply["kvs"]] == list(map(encoded, keys[:limit])))
            self.assertEqual((reply["count"], reply.get("more", False)), (len(keys), limit < len(keys)))
        self.ctl("du", "/p/", "--rate=0", "-w=json", says=f'"keys":{len(keys)}')

    def test_history(self) -> None:
        self.put({"/k": "compacted"})
        kept = self.put({"/k": "kept"})
        self.compact()
        expected = [(kept, "updated"), (self.delete("/k"), "deleted"), (self.put({"/k": "again"}), "created")]
        for more in ([], [self.save()]):
            lines = map(json.loads, self.ctl("history", "/k", "-w=json", *more, says="has been compacted").splitlines())
            self.assertEqual([(line["revision"], line["change"]) for line in lines], expected)
            self.ctl("history", "/never", *more, code=1, says="no stored versions")

    def test_history_names_the_changed_fields(self) -> None:
        key = "/registry/deployments/shop/web"
        for replicas, image in ((1, "a"), (2, "a"), (2, "private")):
            last = self.put({key: stored("Deployment", "web", replicas=replicas, containers=[{"name": "web", "image": image}])})
        self.assertEqual(re.findall("changed: (.*)", self.ctl("history", key)), ["spec.replicas", "spec.containers[0].image"])
        self.assertEqual(json.loads(self.ctl("history", key, f"--from=r{last}", "-w=json"))["changed_fields"], ["spec.containers[0].image"])

    def test_diff_tells_what_a_restore_would_lose(self) -> None:
        self.put({"/same": "1", "/changed": "1", "/deleted": "1"})
        file = self.save()
        self.ctl("diff", file, says="0 of")
        self.put({"/changed": "2", "/new/1": "", "/new/2": ""})
        self.delete("/deleted")
        lines = self.ctl("diff", file, code=1, says="lose 2 new (+) and 1 changed (~) keys, and bring back 1 deleted").splitlines()
        self.assertEqual([line.split()[:2] for line in lines], [["~", '"/changed"'], ["-", '"/deleted"'], ["+", '"/new/1"'], ["+", '"/new/2"']])
        self.ctl("diff", "--file=./none.db", code=2)
        self.ctl("diff", file, "--cluster", code=128)

    def test_damaged_files_print_nothing(self) -> None:
        self.put({"/k": "a value to damage"})
        self.save()
        whole = (self.folder / "saved.db").read_bytes()
        for content, says in ((b"", "empty"), (b"text" * 5000, "not a bbolt file"), (whole[:8192], "truncated"), (whole[:-33], "truncated"),
                              (whole[:-1], "truncated"), (whole.replace(b"to damage", b"is broken"), "damaged")):
            (self.folder / "bad.db").write_bytes(content)
            for words in (["get", "/k"], ["undelete", "/k"]):
                self.assertEqual(self.ctl(*words, "--file=bad.db", code=1, says=says), "")
        self.ctl("du", "--file=.", code=1, says="member/snap/db")
        self.ctl("du", "--file=", code=1, says="needs a path")
        self.ctl("du", "--file=none.db", code=1, says="no backups are configured")

    def test_a_restore_leaves_a_whole_data_directory_or_nothing(self) -> None:
        self.environment["PATH"] = f"{Path(self.version.etcd).parent}:{os.environ['PATH']}"
        self.put({"/k": "a value to damage"})
        self.save()
        (self.folder / "bad.db").write_bytes((self.folder / "saved.db").read_bytes().replace(b"to damage", b"is broken"))

        def entries(name: str) -> Optional[List[str]]:
            return sorted(os.listdir(self.folder / name)) if (self.folder / name).exists() else None
        for name, before, flags in (("new", None, ["--data-dir=new/"]), ("mounted", [], ["--data-dir=mounted"]), ("default.etcd", None, []),
                                    ("a/b", None, ["--data-dir=a/b"]), ("split", None, ["--data-dir=split", "--wal-dir=wal"])):
            with self.subTest(name):
                if before is not None:
                    (self.folder / name).mkdir()
                refused = subprocess.run([MONITOR, "ctl", "snapshot", "restore", "bad.db", *flags], capture_output=True, text=True, cwd=self.folder,
                                         env=self.environment)
                self.assertEqual((refused.returncode, refused.stdout, entries(name)), (1, "", before))
                self.assertRegex(refused.stderr, r"\AError: bad.db: damaged[^\n]*\n\Z")
                self.ctl("snapshot", "restore", "saved.db", *flags, "--initial-cluster=x", code=1, says="The file is valid")
                self.assertEqual(entries(name), before)
                self.ctl("snapshot", "restore", "saved.db", *flags, says=f'"{name}/member/snap"')
                self.assertEqual(entries(name), ["member"])
                self.ctl("snapshot", "restore", "saved.db", *flags, code=1, says="data-dir")
                self.assertEqual(self.ctl("get", "/k", f"--file={name}/member/snap/db"), "/k\na value to damage\n")

    def test_database_of_a_member(self) -> None:
        self.put({"/k": "value"})
        self.save()  # commits the database
        file = f"--file={self.top}/m1/member/snap/db"
        self.ctl("get", "/k", file, code=1, says="in use by a running etcd")
        self.ctl("snapshot", "status", file.removeprefix("--file="), says="in use by a running etcd")
        self.ctl("snapshot", "restore", file.removeprefix("--file="), code=1, says="use --skip-hash-check")
        (self.folder / "cut.db").write_bytes((self.folder / "saved.db").read_bytes()[:-32])
        self.ctl("snapshot", "status", "cut.db", code=1, says="truncated")
        self.cluster.kill("m1")
        self.addCleanup(self.cluster.await_healthy, "m1")
        self.addCleanup(self.cluster.start, "m1")
        self.assertEqual(self.ctl("get", "/k", file, says="may be missing the latest writes"), "/k\nvalue\n")

    def test_backups_by_name_and_path(self) -> None:
        service = S3Service()
        self.addCleanup(service.server.server_close)
        self.addCleanup(service.server.shutdown)
        key, config = self.folder / "age.key", self.folder / "monitor.yaml"
        subprocess.run(["age-keygen", "-o", key], check=True, capture_output=True)
        encrypted = {"encryption": {"enabled": True, "recipients": [subprocess.check_output(["age-keygen", "-y", key], text=True).strip()]}}
        directory = {"directory": str(self.folder / "backups")}
        bucket = {"s3": {"bucket": "backups", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"}}
        self.environment["ETCD_MONITOR_CONFIG"] = str(config)
        compressed = directory | {"compression": "gzip"}
        for number, backup in enumerate((directory, bucket, directory | encrypted, bucket | encrypted, compressed, compressed | encrypted)):
            with self.subTest(backup):
                self.put({"/k": str(number)})
                config.write_text(json.dumps({"clusters": [{"name": "prod", "endpoints": [self.cluster.urls]}],
                                              "backup": backup | {"verify": {"enabled": False}}}))
                made = subprocess.run([MONITOR, "backup", "now", "-w=json"], env=self.environment, capture_output=True, text=True)
                self.assertEqual(made.returncode, 0, made.stderr)
                name = json.loads(made.stdout)["name"]
                files = [path for path in self.folder.glob(f"backups/prod/{name}*") if path.suffix != ".json"]
                self.environment.pop("AGE_KEY_FILE", None)
                if "encryption" in backup:
                    self.ctl("get", "/k", f"--file={name}", code=1, says="set AGE_KEY_FILE")
                    self.environment["AGE_KEY_FILE"] = str(key)
                for file in (name, *files):
                    self.assertEqual(self.ctl("get", "/k", f"--file={file}"), f"/k\n{number}\n")
                self.assertEqual(list(self.folder.glob("etcdmon-*")), [], "decrypted data stays on the disk")
        self.ctl("get", "/k", "--file=prod-none.db", code=1, says="backup list")


class Undelete(CtlCase):
    def test_the_keys_of_the_benchmark_must_be_named(self) -> None:
        key = "/etcd-monitor/bench/1"
        self.put({key: "", "/app/1": ""})
        self.delete(key, "/app/1")
        self.assertEqual([each["prefix"] for each in json.loads(self.ctl("deletions", "-w=json"))["deletions"]], ["/app/1"])
        for prefix, expected in (("/", ["/app/1"]), ("/etcd-monitor/bench/", ["/app/1", key])):
            self.ctl("undelete", prefix, "--yes")
            self.assertEqual(list(self.contents()), expected)

    def test_a_trailing_slash_is_a_prefix_even_if_it_is_a_key(self) -> None:
        self.put({"/c/": "", "/c/a": ""})
        self.ctl("history", "/c/", says='"/c/", "/c/a"')

    def test_selects_keys(self) -> None:
        for words, wanted in (("/app/", "/app/1 /app/2"), ("/ap", "/app /app/1 /app/2"), ("/app", "/app"), ("/app --prefix", "/app /app/1 /app/2"),
                              ("/app/ --rev={before_last}", "/app/2"), ("/app/ --dry-run", "")):
            with self.subTest(words):
                self.clear()
                self.put({"/app/1": "old"})
                self.put({key: key for key in ("/app", "/app/1", "/app/2", "/app/again", "/other")})
                self.put({"/app/leased": ""}, lease=self.call("lease/grant", TTL=600)["ID"])
                before_last = self.delete("/app", "/app/1", "/app/again", "/app/leased", "/other")
                self.delete("/app/2")
                self.put({"/app/again": "new"})
                self.ctl("undelete", *words.format(before_last=before_last).split(), "--yes")
                self.assertEqual(self.contents(), {"/app/again": "new"} | {key: key for key in wanted.split()})
                self.assertEqual(len(self.saved_files()), int(words != "/app"), "the old value of /app/again was not restored")

    def test_from_a_backup(self) -> None:
        self.put({"/app/1": "1", "/app/2": "2", "/app/unwanted": ""})
        self.delete("/app/unwanted")
        file = self.save()
        self.delete("/app/1")
        self.put({"/app/2": "newer"})
        self.compact()
        self.ctl("undelete", "/app/", code=1, says="specify an earlier backup with --file")
        result = json.loads(self.ctl("undelete", "/app/", file, "-w=json"))
        self.assertEqual((result["keys"], result["existing"]), (["/app/1"], 1))
        self.ctl("undelete", "/app/", file, says="Nothing was written")
        self.assertEqual(self.contents(), {"/app/1": "1", "/app/2": "newer"})

    def test_a_new_deletion_does_not_use_an_old_snapshot(self) -> None:
        self.put({"/k": "old"})
        self.delete("/k")
        self.ctl("undelete", "/k", "--dry-run")
        self.put({"/k": "new"})
        self.compact()
        self.delete("/k")
        self.ctl("undelete", "/k")
        self.assertEqual(self.contents(), {"/k": "new"})

    def test_splits_by_size(self) -> None:
        values = {f"/big/{number}": str(number) * 700_000 for number in range(3)}
        self.put(values)
        self.delete(*values)
        self.ctl("undelete", "/big/")
        self.assertTrue(self.contents() == values)

    def test_namespace(self) -> None:
        self.put(OTHERS | SHOP | {"/registry/pods/shop/web-1-x": stored("Pod", "pod", owner="web-1"),
                                  "/registry/configmaps/shop/leaving": stored("ConfigMap", "leaving", terminating=True),
                                  "/registry/configmaps/shop/gone": stored("ConfigMap", "gone"),
                                  "/registry/configmaps/shop2/other": stored("ConfigMap", "other")})
        self.delete("/registry/configmaps/shop/gone")
        self.delete_shop(finish=False)
        self.delete("/registry/configmaps/shop2/other")
        self.ctl("undelete", "namespace/shop", "--yes", code=1, says="still terminating")
        self.ctl("undelete", "deploy/web", "-n", "shop", "--yes", code=1, says="is terminating")
        self.compact()
        self.delete(NAMESPACE)
        self.ctl("undelete", "deploy/web", "-n", "shop", "--yes", code=1, says="does not exist: undelete it first")
        self.ctl("undelete", "ns/shop", "--yes", "--snapshot-dir=empty", code=1, says="has been compacted")
        self.ctl("undelete", "namespace/shop", code=1, says="bypasses the admission control")
        self.assertEqual(self.contents(), OTHERS)
        self.assertEqual(json.loads(self.ctl("undelete", "namespace/shop", "--dry-run", "-w=json"))["keys"], list(SHOP))
        self.ctl("undelete", "namespace/shop", "--yes", says="From the file that was saved")
        self.assertEqual(self.contents(), OTHERS | SHOP)

    def test_one_object_with_its_definition(self) -> None:
        self.put(OTHERS | SHOP)
        self.put({WIDGET: stored("Widget", "widget", terminating=True)})
        self.delete(WIDGET, DEFINITION)
        self.ctl("history", "widget.example.com/blue", "-n", "shop", says='"Widget", terminating')
        self.ctl("undelete", "widget.example.com/blue", "-n", "shop", "--yes")
        self.assertEqual(self.contents(), OTHERS | SHOP)

    def test_values_that_the_api_server_may_not_read(self) -> None:
        token = "/registry/secrets/default/token"
        for secret, other, says in ((SHOP[SECRET], "k8s:enc:aescbc:v1:key2:token", "aescbc:v1:key1"),
                                    (SHOP[SECRET], "k8s:enc:aesgcm:v1:key1:token", "aescbc:v1:key1"),
                                    (kms("retired"), kms("current"), "kms:v2:vault:retired"),
                                    (stored("Secret", "plain"), OTHERS[token], "is not encrypted")):
            with self.subTest(other):
                self.clear()
                self.put(OTHERS | {NAMESPACE: SHOP[NAMESPACE], SECRET: secret, token: other})
                self.delete(SECRET)
                self.ctl("undelete", "secret/login", "-n", "shop", "--yes", code=1, says=says)
                self.assertNotIn(SECRET, self.contents())

    def test_a_success_has_only_the_caveats_that_apply(self) -> None:
        pod = "/registry/pods/shop/web-1-x"
        self.put(OTHERS | SHOP | {pod: stored("Pod", "pod", owner="web-1")})
        for words, accident, has_volume in (("secret/login -n shop", lambda: self.delete(SECRET), False), ("namespace/shop", self.delete_shop, True)):
            accident()
            self.assertEqual(pod in self.ctl("undelete", *words.split(), "--dry-run"), has_volume)
            output = subprocess.check_output(self.command("undelete", *words.split(), "--yes"), env=self.environment, stderr=subprocess.STDOUT, text=True)
            self.assertRegex(output, r"\ARestored \d+ key")
            self.assertEqual(("reclaim policy" in output, "Skipped 1 key" in output), (has_volume, has_volume), output)
            self.assertNotRegex(output, f"{pod}|balancer|Will ")

    def test_a_namespace_that_is_encrypted_itself(self) -> None:
        account, unwanted = "/registry/serviceaccounts/shop/default", "/registry/configmaps/shop/unwanted"
        def encrypted(text: str, *keys: str) -> Dict[str, str]:
            return dict.fromkeys(keys, f"k8s:enc:aescbc:v1:key1:{text}")
        newest = "/registry/configmaps/shop/newest"
        for has_controller, is_created_later, has_pods, code in (
                (True, False, False, 0), (False, False, False, 1), (True, True, False, 1), (True, False, True, 1)):
            with self.subTest(has_controller=has_controller, is_created_later=is_created_later, has_pods=has_pods):
                self.clear()
                self.put(encrypted("first", "/registry/namespaces/default", NAMESPACE, *[account] * has_controller, SECRET, unwanted))
                self.put(encrypted("changed", NAMESPACE, SECRET))
                self.put(encrypted("first", newest))
                self.delete(unwanted)
                before = self.contents()
                self.put(encrypted("terminating", NAMESPACE))
                if is_created_later:
                    self.put(encrypted("so that was no mark", unwanted))
                if has_pods:
                    self.put(encrypted("pods remain", NAMESPACE))
                self.put(encrypted("terminating", SECRET))
                self.delete(account, unwanted, newest)
                self.put(encrypted("with conditions", NAMESPACE))
                # The alert has this revision.
                ended = self.delete(SECRET, NAMESPACE)
                self.ctl("undelete", "namespace/shop", f"--deletion={ended}", "--yes", code=code, says="when its deletion began" * code)
                self.assertEqual(self.contents(), encrypted("first", "/registry/namespaces/default") if code else before)

    def test_the_sizes_of_an_encrypted_namespace_show_its_mark(self) -> None:
        account, pod = "/registry/serviceaccounts/shop/default", "/registry/pods/shop/web"
        def write(size: int, *keys: str) -> None:
            self.put(dict.fromkeys(keys, "k8s:enc:aescbc:v1:key1:" + os.urandom(size // 2).hex()))
        # The sizes of the namespace: after users' edits, and from its mark on.
        for edits, terminating, code in (([], [320, 1600], 0), ([448], [448, 1728, 1728], 0), ([1200, 1104], [1120, 1072, 2400], 0),
                                         ([304], [320, 1600], 1), ([], [320, 400], 1)):
            with self.subTest(edits=edits, terminating=terminating):
                self.clear()
                write(304, "/registry/namespaces/default", NAMESPACE)
                write(100, account, SECRET, pod)
                for size in edits:
                    write(size, NAMESPACE)
                write(100, SECRET)
                before = self.contents()
                for size in terminating:
                    write(size, NAMESPACE)
                    write(100, pod)
                self.delete(pod, account)
                write(terminating[-1], NAMESPACE)
                ended = self.delete(SECRET, NAMESPACE)
                self.ctl("undelete", "namespace/shop", f"--deletion={ended}", "--yes", code=code, says="when its deletion began" * code)
                self.assertEqual(self.contents(), {key: value for key, value in before.items() if code == 0 or "shop" not in key})

    def test_names_lost_volumes(self) -> None:
        self.put(OTHERS | SHOP)
        self.delete_shop()
        self.assertNotIn("will be Lost", self.ctl("undelete", "namespace/shop", "--dry-run"))
        self.delete("/registry/persistentvolumes/disk")
        self.ctl("undelete", "namespace/shop", "--dry-run", says='will be Lost: its volume "disk" was deleted')

    def test_asks_and_never_overwrites(self) -> None:
        for answer, code, expected in ((b"n\n", 1, {"/app/1": "new"}), (b"y\n", 0, {"/app/1": "new", "/app/2": "old"})):
            self.put({"/app/1": "old", "/app/2": "old"})
            self.delete("/app/1", "/app/2")
            self.assertEqual(self.answer(["undelete", "/app/"], b"Write 2 keys?", {"/app/1": "new"}, answer), code)
            self.assertEqual(self.contents(), expected)

    def test_with_tls_and_login(self) -> None:
        tls = certificates.make(self.folder)
        with etcds.Cluster(self.version, self.folder, members=1, tls=tls) as cluster:
            def ctl(line: str, user: str = "root:secret", **expected: Any) -> str:
                return self.ctl(*line.split(), f"--cacert={tls['ca']}", f"--user={user}", endpoint=cluster.urls, **expected)
            for line in ("user add root:secret", "user grant-role root root", "user add ann:secret", "role add app", "user grant-role ann app",
                         "role grant-permission app readwrite /app/ --prefix", "put /app/1 one", "snapshot save saved.db", "del /app/1", "auth enable"):
                ctl(line)
            ctl("history /app/1", "ann:secret", says="deleted")
            for line in ("deletions", "deletions /other/", "undelete /", "history /other/"):
                ctl(line, "ann:secret", code=1, says="needs the root role")
            self.assertIn("Restored 1 key", self.type_commands(ctl("deletions /app/", "ann:secret").rstrip() + " --password=secret")[0])
            ctl("del /app/1")
            ctl("undelete /app/ --file=saved.db", "ann:secret", says="Restored 1 key")
            ctl("del /app/1")
            ctl("undelete /app/", says="Restored 1 key")
            ctl("put /app/1 wrong")
            [command] = json.loads(ctl("history /app/ -w=json").splitlines()[0])["commands"]
            self.type_commands(f"  {command} --yes --password=secret")
            ctl("get /app/1", says="one")
            for line in ("put /app/ann/k good", "put /app/ann/k wrong"):
                ctl(line)
            [command] = json.loads(ctl("history /app/ann/ -w=json", "ann:secret").splitlines()[0])["commands"]
            self.type_commands(f"  {command} --yes --password=secret")
            ctl("get /app/ann/k", says="good")
            ctl("del /app/1")
            (self.folder / "tls.yaml").write_text(json.dumps({"clusters": [
                {"endpoints": [cluster.urls], "tls": {"ca_file": str(tls["ca"])}, "user": "root", "password": "secret"}]}))
            self.environment["ETCD_MONITOR_SERVER"] = self.cluster.urls
            listed = self.type_commands("  etcd-monitor ctl --config=tls.yaml deletions")[0]
            self.assertIn("Restored 1 key", self.type_commands(listed)[0])

            for line in (f"put {NAMESPACE} first", f"put {SECRET} login", f"put {NAMESPACE} second", "role grant-permission app read /registry/ --prefix"):
                ctl(line)
            versions = ctl("history namespace/shop", "ann:secret", says="The changes of its objects need the root role")
            self.assertRegex(versions, r"(?s)created.*first.*updated.*second")
            self.assertNotIn("login", versions)


class Deletions(CtlCase):
    def listed(self, *words: str) -> List[Dict[str, Any]]:
        return json.loads(self.ctl("deletions", "-w=json", *words))["deletions"]

    def undo(self, deletion: Dict[str, Any]) -> None:
        self.type_commands(f"  {deletion['command']} --yes")

    def configure(self, points: Sequence[Any] = (), **backup: Any) -> str:
        """A monitor whose history has these points of the metric `revision`."""
        body = json.dumps({"step_seconds": 10, "series": [{"points": points}]}).encode()

        class History(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

        server = http.server.HTTPServer(("127.0.0.1", 0), History)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        (self.folder / "monitor.yaml").write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": [self.cluster.urls]}], "api": {"host": "127.0.0.1", "port": server.server_port},
            "backup": backup | {"verify": {"enabled": False}}}))
        return "--config=monitor.yaml"

    def back_up_and_compact(self) -> None:
        self.type_commands("  etcd-monitor backup now --config=monitor.yaml")
        self.compact()

    def test_groups(self) -> None:
        for steps, sizes in (("/a/1 /a/2", [2]), ("/a/1 pause /a/2", [1, 1]), ("/a/1 /a/", [1, 2]), ("/a/1 /b/1 /a/2", [2, 1]),
                             ("/a/ /b/", [3, 2]), ("/", [5]), ("/a/1 put /a/1", [1, 1]), ("/leased", [])):
            with self.subTest(steps):
                self.clear()
                values = dict.fromkeys(("/a/1", "/a/2", "/a/3", "/b/1", "/b/it's"), "")
                self.put(values)
                self.put({"/leased": ""}, lease=self.call("lease/grant", TTL=600)["ID"])
                for step in steps.split():
                    self.separate_deletions() if step == "pause" else self.put(values) if step == "put" else self.delete_prefix(step)
                listed = self.listed()
                self.assertEqual([each["keys"] for each in listed], sizes)
                for each in reversed(listed):
                    before = len(self.contents())
                    self.undo(each)
                    self.assertEqual(len(self.contents()) - before, each["keys"] - each["recreated_keys"])

    def test_a_compaction_inside_a_run(self) -> None:
        keys = [f"/orders/{number}" for number in range(8)]
        # The steps before and after the compaction. "." is a write of another client, and "+" creates the keys.
        for before, after, restored, is_cut in (("+ 0 1 2 3 4", "5 6 7", 3, True), ("+ 0 1 2 3 4 5 6", "7", 1, True),
                                                ("+ 0 1 2", " ".join(f"{'. ' * 15}{number}" for number in range(3, 8)), 5, True),
                                                ("+", "all", 8, False), ("+", ". " * 11 + "0 1 2", 3, False), (".", "+ 0 1 2", 3, False)):
            with self.subTest(before=before, after=after):
                self.clear()
                for step in (*before.split(), "compact", *after.split()):
                    if step == "compact":
                        self.call("kv/compaction", revision=self.call("kv/range", key=encoded("tick"))["header"]["revision"], physical=True)
                    elif step in ".+":
                        self.put(dict.fromkeys(keys if step == "+" else ["tick"], ""))
                    else:
                        self.delete_prefix("/orders/") if step == "all" else self.delete(keys[int(step)])
                self.assertEqual(self.listed("/orders/")[0]["may_be_incomplete"], is_cut)
                plan = json.loads(self.ctl("undelete", "/orders/", "--dry-run", "-w=json"))
                self.assertEqual((len(plan["keys"]), plan["may_be_incomplete"]), (restored, is_cut))
                for flag in ("--dry-run", "--yes"):
                    self.assertEqual("may be missing" in self.ctl("undelete", "/orders/", flag).splitlines()[0], is_cut, flag)

    def test_a_backup_closes_the_gap_in_a_run(self) -> None:
        config = self.configure(directory=str(self.folder / "backups"))
        values = {f"/orders/{number}": "paid" for number in range(6)}
        self.put(values)
        self.delete(*list(values)[:3])
        self.type_commands(f"  etcd-monitor backup now {config}")
        self.call("kv/compaction", revision=self.delete("/orders/3") - 1, physical=True)
        self.delete("/orders/4", "/orders/5")
        self.assertFalse(json.loads(self.ctl("undelete", "/orders/", config, "--yes", "-w=json"))["may_be_incomplete"])
        self.assertEqual(self.contents(), values)

    def test_of_one_namespace(self) -> None:
        self.put(OTHERS | SHOP)
        self.delete(SECRET, "/registry/secrets/default/token", WIDGET)
        self.assertEqual([each["resources"] for each in self.listed("-n", "shop")], [{"secrets": 1, "widgets.example.com": 1}])
        self.assertEqual(self.listed("-n", "shop"), self.listed("namespace/shop"))
        self.ctl("deletions", "-n", "", code=128)

    def test_a_long_list_keeps_the_important_deletions(self) -> None:
        small = {f"/{number}/key": "" for number in range(22)}
        self.put(small | {NAMESPACE: SHOP[NAMESPACE], "/big/1": "", "/big/2": ""})
        self.put({NAMESPACE: stored("Namespace", "ns", terminating=True)})
        self.delete(NAMESPACE, "/big/1", "/big/2", *small)
        self.assertRegex(self.ctl("deletions"), r"(?s)namespace/shop.*/big/.*/21/key.*Not shown: .*\(4\)")

    def test_choice(self) -> None:
        for is_saved in (False, True):
            for flag, typed, code, wanted in (("", "", 1, ""), ("--dry-run", "", 0, ""), ("--yes", "", 0, "ann bob" + " revoked" * (not is_saved)),
                                              ("--deletion={new}", "", 0, "ann bob"), ("--deletion={old}", "", 0, "revoked"), ("--deletion=1", "", 1, ""),
                                              ("", "{new}", 0, "ann bob"), ("", "all", 0, "ann bob revoked"), ("", "y", 1, "")):
                with self.subTest(is_saved=is_saved, flag=flag, typed=typed):
                    self.clear()
                    self.put(dict.fromkeys(("/app/ann", "/app/bob", "/app/revoked"), "admin"))
                    revisions = {"old": self.delete("/app/revoked")}
                    if is_saved:
                        self.listed()
                        self.compact()
                    revisions["new"] = self.delete_prefix("/app/")
                    if typed:
                        answer = f"{typed}\ny\n".format(**revisions).encode()
                        self.assertEqual(self.answer(["undelete", "/app/"], b"Which deletion", {"tick": ""}, answer), code)
                    else:
                        self.ctl("undelete", "/app/", *flag.format(**revisions).split(), code=code, says="" if "=" in flag else "2 separate deletions")
                    self.assertEqual(sorted(self.contents()), [f"/app/{name}" for name in wanted.split()])
        for words in ("undelete /app/ --deletion=0", "undelete /app/ --deletion=2 --rev=2", "deletions /a /b"):
            self.ctl(*words.split(), code=128)

    def test_a_definition_returns_with_its_resources(self) -> None:
        self.put(OTHERS | SHOP | {WIDGET + "-retired": stored("Widget", "retired")})
        self.delete(WIDGET + "-retired")
        self.put({DEFINITION: stored("CustomResourceDefinition", "crd", terminating=True)})
        self.separate_deletions()
        inside = self.put({WIDGET: stored("Widget", "widget", state="shutting down")})
        self.delete(WIDGET, DEFINITION)
        deletion = self.listed()[-1]
        self.assertEqual((deletion["name"], deletion["time"], deletion["resources"]),
                         ("crd/widgets.example.com", "2026-01-01T00:00:00Z", {"customresourcedefinitions": 1, "widgets.example.com": 1}))
        self.ctl("history", deletion["name"], "-A", says="at 2026-01-01T00:00:00Z")
        self.ctl("undelete", deletion["name"], "--dry-run", says="Will write 2 keys")
        self.ctl("undelete", deletion["name"], f"--deletion={inside}", "--yes")
        self.assertEqual(self.contents(), OTHERS | SHOP)

    def test_helm_uninstall(self) -> None:
        old, new = (f"/registry/secrets/shop/sh.helm.release.v1.web.v{number}" for number in (9, 10))
        role = {"/registry/clusterroles/web": json.dumps({"kind": "ClusterRole", "metadata": {"uid": "role", "annotations": {
            "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop"}}})}
        for record in ('{"kind": "Secret", "metadata": {"uid": "1", "labels": {"status": "%s"}}}', "k8s:enc:aescbc:v1:key1:%s"):
            with self.subTest(record):
                self.clear()
                self.put(OTHERS | SHOP | role | {SECRET: record % ""})
                for key, status in ((old, "pending-install"), (old, "deployed"), (new, "pending-upgrade"), (old, "superseded"), (new, "deployed")):
                    self.put({key: record % status})
                before = self.contents()
                self.put({new: record % "uninstalling"})
                self.delete("/registry/deployments/shop/web", *role)
                self.separate_deletions()
                self.delete(old, new)
                self.separate_deletions()
                self.delete("/registry/replicasets/shop/web-1")
                [deletion] = self.listed()
                self.assertEqual(deletion["name"], "Helm release shop/web")
                is_encrypted = record.startswith("k8s:enc")
                [plan] = self.type_commands(f"  {deletion['command']} --dry-run -w=json")
                self.assertEqual([(each["key"], each["check_command"], each["fix_command"]) for each in json.loads(plan)["helm_releases"]],
                                 [(new, "helm status web -n shop", "helm rollback web 10 -n shop")] * is_encrypted)
                [result] = self.type_commands(f"  {deletion['command']} --yes")
                self.assertEqual("the state of the Helm release shop/web is unknown" in result, is_encrypted, result)
                self.assertEqual(self.contents(), before)

    def test_finds_the_backup_the_next_morning(self) -> None:
        service = S3Service()
        self.addCleanup(service.server.server_close)
        self.addCleanup(service.server.shutdown)
        subprocess.run(["age-keygen", "-o", key := self.folder / "age.key"], check=True, capture_output=True)
        recipient = subprocess.check_output(["age-keygen", "-y", key], text=True).strip()
        config = self.configure(s3={"bucket": "backups", "endpoint": service.url, "region": REGION, "access_key": "KEY", "secret_key": "secret"},
                                compression="gzip", encryption={"enabled": True, "recipients": [recipient]})
        self.put(OTHERS | SHOP | {SECRET: SHOP[SECRET] + "outdated", WIDGET + "-retired": stored("Widget", "retired")})
        self.back_up_and_compact()
        self.delete(WIDGET + "-retired")
        self.put({SECRET: SHOP[SECRET], "/app/1": "", "/app/2": ""})
        before = self.contents()
        self.delete_prefix("/app/")
        began = self.put({NAMESPACE: stored("Namespace", "ns", terminating=True)})
        self.back_up_and_compact()
        self.delete_shop(finish=False)
        ended = self.delete(NAMESPACE)
        self.compact()
        for _ in range(3):
            self.back_up_and_compact()
        self.ctl("defrag")
        self.ctl("deletions", config, code=1, says="set AGE_KEY_FILE")
        self.environment["AGE_KEY_FILE"] = str(key)
        for words in ([], [f"--deletion={began}"], [f"--deletion={ended}"]):
            self.assertEqual(json.loads(self.ctl("undelete", "namespace/shop", config, "--dry-run", "-w=json", *words))["keys"], list(SHOP))
        _, keys, namespace = self.listed(config)
        self.undo(keys)
        self.undo(namespace)
        self.assertEqual(self.contents(), before)

    def test_a_key_that_only_a_backup_has(self) -> None:
        config = self.configure(directory=str(self.folder / "backups"))
        self.put({"/app/deleted": "precious", "/app/overwritten": "precious"})
        self.back_up_and_compact()
        self.delete("/app/deleted")
        self.put({"/app/overwritten": "bad"})
        self.compact()
        self.ctl("history", "/app/overwritten", config, says="precious")
        for words in (["/typo"], ["/typo", "--deletion=2"]):
            done = subprocess.run(self.command("undelete", *words, config), env=self.environment, cwd=self.folder, capture_output=True, text=True)
            self.assertRegex(done.stderr.splitlines()[-1], r"^Error: (?!.*--config).*backups and change log do not have it")
        self.ctl("undelete", "/app/deleted", config, code=1, says="refused: the values may be outdated")
        self.ctl("undelete", "/app/deleted", config, "--yes", says="From the backup")
        self.assertEqual(self.contents(), {"/app/deleted": "precious", "/app/overwritten": "bad"})

    def test_times_from_the_monitor(self) -> None:
        start = self.put({"/a/1": "", "/a/2": ""})
        self.delete("/a/1", "/a/2")
        self.assertEqual([each["time"] for each in self.listed()], [None])
        config = self.configure([[f"2020-01-01T{time}Z", 0, start + more, start + more]
                                 for time, more in (("10:00:00", 0), ("10:00:10", 1), ("18:00:00", 1), ("18:00:10", 2))])
        self.assertEqual([(each["time"], each["time_margin_seconds"]) for each in self.listed(config)],
                         [("2020-01-01T10:00:10Z", 10), ("2020-01-01T18:00:10Z", 10)])
        self.ctl("history", "/a/2", config, says="deleted  at 2020-01-01T18:00:10Z")

    def test_an_overwritten_value(self) -> None:
        self.put({"/k": "old"})
        self.compact()
        self.put({"/k": "new"})
        for command in ("history", "undelete", "deletions") * 2:
            done = subprocess.run(self.command(command, "/k"), env=self.environment, capture_output=True, text=True)
            self.assertEqual(self.type_commands(done.stdout + done.stderr), ["/k\nold\n"], command)
            if command == "deletions":
                self.save_like_earlier_releases()
                self.compact()


class Dependents(CtlCase):
    CRD = "crd/widgets.example.com"
    MAP, DEPLOYMENT, SET = "/registry/configmaps/shop/settings", "/registry/deployments/shop/web", "/registry/replicasets/shop/web-1"
    OWNERS = {DEFINITION: SHOP[DEFINITION], WIDGET: SHOP[WIDGET]}
    OWNED = {MAP: stored("ConfigMap", "map", owner="widget"), DEPLOYMENT: stored("Deployment", "web", owner="widget", template={}), SET: SHOP[SET]}
    KEPT = OTHERS | {NAMESPACE: SHOP[NAMESPACE]}

    def delete_definition(self, *collected: str) -> None:
        self.put({DEFINITION: stored("CustomResourceDefinition", "crd", terminating=True)})
        self.delete(WIDGET, DEFINITION)
        self.separate_deletions()
        self.delete(*collected)

    def undelete(self, *words: str, code: int = 0) -> Dict[str, Any]:
        return json.loads(self.ctl("undelete", *words, "--yes", "-w=json", code=code))

    def run_commands(self, result: Dict[str, Any]) -> List[str]:
        return self.type_commands("\n".join(f"  {each['command']}" + " --yes" * (" undelete " in each["command"]) for each in result["left_out"]))

    def test_they_return_with_the_definition(self) -> None:
        pod, retired, unrelated = "/registry/pods/shop/web-1-x", self.MAP + "-retired", self.MAP + "-unrelated"
        volume = "/registry/persistentvolumeclaims/shop/of-pod"
        for source in ("history", "revision", "backup"):
            with self.subTest(source):
                self.clear()
                self.put(self.KEPT | self.OWNERS | self.OWNED | {
                    pod: stored("Pod", "pod", owner="web-1"), volume: stored("PersistentVolumeClaim", "claim", owner="pod"),
                    retired: stored("ConfigMap", "retired", owner="widget"), unrelated: stored("ConfigMap", "unrelated", about="widget")})
                revision = self.delete(retired)
                words = {"history": [], "revision": [f"--rev={revision}"], "backup": [self.save()]}[source]
                self.delete_definition(*self.OWNED, pod, volume, unrelated)
                result = self.undelete(self.CRD, *words)
                self.assertEqual(result["keys"], [*self.OWNERS, *self.OWNED])
                self.assertEqual([each["key"] for each in result["left_out"]], [pod, volume])
                self.assertEqual(self.contents(), self.KEPT | self.OWNERS | self.OWNED)
                self.delete(self.SET)
                self.assertEqual(self.undelete(self.CRD, *words)["keys"], [self.SET])

    def test_owners_without_a_namespace(self) -> None:
        role, binding = "/registry/clusterroles/shop", "/registry/rolebindings/default/shop"
        owned = {role: stored("ClusterRole", "role", owner="ns"), binding: stored("RoleBinding", "binding", owner="role")}
        self.put(OTHERS | SHOP | owned)
        self.delete_shop()
        self.delete(*owned)
        self.undelete("namespace/shop")
        self.assertEqual(self.contents(), OTHERS | SHOP | owned)

    def test_what_cannot_be_determined_is_named(self) -> None:
        encrypted = "k8s:enc:aescbc:v1:key1:x"
        of_widget = json.dumps({"kind": "ConfigMap", "metadata": {"uid": "map", "ownerReferences": [{"apiVersion": "example.com/v1", "uid": "widget"}]}})
        for key, objects in ((SECRET, {SECRET: encrypted}), (self.MAP, {WIDGET: encrypted, self.MAP: of_widget})):
            with self.subTest(key):
                self.clear()
                others = {"/registry/secrets/shop/kept": encrypted, "/registry/example.com/widgets/default/new": encrypted}
                earlier, elsewhere = "/registry/secrets/shop/earlier", "/registry/secrets/default/elsewhere"
                self.put(self.KEPT | self.OWNERS | objects | {earlier: encrypted, elsewhere: encrypted})
                self.delete(earlier)
                self.delete_definition(key, elsewhere)
                self.put(others if WIDGET in objects else {SECRET + "2": encrypted})
                self.ctl("undelete", self.CRD, "--yes", says="Not restored: 1 key")
                result = self.undelete(self.CRD)
                self.assertEqual([each["key"] for each in result["left_out"]], [key])
                self.assertNotIn(key, self.contents())
                self.run_commands(result)
                self.assertEqual(self.contents()[key], objects[key])

    def test_one_object_names_its_dependents(self) -> None:
        owned = self.OWNED | {"/registry/controllerrevisions/shop/r": stored("ControllerRevision", "r", owner="web-1")}
        self.put(self.KEPT | self.OWNERS | owned)
        self.delete(WIDGET, *owned)
        result = self.undelete(WIDGET)
        self.assertEqual((result["keys"], [each["key"] for each in result["left_out"]]), ([WIDGET], list(owned)))
        self.run_commands(result)
        self.assertEqual(self.contents(), self.KEPT | self.OWNERS | owned)

    def test_nothing_is_written_for_the_garbage_collector(self) -> None:
        self.put(self.KEPT | self.OWNERS | self.OWNED)
        self.delete_definition(*self.OWNED)
        self.put(self.OWNERS | {WIDGET: stored("Widget", "another")})
        result = self.undelete(self.CRD, code=1)
        self.assertEqual((result["keys"], sorted(each["key"] for each in result["left_out"])), ([], list(self.OWNED)))
        self.assertIn('"map"', self.run_commands(result)[0])

    def test_a_terminating_dependent(self) -> None:
        self.put(self.KEPT | self.OWNERS | self.OWNED)
        self.delete_definition(self.MAP, self.SET)
        self.put({self.DEPLOYMENT: stored("Deployment", "web", owner="widget", terminating=True)})
        self.assertEqual([each["key"] for each in self.undelete(self.CRD, code=1)["left_out"]], [self.DEPLOYMENT, self.SET])
        self.delete(self.DEPLOYMENT)
        self.undelete(self.CRD)
        self.assertEqual(self.contents(), self.KEPT | self.OWNERS | self.OWNED)

    def test_pauses_and_names_what_is_deleted_again(self) -> None:
        self.put(self.KEPT | self.OWNERS | self.OWNED | {"/registry/masterleases/10.0.0.1": ""})
        self.delete_definition(*self.OWNED)
        with subprocess.Popen(self.command("undelete", self.CRD, "--yes", "-w=json"), env=self.environment, stdout=subprocess.PIPE) as run:
            while self.MAP not in self.contents() and run.poll() is None:
                time.sleep(0.05)
            self.delete(self.MAP)
            result = json.load(run.stdout)
        self.assertEqual((run.returncode, result["keys"]), (0, [*self.OWNERS, self.DEPLOYMENT, self.SET]))
        self.assertEqual([each["key"] for each in result["left_out"]], [self.MAP])
        revisions = [int(self.call("kv/range", key=encoded(key))["kvs"][0]["mod_revision"]) for key in result["keys"]]
        self.assertTrue(revisions[0] < revisions[1] == revisions[2] < revisions[3], revisions)

    def test_an_object_that_its_controller_replaces_is_no_failure(self) -> None:
        slices, address = "/registry/endpointslices/shop/", "/registry/ipaddresses/10.96.0.7"
        self.put(OTHERS | SHOP | {"/registry/masterleases/10.0.0.1": "", "/registry/services/specs/shop/web": stored("Service", "service"),
                                  slices + "old": stored("EndpointSlice", "old", owner="service"), address: stored("IPAddress", "address")})
        self.delete_shop()
        self.delete(address)
        self.assertEqual([each["name"] for each in json.loads(self.ctl("deletions", "/registry/ipaddresses/", "-w=json"))["deletions"]], [])
        with subprocess.Popen(self.command("undelete", "namespace/shop", "--yes"), env=self.environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as run:
            while slices + "old" not in self.contents() and run.poll() is None:
                time.sleep(0.05)
            self.put({slices + "new": stored("EndpointSlice", "new", owner="service")})
            self.delete(slices + "old")
            output = run.stdout.read()
        self.assertEqual((run.returncode, self.saved_files()), (0, []), output)
        self.assertRegex(output, r"\ARestored 10 keys\. The cluster is at revision \d+\.\n")
        self.assertNotRegex(output, "run the command again|Not restored|Did not write|endpointslices")


class ClusterChecks(CtlCase):
    def test_oauth_clients_of_openshift_have_no_namespace(self) -> None:
        client = {"/openshift.io/oauth/clients/console": stored("OAuthClient", "console")}
        self.put(OTHERS | client | {"/openshift.io/oauth/accesstokens/a": "k8s:enc:aescbc:v1:key1:a"})
        self.delete(*client)
        self.ctl("undelete", *client, "--yes", says="Restored 1 key")

    def test_services_keep_unique_addresses_and_ports(self) -> None:
        old, new = "/registry/services/specs/shop/old", "/registry/services/specs/default/new"
        for mine, other, says in (({"clusterIP": "10.0.0.1"}, {"clusterIPs": ["10.0.0.1"]}, "cluster IP 10.0.0.1"),
                                  ({"clusterIPs": ["10.0.0.1", "fd00::1"]}, {"clusterIPs": ["fd00::1"]}, "cluster IP fd00::1"),
                                  ({"ports": [{"nodePort": 30080}]}, {"healthCheckNodePort": 30080}, "node port 30080"),
                                  ({"ports": [{"nodePort": 30053}] * 2}, {"ports": [{"nodePort": 30080}]}, ""),
                                  ({"clusterIP": "None", "ports": [{"port": 80}]}, {"clusterIP": "None", "ports": [{"port": 80}]}, "")):
            for deleted in ([old], [old, new]):
                with self.subTest(mine=mine, deleted=deleted):
                    self.clear()
                    self.put(OTHERS | {NAMESPACE: SHOP[NAMESPACE], old: stored("Service", "old", **mine), new: stored("Service", "new", **other)})
                    self.delete(*deleted)
                    self.ctl("undelete", "services", "-A", "--yes", code=int(bool(says)), says=says)
                    self.assertEqual((old in self.contents(), new in self.contents()), (not says, True))

    def test_checks_again_after_the_question(self) -> None:
        key, service = "/registry/services/specs/shop/old", stored("Service", "old", clusterIP="10.0.0.1")
        for meanwhile in ({key + "2": service}, {NAMESPACE: stored("Namespace", "ns", terminating=True)}):
            self.clear()
            self.put({NAMESPACE: SHOP[NAMESPACE], key: service})
            self.delete(key)
            self.assertEqual(self.answer(["undelete", key], b"Write 1 key?", meanwhile), 1)
            self.assertNotIn(key, self.contents())

    def test_a_kms_key_in_use(self) -> None:
        self.put({NAMESPACE: SHOP[NAMESPACE], SECRET: kms("current"), SECRET + "2": kms("current").replace("data", "else")})
        self.delete(SECRET)
        self.ctl("undelete", SECRET, "--yes", says="Restored 1 key")

    def test_another_etcd_prefix(self) -> None:
        shop, others = ({key.replace("/registry/", "/k8s/a/"): value for key, value in each.items()} for each in (SHOP, OTHERS))
        self.put(others | shop | {"/k8s/a/secrets/default/plain": stored("Secret", "plain")})
        self.delete(*shop, "/k8s/a/secrets/default/plain")
        self.ctl("history", "secret/plain", "-n", "default", says="deleted")
        self.ctl("undelete", "secret/plain", "-n", "default", "--yes", code=1, says="is not encrypted")
        self.ctl("undelete", "/k8s/a/deployments/", "--yes", code=1, says="undelete it first")
        self.assertEqual(json.loads(self.ctl("undelete", "namespace/shop", "--yes", "-w=json"))["keys"], list(shop))
        self.put({"/k8s/b/namespaces/default": stored("Namespace", "b")})
        self.ctl("undelete", "namespace/shop", code=1, says="several Kubernetes clusters")

    def test_objects_without_a_namespace_need_no_flag(self) -> None:
        objects = OTHERS | SHOP | {"/registry/minions/a": stored("Node", "a")}
        self.put(objects | {"/registry/minions/ab": stored("Node", "ab"), "node/ab": "a plain key"})
        self.delete("/registry/minions/ab", "node/ab")
        self.ctl("undelete", "node/ab", says='"node/ab"')
        self.ctl("history", "node/ab", says="a plain key")
        self.addCleanup(self.delete, "node/ab")
        for name, key in (("crd/widgets.example.com", DEFINITION), ("nodes/a", "/registry/minions/a"), ("namespace/shop", NAMESPACE)):
            with self.subTest(name):
                self.delete(key)
                live, saved = (re.sub(r"  etcd-monitor .*", "", self.ctl("history", name, *file, says="deleted")) for file in ([], [self.save()]))
                self.assertEqual(live, saved)
                self.ctl("undelete", name, "--yes")
                self.assertEqual(self.contents(), objects)

    def test_names_keys_whose_values_differ(self) -> None:
        old = {"/app/it's $HOME": "old", "/app/same": "same"}
        self.put(old)
        self.compact()
        file = self.save("a backup.db")
        self.delete(*old)
        self.put(old | {"/app/it's $HOME": "new"})
        plans = [self.ctl("undelete", "/app/", "--dry-run", *source) for source in ([], [file])]
        different = json.loads(self.ctl("undelete", "/app/", "-w=json"))["different"]
        self.assertEqual([each["key"] for each in different], ["/app/it's $HOME"])
        self.compact()
        for plan in plans:
            self.assertEqual(self.type_commands(plan), ["/app/it's $HOME\nold\n"])

    def test_a_secret_in_a_recreated_namespace(self) -> None:
        self.put({NAMESPACE: SHOP[NAMESPACE], SECRET: stored("Secret", "old")})
        self.delete(NAMESPACE, SECRET)
        self.put({NAMESPACE: SHOP[NAMESPACE], SECRET: stored("Secret", "new")})
        [different] = json.loads(self.ctl("undelete", "namespace/shop", "--yes", "-w=json", says=SECRET))["different"]
        self.compact()
        self.assertIn('"old"', self.type_commands("  " + different["command"])[0])
        self.delete(SECRET)
        self.ctl("undelete", *shlex.split(different["command"])[3:], "--yes")
        self.assertEqual(self.contents()[SECRET], stored("Secret", "old"))


class SavedHistory(CtlCase):
    def save_deletion(self, *keys: str) -> Path:
        """Afterwards only the returned file has the keys."""
        self.separate_deletions()
        self.put({key: key for key in keys})
        self.delete(*keys)
        self.ctl("deletions", says=f"saved in {self.snapshots}/")
        self.compact()
        return self.saved_files()[-1]

    def configure(self, **backup: Any) -> str:
        (self.folder / "monitor.yaml").write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": [self.cluster.urls]}], "backup": backup | {"directory": str(self.folder / "backups")}}))
        return "--config=monitor.yaml"

    def files_with(self, text: str) -> List[Path]:
        return [path for path in self.folder.rglob("*") if path.is_file() and text.encode() in path.read_bytes()]

    def test_serves_every_later_run(self) -> None:
        file = self.save_deletion("/a/1", "/a/2", "/b")
        self.assertEqual([each.stat().st_mode & 0o777 for each in (self.snapshots, file)], [0o700, 0o600])
        self.save_deletion("/a/3")
        self.ctl("undelete", "/typo", code=1)
        self.ctl("undelete", "/a/1", "--yes", says="unknown whether these keys had newer values")
        self.ctl("undelete", "/a/", "--yes", says="2 separate deletions match")
        self.ctl("undelete", "/a/", "--yes", says="Restored 1 key")
        self.assertEqual(self.saved_files(), [file], "/b is still missing")
        shutil.copytree(self.snapshots, self.folder / "copied")
        self.ctl("undelete", "/b", "--yes")
        self.assertEqual(self.contents(), {key: key for key in ("/a/1", "/a/2", "/a/3", "/b")})
        self.assertEqual(self.saved_files(), [])
        lines = self.ctl("history", "/b", "-w=json", "--snapshot-dir=copied", says=file.name).splitlines()
        self.assertEqual([json.loads(line)["change"] for line in lines], ["created", "deleted", "created"])

    def test_reading_keeps_only_deleted_values(self) -> None:
        self.put(OTHERS | {SECRET: "a live password", "/app/config": "a live password", "/app/gone": "deleted value", "/app/later": ""})
        commands = ("history /app/config", "history /app/typo", "history /app/", "history namespace/shop", "deletions", "undelete /app/ --dry-run",
                    f"get /app/ --prefix --at=r{self.put({'tick': ''})}")
        for deleted in ([], ["/app/gone"], ["/app/later"]):
            for key in deleted:
                self.delete(key)
            for line in commands:
                subprocess.run(self.command(*line.split()), env=self.environment, capture_output=True, stdin=subprocess.DEVNULL)
                self.assertEqual(self.files_with("a live password"), [], line)
            self.assertEqual(len(self.files_with("deleted value")), len(deleted))
        self.ctl("undelete", "/app/", says="Restored 2 keys")
        self.assertEqual(self.saved_files(), [])

    def test_a_printed_command_works_in_another_directory(self) -> None:
        self.put({"/k": "saved"})
        self.save_like_earlier_releases()
        self.delete("/k")
        self.compact()
        self.configure()
        printed = self.ctl("deletions", "/k", "--config=monitor.yaml", f"--snapshot-dir={self.snapshots.name}", says="undelete --rev=")
        self.folder = Path(tempfile.mkdtemp(dir=self.top))
        self.type_commands(printed)
        self.assertEqual(self.contents(), {"/k": "saved"})

    def test_the_old_value_of_another_key_stays(self) -> None:
        file = self.save_deletion("/a", "/b")
        self.put({"/b": "a default"})
        self.ctl("undelete", "/a", "--yes", says="not restored (1 key)")
        self.ctl("history", "/b", f"--file={file}", says='"/b"')

    def test_restored_values_leave_the_file(self) -> None:
        for is_compacted in (False, True):
            with self.subTest(is_compacted=is_compacted):
                self.clear()
                self.put(OTHERS | SHOP)
                self.delete_shop()
                self.put({"/registry/configmaps/shop/of-secret": stored("ConfigMap", "another")})
                self.ctl("deletions", "namespace/shop")
                if is_compacted:
                    self.compact()
                [different] = json.loads(self.ctl("undelete", "namespace/shop", "--yes", "-w=json", says="not restored (1 key)"))["different"]
                self.assertEqual((self.contents()[SECRET], self.files_with(SHOP[SECRET]), self.files_with("another")), (SHOP[SECRET], [], []))
                self.compact()
                self.assertIn('"map"', self.type_commands("  " + different["command"])[0])

    def test_values_are_encrypted_if_backups_are(self) -> None:
        subprocess.run(["age-keygen", "-o", key := self.folder / "age.key"], check=True, capture_output=True)
        config = self.configure(encryption={"enabled": True, "recipients": [subprocess.check_output(["age-keygen", "-y", key], text=True).strip()]})
        self.put({"/k": "a password"})
        self.delete("/k")
        self.ctl("deletions", config, says=".values.age until")
        self.assertEqual(([each.stat().st_mode & 0o777 for each in self.saved_files()], self.files_with("a password")), ([0o600], []))
        self.compact()
        self.ctl("undelete", "/k", config, code=1, says="set AGE_KEY_FILE")
        self.environment["AGE_KEY_FILE"] = str(key)
        self.ctl("undelete", "/k", config, "--yes")
        self.assertEqual((self.contents(), self.saved_files()), ({"/k": "a password"}, []))

    def test_a_revision_outlasts_a_compaction(self) -> None:
        revision = self.put({"/a/1": "old", "/a/2": "old"})
        self.put({"/a/1": "new"})
        self.delete("/a/1", "/a/2")
        self.ctl("undelete", "/a/", f"--rev={revision}", "--dry-run")
        self.compact()
        self.ctl("undelete", "/a/", f"--rev={revision}")
        self.assertEqual(self.contents(), {"/a/1": "old", "/a/2": "old"})

    def test_does_not_guess_a_compacted_value(self) -> None:
        revision = self.put({"/k": "saved"})
        self.save_like_earlier_releases()
        self.put({"/k": "compacted"})
        self.delete("/k")
        after = self.compact()
        self.ctl("history", "/k", says="deleted at an unknown revision")
        self.ctl("undelete", "/k", code=1, says=f"--rev={revision} ")
        self.ctl("undelete", "/k", code=1, says="refused: the values may be outdated")
        self.ctl("undelete", "/k", f"--rev={revision + 1}", code=1, says="has been compacted")
        self.ctl("undelete", "/k", f"--rev={after}", code=1, says="has no keys")
        self.ctl("undelete", "/k", f"--rev={revision}")
        self.assertEqual(self.contents(), {"/k": "saved"})

    def test_a_value_that_may_be_outdated_needs_consent(self) -> None:
        self.save_deletion("/k")
        self.put({"/k": "newer"})
        self.delete("/k")
        self.compact()
        self.ctl("undelete", "/k", code=1)
        self.assertEqual(self.contents(), {})
        self.assertNotIn("history of the cluster", self.ctl("undelete", "/k", "--dry-run"))
        self.assertTrue(json.loads(self.ctl("undelete", "/k", "--dry-run", "-w=json"))["may_be_outdated"])
        self.assertIn("may be outdated", self.ctl("undelete", "/k", "--yes").splitlines()[0])
        self.assertEqual(self.contents(), {"/k": "/k"})

    def test_a_value_that_is_saved_up_to_the_compaction_needs_none(self) -> None:
        self.put({"/k": "last"})
        revision = self.delete("/k")
        self.ctl("deletions", "/k")
        self.call("kv/compaction", revision=revision, physical=True)
        self.assertFalse(json.loads(self.ctl("undelete", "/k", "-w=json"))["may_be_outdated"])
        self.assertEqual(self.contents(), {"/k": "last"})

    def test_a_deletion_after_a_gap_does_not_revive_an_outdated_value(self) -> None:
        for terminates in (False, True):
            with self.subTest(terminates=terminates):
                self.clear()
                self.put({WIDGET: stored("Widget", "widget", size=1)})
                self.save_like_earlier_releases()
                self.put({WIDGET: stored("Widget", "widget", size=2)})
                began = self.put({WIDGET: stored("Widget", "widget", terminating=True)}) if terminates else self.delete(WIDGET)
                self.call("kv/compaction", revision=began, physical=True)
                self.delete(WIDGET)
                self.ctl("undelete", WIDGET, *["--yes"] * terminates, code=1, says="were compacted" if terminates else "may be outdated")
                self.assertEqual(self.contents(), {})

    def test_an_old_accident_does_not_hide_a_new_one(self) -> None:
        newer = {WIDGET: stored("Widget", "widget", size=2), WIDGET + "2": stored("Widget", "second")}
        for accident in (lambda: self.delete(*newer), self.delete_shop):
            self.clear()
            self.put(OTHERS | SHOP)
            self.delete_shop()
            self.ctl("undelete", "namespace/shop", "--yes")
            self.put(newer)
            self.compact()
            accident()
            self.ctl("undelete", "namespace/shop", "--yes")
            self.assertEqual(self.contents(), OTHERS | SHOP | newer)

    def test_ignores_another_cluster_with_the_same_id(self) -> None:
        self.cluster = etcds.Cluster(self.version, self.folder, members=1)
        with self.cluster:
            self.save_deletion("/k")
            self.cluster.kill("m1")
            shutil.rmtree(self.folder / "m1")
            self.cluster.start("m1")
            self.cluster.await_healthy("m1")
            self.put({f"/other/{number}": "" for number in range(5)})
            self.compact()
            for command in ("history", "undelete"):
                self.ctl(command, "/k", code=1, says="another cluster with the same ID")

    def test_names_a_damaged_file(self) -> None:
        file = self.save_deletion("/a")
        self.save_deletion("/b")
        os.truncate(file, 5000)
        self.ctl("undelete", "/b", "--yes", says=f"not used: {file}")

    def test_retention(self) -> None:
        file, users = self.save_deletion("/k"), self.snapshots / "undelete-notes.db"
        users.touch()
        for days, code in ((6.9, 0), (7.1, 1)):
            for each in (file, users):
                os.utime(each, (time.time() - days * 86400,) * 2)
            self.ctl("undelete", "/k", "--dry-run", code=code)
            self.assertEqual((file.exists(), users.exists()), (code == 0, True))

    def test_size_limit(self) -> None:
        config = self.configure(min_free_space="900000GB")
        self.put({"/k": "value"})
        self.delete("/k")
        self.ctl("deletions", config, code=1, says="temporary snapshot")
        self.ctl("undelete", "/k", config, says="the old values are not saved")
        self.assertEqual((self.contents(), self.saved_files()), ({"/k": "value"}, []))


class Excerpts(CtlCase):
    def test_an_undo_does_not_read_other_keys(self) -> None:
        self.put(OTHERS | SHOP | {f"/app/{number}": "" for number in range(40)})
        self.put({f"/registry/configmaps/other/{number}": "x" * 100_000 for number in range(40)})
        self.compact()
        before = self.contents()
        for name, accident in (("/app/", lambda: self.delete_prefix("/app/1")), ("namespace/shop", self.delete_shop),
                               ("deploy/web -n shop", lambda: self.delete("/registry/deployments/shop/web"))):
            accident()
            sent = self.sent_bytes()
            self.ctl("undelete", *name.split(), "--yes")
            self.assertLess(self.sent_bytes() - sent, 1_000_000, name)
            self.assertTrue(self.contents() == before, name)

    def test_the_changes_of_a_prefix_are_those_of_a_snapshot(self) -> None:
        choose = random.Random(1)
        keys = [f"/r/{number}" for number in range(5)]
        for step in range(150):
            writes = [{"request_put": {"key": encoded(key), "value": encoded(str(step))}} if choose.random() < 0.5 else
                      {"request_delete_range": {"key": encoded(key)}} for key in choose.sample(keys, choose.randint(1, 3))]
            self.call("kv/txn", success=writes)
            if choose.random() < 0.3:
                self.put({"/other": ""})
            if step == 20:
                self.compact()
        file = self.save()
        for key in keys:
            self.assertEqual(self.ctl("history", key, "-w=json"), self.ctl("history", key, "-w=json", file), key)
        for line in ("deletions /r/", "history /r/"):
            live, read = (re.findall(r'"(?:\w+_revision|\w*keys|created|overwritten|deleted|existing)":(?:\d+|\[.*?\])', self.ctl(*line.split(), "-w=json", *more))
                          for more in ([], [file]))
            self.assertEqual(live, read, line)
            self.assertGreater(len(live), 1, line)


class BusyCluster(CtlCase):
    """Whatever an undo skips, it must restore the same as from a snapshot."""

    flags = ["--unsafe-no-fsync"]

    def write_others(self, count: int = 1100) -> None:
        connection = http.client.HTTPConnection(self.cluster.urls.removeprefix("http://"))
        for _ in range(count):
            connection.request("POST", "/v3/kv/put", json.dumps({"key": encoded("tick"), "value": encoded("x" * 1000)}))
            connection.getresponse().read()
        connection.close()

    def compare_with_snapshot(self, *words: str) -> float:
        """Returns how many bytes etcd has sent for the plan."""
        sent = self.sent_bytes()
        plan = self.ctl("undelete", *words, "--dry-run")
        sent = self.sent_bytes() - sent
        self.save()
        deletions = json.loads(self.ctl("deletions", *words, "-w=json", "--file=saved.db"))["deletions"]
        self.assertTrue(deletions)
        expected = [line for each in deletions for line in self.ctl("undelete", *words, f"--deletion={each['first_revision']}", "--dry-run",
                                                                    "--file=saved.db").splitlines() if "from revision" in line]
        self.assertCountEqual([line for line in plan.splitlines() if "from revision" in line], expected, words)
        return sent

    def test_plain_keys(self) -> None:
        self.put({f"/{folder}/{name}": "first" for folder in "abcd" for name in ("old", "k1", "k2")})
        self.compact()
        early = self.delete("/b/old")
        self.put({"/b/instead": "", "/d/k1": "second"})
        self.put({"/d/k1": "third"})
        self.write_others()
        self.put({"/a/k1": "last", "/c/brief": "first"})
        self.delete("/c/brief")
        self.put({"/c/brief": "last"})
        self.delete("/a/k1", "/a/k2", "/b/k1", "/c/brief", "/d/k1")
        self.write_others(100)
        for word in ("/a/", "/b/", "/d/", "/d/k1"):
            self.compare_with_snapshot(word)
        self.ctl("undelete", "/c/", "--yes")
        self.assertEqual(self.contents()["/c/brief"], "last")
        shutil.rmtree(self.snapshots)
        self.ctl("deletions", "/a/")
        self.ctl("undelete", "/d/k1", "--dry-run")
        self.call("kv/compaction", revision=early)
        done = subprocess.run(self.command("deletions", "/d/", "--from=r1"), env=self.environment, capture_output=True, text=True, check=True)
        self.assertNotIn("is not used", done.stderr, "the saved file lacks the skipped version")
        self.compact()
        self.ctl("undelete", "/a/", "--yes", says="From the file that was saved")
        self.assertEqual([self.contents()[key] for key in ("/a/k1", "/a/k2")], ["last", "first"])

    def test_random_histories(self) -> None:
        """Each prefix has a history of its own. Most of its keys live for only a few revisions."""
        choose = random.Random(int(os.environ.get("SEED", 1)))
        prefixes = [f"/h{number:02}/" for number in range(40)]
        last: Dict[str, str] = {}
        for step in range(300):
            prefix = choose.choice(prefixes)
            values = {f"{prefix}k{number:02}": f"{step}" for number in choose.sample(range(60), choose.randint(1, 4))}
            self.put(values)
            last |= values
            self.write_others(choose.choice((0, 1, 8)))
            if choose.random() < 0.2:
                self.call("kv/deleterange", key=encoded(prefix), range_end=encoded(prefix[:-1] + "0"))
            else:
                self.delete(*choose.sample(list(values), choose.randint(1, len(values))))
        for key in choose.sample(sorted(last.keys() - self.contents().keys()), 5):
            self.ctl("undelete", key)
            self.assertEqual(self.contents()[key], last[key])
        for prefix in sorted({key[:5] for key in last.keys() - self.contents().keys()}):
            # Without its slash, the word could be one key.
            self.ctl("undelete", prefix[:choose.choice((4, 5))], "--yes")
        self.assertEqual(self.contents(), last)

    def test_the_history_of_a_key_does_not_watch(self) -> None:
        def watches() -> List[str]:
            with urllib.request.urlopen(f"{self.cluster.urls}/metrics", timeout=20) as page:
                return re.findall(r'(?m)^grpc_server_started_total\{grpc_method="Watch".*', page.read().decode())
        self.put({"/rare": "first"})
        self.write_others()
        self.delete("/rare")
        self.put({"/rare": "second"})
        before = watches()
        self.assertTrue(before)
        for key, versions in (("tick", 1101), ("/rare", 3)):
            self.assertEqual(len(self.ctl("history", key, "-w=json").splitlines()), versions)
        self.assertEqual(watches(), before)

    def test_a_revision_needs_no_earlier_changes(self) -> None:
        self.put(OTHERS | SHOP | {key: "first" for key in ("/e/k1", "/e/k2", "/f", "/f1")})
        self.delete("/f")
        self.write_others()
        good = self.put({"/e/k1": "good"})
        self.put({"/e/k1": "bad", "/e/new": "", "/f1": "second", SECRET: stored("Secret", "other")})
        self.delete("/e/k2")
        self.save()
        for words in (["get", "/e/", "--prefix"], ["get", "/e/k2"], ["get", "secret/login", "-n", "shop"], ["diff", "/e/"]):
            code = int(words[0] == "diff")
            sent = self.sent_bytes()
            state = subprocess.run(self.command(*words, f"--at=r{good}"), env=self.environment, capture_output=True, text=True)
            self.assertLess(self.sent_bytes() - sent, 100_000, words)
            from_file = subprocess.run(self.command(*words, "--file=saved.db", f"--rev={good}"), cwd=self.folder, env=self.environment, capture_output=True, text=True)
            self.assertTrue(state.stdout, state.stderr)
            self.assertEqual((state.returncode, state.stdout), (code, from_file.stdout), words)
        self.ctl("revert", "/f", f"--to=r{good}", "--yes", code=1, says="no key matches")
        self.ctl("revert", "/e/", f"--to=r{good}", "--yes")
        self.assertEqual([self.contents()[key] for key in ("/e/k1", "/e/k2", "/f1")], ["good", "first", "second"])

    def test_diff_reads_the_pages_that_the_file_suggests(self) -> None:
        large = "x" * 600_000
        for first in range(0, 4_100, 100):
            self.put({f"/g/a{number:04}": "" for number in range(first, first + 100)})
        for name in "bcdefg":
            self.put({f"/g/{name}": large})
        self.save()
        self.delete("/g/d", "/g/e", "/g/a4000")
        for key in ("/g/a3999+", "/g/b", "/g/e+", "/g/f", "/g/z", "/h"):
            self.put({key: "changed"})
        lines = [line.split()[:2] for line in self.ctl("diff", "/g/", "--file=saved.db", code=1).splitlines() if line[:3] in ('+ "', '- "', '~ "')]
        self.assertEqual(" ".join(sign + key[4:-1] for sign, key in lines), "+a3999+ -a4000 ~b -d -e +e+ ~f +z")

    def test_objects(self) -> None:
        slow, release = "/registry/configmaps/default/slow", "/registry/secrets/default/sh.helm.release.v1.web.v1"
        record = '{"kind": "Secret", "metadata": {"uid": "1", "labels": {"status": "%s"}}}'
        of_release, deployment = "/registry/configmaps/default/of-release", "/registry/deployments/shop/web"
        self.put(OTHERS | SHOP | {slow: stored("ConfigMap", "slow"), release: record % "deployed", of_release: stored("ConfigMap", "map", size=1)})
        self.write_others()
        self.put({slow: stored("ConfigMap", "slow", terminating=True)})
        self.write_others(60)
        self.delete(slow, deployment, "/registry/replicasets/shop/web-1")
        for name in ("configmap/slow -n default", "deploy/web -n shop", deployment):
            self.assertLess(self.compare_with_snapshot(*name.split()), 500_000, name)
        self.ctl("undelete", deployment, "--dry-run", says="The selected objects owned others")
        self.put({release: record % "uninstalling", of_release: stored("ConfigMap", "map", size=2)})
        self.put({NAMESPACE: stored("Namespace", "ns", terminating=True), WIDGET: stored("Widget", "widget", state="shutting down")})
        self.write_others(60)
        before = {key: SHOP[key] for key in self.contents() if key in SHOP}
        self.delete(of_release, release, *(key for key in before if key != DEFINITION))
        self.compare_with_snapshot(of_release)
        sent = self.sent_bytes()
        self.ctl("undelete", "namespace/shop", "--yes")
        self.assertLess(self.sent_bytes() - sent, 500_000)
        self.assertEqual({key: value for key, value in self.contents().items() if key in SHOP}, before)


class Room(CtlCase):
    flags = ["--quota-backend-bytes=5000000"]

    def test_refuses_and_says_how_to_make_room(self) -> None:
        values = {f"/app/{number}": "x" * 10_000 for number in range(270)}
        self.put(values)
        file = self.save()
        self.call("kv/deleterange", key=encoded("/app/"), range_end=encoded("/app0"))
        for source in ([], [file]):
            self.ctl("undelete", "/app/", "--yes", *source, code=1, says="To make room")
        self.assertEqual(self.contents(), {})
        self.type_commands(self.ctl("undelete", "/app/", "--dry-run"))
        self.ctl("undelete", "/app/")
        self.assertTrue(self.contents() == values)
        self.assertEqual(self.ctl("alarm", "list"), "")


class Tripwire:
    """A proxy that calls `trip` at the `step`-th request: before the member receives it, or in place of the member's answer."""

    def __init__(self, port: int, step: int, after: bool, trip: Callable[[], None]) -> None:
        self.port, self.steps_left, self.after, self.trip = port, step, after, trip
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self) -> None:
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            with client, socket.create_connection(("127.0.0.1", self.port)) as member:
                try:
                    self.forward(client, member)
                except ConnectionError:
                    pass

    def forward(self, client: socket.socket, member: socket.socket) -> None:
        for each in (client, member):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        member.sendall(client.recv(HTTP2_PREFACE_BYTES, socket.MSG_WAITALL))
        stream = None  # of the request whose answer trips the wire
        while True:
            source = select.select([client, member], [], [])[0][0]
            if len(header := source.recv(9, socket.MSG_WAITALL)) < 9:
                return
            length, is_headers = int.from_bytes(header[:3], "big"), header[3] == HTTP2_HEADERS
            frame = header + (source.recv(length, socket.MSG_WAITALL) if length else b"")
            if is_headers and source is client:
                self.steps_left -= 1
                stream = header[5:] if self.steps_left == 0 else stream
            if is_headers and header[5:] == stream and (source is member) == self.after:
                return self.trip()
            (member if source is client else client).sendall(frame)

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()


class InterruptionCase(CtlCase):
    flags = ["--max-txn-ops=2"]

    def interrupt_each_step(self, after: bool, how: Optional[int]) -> None:
        """`how`: a signal, or None for a connection that breaks."""
        states = set()
        for step in range(1, 500):
            self.clear()
            self.put(OTHERS | SHOP)
            self.delete_shop()
            runs: List[subprocess.Popen] = []
            started = threading.Event()
            proxy = Tripwire(self.cluster.ports["m1"], step, after, lambda: started.wait() and how and runs[0].send_signal(how))
            runs.append(subprocess.Popen(self.command("undelete", "namespace/shop", "--yes", endpoint=proxy.address), env=self.environment,
                                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            started.set()
            code = runs[0].wait(30)
            proxy.close()
            written = [key for key in SHOP if key in self.contents()]
            self.assertEqual(written, list(SHOP)[:len(written)], f"step {step}: an object came before one that it needs")
            self.assertTrue(code != 0 or written == list(SHOP), f"step {step}: an unfinished run succeeded")
            states.add(len(written))
            if code != 0 and (written or any(".part." not in file.name for file in self.snapshots.glob("*"))):
                self.compact()
            if NAMESPACE in written:  # controllers work on what is back
                self.put({"/registry/events/shop/e": ""}, lease=self.call("lease/grant", TTL=600)["ID"])
                self.delete("/registry/events/shop/e")
            self.ctl("undelete", "namespace/shop", "--yes")
            self.assertEqual(self.contents(), OTHERS | SHOP, f"step {step}")
            if proxy.steps_left > 0:
                break
        if how:
            self.assertEqual(states, {0, 2, 4, 6, 8, 9}, "the run was not interrupted at each transaction")


class Interruptions(InterruptionCase):
    def test_killed_after_each_request(self) -> None:
        self.interrupt_each_step(True, signal.SIGKILL)

    def test_finishes_despite_a_later_deletion(self) -> None:
        values = {f"/app/{number}": "" for number in range(6)}
        self.put(values | {"/app/later": ""})
        self.delete(*values)
        for step in range(1, 100):
            proxy = Tripwire(self.cluster.ports["m1"], step, True, lambda: run.kill())
            with subprocess.Popen(self.command("undelete", "/app/", endpoint=proxy.address), env=self.environment, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
                run.wait(30)
            proxy.close()
            if "/app/0" in self.contents():
                break
        self.compact()
        self.separate_deletions()
        self.delete("/app/later")
        self.ctl("undelete", "/app/", "--yes")
        self.assertEqual(self.contents(), values | {"/app/later": ""})


class InterruptionsNightly(InterruptionCase):
    def test_other_interruptions(self) -> None:
        for after, how in ((False, signal.SIGKILL), (True, signal.SIGINT), (False, None), (True, None)):
            with self.subTest(after=after, how=how):
                self.interrupt_each_step(after, how)


if __name__ == "__main__":
    all_versions = "--all-versions" in sys.argv
    passed = True
    for CtlCase.version in etcds.versions()[0 if all_versions else -1:]:
        print(f"etcd {CtlCase.version.name}", file=sys.stderr)
        passed &= unittest.main(argv=[word for word in sys.argv if word != "--all-versions"], exit=False, warnings="ignore").result.wasSuccessful()
    sys.exit(not passed)
