#!/usr/bin/python3 -B
"""guide_test.py ETCD_MONITOR SCENARIO: follows pages of the guide on real clusters, and compares each ```console block with what its commands print.

With ETCDMON_UPDATE_GUIDE=1, it rewrites the blocks that differ. To add an example, put its commands into a block and into the page's scenario.
It needs root. The scenario `limits` only reads the pages."""

import json
import re
import sys
import time
from pathlib import Path

import yaml
from pages import GUIDE, ROOT, Page
from reader import Command, Reader, eventually
from stage import SLACK_URL, Stage, Terminal

from harness import etcds
from harness.certificates import Authority
from harness.hosts.monitor import CONFIG, start_postgres
from harness.namespaces import is_isolated, memory_folder, run_isolated
from harness.waiting import Repeating

MAX_PAGES, MAX_WORDS = 24, 20_000
MAX_UPGRADE_WORDS = 500
SCENARIOS = {}
# The monitor chooses among the healthy followers.
BACKUP_SOURCE = r"(?<=B from )etcd[23]"
RELEASE = r"(?<=etcd-monitor )\d\S+"
CTL = f"etcd-monitor ctl --config={CONFIG}"


def scenario(*paths):
    """Each page belongs to one scenario, which must show all of its examples."""
    def register(function):
        SCENARIOS[function.__name__] = function, [GUIDE / path if isinstance(path, str) else path for path in paths]
        return function
    return register


def first_id(output):
    return re.search(r"\b[0-9a-f]{8}", output)[0]


def api(reader, path, text):
    return reader.type(eventually(f"etcd-monitor api '/api/v1/{path}'", re.escape(text)))


def follow_next_step(reader, part):
    return reader.type(reader.type(eventually("etcd-monitor api /api/v1/cluster/status | jq -r .next.command", part)))


@scenario("getting-started.md")
def demo(stage, reader):
    page, terminal = "getting-started.md", stage.terminal
    # `make demo` installs Debian's etcd, links bin/etcd-monitor and runs this.
    assert reader.pages[page].code("bash")[0] == "make demo\n"
    terminal.install(*etcds.by_minor()["3.4"].programs)
    reader.type("mkdir bin; ln -s /usr/local/bin/etcd-monitor bin/")
    new_terminal = dict(terminal.environment)
    terminal.start("bin/etcd-monitor demo --max-latency-ms=5000", ready="Ctrl-C")
    reader.type("etcd-monitor demo ctl move-leader m1")

    reader.show(page, 'eval "$(bin/etcd-monitor demo env)"')
    reader.show(page, eventually("etcd-monitor status", r"(?s)Healthy.*m1 +leader"))
    reader.read(eventually("etcd-monitor status", "Healthy"), 35)
    # The demo's benchmark refuses to run if a member dies while it starts.
    api(reader, "performance/benchmark", '"finished"')
    reader.show(page, "etcd-monitor demo kill m3")
    reader.show(page, eventually("etcd-monitor status", "m3 has been down", exit=1))
    reader.read(eventually("etcd-monitor status", "m3 has been down", exit=1), 70)
    reader.read(eventually("etcd-monitor check", "m3 has been down", exit=1), 90)
    reader.show(page, "etcd-monitor demo start m3")
    reader.show(page, "etcd-monitor ctl del --prefix /shop/config/", Command("etcd-monitor ctl undelete /shop/config/", answers="y"),
                Command("etcd-monitor ctl get /shop/config/currency", prints="EUR"))

    before = reader.type("sleep 2; date -u +%FT%TZ; sleep 2").strip()
    reader.type("etcd-monitor ctl put /shop/config/currency USD; etcd-monitor ctl del /shop/config/free_shipping_from")
    reader.type(f"etcd-monitor ctl revert /shop/config/ --to={before} --yes")
    reader.type(Command("etcd-monitor ctl get --prefix /shop/config/", prints="(?s)EUR.*free_shipping_from"))
    reader.type("etcd-monitor demo storm --duration=15s")
    reader.type(eventually("etcd-monitor history writes", "/shop/carts/"))
    # No page of the demo's dashboard is empty.
    for path, text in {"kv?prefix=/shop/orders/": "/shop/orders/000", "kv/prefixes": "/shop/", "backups": '"restored"', "events": "backup_made",
                       "metrics/history?metric=puts_per_second": "[[", "repairs": '"approve"', "incidents": "WriteRateHigh"}.items():
        api(reader, path, text)
    reader.type("etcd-monitor demo misconfigure m3")
    reader.type(eventually("etcd-monitor check --hosts", "election-timeout", exit=1))
    reader.type("etcd-monitor demo hang m2")
    reader.type(eventually("etcd-monitor alerts list", "QuorumLost"))
    reader.type(Command("etcd-monitor silence add --member=m2", prints="ends in 1 h"))
    reader.type("etcd-monitor demo start m2; etcd-monitor demo start m3")
    reader.type(eventually("etcd-monitor check && etcd-monitor explain", "Quorum was lost"))
    reader.type("etcd-monitor demo fill")
    reader.type(eventually("etcd-monitor check", "AlarmNospace", exit=1))
    full = reader.read(eventually("etcd-monitor status", "(?s)/shop/cache/.*repair approve", exit=1), 90)
    timeline = full.splitlines()[-1].removeprefix("Timeline: ")
    reader.read(eventually(timeline, "The database is full"), 150)
    reader.read(eventually("etcd-monitor alerts list", r"AlarmNospace and \d+ related"), 90)
    assert "not known" not in reader.read(eventually("etcd-monitor explain", r"ause: .*(\n    .*)?/shop/cache/"), 130)
    follow_next_step(reader, "repair approve")
    reader.type(eventually("etcd-monitor repair list && etcd-monitor check --all", "healthy, 3 of 3"))
    reader.read(eventually("etcd-monitor status", r"Healthy.*\n  Ended at .*: The database was full"), 50)
    assert "is full" not in reader.read(eventually("etcd-monitor alerts list", ""), 90)
    reader.type("etcd-monitor demo ctl put /shop/config/currency USD")
    terminal.stop_monitor()
    assert reader.type("ls -A; ls -A $TMPDIR") == "bin\n", "Ctrl-C must remove all that the demo has written"

    terminal.environment = new_terminal
    terminal.install(*stage.etcd.programs)
    stage.start_cluster(tls=True, bcrypt_cost=4)
    stage.put({f"/orders/{number}": "paid" for number in range(100)})
    reader.show(page, "etcd-monitor config init --cluster=prod --endpoints=https://etcd1:2379 \\\n"
                      "    --cacert=ca.crt --cert=client.crt --key=client.key \\\n"
                      '    --backup-directory=backups --slack="$SLACK_WEBHOOK_URL"')
    terminal.start(reader.pages[page].code("bash")[1], ready="found prod: 3 members")
    reader.show(page, Command("etcd-monitor doctor", prints="is verified"), varies=[RELEASE, r"waiting: .*\n"])
    assert len(stage.slack.requests) == 1
    link = re.search(r"http\S+", reader.show(page, "etcd-monitor open", varies=[r"(?<=code=)\S+"]))[0]
    reader.type(Command(f"curl -fsS '{link}'", prints="Log in</button>"))
    press = f"curl -fsS -c /run/cookies -d '{link.partition('?')[2]}' 127.0.0.1:8080/auth/login"
    reader.type(Command(f"{press} && curl -fsS -b /run/cookies 127.0.0.1:8080/api/v1/config", prints="config.yaml"))
    terminal.stop_monitor()

    make, own_cluster = Page(ROOT / "README.md").code("bash")
    assert re.findall(r"^make (\w+)", make, re.MULTILINE) == ["demo", "test"]
    assert "\n\t$(WITH)bin/etcd-monitor demo $(ARGS)\n" in (ROOT / "Makefile").read_text()
    create_users(stage, reader)
    reader.type("echo secret | tee password >root-password")
    reader.type(Command(f"rm -r config.yaml backups data\n{own_cluster}", prints="is verified"))
    reader.type(Command(f"set +e\n{own_cluster}", prints="(?s)already has these settings.*is verified"))
    assert len(stage.slack.requests) == 3
    # The other pages work with this configuration.
    reader.type(Command("etcd-monitor backup list && etcd-monitor ctl du --cluster=prod", prints="(?s)restored.*/orders/"))


def create_users(stage, reader):
    """Turns on logins, and follows security.md. All passwords are "secret"."""
    stage.require_login("secret")
    create_user, create_root_user = Page(GUIDE / "security.md").code("bash")[:2]
    variables = "ETCDCTL_ENDPOINTS=https://etcd1:2379 ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=client.crt ETCDCTL_KEY=client.key"
    for line in (create_user + create_root_user).splitlines():
        reader.type(Command(f"{variables} {line}", answers=["secret"] * 3))


def check_configurations(reader, terminal, public_key):
    """Every ```yaml block of the guide that is a part of the monitor's configuration is valid, with the channels that routes name."""
    channels = {"slack": {"enabled": True, "webhook_url": "https://slack.example.com/"}, "pagerduty": {"enabled": True, "routing_key": "0" * 32},
                "email": {"enabled": True, "smtp_server": "mail.example.com", "from": "a@example.com", "to": ["b@example.com"]}}
    for page in map(Page, sorted(GUIDE.glob("*.md"))):
        for settings in map(yaml.safe_load, page.code("yaml")):
            if not settings.keys() & {"services", "secrets", "scrape_configs", "groups", "tests"}:
                if "routing" in settings.get("alerts", {}):
                    settings["alerts"] |= channels
                terminal.write("/etc/etcd-monitor/example.yaml", json.dumps(settings, ensure_ascii=False).replace("age1…", public_key))
                reader.type(f"etcd-monitor config check --config=/etc/etcd-monitor/example.yaml  # {page.name}")


@scenario("security.md", "production.md", "channels.md", "rules.md")
def setup(stage, reader):
    terminal, folder = stage.terminal, "/etc/etcd-monitor"
    stage.start_cluster(tls=True, bcrypt_cost=4)
    create_users(stage, reader)
    reader.type("echo secret >password; etcd-monitor config init --cluster=prod --endpoints=https://etcd1:2379 "
                "--cacert=ca.crt --cert=client.crt --key=client.key --user=etcd-monitor --password-file=password")
    reader.show("security.md", "etcd-monitor check permissions")

    public_key = re.findall(r"age1\w+", reader.type("age-keygen -o backups.key"))[0]
    production = reader.pages["production.md"].code("yaml")[0].replace("age1…", public_key)
    terminal.write(CONFIG, production)
    terminal.environment["ETCD_MONITOR_CONFIG"] = CONFIG
    reader.type(f"cp ca.crt client.crt client.key {folder}")
    Authority.create(terminal.file("/var/tmp")).issue(terminal.file(f"{folder}/api"))
    for name, text in {"etcd-password": "secret", "etcd-root-password": "secret", "s3-secret-key": "secret", "postgres-password": "secret",
                       "slack-webhook": SLACK_URL, "pagerduty-key": "0" * 32, "heartbeat-url": SLACK_URL,
                       "platform-slack": SLACK_URL, "shop-slack": SLACK_URL, "search-slack": SLACK_URL, "shop-key": "0" * 32, "search-key": "0" * 32}.items():
        terminal.write(f"{folder}/{name}", f"{text}\n")
    reader.show("production.md", f"etcd-monitor config check --config={CONFIG}")
    reader.show("security.md", Command("etcd-monitor user add ann --role=admin", answers=["a long password"] * 2))
    reader.show("channels.md", "etcd-monitor alerts test slack")
    reader.show("channels.md", "echo 'alerts: {exec: {enabled: true, command: [tee, message.json]}}' >exec.yaml",
                "etcd-monitor alerts test exec --config=exec.yaml", "jq -r .title message.json")

    _, rules, _, test = reader.pages["rules.md"].code("yaml")
    terminal.write(f"{folder}/rules.yml", rules)
    terminal.write(f"{folder}/rules_test.yml", test)
    reader.show("rules.md", f"etcd-monitor rules test {folder}/rules_test.yml")
    check_configurations(reader, terminal, public_key)

    stage.start_other_cluster("staging1")
    reader.show("production.md", f"etcd-monitor config init --config={CONFIG} --cluster=staging \\\n"
                                 "    --endpoints=staging1:2379 --distribution=systemd")
    reader.type("etcd-monitor config check && etcd-monitor ctl --cluster=staging endpoint health")

    # The stage has no bucket. The backup shows that the production configuration logs in with the root role.
    settings = yaml.safe_load(production)
    settings["backup"] = {"directory": "/var/lib/etcd-monitor/backups", "encryption": settings["backup"]["encryption"]}
    terminal.write(CONFIG, json.dumps(settings))
    reader.type(Command("etcd-monitor backup now", prints=r"(?s)\.age.*verified: restored"))


@scenario(ROOT / "README.md", "install.md", "routing.md", "incidents.md", "troubleshooting.md", "member-does-not-start.md", "dashboard.md")
def incident(stage, reader):
    stage.start_cluster()
    _, second, third = stage.members.values()
    reader.show("install.md", eventually("etcd-monitor check --endpoints=etcd1:2379", "Healthy"))
    reader.show("incidents.md", 'etcd-monitor explain-log "mvcc: database space exceeded"')
    reader.type(Command("etcd-monitor explain-log --list", prints="space exceeded"))
    reader.show("troubleshooting.md", "echo 'alerts: {slak: {enabled: true}}' >typo.yaml", Command("etcd-monitor config check --config=typo.yaml", exit=2))
    stage.start_monitor()
    reader.show("incidents.md", eventually("etcd-monitor check -o nagios", "ETCD OK - prod: Healthy"), varies=[r"(?<==)[\d.]+(?=B|s|ms)"])
    reader.show("dashboard.md", eventually("curl -s localhost:8080/metrics | grep '^etcdmon_cluster_healthy'", "} 1"))

    third.crash()
    del stage.terminal.environment["ETCD_MONITOR_CONFIG"]
    reader.show("README", eventually("etcd-monitor check --endpoints=etcd1:2379 --cluster-name=prod --distribution=systemd",
                                     "(?s)etcd3 has been down.*Not checked: data", exit=1))
    stage.terminal.environment["ETCD_MONITOR_CONFIG"] = CONFIG
    reader.show("troubleshooting.md", eventually("etcd-monitor alerts list", "and 2 related"))
    time.sleep(6)  # otherwise the monitor takes the two failures for one
    second.crash()
    reader.show("incidents.md", eventually("etcd-monitor status", "(?s)Quorum is lost.*Timeline", exit=1))
    reader.read(eventually("etcd-monitor status", "Quorum is lost", exit=1), 80)
    reader.read(eventually("etcd-monitor explain", "prod is down"), 130)
    alert = first_id(reader.type(eventually("etcd-monitor incident list", "Quorum is lost")))
    reader.show("troubleshooting.md", eventually(f"etcd-monitor alerts show {alert}", "delivered"))
    reader.show("incidents.md", "etcd-monitor incident list", f"etcd-monitor incident ack {alert} --comment='starting etcd2 and etcd3'")
    reader.show("incidents.md", eventually("etcd-monitor explain", "(?s)prod is down.*Cause: etcd2"))

    second.start()
    third.host.run("chown -R root: /var/lib/etcd/member")
    third.start()
    fix = reader.show("member-does-not-start.md", eventually(f"etcd-monitor check --hosts --config={CONFIG}", "(?s)2 of 3.*chown", exit=1))
    reader.type(Command(re.search(r"etcd-monitor check --hosts --fix.*", fix)[0], answers="y", prints="Done. prod: 3 of 3"))
    reader.type(eventually("etcd-monitor status", "Healthy"))
    reader.show("routing.md", "etcd-monitor silence add HighLatency --cluster=prod --for=2h --comment='load test'", "etcd-monitor silence list")
    reader.show("dashboard.md", "etcd-monitor report --from=7d --file=week.html")
    reader.show("troubleshooting.md", "etcd-monitor bundle")


@scenario("members.md")
def members(stage, reader):
    page = "members.md"
    stage.start_cluster()
    stage.start_monitor(backup={"directory": "/var/lib/etcd-monitor/backups", "interval": 0})
    reader.show(page, eventually("etcd-monitor member list", "(?s)serving.*serving.*serving"))
    reader.show(page, eventually("etcd-monitor check --down=etcd2", "accepts reads and writes"))
    reader.type("etcd-monitor backup now")
    reader.show(page, eventually("etcd-monitor check upgrade --to=3.6", "BLOCKS", exit=1))
    reader.show(page, Command("etcd-monitor maintenance start --cluster=prod --for=2h --comment='kernel update'", prints="Safe to restart etcd2"),
                varies=[r"(?m)\d+(?= +3\.5\.\d+$)"])  # the column BEHIND
    reader.type("etcd-monitor maintenance status --cluster=prod --wait-safe; etcd-monitor maintenance end --cluster=prod --wait-safe")

    third = stage.members["etcd3"]
    third.lose_disk()

    def start_replacement(output):
        if "ETCD_INITIAL_CLUSTER_STATE=existing" in output and "ETCD_INITIAL_CLUSTER_STATE=new" in third.settings():
            third.configure(**{name.lower(): value for name, value in re.findall(r"^  ETCD_(\w+)=(\S+)", output, re.MULTILINE)})
            third.start()

    reader.show(page, Command("etcd-monitor member replace etcd3", prints="Done: 3 of 3", answers="y", meanwhile=start_replacement),
                varies=[r"(?i)(?<=initial.cluster=)\S+", r"(?m)^ {6}(?!If this).*\n"])  # the order of the members, and what a step waits for


@scenario("deploy-host.md", "backups.md", "recovery.md")
def recovery(stage, reader):
    page = "recovery.md"
    stage.start_cluster()
    keys = {f"/orders/{number}": "paid" for number in range(3)} | {f"/customers/{number}": "active" for number in range(96)} | {"/config/currency": "EUR"}
    stage.put(keys)
    stage.start_monitor(backup={"directory": "/var/lib/etcd-monitor/backups", "changes": {"interval": "1s"}})
    reader.type(eventually("etcd-monitor backup list", "restored\n"))
    reader.show("deploy-host.md", Command("etcd-monitor doctor", prints="is verified"), varies=[RELEASE, r"waiting: .*\n"])
    reader.type("etcd-monitor backup now")
    stage.put({"/orders/0": "paid"})
    reader.type(eventually("etcd-monitor backup list", "revisions 2 to 3"))
    reader.show("backups.md", "etcd-monitor backup now", varies=[BACKUP_SOURCE])
    reader.show("backups.md", eventually("etcd-monitor backup list", "proven until"), varies=[r"\d+ files?"])

    stage.etcdctl("del --prefix /orders/")
    reader.type(eventually("etcd-monitor backup list", "revisions 2 to 4"))
    reader.show(page, f"{CTL} deletions /orders/")
    reader.show(page, Command(f"{CTL} undelete /orders/", answers="y"))
    before = reader.type("sleep 1; date -u +%T; sleep 1").strip()
    stage.put({"/config/currency": "USD"})
    reader.type(eventually("etcd-monitor backup list", "revisions 2 to 6"))
    reader.show(page, f"{CTL} history /config/currency")
    reader.show(page, Command(f"{CTL} revert /config/ --to={before}", answers="y"))
    reader.type(eventually("etcd-monitor backup list", "revisions 2 to 7"))

    for member in stage.members.values():
        member.lose_disk()
    reader.show(page, f"etcd-monitor backup restore-plan --config={CONFIG} --cluster=prod --at=latest --scripts=restore")
    reader.type(Command("restore/restore.sh", prints="prod is restored and verified", answers="y"))
    words = stage.etcdctl("get --prefix /").split()
    assert dict(zip(words[::2], words[1::2])) == keys


@scenario("moving-in.md")
def moving(stage, reader):
    page = "moving-in.md"
    stage.start_cluster()
    stage.put({f"/orders/{number}": "paid" for number in range(100)})
    stage.terminal.run("mount -t tmpfs tmpfs /var/backups")
    reader.type("mkdir -p /var/backups/etcd && etcdctl --endpoints=etcd1:2379 snapshot save /var/backups/etcd/snapshot.db")
    stage.start_monitor(backup={"directory": "/var/lib/etcd-monitor/backups"})
    reader.show(page, "etcd-monitor backup verify /var/backups/etcd/snapshot.db")
    reader.show(page, eventually("etcd-monitor backup check", "prod"))
    reader.type(reader.pages[page].code("bash")[0])
    reader.type(Page(GUIDE / "dashboard.md").code("bash")[-1] + "promtool check rules etcd-monitor-self-rules.yml && jq -e .title fleet.json cluster.json member.json")
    reader.type("etcd-monitor backup fetch --file=last.db && etcdutl snapshot restore last.db --data-dir=restored")
    assert [path.name for path in stage.terminal.file("/var/backups/etcd").iterdir()] == ["snapshot.db"]


@scenario("database-growth.md", "benchmark.md")
def growth(stage, reader):
    page = "database-growth.md"
    stage.start_cluster(quota_backend_bytes=32 << 20)
    stage.put({"/config/features": "x" * 900, "/orders/1": "x" * 4000, "/orders/2": "x" * 3000})
    reader.type("head -c 200000 /dev/zero | tr '\\0' x >value")
    write = f"etcdctl --endpoints=etcd1:2379 put /cache/catalog <{stage.terminal.directory}/value"
    numbers = r"[\d.]*\d"
    with Repeating(lambda: stage.terminal.run(write), 0.5):
        stage.start_monitor(yaml.safe_load(reader.pages[page].code("yaml")[0])["clusters"][0])
        reader.show(page, eventually("etcd-monitor history writes", "/cache/"), varies=[r"(?m)^others .*\n", numbers])
    reader.show(page, "etcd-monitor ctl du --cluster=prod", varies=[r"\d+(?= \|\n)"])
    reader.type(f"while {write}; do :; done")
    repair = first_id(reader.show(page, eventually("etcd-monitor repair list", "to approve"), varies=[r"; waiting: an operator.*", r"(?<=their data: )[^.]+"]))
    reader.show(page, f"etcd-monitor repair approve {repair}", varies=[r"(?<=their data: )[^.]+"])
    reader.type(eventually("etcd-monitor check --all", "healthy, 3 of 3"))
    reader.show("benchmark.md", eventually("etcd-monitor bench write --rate=100 --duration=3s", r"met +P99"),
                varies=[r" \(the load generator was the bottleneck.*", numbers])


@scenario("standby.md")
def standby(stage, reader):
    stage.start_cluster()
    settings = yaml.safe_load(reader.pages["standby.md"].code("yaml")[0])
    settings["storage"]["postgres"] = {"url": start_postgres(stage.network)}
    stage.start_monitor(**settings)
    stage.start_monitor(terminal=Terminal(stage.network, stage.program, "monitor2", "10.77.0.20"), ready="standby", **settings)
    reader.show("standby.md", eventually("etcd-monitor fleet status", "monitor2"), varies=[r"[-+](?=\d)", r"\d+\.\d+\.\d+"])
    reader.show("standby.md", "etcd-monitor fleet hand-over")


def check_limits():
    paths = sorted(GUIDE.rglob("*.md"))
    words = sum(len(path.read_text(encoding="utf-8").split()) for path in paths)
    print(f"{len(paths)} pages, {words} words")
    assert len(paths) <= MAX_PAGES and words <= MAX_WORDS, f"the guide may have {MAX_PAGES} pages and {MAX_WORDS} words: move details to docs/reference"
    upgrade = (ROOT / "docs/reference/upgrade.md").read_text(encoding="utf-8")
    assert len(upgrade.split()) < MAX_UPGRADE_WORDS, "upgrade.md is too long: the steps of a release belong in CHANGELOG.md"
    followed = sorted(path for _, own in SCENARIOS.values() for path in own)
    assert followed == sorted(path for path in [ROOT / "README.md", *paths] if Page(path).unshown()), "each page with examples needs one scenario"
    registered = re.findall(r"\w+", " ".join(re.findall(r"foreach\(scenario (.*)\)", Path(__file__).with_name("CMakeLists.txt").read_text())))
    assert sorted(registered) == sorted(SCENARIOS), "CMakeLists.txt must list each scenario"


def play(program, name):
    function, paths = SCENARIOS[name]
    stage = Stage(memory_folder(), program)
    reader = Reader(stage.terminal, paths)
    function(stage, reader)
    reader.finish()


if __name__ == "__main__":
    if sys.argv[2] == "limits":
        check_limits()
    elif is_isolated():
        play(Path(sys.argv[1]).resolve(), sys.argv[2])
    else:
        sys.exit(run_isolated(*sys.argv[1:]).returncode)
