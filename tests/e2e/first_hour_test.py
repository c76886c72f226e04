#!/usr/bin/env python3
"""first_hour_test.py ETCD_MONITOR [TEST...]: what a new user does beside the pages that tests/guide follows: next steps, mistakes, the bundle.

A typed line must exit with 0 unless its comment says "exit code N", and must print what its comment has in quotes."""

import json
import os
import re
import shlex
import subprocess
import sys
import tarfile
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any, Dict

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests"))
from harness import Receiver, etcds, free_port, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = Path(sys.argv.pop(1)).resolve()
PATIENCE = 40
# A reader takes some seconds between two lines. These commands change nothing, so the test repeats them instead.
ONLY_READS = re.compile(r"etcd-monitor (check|explain|history|status|\w+ list)\b")


class Terminal(unittest.TestCase):
    """A shell in an empty folder, which is also its TMPDIR."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "bin").mkdir()
        (self.folder / "bin/etcd-monitor").symlink_to(MONITOR)
        self.version = etcds.versions()[-1]
        self.port = free_port()
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}
        self.environment |= {"HOME": folder.name, "TMPDIR": folder.name, "PATH": f"{Path(self.version.etcd).parent}:{os.environ['PATH']}",
                             "ETCD_MONITOR_API_HOST": "127.0.0.1", "ETCD_MONITOR_API_PORT": str(self.port)}

    def shell(self, command: str, stdin: str = "") -> "subprocess.CompletedProcess[str]":
        saved = self.folder / "environment"
        script = f"trap 'env -0 >{shlex.quote(str(saved))}' EXIT\n{command}"
        done = subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=self.folder, env=self.environment, input=stdin, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)
        self.environment = dict(entry.split("=", 1) for entry in saved.read_text().split("\0") if entry)
        return done

    def type(self, line: str, stdin: str = "") -> str:
        command, _, comment = line.partition("  # ")
        code = re.search(r"exit code (\d)", comment)
        texts = re.findall(r'"([^"]+)"', comment)
        deadline = time.monotonic() + (PATIENCE if ONLY_READS.match(command) else 0)
        while True:
            done = self.shell(command, stdin)
            if done.returncode == (int(code[1]) if code else 0) and all(text in done.stdout for text in texts):
                return done.stdout
            self.assertLess(time.monotonic(), deadline, f"{line}\nexit code {done.returncode}:\n{done.stdout}")
            time.sleep(0.5)

    def start(self, command: str, ready: str) -> "subprocess.Popen[bytes]":
        """In a terminal of its own."""
        log = Path(tempfile.mkstemp(dir=self.folder)[1])
        with log.open("w") as out:
            process = subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, stdout=out, stderr=out)
        self.addCleanup(process.wait, 20)
        self.addCleanup(process.terminate)
        deadline = time.monotonic() + PATIENCE
        while ready not in log.read_text():
            self.assertTrue(process.poll() is None and time.monotonic() < deadline, f"{command}:\n{log.read_text()}")
            time.sleep(0.1)
        return process

    def api(self, path: str) -> Any:
        done = subprocess.run(["etcd-monitor", "api", f"/api/v1/{path}", f"--server=127.0.0.1:{self.port}"], cwd=self.folder, env=self.environment,
                              capture_output=True, text=True)
        if done.returncode != 0:
            raise OSError(done.stderr)
        return json.loads(done.stdout)


class Demo(Terminal):
    def setUp(self) -> None:
        super().setUp()
        self.start("bin/etcd-monitor demo", ready="Ctrl-C")

    def next_step(self, part: str) -> str:
        def command() -> str:
            return (self.api("cluster/status")["next"] or {}).get("command") or ""
        wait_for(lambda: part in command(), PATIENCE, f"a next step with {part}", pause=0.2)
        return command()

    def test_restore_and_rollback_work_when_typed(self) -> None:
        self.type('eval "$(bin/etcd-monitor demo env)"')
        self.type('etcd-monitor backup list  # "restored"')
        self.type('etcd-monitor backup create  # "saved"')
        self.type("etcd-monitor demo ctl put /shop/config/currency USD")
        self.assertNotRegex(self.type('etcd-monitor backup restore  # "is for demo" " ago"'), r"systemctl|\d-\d\dT\d\d:")
        plan = json.loads(self.type("etcd-monitor backup restore-plan -o json"))
        for steps, currency in (("steps", "EUR"), ("rollback", "USD")):
            for step in plan[steps]:
                self.type(" && ".join(block["script"].strip() for block in step["run"]))
            self.type(f'etcd-monitor demo ctl get /shop/config/currency  # "{currency}"')

    def test_next_steps_work_when_typed(self) -> None:
        self.type('export ETCDCTL_ENDPOINTS=127.0.0.1:1; eval "$(bin/etcd-monitor demo env)"')
        wait_for(lambda: self.api("cluster/status")["healthy"], PATIENCE, "a healthy demo")
        self.type('etcd-monitor ctl get /shop/config/currency  # "EUR"')
        self.type("etcd-monitor demo kill m1; etcd-monitor demo kill m2")
        wait_for(lambda: "start m1" in self.next_step("start m2"), PATIENCE, "a next step for both members")
        self.type(self.next_step("start m2"))
        wait_for(lambda: self.api("cluster/status")["healthy"], PATIENCE, "a healthy demo")
        self.type("etcd-monitor demo hang m3")
        advice = self.type(self.next_step("m3"))
        if resume := re.search(r"To resume it: (.*)", advice):
            self.type(resume[1])
        self.type("etcd-monitor check")
        for line in ('etcd-monitor demo kill m9  # exit code 2: "the members are m1, m2, m3"',
                     'etcd-monitor demo kill  # exit code 2: "requires MEMBER"',
                     'etcd-monitor demo log m1 --lines=0  # exit code 2: "from 1 to 10000"',
                     'etcd-monitor demo fill --members=5  # exit code 2: "--members: has no effect"',
                     'etcd-monitor demo kill m1 --api-port=1  # exit code 1: "no demo is running"'):
            self.type(line)
        self.start("etcd-monitor demo --members=1 --idle --api-host=127.0.0.1 --api-port=0", ready="Ctrl-C")
        self.type(f'etcd-monitor demo kill m1  # exit code 2: "several demos are running" "--api-port={self.port}"')
        self.type(f"etcd-monitor demo log m3 --api-port={self.port}")


class Secured(Terminal):
    """As the deployment `secured` of the matrix."""

    def setUp(self) -> None:
        super().setUp()
        self.environment["PATH"] = f"{self.folder}/bin:{self.environment['PATH']}"
        authority = Authority.create(self.folder)
        for stem in ("server", "client"):
            authority.issue(self.folder / stem)
        tls = {"server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"}
        flags = ["--client-cert-auth", f"--trusted-ca-file={authority.certificate}", "--bcrypt-cost=4", f"--quota-backend-bytes={4 << 20}"]
        self.cluster = etcds.Cluster(self.version, self.folder, tls=tls, flags=flags)
        self.addCleanup(self.cluster.__exit__)
        self.cluster.__enter__()
        self.address = f"127.0.0.1:{self.cluster.ports['m1']}"
        self.tls = "--cacert=ca.crt --cert=client.crt --key=client.key"
        etcdctl = f"etcdctl --endpoints=https://{self.address} {self.tls}"
        self.type(f"{etcdctl} user add root:planted-root; {etcdctl} user grant-role root root; {etcdctl} auth enable")
        self.root = f"{etcdctl} --user=root:planted-root"
        (self.folder / "password").write_text("planted-password\n")
        for arguments in ("role add etcd-monitor", "role grant-permission etcd-monitor read health", "user add etcd-monitor:planted-password",
                          "user grant-role etcd-monitor etcd-monitor"):
            self.type(f"{self.root} {arguments}")
        self.slack = self.enterContext(Receiver(lambda _: (200, b"ok")))
        self.webhook = f"{self.slack.url}/planted-webhook"

    def test_config_init_with_a_login(self) -> None:
        init = (f"etcd-monitor config init --endpoints=https://{self.address} {self.tls} --user=etcd-monitor --password-file=password "
                f"--slack={self.webhook}")
        self.type(f'{init}  # "some features stay off" "For key usage" "privileged:" "Backups are off"')
        self.type(f'{init}  # exit code 1: "config.yaml already has these settings"')
        self.type('etcd-monitor backup now --backup-directory=backups  # exit code 1: "root role, which the user etcd-monitor does not have"')
        self.type("etcd-monitor alerts test slack")
        self.assertEqual(len(self.slack.requests), 1)
        self.start("etcd-monitor", ready="found default: 3 members")
        for line in ('status  # "default"', 'check --all  # "3 of 3 voting members available"', "check --down=m2", "alerts list",
                     'bundle  # "no secrets, keys or values"'):
            self.type(f"etcd-monitor {line}")
        self.assertRegex(self.type("etcd-monitor certificates"), r"36\d days +default +client url +m1,m2,m3 +O=server +CN=etcd-ca")
        configuration = self.folder / "config.yaml"
        self.assertEqual(configuration.stat().st_mode & 0o777, 0o600)
        self.assertNotIn("planted-password", configuration.read_text())
        self.assertLess(len(configuration.read_text().splitlines()), 20)
        self.type(f'etcd-monitor config init --endpoints={self.address}  # exit code 1: "config.yaml exists; use --force"')
        configuration.write_text(configuration.read_text().replace("enabled: true", "enabled: false"))
        self.type('etcd-monitor config check  # "warning: alerts.slack is configured but not enabled"')

    def test_the_commands_that_config_init_prints_turn_on_the_features(self) -> None:
        printed = self.type(f"etcd-monitor config init --endpoints=https://{self.address} {self.tls} --user=etcd-monitor --password-file=password "
                            '--backup-directory=backups  # "EVERY BACKUP FAILS" "--privileged-user=NAME"')
        for arguments in re.findall(r"^ +etcdctl --user=root (.*)", printed, re.MULTILINE):
            self.type(f"{self.root} {arguments}" + " --interactive=false <password" * arguments.startswith("user add"))
        line = re.findall(r"^ +privileged: .*\n", printed, re.MULTILINE)[0].replace("FILE", "password")
        configuration = self.folder / "config.yaml"
        configuration.write_text(configuration.read_text().replace("    user:", line + "    user:"))
        self.assertNotIn("stay off", self.type("etcd-monitor check permissions"))
        self.type(f'etcd-monitor backup now  # "saved {self.folder}/backups/"')

    def test_one_config_init_is_enough_for_backups(self) -> None:
        (self.folder / "root-password").write_text("planted-root\n")
        init = f"etcd-monitor config init --endpoints=https://{self.address} {self.tls} --backup-directory=backups"
        watcher = "--user=etcd-monitor --password-file=password"
        self.type(f'{init} {watcher} --privileged-user=root  # exit code 2: "requires --privileged-password-file"')
        self.type(f'{init} {watcher} --privileged-user=root --privileged-password-file=password  # exit code 1: "The password of root is wrong"')
        printed = self.type(f'{init} {watcher} -o json  # "every backup will fail"')
        add = re.findall(r"run `(etcd-monitor config init .*)`", printed)[0]
        self.type(add.replace("NAME", "etcd-monitor").replace("FILE", "password") + '  # exit code 1: "could not use the root role"')
        add = add.replace("NAME", "root").replace("FILE", "root-password")
        self.type(f'{add}  # "Added the privileged user root"')
        self.type(f'{add}  # exit code 1: "already has the privileged user root"')
        self.type(f'etcd-monitor backup now  # "saved {self.folder}/backups/"')
        self.type('etcd-monitor bench --duration=1s --force  # exit code 3: "add --user=root"')
        self.type("etcd-monitor bench write --benchmark-ops=10 --force --user=root --password-file=root-password")
        for login in (f"{watcher} --privileged-user=root --privileged-password-file=root-password", "--user=root --password-file=root-password"):
            self.assertNotIn("will fail", self.type(f"{init} {login} --force"))
            self.assertNotIn("planted-root", (self.folder / "config.yaml").read_text())
            self.type(f'etcd-monitor backup now  # "saved {self.folder}/backups/"')

    def test_errors_name_the_flag(self) -> None:
        other = self.folder / "other"
        other.mkdir()
        Authority.create(other).issue(other / "client")
        plain = self.cluster.programs["m1"].argv[-1]  # its metrics listener
        https = f"--endpoints=https://{self.address}"
        mistakes = {
            f"--endpoints={self.address}": "`https://` in `--endpoints`",
            f"--endpoints={plain.replace('http:', 'https:')}": "`http://` in `--endpoints`",
            https: "Set `--cacert`",
            f"{https} --cacert=other/ca.crt": "Set `--cacert`",
            f"{https.replace('127.0.0.1', 'localhost')} {self.tls}": "`tls.server_name`",
            f"{https} --cacert=ca.crt": "set `--cert` and `--key`",
            f"{https} --cacert=ca.crt --cert=other/client.crt --key=other/client.key": "Set `--cert` and `--key`",
            f"{https} {self.tls}": "`--user` and `--password-file`",
            f"{https} {self.tls} --user=etcd-monitor:wrong": "`--user` or `--password-file`",
            f"{https} {self.tls} --user=guest:guest": "grant",
        }
        self.type(f"{self.root} user add guest:guest")

        def start(command: str, flags: str) -> "subprocess.Popen[str]":
            return subprocess.Popen(shlex.split(f"etcd-monitor {command} {flags}"), cwd=self.folder, env=self.environment, text=True,
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

        # `check` waits some seconds for a member, so they run side by side.
        runs = [(start(command, flags), fix) for flags, fix in mistakes.items() for command in ("check --timeout=8s", "config init")]
        for process, fix in runs:
            with self.subTest(process.args):
                printed = process.communicate(timeout=PATIENCE)[0]
                self.assertIn(fix, printed)
                self.assertNotIn("renew", printed.lower())
        rejected = self.type(f'etcd-monitor config init {https} {self.tls} --user=etcd-monitor:wrong  # exit code 1: "was not written"')
        self.assertEqual(rejected.splitlines()[1].strip(), "The password of etcd-monitor is wrong, or etcd has no such user.")
        self.assertNotIn("allowed", rejected)
        # Without a token, etcd takes the user from the certificate, and so allows every call.
        Authority(self.folder / "ca.crt", self.folder / "ca.key").issue(self.folder / "root", common_name="root")
        self.type(f"etcd-monitor config init --config=root.yaml {https} --cacert=ca.crt --cert=root.crt --key=root.key --user=etcd-monitor:wrong"
                  '  # "The password of etcd-monitor is wrong" "Wrote root.yaml"')
        backup = "backup now --backup-directory=backups"
        # etcd lists its members without a login.
        for flags, commands in ((https, (backup, "bench --save=result.json", "member remove m1", "member list")), (f"{https} {self.tls}", (backup,))):
            for process in [start(command, flags) for command in commands]:
                with self.subTest(process.args):
                    self.assertIn(mistakes[flags], process.communicate(timeout=PATIENCE)[0])
        self.assertFalse((self.folder / "config.yaml").exists() or (self.folder / "result.json").exists())
        (self.folder / "named.yaml").write_text(json.dumps({"etcd": {
            "endpoints": [f"https://{self.address.replace('127.0.0.1', 'localhost')}"], "user": "etcd-monitor", "password_file": "password",
            "tls": {"ca_file": "ca.crt", "cert_file": "client.crt", "key_file": "client.key", "server_name": "127.0.0.1"}}}))
        self.type('etcd-monitor ctl --config=named.yaml member list  # "m1"')
        self.type(f'etcd-monitor ctl {https} get health  # exit code 1: "Set `--cacert`"')
        self.start(f"etcd-monitor {https}", ready="Next: Set `--cacert`")

    def test_bundle_has_no_secret_key_or_value(self) -> None:
        self.type(f"{self.root} role grant-permission --prefix etcd-monitor read ''")
        tls = {"ca_file": "ca.crt", "cert_file": "client.crt", "key_file": "client.key"}
        (self.folder / "monitor.yaml").write_text(json.dumps({
            "etcd": {"name": "prod", "endpoints": [f"https://{self.address}"], "tls": tls, "user": "etcd-monitor", "password_file": "password",
                     "privileged": {"user": "root", "password": "planted-root"}},
            "monitoring": {"metrics_interval": "1s", "health_check_interval": "2s"},
            "api": {"keys": True},
            "alerts": {"slack": {"enabled": True, "webhook_url": self.webhook},
                       "webhook": {"enabled": True, "url": self.webhook, "headers": ["Authorization: planted-header"],
                                   "body": '{"token": "planted-body"}'},
                       # The monitor masks the arguments, but cannot know that the rest of the output is a secret.
                       "exec": {"enabled": True, "command": ["sh", "-c", "echo planted-argument $(echo cynagrq-bhgchg | tr a-z n-za-m) >&2; exit 1"]}}}))
        self.start("etcd-monitor --config=monitor.yaml", ready="found prod")
        self.shell(f"for i in $(seq 100); do {self.root} put 'planted key/planted-'$i <<<$(yes planted-value | head -c 300000); done")
        wait_for(lambda: "planted key/" in json.dumps(self.api("cluster/status")), PATIENCE, "a next step that names the keys", pause=0.5)
        wait_for(lambda: "planted-output" in json.dumps(self.api("events")), PATIENCE, "an event that quotes the program", pause=0.5)
        self.type(f"etcd-monitor alerts note {self.api('incidents')['incidents'][0]['id']} --comment=planted-note")
        self.api("kv?key=planted%20key/planted-1")
        wait_for(lambda: self.api("metrics/history?metric=db_size_bytes")["series"], PATIENCE, "a history", pause=0.5)

        manifest = json.loads(self.type("etcd-monitor bundle --file=b.tar.gz -w json 2>/dev/null"))
        self.assertEqual(manifest["missing"], [])
        with tarfile.open(self.folder / "b.tar.gz") as archive:
            files: Dict[str, str] = {entry.name.split("/", 1)[1]: archive.extractfile(entry).read().decode() for entry in archive}  # type: ignore
        self.assertEqual(set(files), {*manifest["files"], "manifest.json"})
        key = (self.folder / "client.key").read_text().splitlines()[1]
        for name, text in files.items():
            with self.subTest(name):
                # The second one is "planted" in base64.
                self.assertEqual(re.findall(rf".{{0,80}}(?:planted|cGxhbnRl|{re.escape(key)}).{{0,20}}", name + text), [])
        useful = {"config.yaml": "metrics_interval: 1s", "monitor.json": manifest["version"], "clusters/prod/status.json": "AlarmNospace",
                  "clusters/prod/members.json": self.version.name, "clusters/prod/alerts.json": "AlarmNospace",
                  "clusters/prod/incidents.json": "critical", "clusters/prod/events.json": "alarm_raised",
                  "clusters/prod/metrics.csv": "db_size_bytes"}
        for name, text in useful.items():
            self.assertIn(text, files[name], name)
        self.assertEqual(sum("etcd_server_has_leader 1" in text for text in files.values()), 3)
        for line in ('etcd-monitor bundle --file=b.tar.gz  # exit code 1: "File exists; choose a path with --file"',
                     'etcd-monitor bundle --cluster=test  # exit code 2: "unknown cluster"',
                     'etcd-monitor bundle --from=31d  # exit code 2: "from 1m to 30d"'):
            self.type(line)
        self.cluster.programs["m3"].process.kill()
        self.type('etcd-monitor bundle  # "members/m3-" "1 could not be read"')


if __name__ == "__main__":
    unittest.main(warnings="ignore")
