#!/usr/bin/env python3
"""command_line_test.py ETCD_MONITOR: every command and subcommand follows the conventions of docs/reference/cli.md."""

import contextlib
import json
import os
import pty
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path
from typing import Dict, List, NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, etcds, free_port, wait_for  # noqa: E402
from harness.certificates import Authority, self_signed  # noqa: E402

MONITOR = sys.argv.pop(1)
ISO_TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d"
INTERNALS = r"/api/v1|\?\w+=|docs/\S+\.md"


class Row(NamedTuple):
    arguments: str = ""    # {alert}, {incident}, {silence} and {folder} are replaced
    cluster: bool = False  # it has --cluster
    runs: bool = True      # false: it would take long or change something, so only its flags are tested
    no_json: str = ""      # why it has no -o json


# "demo *" stands for the command and all of its subcommands that have no row.
TABLE: Dict[str, Row] = {
    "alerts ack": Row("{alert}"),
    "alerts acks": Row(),
    "alerts channels": Row(),
    "alerts dead": Row(),
    "alerts dead drop": Row("1", runs=False),
    "alerts dead retry": Row("1", runs=False),
    "alerts deliveries": Row(),
    "alerts history": Row(cluster=True),
    "alerts incident": Row("{incident}"),
    "alerts incidents": Row(cluster=True),
    "alerts list": Row(cluster=True),
    "alerts note": Row("{incident} --comment=seen"),
    "alerts show": Row("{alert}"),
    "alerts silence add": Row("rule=FsyncSlow --for=1h", cluster=True),
    "alerts silence expire": Row("{silence}", runs=False),
    "alerts silence list": Row(cluster=True),
    "alerts test": Row("slack", runs=False),
    "anomalies list": Row(cluster=True),
    "anomalies mute": Row("db_size_bytes", cluster=True, runs=False),
    "anomalies test": Row("values.csv", runs=False),
    "anomalies unmute": Row("db_size_bytes", cluster=True, runs=False),
    "api": Row("/api/v1/cluster/leader", cluster=True, runs=False, no_json="prints the response as it is"),
    "backup *": Row(cluster=True, runs=False),
    "backup delete": Row("prod.db", cluster=True, runs=False),
    "backup extract": Row("--rev=2", cluster=True, runs=False),
    "backup list": Row(cluster=True),
    "bench *": Row(cluster=True, runs=False),
    "bench compare": Row("a.json b.json", runs=False),
    "bundle": Row(cluster=True, runs=False),
    "certificates": Row(cluster=True),
    "check": Row(cluster=True),
    "check *": Row(cluster=True, runs=False),
    "completion": Row(no_json="prints a shell script"),
    "config check": Row(),
    "config docs": Row(no_json="prints Markdown"),
    "config grafana-dashboard": Row("fleet", no_json="always prints JSON"),
    "config init": Row(runs=False),
    "config prometheus-rules": Row(no_json="prints a rule file"),
    "config schema": Row(no_json="always prints JSON"),
    "config show": Row(),
    "demo *": Row(no_json="is interactive"),
    "doctor": Row(cluster=True, runs=False),
    "explain": Row(cluster=True),
    "explain-log": Row("'mvcc: database space exceeded'"),
    "fleet *": Row(runs=False),
    "health": Row(),
    "help": Row(no_json="prints help"),
    "history events": Row(cluster=True),
    "history export": Row("db_size_bytes", cluster=True),
    "history prefixes": Row(cluster=True, runs=False),
    "history writes": Row(cluster=True),
    "history status": Row(),
    "incident accept-loss": Row("0a1b2c3d --yes", runs=False),
    "incident ack": Row("{incident} --comment=mine"),
    "incident list": Row(cluster=True),
    "incident note": Row("{incident} --reason=seen"),
    "incident show": Row("{incident}"),
    "login": Row("localhost", runs=False),
    "logout": Row(),
    "maintenance *": Row(cluster=True, runs=False),
    "maintenance start": Row("--dry-run --comment=upgrade", cluster=True),
    "member *": Row("m9", cluster=True, runs=False),
    "member list": Row(cluster=True),
    "open": Row(runs=False),
    "repair approve": Row("5f3b9a10 --comment=now", runs=False),
    "repair list": Row(cluster=True),
    "repair move-leader": Row("m1", cluster=True, runs=False),
    "repair now": Row("--dry-run", cluster=True),
    "repair plan": Row(cluster=True),
    "repair reject": Row("5f3b9a10 --comment=later", runs=False),
    "repair resume": Row("--comment=solved", cluster=True, runs=False),
    "repair start-all": Row("--comment=done"),
    "repair stop-all": Row(runs=False),
    "report": Row("--from=1h", cluster=True),
    "rules docs": Row(no_json="prints Markdown"),
    "rules list": Row(cluster=True),
    "rules show": Row("QuorumLost"),
    "rules test": Row("rules.yml", runs=False),
    "run": Row(no_json="has --log-format"),
    "service apply": Row(no_json="names the files that it writes"),
    "service remove": Row(runs=False, no_json="lists what stays, for a person to review"),
    "silence add": Row("--for=1h --comment=work", cluster=True),
    "silence expire": Row("{silence}"),
    "silence list": Row(cluster=True),
    "state *": Row(runs=False),
    "state check": Row(),
    "status": Row(cluster=True),
    "token *": Row("ci", runs=False),
    "token hash": Row(),
    "token list": Row(),
    "top": Row(cluster=True, no_json="is a screen; `status` has JSON"),
    "user *": Row("ann", runs=False),
    "user list": Row(),
    "version": Row(),
}


def saved_forms(secret: str) -> List[str]:
    """The bytes that editors and shells write, as text for run_line()."""
    forms = [secret.encode(), *(f"\ufeff{secret}\r\n".encode(encoding) for encoding in ("utf-8", "utf-16le", "utf-16be"))]
    return [form.decode(errors="surrogateescape") for form in forms]


def row_of(path: str) -> Row:
    return TABLE.get(path) or TABLE[path.split()[0] + " *"]


class Case(unittest.TestCase):
    """Two clusters: prod is healthy, and the database of full is full. Commands have a home directory of their own."""

    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.urls = {}
        for name in ("prod", "full"):
            (cls.folder / name).mkdir()
            cluster = stack.enter_context(etcds.Cluster(etcds.versions()[-1], cls.folder / name, members=1))
            cls.urls[name] = cluster.urls
        alarm = {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": str(int(cluster.member_id("m1"), 16))}
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            cls.urls["full"] + "/v3/maintenance/alarm", json.dumps(alarm).encode()).close()
        cls.config, port = cls.write_config("monitor", backup={"directory": str(cls.folder), "interval": "0s"})
        stack.enter_context(Program([MONITOR, "run", f"--config={cls.config}"], cls.folder / "monitor.log"))
        cls.api = Http("127.0.0.1", port)
        stack.callback(cls.api.close)
        wait_for(lambda: cls.api.get("/health?ready")[0] == 200 and cls.api.json("/api/v1/incidents")["incidents"], 60, "an incident")

    @classmethod
    def write_config(cls, name: str, api=None, **more):
        port, path = free_port(), cls.folder / f"{name}.yaml"
        path.write_text(json.dumps({
            "clusters": [{"name": each, "endpoints": [url]} for each, url in cls.urls.items()],
            "api": {"host": "127.0.0.1", "port": port, **(api or {})}, "storage": {"directory": str(cls.folder / name)}, **more}))
        return path, port

    def environment(self, **more: str) -> Dict[str, str]:
        return {"PATH": os.environ["PATH"], "HOME": str(self.folder), "ETCD_MONITOR_CONFIG": str(self.config), **more}

    def run_line(self, line: str, stdin: str = "", **variables: str) -> subprocess.CompletedProcess:
        return subprocess.run([MONITOR, *shlex.split(line)], input=stdin, capture_output=True, timeout=60,
                              encoding="utf-8", errors="surrogateescape", cwd=self.folder, env=self.environment(**variables))

    def output(self, line: str, code: int = 0, **options: str) -> str:
        done = self.run_line(line, **options)
        self.assertEqual(done.returncode, code, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout

    def error(self, line: str, code: int = 2, **options: str) -> str:
        done = self.run_line(line, **options)
        self.assertEqual(done.returncode, code, f"{line}\n{done.stdout}{done.stderr}")
        return done.stderr

    def commands(self) -> List[str]:
        return self.output("complete 'etcd-monitor '").split()

    def paths(self) -> List[str]:
        """Everything that can be run, from the completion. `ctl` has etcdctl's conventions."""
        def below(path: str) -> List[str]:
            words = [] if path == "completion" else self.output(f"complete 'etcd-monitor {path} '").split()
            found = [each for word in words for each in below(f"{path} {word}")]
            return found + [path] if not found or path in TABLE else found
        return [path for command in self.commands() if command != "ctl" for path in below(command)]

    def lines(self):
        """Each path with its row, and its command line with abbreviated ids."""
        incident = self.api.json("/api/v1/incidents")["incidents"][0]
        silence = self.output("silence add rule=NoLeader --for=1h").split()[0]
        values = {"alert": incident["cause"][:6], "incident": incident["id"][:6], "silence": silence[:6]}
        return [(path, row_of(path), f"{path} {row_of(path).arguments.format(**values)}") for path in self.paths()]

    def test_the_table_has_every_command(self):
        paths = self.paths()
        self.assertEqual([path for path in paths if path not in TABLE and path.split()[0] + " *" not in TABLE], [], "add a row")
        self.assertEqual([path for path in TABLE if not path.endswith("*") and path not in paths], [])

    def test_the_overview_fits_on_a_screen_and_has_every_command(self):
        overview = self.output("--help")
        self.assertLessEqual(len(overview.splitlines()), 24)
        self.assertLessEqual(max(map(len, overview.splitlines())), 80)
        grouped = [name for names in re.findall(r"^  [A-Z][a-z ]+?  +(.+)$", overview, re.M) for name in names.split(", ")]
        self.assertCountEqual(grouped, set(self.commands()) - {"health"}, "only probes run `health`")
        self.assertNotIn("capture", self.output("backup --help"))
        for command in self.commands():
            self.assertEqual(self.output(f"{command} -h"), self.output(f"{command} --help"))
        self.assertCountEqual(re.findall(r"^  ([a-z-]+)  +\S", self.output("help").split("Examples:")[0], re.M), self.commands())

    def test_the_overview_begins_with_commands_that_exist(self):
        lines = re.findall(r"(?m)^\S.*[?.]  +etcd-monitor (.*)$", self.output("--help").split("\n\n")[0])
        self.assertEqual(len(lines), 5)
        for line in lines:
            # Without a readable file, a command stops before it connects to anything.
            error = self.run_line(line.replace("FILE", "missing.yaml"), ETCD_MONITOR_CONFIG="missing.yaml").stderr
            self.assertIn("missing.yaml", error)
            self.assertNotRegex(error, "unknown|has no effect|unexpected")

    def test_every_subcommand_has_its_own_help(self):
        documented = re.findall(r"^\| (\d+) \|", (Path(__file__).parents[2] / "docs/reference/cli.md").read_text(), re.M)
        for path in self.paths():
            if path in ("help", "completion"):
                continue
            with self.subTest(path):
                text = self.output(f"{path} --help")
                self.assertTrue(text.startswith(f"Usage: etcd-monitor {path} "), text)
                self.assertEqual(self.output(f"help {path}"), text)
        # The reference has all help texts, also what only --help-all prints.
        for path, text in re.findall(r"^#+ ([^\n]*)\n\n```text\n(.*?)^```", self.output("--help-all"), re.M | re.S):
            if path.split()[0] == "ctl":
                continue
            with self.subTest(path):
                self.assertNotRegex(re.sub(r"(curl|etcd-monitor api) .*", "", text), INTERNALS)
                self.assertNotRegex(text, r"(?m)^  --(w|write-out|reason <text>) ")
                for codes in re.findall(r"Exit code (.*?)(?:\n\n|\Z)", text, re.S):
                    self.assertLessEqual(set(re.findall(r"(?:^|;\s)(\d+)\b", codes)), set(documented))

    def test_every_command_prints_json_and_readable_text(self):
        for path, row, line in self.lines():
            if row.no_json:
                continue
            with self.subTest(path):
                self.assertRegex(self.output(f"{path} --help"), "--output, -o")
                self.assertRegex(self.error(f"{line} -o nonsense"), r"(?<![\w-])-o: .*nonsense")
                if not row.runs:
                    continue
                line += " --cluster=prod" if row.cluster else ""
                text = self.output(f"{line} -o json")
                for document in text.splitlines() if path == "history events" else [text]:
                    json.loads(document)
                # These print data or documents, and a silence ends only once.
                if path not in ("history export", "rules show", "config show", "report", "silence expire"):
                    self.assertNotRegex(self.output(line), f"{ISO_TIME}|{INTERNALS}|\x1b")

    def test_an_unknown_cluster_has_one_message(self):
        for path, row, line in self.lines():
            with self.subTest(path):
                if row.cluster:
                    self.assertEqual(self.error(f"{line} --cluster=nope"),
                                     f'etcd-monitor {path.split()[0]}: unknown cluster "nope"; known clusters: prod, full\n')
        self.assertIn('unknown cluster "nope"; known clusters: prod, full', self.error("ctl --cluster-name=nope get a"))

    def test_errors_name_flags_and_commands(self):
        choose = "choose a cluster with --cluster; known clusters: prod, full"
        for line, code, message in [
                *((line, 2, choose) for line in ("explain", "history export up", "anomalies list", "repair resume",
                                                 "maintenance status", "member remove m9", "bench")),
                ("incident list --limit=0", 2, "--limit: "), ("history events --from=soon", 2, "--from: "),
                ("report --from=1h --to=2h", 2, "--from: must be before --to"), ("silence add a=b --for=long", 2, "--for: "),
                ("repair approve 5f3b", 1, "`etcd-monitor repair list`"), ("incident show ffffff", 1, "no incident"),
                ("report --file=week.pdf", 2, "--file: cannot write a .pdf file"), ("report -o html --file=A.DOCX", 2, ".docx"),
                ("report --output=week.html", 2, "to write a file, use --file"),
                ("backup fetch --output=prod.db", 2, "to write a file, use --file"),
                ("backup extract --rev=2 --output=prod.db", 2, "to write a file, use --file"),
                ("backup extract --rev=2 --file=-", 2, "--file: needs the path of a file"),
                ("check --server=a", 2, "--server: requires --down"), ("check --down=m1 --server=a --endpoints=b", 2, "either"),
                ("history /registry/pods", 2, "use `etcd-monitor ctl history /registry/pods`"), ("history evnts", 2, 'did you mean "events"'),
                ("history deployment/web", 2, "use `etcd-monitor ctl history deployment/web`"),
                ("config grafana-dashboard all", 2, "use fleet, cluster or member"),
                *((line, 2, "an argument is empty") for line in ("token create '' --role=admin", "incident show ''", "silence expire ''",
                                                                 "repair approve ''", "backup restore-plan ''", "state restore ''")),
                ("status now", 2, "unexpected argument"), ("status --server=a --endpoints=b", 2, "either")]:
            with self.subTest(line):
                self.assertIn(message, error := self.error(line, code))
                self.assertNotRegex(error, INTERNALS)

    def test_config_prints_the_files_for_prometheus_and_grafana(self):
        deploy = Path(__file__).parents[2] / "deploy"
        for words, path in (("prometheus-rules", "prometheus/etcd-monitor-self-rules.yml"), ("prometheus-rules --cluster-alerts", "prometheus/etcd-monitor-rules.yml"),
                            *((f"grafana-dashboard {name}", f"grafana/dashboards/{name}.json") for name in ("fleet", "cluster", "member"))):
            self.assertEqual(self.output(f"config {words}"), (deploy / path).read_text(encoding="utf-8"))
        alerts = re.findall(r"alert: (\w+)", self.output("config prometheus-rules"))
        self.assertEqual({name[:len("EtcdMonitor")] for name in alerts}, {"EtcdMonitor"}, "others would page twice")

    def test_the_documented_alias_of_etcdctl_names_a_version(self):
        alias = re.search(r"alias etcdctl='etcd-monitor (.*)'", (Path(__file__).parents[2] / "docs/reference/ctl.md").read_text())[1]
        self.assertIn("API version: 3.5", self.output(f"{alias} version"))
        self.assertEqual(self.output(f"{alias} --cluster-name=prod endpoint status").splitlines()[0].count(", "), 9, "the columns of etcdctl 3.5")

    def test_a_silence_takes_a_rule_a_member_or_an_alert(self):
        alert = self.api.json("/api/v1/incidents")["incidents"][0]["cause"]
        for words, matcher in (("FsyncSlow", 'alertname="FsyncSlow"'), ("--rule=FsyncSlow", 'alertname="FsyncSlow"'),
                               ("--member=m1", 'member="m1"'), (f"--alert={alert[:6]}", 'cluster="full"')):
            with self.subTest(words):
                silence = json.loads(self.output(f"silence create {words} -o json"))
                self.assertIn(matcher, silence["matchers"])
                if "--alert" in words:
                    self.assertIn("muted by silence", self.output("alerts list --all"))
                self.output(f"silence delete {silence['id'][:6]}")
        self.assertIn("did you mean FsyncSlow?", self.error("silence add FsyncSlo"))
        self.assertIn("AlarmNospace", self.output(f"alerts history --alert={alert[:6]}"))

    def test_a_maintenance_plan_considers_alerts(self):
        plan = json.loads(self.output("maintenance start --dry-run --cluster=full -o json"))
        self.assertEqual(plan["judgement"]["tone"], "warning")
        self.assertIn(plan["judgement"]["text"], self.output("maintenance start --dry-run --cluster=full"))

    def test_status_is_that_of_the_api(self):
        printed = json.loads(self.output("status --cluster=full -o json", 1))
        served = self.api.json("/api/v1/cluster/status?cluster=full")
        for field in ("cluster", "state", "headline", "cause", "next"):
            self.assertEqual(printed[field], served[field])
        text = " ".join(self.output("status --all", 1).split())
        for part in ("prod: Healthy", "full: " + served["headline"]["text"], served["next"]["text"], "alerts list --cluster=full"):
            self.assertIn(part, text)

    def test_status_ends_with_a_command_that_goes_deeper(self):
        server, no_file = f"--server=127.0.0.1:{json.loads(self.config.read_text())['api']['port']}", {"ETCD_MONITOR_CONFIG": ""}
        for flags, code, command, answer in (("", 1, "incident show ", "The database is full."), ("--cluster=prod", 0, "incident list ", "full")):
            last = self.output(f"status {server} {flags}", code, **no_file).splitlines()[-1]
            words = last.partition(": etcd-monitor ")[2]
            self.assertTrue(words.startswith(command) and words.endswith(server), last)
            self.assertIn(answer, self.output(words, **no_file))
        endpoints = f"--endpoints={self.urls['prod']}"
        self.assertEqual(self.output(f"status {endpoints}", **no_file).splitlines()[-1].partition(": ")[2], f"etcd-monitor run {endpoints}")
        config = f"--config={self.write_config('absent')[0]}"
        self.assertEqual(self.output(f"status {config} --cluster=prod").splitlines()[-1].partition(": ")[2], f"etcd-monitor run {config}")
        self.assertTrue(self.output("check --cluster=prod").endswith("etcd-monitor status\n"))

    def test_status_and_member_list_ask_etcd_if_no_monitor_runs(self):
        config, port = self.write_config("absent")
        checked = self.run_line(f"status --config={config} --cluster=prod -ojson")
        self.assertEqual((checked.returncode, json.loads(checked.stdout)["healthy"]), (0, True))
        self.assertIn(f"Cannot reach the monitor at http://127.0.0.1:{port}", checked.stderr)
        self.assertRegex(self.output(f"member list --config={config}"), r"prod +m1 +\w+ +leader +serving .*\nfull +m1")
        self.assertIn("default: Healthy", self.output(f"status --endpoints={self.urls['prod']}", ETCD_MONITOR_CONFIG=""))
        self.assertIn("cannot reach the monitor", self.error(f"status --server=127.0.0.1:{port}"), "a named monitor is not replaced")

    def test_ctl_uses_a_configured_cluster(self):
        self.output(f"ctl --config {self.config} --cluster-name prod put k v", ETCDCTL_ENDPOINTS=self.urls["full"])
        self.assertEqual(self.output(f"ctl --endpoints={self.urls['prod']} get k"), "k\nv\n")
        self.assertIn(self.urls["full"], self.output("ctl --cluster-name=full endpoint status --cluster"))

    def test_check_as_a_nagios_plugin(self):
        for flags, code, line in (
                ("--cluster=prod", 0, r"OK - prod: Healthy.* \| available=1;1:;1:;0;1 .*db_size=\d+B"),
                ("", 2, r"CRITICAL - full: .* prod: Healthy.* \| prod.available=1;.* full.available="),
                ("--no-such-flag", 3, "UNKNOWN - --no-such-flag: unknown flag"),
                ("--config=missing.yaml", 3, "UNKNOWN - .*missing.yaml"),
                ("--cluster=other", 3, 'UNKNOWN - unknown cluster "other"'),
                ("--quiet", 3, "UNKNOWN - -o nagios cannot be used with"),
                ("permissions", 3, "UNKNOWN - -o: ")):
            self.assertRegex(self.output(f"check -o nagios {flags}", code), rf"\AETCD {line}.*\n\Z")

    def test_a_quiet_check_prints_only_a_failure(self):
        self.assertEqual(self.output("check --quiet --cluster=prod"), "")
        self.assertIn("AlarmNospace", self.output("check --quiet --cluster=full", 1))

    def test_config_init_uses_the_variables_of_etcdctl(self):
        (self.folder / "unwatched").mkdir()
        # etcd counts the logins as failed requests, which the monitor would report.
        with etcds.Cluster(etcds.versions()[-1], self.folder / "unwatched", members=1) as cluster:
            own, full = cluster.urls, self.urls["full"]
            for flags, present, absent in (("", [own, "ann", "exported"], []), (f"--endpoints={full}", [full], [own, "exported"]),
                                           ("--user=bob:typed", [own, "bob", "typed"], ["exported"])):
                self.output(f"config init --config=new.yaml --force {flags}", ETCDCTL_ENDPOINTS=own, ETCDCTL_USER="ann:exported")
                text = (self.folder / "new.yaml").read_text()
                self.assertEqual([word for word in present + absent if word in text], present, flags)

    def test_config_init_adds_a_cluster_and_keeps_the_file(self):
        prod, full, path = self.urls["prod"], self.urls["full"], self.folder / "two.yaml"
        before = f"# ours\nclusters:\n  - name: prod  # the first\n    endpoints: [{prod}]\n\n# the end\n"
        path.write_text(before)
        path.chmod(0o644)
        (self.folder / "link.yaml").symlink_to(path)
        init = "config init --config=link.yaml"
        new = f"--cluster=full --endpoints={full}"
        for flags, code, message in (
                (f"--endpoints={full}", 1, "a new --cluster to add"), (f"--cluster-name=prod --endpoints={full}", 1, "exists"),
                (f"--cluster-name=again --endpoints={prod}", 1, "in the cluster prod"),
                (f"--cluster-name=dead --endpoints=127.0.0.1:{free_port()}", 1, "the test failed, so link.yaml was not changed\n"),
                (f"{new} --ntfy=topic", 2, "--ntfy applies to all clusters"), (f"{new} --user=ann:secret", 1, "use --password-file")):
            with self.subTest(flags):
                self.assertIn(message, self.error(f"{init} {flags}", code))
                self.assertEqual(path.read_text(), before)
        self.assertRegex(self.output(f"{init} {new}"), r"(?s)Maintenance.Status +allowed.*Added full to link.yaml")
        self.assertEqual(path.read_text(), before.replace("\n\n", f'\n  - name: full\n    endpoints:\n      - "{full}"\n\n'))
        self.assertEqual((path.stat().st_mode & 0o777, list(self.folder.glob("link.yaml.*"))), (0o644, []))
        self.assertIn("already has these settings", self.error(f"{init} {new}", 1))
        self.assertIn(full, self.output("ctl --config=link.yaml --cluster-name=full endpoint status"))
        for text, code, message in ((before + "nonsense: 1\n", 2, "link.yaml is invalid"), ("clusters:\n\t- name: a\n", 2, "tabs are not allowed"),
                                    ("api: {port: 8081}\n", 1, "has no `clusters`")):
            path.write_text(text)
            self.assertIn(message, self.error(f"{init} {new}", code))
            self.assertEqual(path.read_text(), text)

    def test_check_down_answers_for_the_cluster_that_has_the_member(self):
        member = self.api.json("/api/v1/cluster/members?cluster=prod")["members"][0]["id_hex"]
        server = f"--server=127.0.0.1:{json.loads(self.config.read_text())['api']['port']}"
        direct, served = (self.run_line(f"check --down={member} {flags}") for flags in ("", server))
        self.assertEqual((direct.returncode, direct.stderr), (1, ""))
        self.assertIn("Without m1, prod cannot accept writes", direct.stdout)
        self.assertEqual((served.returncode, served.stderr, served.stdout), (1, "", direct.stdout))
        self.assertEqual([each["cluster"] for each in json.loads(self.output(f"check --down=m1 {server} -o json", 1))], ["prod", "full"])
        self.assertIn('prod: no member "m9"', self.error(f"check --down=m1,m9 {server}"))
        self.assertIn("cannot reach the monitor", self.error(f"check --down=m1 --server=127.0.0.1:{free_port()}"))

    def test_check_upgrade_asks_etcd_whether_authentication_is_enabled(self):
        version = next((each for each in etcds.installed() if each.minor == "3.4"), None)
        if version is None:
            self.skipTest("needs etcd 3.4")
        (folder := self.folder / "old").mkdir()
        authority = Authority.create(folder)
        authority.issue(folder / "server")
        authority.issue(folder / "root", common_name="root")
        tls = {"server_cert": f"{folder}/server.crt", "server_key": f"{folder}/server.key"}
        flags = ["--client-cert-auth", f"--trusted-ca-file={authority.certificate}", "--bcrypt-cost=4"]
        with etcds.Cluster(version, folder, members=1, tls=tls, flags=flags) as cluster:
            connection = f"--endpoints={cluster.urls} --cacert=old/ca.crt --cert=old/root.crt --key=old/root.key"
            for is_enabled in (False, True):
                # Without --user, etcd takes the user from the certificate.
                for login in ("", "--user=root:secret"):
                    text = self.output(f"check upgrade --to=3.5 {connection} {login}", 1, ETCD_MONITOR_CONFIG="")
                    self.assertEqual(re.findall(r"authentication (?:is )?enabled", text), ["authentication enabled"] * is_enabled, text)
                for line in () if is_enabled else ("user add root:secret", "user grant-role root root", "auth enable"):
                    self.output(f"ctl {connection} {line}")

    def test_ctl_takes_the_name_of_a_member(self):
        (self.folder / "named").mkdir()
        with etcds.Cluster(etcds.versions()[-1], self.folder / "named") as cluster:
            ctl, leader = f"ctl --endpoints={cluster.urls}", cluster.leader()
            name = next(each for each in cluster.names if each != leader)
            member = cluster.member_id(name)
            self.assertIn(f"to {member}", self.output(f"{ctl} move-leader {name}"))
            self.assertIn(member, self.output(f"{ctl} member remove {name} --dry-run"))
            self.assertIn("learner", self.error(f"{ctl} member promote {name}", 1))
            self.assertRegex(self.error(f"{ctl} member remove m9", 128), r'No member is named "m9".* m1\b.*\nError: bad member ID arg')
            self.assertIn(f"{member} updated", self.output(f"{ctl} member update {name} --peer-urls=http://127.0.0.1:{free_port()}"))

    def test_config_check_warns_about_a_retired_teams_connector(self):
        for host, warns in (("example.webhook.office.com", True), ("workflow.example.com", False)):
            config, _ = self.write_config("teams", alerts={"teams": {"enabled": True, "webhook_url": f"https://{host}/hook"}})
            self.assertEqual("retired" in self.output(f"config check --config={config}"), warns)

    def test_a_password_is_the_same_in_every_encoding_and_source(self):
        password = " long password \u4e0a "  # in UTF-16, this character contains a newline byte
        (self.folder / "auth").mkdir()
        with etcds.Cluster(etcds.versions()[-1], self.folder / "auth", members=1, flags=["--bcrypt-cost=4"]) as cluster:
            ctl, root = f"ctl --endpoints={cluster.urls}", f"--user='root:{password}'"
            for line in (f"user add 'root:{password}'", "user grant-role root root", "auth enable"):
                self.output(f"{ctl} {line}")
            init = f"config init --config=auth.yaml --force --endpoints={cluster.urls} --user=root"
            for form in saved_forms(password):
                self.output(f"{ctl} {root} user passwd root --interactive=false", stdin=form)
                self.output(f"{ctl} --user=root user list", stdin=form)
                (self.folder / "password").write_bytes(form.encode(errors="surrogateescape"))
                self.output(f"{init} --password-file=password")
                self.assertIn("password_file", (self.folder / "auth.yaml").read_text())
                self.output("ctl --config=auth.yaml user list")
            self.output(init, ETCD_MONITOR_PASSWORD=f"\ufeff{password}\r")
            self.output("ctl --config=auth.yaml user list")
        for form in saved_forms("eleven long"):
            self.assertIn("12 to 1024", self.error("user hash", stdin=form), "only the password counts")
        self.assertIn("is not text", self.error("user hash", stdin="a long enough\0password"))

    def test_ctl_prints_the_command_that_uses_the_configuration(self):
        (self.folder / "one.yaml").write_text(json.dumps({"clusters": [{"name": "prod", "endpoints": [self.urls["prod"]]}]}))
        # In a network of its own, since this machine may run etcd on the default port.
        done = subprocess.run(["unshare", "-rn", "sh", "-c", 'ip link set lo up && exec "$0" ctl endpoint status -w json', MONITOR],
                              capture_output=True, text=True, timeout=60, cwd=self.folder, env=self.environment(ETCD_MONITOR_CONFIG="one.yaml"))
        line = "ctl --config=one.yaml endpoint status --write-out=json"
        self.assertEqual((done.returncode, done.stderr.splitlines()[-1]), (1, f"  etcd-monitor {line}"), done.stderr)
        self.assertIn(self.urls["prod"], self.output(line))

    def test_colours_need_a_terminal(self):
        for line in ("status", "alerts list", "check --cluster=full"):
            for variables, has_colours in (({}, True), ({"NO_COLOR": "1"}, False)):
                ours, theirs = pty.openpty()
                with subprocess.Popen([MONITOR, *line.split()], stdout=theirs, env=self.environment(**variables)):
                    os.close(theirs)
                    text = b""
                    with contextlib.suppress(OSError):  # the terminal is closed
                        while chunk := os.read(ours, 65536):
                            text += chunk
                os.close(ours)
                self.assertEqual(b"\x1b[31;1m" in text, has_colours, text)

    def test_the_monitor_writes_one_format(self):
        lines = (self.folder / "monitor.log").read_text().splitlines()
        self.assertTrue(any("FIRING" in line for line in lines) and any("API on" in line for line in lines), lines)
        for line in lines:
            self.assertRegex(line, rf"^{ISO_TIME}\S+ (debug|info |warn |error) ")
        log = self.folder / "json.log"
        with Program([MONITOR, f"--config={self.write_config('json')[0]}", "--log-format=json"], log):
            wait_for(lambda: '"what":"firing"' in log.read_text(), 60, "an alert")
        for line in log.read_text().splitlines():
            self.assertLessEqual({"time", "level", "message"}, set(json.loads(line)))

    def test_login_remembers_the_monitor_its_authority_and_the_token(self):
        certificate, key = self_signed(self.folder / "monitor", "monitor")
        config, port = self.write_config("secured", {"auth": {"enabled": True}, "tls": {"cert_file": str(certificate), "key_file": str(key)}})
        token = json.loads(self.output(f"token create laptop --role=viewer --config={config} -o json"))["token"]
        laptop = {"ETCD_MONITOR_CONFIG": ""}
        login, saved = f"login https://127.0.0.1:{port}/ --cacert=monitor.crt", self.folder / ".config/etcd-monitor/login.json"
        with Program([MONITOR, f"--config={config}"], self.folder / "secured.log"):
            wait_for(lambda: self.run_line(f"health --ready --config={config}").returncode == 0, 60, "the monitor")
            self.assertIn("etcd-monitor login", self.error(f"status --config={config}"))
            self.assertIn("--cacert", self.error(f"login https://127.0.0.1:{port}", 1, **laptop))
            self.assertIn("requires a token", self.error(login, **laptop))
            self.assertIn("token", self.error(login, 1, stdin="etcdmon_wrong\n", **laptop))
            self.assertFalse(saved.exists())
            for form in saved_forms(token):
                self.assertIn("as laptop (viewer)", self.output(login, stdin=form, **laptop))
            self.output(login, ETCD_MONITOR_TOKEN=f"\ufeff{token}\r", **laptop)
            self.assertEqual(saved.stat().st_mode & 0o777, 0o600)
            self.assertIn(f"Monitor: https://127.0.0.1:{port}", self.output("status --all --cluster=prod", **laptop))
            self.assertIn("Monitor: http://", self.output("status --all --cluster=prod"), "the configuration comes first")
            self.output(f"incidents --config={config}")
        self.assertIn("cannot reach the monitor", self.error("status", **laptop))
        self.output("logout")
        self.assertFalse(saved.exists())


if __name__ == "__main__":
    unittest.main()
