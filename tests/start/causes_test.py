#!/usr/bin/python3 -B
"""causes_test.py ETCD_MONITOR [CASE...]: `check --hosts` names why a member does not start, and its fix brings all keys back. Needs root.

Each case runs in namespaces of its own, two at a time. It uses the newest etcd, and the one before it where it needs two.
"""

import json
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from operator_steps import RESTORE_A_COPY
from staging import KEYS, YAML, Stage, peer_list

from harness import etcds
from harness.certificates import DAY, Authority
from harness.hosts.debian import DATA
from harness.hosts.network import PREFIX
from harness.namespaces import is_isolated, memory_folder, run_isolated
from harness.processes import run_checked
from harness.waiting import require

CASES = {}
ALL = ["m1", "m2", "m3"]


def case(function):
    CASES[function.__name__] = function


def new_peer_certificate(stage, words):
    return {rf"Issue the peer certificate of (m\d) \(/etc/etcd/peer.crt\) again, {words}": lambda _, name: stage.member_at(name).issue("peer")}


def wait_for_log(members, text):
    require(lambda: all(text in member.log() for member in members), 60, text)


def overwrite(member, file, offset, content):
    with next(member.host.file(DATA).glob(file)).open("r+b") as opened:
        opened.seek(offset)
        opened.write(content)


def interrupt_start(member, how):
    """A large database takes long to open. A lock on it holds etcd at that point."""
    starts = member.log().count("configuring client listeners")
    holder = member.host.spawn("flock", f"{DATA}/member/snap/db", "sh", "-c", "touch /run/locked; while [ -e /run/locked ]; do sleep 0.05; done")
    require(member.host.file("/run/locked").exists, 30, "the lock", pause=0.05)
    member.start()
    require(lambda: member.log().count("configuring client listeners") > starts, 30, "the start", pause=0.05)
    member.signal(how)
    member.wait_until_down()
    member.host.file("/run/locked").unlink()
    holder.wait()


# A new cluster


@case
def data_of_the_packages_first_start(stage):
    for member in stage.prepare():
        member.host.write("/etc/default/etcd", f"ETCD_DATA_DIR={DATA}\n")
        member.start()
    for member in stage.members:
        require(lambda member=member: "ready to serve" in member.log(), 60, "the first start")
        member.stop()
        member.configure_as_one_of(stage.members)
    stage.start_all()
    for member in stage.members:
        require(lambda member=member: member.etcdctl("endpoint", "health"), 60, "the second start")
    stage.expect("old-empty-data", ALL)


@case
def tokens_differ(stage):
    for member in stage.prepare():
        member.configure(initial_cluster_token=f"cluster-{member.name}")
    stage.start_all()
    wait_for_log(stage.members, "cluster ID mismatch")
    stage.expect("tokens-differ", ALL)


@case
def lists_differ(stage):
    _, second = stage.prepare(2)
    third, = stage.prepare(1)
    second.configure(initial_cluster=peer_list([second, third]))
    stage.start_all()
    wait_for_log(stage.members, "cluster ID mismatch")
    stage.expect("lists-differ", ALL)


@case
def all_want_to_join(stage):
    for member in stage.prepare():
        member.configure(initial_cluster_state="existing")
        member.start()
        member.wait_until_down()
    stage.expect("no-cluster-to-join", ALL)


def start_with_a_bad_third(stage):
    stage.start_all()
    stage.members[2].wait_until_down()
    stage.members[0].put(KEYS)


@case
def name_is_not_listed(stage):
    stage.prepare()[2].configure(name="db3")
    start_with_a_bad_third(stage)
    stage.expect("name-not-listed", ["db3"])


@case
def settings_were_copied(stage):
    _, second, third = stage.prepare()
    third.configure(initial_advertise_peer_urls=second.url(2380))
    start_with_a_bad_third(stage)
    stage.expect("peer-url-differs", ["m3"])


@case
def equal_names(stage):
    for member in stage.prepare():
        member.configure(name="node", initial_cluster=",".join(f"node={each.url(2380)}" for each in stage.members))
        member.start()
        member.wait_until_down()
    stage.expect("equal-names", ["node"])


@case
def key_is_not_readable(stage):
    stage.use_tls()
    stage.prepare()[2].host.run("chown root /etc/etcd/peer.key; chmod 600 /etc/etcd/peer.key")
    start_with_a_bad_third(stage)
    stage.expect("file-not-readable", ["m3"])


@case
def only_one_was_started(stage):
    stage.prepare()[0].start()
    stage.expect("stopped", ["m2", "m3"])


# Members that cannot reach each other


@case
def firewall(stage):
    for member in stage.prepare():
        member.host.in_network("nft -f -", stdin="table inet wall { chain in { type filter hook input priority 0; tcp dport 2380 reject; }\n}\n")
    stage.start_all()
    stage.expect("peer-port-blocked", ALL, {"Allow TCP port 2380": lambda step: stage.member_at(step["host"]).host.in_network("nft flush ruleset")})


@case
def listens_on_localhost(stage):
    for member in stage.prepare():
        member.configure(listen_peer_urls="http://127.0.0.1:2380")
    stage.start_all()
    stage.expect("listens-elsewhere", ALL)


@case
def names_do_not_resolve(stage):
    for member in stage.prepare():
        member.configure(initial_advertise_peer_urls=f"http://{member.name}.etcd.test:2380",
                         initial_cluster=",".join(f"{name}=http://{name}.etcd.test:2380" for name in ALL))
    stage.start_all()
    stage.expect("name-not-resolved", ALL, {r"Add (\S+) to DNS.* with the address ([\d.]+)\.": lambda _, name, address: stage.network.dns.set(name, address)})


@case
def listens_without_tls(stage):
    stage.use_tls()
    for member in stage.prepare():
        member.configure(listen_peer_urls=member.url(2380).replace("https", "http"))
    stage.start_all()
    stage.expect("wrong-scheme", ALL)


@case
def certificates_lack_the_address(stage):
    stage.use_tls()
    for member in stage.prepare():
        member.issue("peer", names=f"DNS:{member.name}")
    stage.start_all()
    stage.expect("peer-certificate-address", ALL, new_peer_certificate(stage, rf"with {PREFIX}\."))


@case
def certificate_of_another_authority(stage):
    stage.use_tls()
    (stage.folder / "other").mkdir()
    stage.prepare()[2].issue("peer", authority=Authority.create(stage.folder / "other"))
    stage.start_all()
    stage.members[0].put(KEYS)
    stage.expect("peer-certificate-authority", ["m3"], new_peer_certificate(stage, "from the CA"))


@case
def certificates_have_expired(stage):
    stage.use_tls()
    for member in stage.serve():
        member.crash()
        stage.authority.sign_again(member.host.file("/etc/etcd/peer.crt"), -DAY // 2)
    stage.start_all()
    stage.expect("peer-certificate-expired", ALL, new_peer_certificate(stage, "from the same CA"))


# Joining


@case
def grown_by_editing_the_settings(stage):
    first, = stage.serve(1)
    first.stop()
    others = stage.prepare(2)
    first.configure(initial_cluster=peer_list(stage.members))
    stage.start_all()
    for member in (first, *others):
        require(lambda member=member: member.etcdctl("endpoint", "health"), 60, "both clusters")
    stage.expect("second-empty-cluster", ["m2", "m3"])


@case
def added_but_started_as_new(stage):
    first, _ = stage.serve(2)
    third, = stage.prepare(1)
    first.change("add", "m3", f"--peer-urls={third.url(2380)}")
    third.start()
    wait_for_log([third], "cluster ID mismatch")
    stage.expect("added-with-state-new", ["m3"])


@case
def second_voter_was_not_started(stage):
    first, = stage.serve(1)
    second, = stage.prepare(1)
    first.change("add", "m2", f"--peer-urls={second.url(2380)}")
    stage.expect("stopped", ["m2"])


def join_without_success(member):
    member.configure(initial_cluster_state="existing")
    member.start()
    member.wait_until_down()


@case
def not_added(stage):
    stage.serve(2)
    join_without_success(*stage.prepare(1))
    stage.expect("not-added", ["m3"])


@case
def added_with_another_url(stage):
    stage.serve(2)[0].change("add", "m3", f"--peer-urls=http://{PREFIX}.3:2381")
    join_without_success(*stage.prepare(1))
    stage.expect("added-with-other-url", ["m3"])


def damage_third(stage):
    third = stage.serve()[2]
    third.stop()
    overwrite(third, "member/wal/*.wal", 300, b"5" * 40)
    third.start()
    third.wait_until_down()
    stage.wait_for_cause("wal-damaged", ["m3"])


@case
def fix_is_interrupted_at_each_step(stage):
    stage.has_recording = False
    damage_third(stage)
    assert "pass --yes" in stage.fix(flags="") and not list(stage.members[2].host.file(DATA).glob("member.old-*"))
    # Each run is killed as soon as it has begun a step that no earlier run has reached.
    begun = set()
    for _ in range(10):
        with stage.start_fix() as fix:
            for line in fix.stdout:
                print(line, end="", flush=True)
                if line.startswith("[") and (step := line.partition("] ")[2]) not in begun:
                    begun.add(step)
                    fix.kill()
        if fix.returncode == 0:
            break
    assert len(begun) >= 5 and fix.returncode == 0, begun
    stage.expect_all_keys()


@case
def two_fixes_at_the_same_time(stage):
    stage.has_recording = False
    damage_third(stage)
    for fix in [stage.start_fix(), stage.start_fix()]:
        print(fix.communicate()[0], flush=True)
    print(output := stage.fix(), flush=True)
    assert output.endswith("exit 0\n")
    stage.expect_all_keys()


@case
def removed(stage):
    """Also with TLS and a login."""
    stage.use_tls()
    first, _, third = stage.serve()
    third.stop()
    first.change("remove", first.id_of(third))
    assert first.etcdctl("user", "add", "root:secret") and first.etcdctl("user", "grant-role", "root", "root") and first.etcdctl("auth", "enable")
    (stage.folder / "password").write_text("secret")
    stage.login = f"--user=root --password-file={stage.folder}/password"
    stage.etcdctl_login = ["--user=root:secret"]
    third.start()
    third.wait_until_down()
    stage.expect("removed", ["m3"])


@case
def forced_from_a_member_that_lagged(stage):
    first, second, third = stage.serve()
    first.stop()
    second.put({"/newer": "write"})
    require(lambda: third.keys() == stage.keys, 60, "the write on m3")
    second.stop()
    third.stop()
    first.configure(force_new_cluster="true")
    first.start()
    require(lambda: first.etcdctl("endpoint", "health"), 60, "the forced cluster")
    for member in (second, third):
        restart_with(member, "true")
    stage.follow(stage.wait_for_cause("forced-new-cluster"))
    require(lambda: first.etcdctl("endpoint", "health"), 60, "the restart")
    stage.expect("removed", ["m2", "m3"], {RESTORE_A_COPY: stage.restore_newest_copy})


@case
def forced_while_the_others_served(stage):
    """Their logs have only the revision at which they started."""
    first, second, third = stage.serve()
    third.stop()
    first.put({"/newer": "write"})
    require(lambda: second.keys() == stage.keys, 60, "the write on m2")
    third.configure(force_new_cluster="true")
    third.start()
    for member in (first, second):
        member.wait_until_down()
    require(lambda: third.etcdctl("endpoint", "health"), 60, "the forced cluster")
    stage.follow(stage.wait_for_cause("forced-new-cluster"))
    require(lambda: third.etcdctl("endpoint", "health"), 60, "the restart")
    findings = stage.wait_for_cause("removed", ["m1", "m2"])
    assert [step["command"] for each in findings for step in each["steps"]] == ["systemctl start --no-block etcd"] * 2, findings
    stage.follow(findings)
    for member in (first, second):
        member.wait_until_down()
    stage.expect("removed", ["m1", "m2"], {RESTORE_A_COPY: stage.restore_newest_copy})


@case
def database_is_locked(stage):
    third = stage.serve()[2]
    third.stop()
    third.host.spawn("setpriv", "--reuid=etcd", "etcd", "--name=m3", f"--data-dir={DATA}", "--listen-peer-urls=http://127.0.0.1:3380",
                     "--listen-client-urls=http://127.0.0.1:3379", "--advertise-client-urls=http://127.0.0.1:3379")
    require(lambda: "restarting local member" in third.host.file("/var/log/messages").read_text(), 60, "the other etcd")
    third.start()
    stage.expect("database-locked", ["m3"])


def restart_with(member, command):
    member.stop()
    member.host.run(command)
    member.start()
    member.wait_until_down()


@case
def disk_was_replaced(stage):
    restart_with(stage.serve()[2], f"rm -r {DATA}/member")
    stage.expect("data-lost", ["m3"])


@case
def wrong_data_directory(stage):
    """The other directory may be an old copy, and the quorum has the data."""
    restart_with(stage.serve()[2], f"echo ETCD_DATA_DIR={DATA}/default >>/etc/default/etcd")
    stage.expect("data-lost", ["m3"])


@case
def others_were_rolled_back(stage):
    """Only the database of the stopped member shows it."""
    first, *others = stage.serve()
    for member in others:
        member.stop()
        member.host.run(f"cp -a {DATA}/member /var/tmp/member")
        member.start()
    for number in range(5):
        first.put({f"/later/{number}": "write" * 1000})
    for member in stage.members:
        member.stop()
    for member in others:
        member.host.run(f"rm -r {DATA}/member && mv /var/tmp/member {DATA}/")
        member.start()
    require(lambda: others[0].etcdctl("endpoint", "health"), 60, "a leader")
    stage.has_recording = False
    finding, = stage.wait_for_cause("two-clusters", ["m1"])
    assert "m1 has revision 7" in str(finding), finding


@case
def others_were_rebuilt_empty(stage):
    first, *others = stage.serve()
    for member in stage.members:
        member.stop()
    for member in others:
        member.host.run(f"rm -r {DATA}/member")
    for _ in range(2):
        for member in others:
            member.stop()
            member.start()
        for number in range(3):
            require(lambda number=number: others[0].etcdctl("put", f"/stray/{number}", "write"), 60, "the empty cluster")
    stage.has_recording = False  # only the logs show this
    stage.expect("two-clusters", ["m1"], {RESTORE_A_COPY: stage.restore_newest_copy})
    stage.type("ls present-keys-*.db")
    first.stop()
    require(lambda: others[0].etcdctl("endpoint", "health"), 60, "a leader")
    stage.expect("stopped", ["m1"])


@case
def intact_member_lags_behind_two_damaged_ones(stage):
    first, *others = stage.serve()
    first.stop()
    others[0].put({"/newer": "write"})
    require(lambda: others[1].keys() == stage.keys, 60, "the write on m3")
    for member in others:
        member.stop()
    for member in others:
        overwrite(member, "member/wal/*.wal", 10_000, b"U" * 40)
        restart_with(member, "true")
    first.start()
    stage.expect("wal-damaged", ["m2", "m3"], {RESTORE_A_COPY: stage.restore_newest_copy})


@case
def all_serve_from_the_wrong_directory(stage):
    for member in stage.serve():
        member.stop()
        member.configure(data_dir=f"{DATA}/default")
    stage.start_all()
    for member in stage.members:
        require(lambda member=member: member.etcdctl("put", f"/stray/{member.name}", "write"), 60, "the empty cluster")
    finding, = stage.wait_for_cause("wrong-data-dir", ALL)
    verbs = [step["text"].split()[0] for step in finding["steps"]]
    assert verbs == ["Save"] + ["Stop"] * 3 + ["Change"] * 3 + ["Start"] * 3 and "revision" not in finding["outcome"], finding
    stage.expect("wrong-data-dir", ALL)


@case
def address_has_changed(stage):
    third = stage.serve()[2]
    third.stop()
    third.host.move_to(f"{PREFIX}.33")
    stage.update_ssh()
    restart_with(third, "true")
    stage.expect("address-not-on-host", ["m3"], {"in the endpoints of your clients": lambda _: None})


@case
def machine_was_rolled_back(stage):
    first, _, third = stage.serve()
    third.stop()
    first.put({"/first": "write"})
    third.host.run(f"cp -a --sparse=always {DATA}/member /var/tmp/old")
    third.start()
    for number in range(5):
        third.put({f"/later/{number}": "write"})
    third.crash()
    restart_with(third, f"rm -r {DATA}/member; cp -a /var/tmp/old {DATA}/member")
    stage.expect("data-rolled-back", ["m3"])


# A member that used to work


@case
def disk_full(stage):
    first, _, third = stage.serve()
    third.stop()
    third.host.run(f"rm -f {DATA}/member/wal/*.tmp; cat /dev/zero >{DATA}/old.tar || true")
    third.start()
    first.put({f"/large/{number}": "v" * 5000 for number in range(100)})
    third.wait_until_down()
    assert any(f"{DATA}/old.tar" in each["text"] for each in stage.diagnose()["findings"][0]["evidence"])
    stage.expect("disk-full", ["m3"], {"move other files elsewhere": lambda _: third.host.run(f"rm {DATA}/old.tar")})


@case
def serves_with_a_full_disk(stage):
    only, = stage.serve(1)
    only.host.run(f"cat /dev/zero >{DATA}/old.tar || true")
    stage.expect("disk-full", ["m1"], {"move other files elsewhere": lambda _: only.host.run(f"rm {DATA}/old.tar")})


@case
def data_was_copied_as_root(stage):
    """Another program has its files in the same directory."""
    only, = stage.serve(1)
    restart_with(only, f"chown -R root: {DATA}; install -d -o nobody {DATA}/other")
    stage.expect("data-not-writable", ["m1"])
    assert only.host.run(f"stat -c %U {DATA}/other").strip() == "nobody"


@case
def only_member_has_a_damaged_wal(stage):
    only, = stage.serve(1)
    only.stop()
    overwrite(only, "member/wal/*.wal", 10_000, b"U" * 40)
    restart_with(only, "true")
    stage.expect("wal-damaged", ["m1"])


@case
def damaged_database(stage):
    third = stage.serve()[2]
    third.stop()
    overwrite(third, "member/snap/db", 2 * 4096, bytes(40 * 4096))
    restart_with(third, "true")
    stage.expect("database-damaged", ["m3"])


@case
def flag_was_removed_by_an_upgrade(stage):
    newer, stage.etcd = stage.etcd, etcds.before(stage.etcd.minor)
    third = stage.serve()[2]
    third.stop()
    third.configure(arguments={"3.5": "--debug=false", "3.6": "--enable-v2=false", "3.7": "--experimental-initial-corrupt-check"}[newer.minor])
    third.install(newer)
    restart_with(third, "true")
    stage.expect("unknown-flag", ["m3"])


@case
def downgrade(stage):
    only, = stage.serve(1)
    wait_for_log([only], "set initial cluster version")
    only.stop()
    only.install(etcds.before(stage.etcd.minor))
    restart_with(only, "true")
    stage.expect("version-too-old", ["m1"], {f"Install etcd {stage.etcd.minor} on m1": lambda _: only.install(stage.etcd)})


@case
def port_is_in_use(stage):
    third = stage.serve()[2]
    third.stop()
    third.host.spawn("etcd", "--data-dir=/var/tmp/other")
    require(lambda: "127.0.0.1:2379" in third.host.run("ss -tln"), 60, "the other etcd")
    restart_with(third, "true")
    stage.expect("port-in-use", ["m3"])


@case
def out_of_memory(stage):
    """The stand-in for systemd imitates the OOM killer."""
    only, = stage.serve(1)
    only.stop()
    only.host.write("/run/out-of-memory", "")
    interrupt_start(only, signal.SIGKILL)
    stage.expect("out-of-memory", ["m1"], {r"Raise its memory limit \(MemoryMax\)": lambda _: only.host.run("rm /run/out-of-memory")})


@case
def ended_during_a_long_start(stage):
    only, = stage.serve(1)
    only.stop()
    interrupt_start(only, signal.SIGKILL)
    finding, = stage.diagnose()["findings"]
    assert finding["cause"] == "unknown" and "status=9/KILL" in finding["evidence"][0]["text"], finding
    only.host.write("/run/timeout", "")
    for _ in range(3):
        interrupt_start(only, signal.SIGTERM)
    stage.expect("ended-while-starting", ["m1"], {"TimeoutStartSec": lambda _: only.host.run("rm /run/timeout")})


@case
def directory_above_the_data_is_closed(stage):
    restart_with(stage.serve(1)[0], f"mkdir -m 700 /var/tmp/closed; cp -a {DATA} /var/tmp/closed/etcd; echo ETCD_DATA_DIR=/var/tmp/closed/etcd >>/etc/default/etcd")
    stage.expect("data-not-writable", ["m1"])


# What is not known, or not where it should be


def lose_the_mount(member, owner):
    member.stop()
    member.host.run(f"mkdir /var/tmp/disk; mount --bind {DATA} /var/tmp/disk; umount {DATA}; chown {owner}: {DATA}; chmod 755 {DATA}")
    member.host.write("/etc/fstab", f"/var/tmp/disk {DATA} none bind,nofail 0 0\n")
    member.start()


@case
def bare_mount_point_belongs_to_root(stage):
    only, = stage.serve(1)
    lose_the_mount(only, "root")
    only.wait_until_down()
    stage.expect("volume-not-mounted", ["m1"])


@case
def serves_from_the_bare_mount_point(stage):
    only, = stage.serve(1)
    lose_the_mount(only, "etcd")
    require(lambda: only.etcdctl("endpoint", "health"), 60, "an empty etcd")
    stage.expect("volume-not-mounted", ["m1"])


@case
def cluster_has_only_v2_keys(stage):
    stage.etcd = etcds.by_minor()["3.5"]
    first, _, third = stage.prepare()
    third.host.write("/etc/default/etcd", f"ETCD_DATA_DIR={DATA}\n")
    third.start()
    wait_for_log([third], "ready to serve")
    third.stop()
    for member in stage.members:
        member.configure_as_one_of(stage.members)
        member.configure(enable_v2="true")
    stage.start_all()
    require(lambda: first.etcdctl("endpoint", "health") and third.etcdctl("endpoint", "health"), 60, "both clusters")
    run_checked("curl", "-sf", "-XPUT", f"{first.url(2379)}/v2/keys/leader", "-dvalue=pg1")
    stage.expect("second-empty-cluster", ["m3"])
    assert "pg1" in run_checked("curl", "-sf", f"{third.url(2379)}/v2/keys/leader")


@case
def only_the_broken_host_can_be_read(stage):
    """Its settings are in YAML, and its log has nothing about the others."""
    first = stage.serve()[0]
    first.stop()
    variables = (line.removeprefix("ETCD_").partition("=") for line in first.host.file("/etc/default/etcd").read_text().split())
    first.host.write(YAML, "".join(f"{name.lower().replace('_', '-')}: {value}\n" for name, _, value in variables))
    first.host.write("/etc/default/etcd", f"DAEMON_ARGS=--config-file={YAML}\n")
    restart_with(first, f"rm -r {DATA}/member; : >/var/log/etcd.log")
    stage.know_only(first)
    require(lambda: stage.members[1].etcdctl("endpoint", "health"), 60, "a new leader")
    assert "2 of 3 members are serving, 1 is down" in stage.type(f"etcd-monitor check --hosts {stage.flags} || true")
    stage.expect("data-lost", ["m1"])
    assert "initial-cluster-state: existing" in first.host.file(YAML).read_text()


@case
def settings_name_only_the_first_member(stage):
    """As on the first node of kubeadm."""
    first = stage.serve()[0]
    first.stop()
    first.configure(initial_cluster=peer_list([first]))
    overwrite(first, "member/wal/*.wal", 10_000, b"U" * 40)
    restart_with(first, ": >/var/log/etcd.log")
    stage.know_only(first)
    stage.members[1].put({"/later": "write"})
    stage.expect("wal-damaged", ["m1"])


@case
def two_of_three_disks_were_replaced(stage):
    for member in stage.serve()[1:]:
        restart_with(member, f"rm -r {DATA}/member")
    require(lambda: "lost leader" in stage.members[0].log() or "stepped down" in stage.members[0].log(), 60, "the loss of the quorum")
    stage.expect("data-lost", ["m2", "m3"])


def lose_host(stage, member):
    member.crash()
    member.host.in_network("nft -f -", stdin="table inet wall { chain in { type filter hook input priority 0; drop; }\n}\n")
    stage.members.remove(member)
    stage.update_ssh()


@case
def one_of_three_hosts_is_gone(stage):
    first, _, third = stage.serve()
    lose_host(stage, third)
    first.put({"/later": "write"})
    print(stage.type(f"etcd-monitor check --hosts {stage.flags} || [ $? = 2 ]"))
    mention = stage.diagnose()["open_questions"][0]["steps"][-1]["text"]
    assert mention.startswith("Only if m3 is lost for good"), mention
    fourth, = stage.prepare(1)
    print(stage.type(f"{mention.split('`')[1]} --peer-urls={fourth.url(2380)} --new-name=m4 --no-wait --yes"))
    stage.expect("stopped", ["m4"])


def lose_two_hosts(stage):
    first, *lost = stage.serve()
    for member in lost:
        lose_host(stage, member)
    require(lambda: "lost leader" in first.log() or "stepped down" in first.log(), 60, "the loss of the quorum")
    return first


@case
def two_of_three_hosts_are_gone(stage):
    first = lose_two_hosts(stage)
    stage.restore_without_lost_hosts("m2 and m3")
    assert first.keys() == stage.keys
    join_without_success(*stage.prepare(1))
    stage.expect("not-added", ["m4"])


@case
def two_hosts_are_gone_and_the_third_was_restarted(stage):
    first = lose_two_hosts(stage)
    first.stop()
    first.start()
    wait_for_log([first], "failed to publish local member")

    def copy_database(path):
        first.stop()
        (stage.folder / "member.db").write_bytes(first.host.file(path).read_bytes())
    stage.restore_without_lost_hosts("m2 and m3", copy_database)
    assert first.keys() == stage.keys and stage.diagnose()["findings"] == []


def start_empty_and_write(stage, member):
    """The log no longer has the earlier start."""
    member.stop()
    # The journal has whole seconds, so the start must not be in the same one as the backup.
    member.host.run(f"rm -r {DATA}/member; : >/var/log/etcd.log; sleep 2")
    member.start()
    for number in range(3):
        require(lambda number=number: member.etcdctl("put", f"/stray/{number}", "write"), 60, "the empty cluster")
    stage.has_recording = False


@case
def serves_less_than_the_monitor_has_seen(stage):
    only, = stage.serve(1)
    for number in range(20):
        only.put({f"/later/{number}": "write"})
    (stage.folder / "config.yaml").write_text(f"storage: {{directory: {stage.folder}/state}}")
    stage.login = "--config=config.yaml"
    stage.type(f"etcd-monitor {stage.flags} >monitor.log 2>&1 &")
    require(lambda: "The monitor has seen revision 22" in stage.type(f"etcd-monitor check --hosts {stage.flags}"), 90, "the monitor's record", pause=2)
    start_empty_and_write(stage, only)
    require(lambda: "DataLost" in stage.type("etcd-monitor alerts list -o json || true"), 90, "the alert", pause=2)
    stage.wait_for_cause("started-empty", ["m1"])
    assert "Afterwards, check" not in stage.type(f"etcd-monitor check --hosts {stage.flags} || true")


@case
def serves_less_than_its_backup(stage):
    only, = stage.serve(1)
    (stage.folder / "config.yaml").write_text(f"backup: {{directory: {stage.folder}/backups}}")
    stage.login = "--config=config.yaml"
    stage.type(f"etcd-monitor backup now {stage.flags}")
    assert "has 100 keys at revision 2" in stage.type(f"etcd-monitor check --hosts {stage.flags}")
    start_empty_and_write(stage, only)
    finding, = stage.wait_for_cause("started-empty", ["m1"])
    print(stage.type(finding["steps"][-1]["text"].split("`")[1] + " && restore/restore.sh --yes"))
    assert only.keys() == stage.keys and stage.diagnose()["findings"] == []


@case
def second_voter_was_added_with_another_port(stage):
    first, = stage.serve(1)
    first.change("add", "m2", f"--peer-urls=http://{PREFIX}.2:2381")
    require(lambda: "stepped down" in first.log(), 60, "the loss of the quorum")
    join_without_success(*stage.prepare(1))
    stage.expect("added-with-other-url", ["m2"])


@case
def all_addresses_have_changed(stage):
    for member in stage.serve():
        member.crash()
    for number, member in enumerate(stage.members, 31):
        member.host.move_to(f"{PREFIX}.{number}")
    for member in stage.members:
        member.configure_as_one_of(stage.members)
    stage.update_ssh()
    stage.start_all()
    stage.expect("peer-url-outdated", ALL, {RESTORE_A_COPY: stage.restore_newest_copy})


@case
def named_address_does_not_answer(stage):
    only, = stage.serve(1)
    for endpoints in (f"{only.url(2379)},{only.url(2479)}", only.url(2479)):
        text = stage.type(f"etcd-monitor check --hosts --endpoints={endpoints} && exit 1; [ $? = 2 ]")
        assert f"No etcd answers at {only.url(2479)}" in text and "No member has trouble" not in text, text


# The same census in other commands


@case
def config_init_and_check_count_the_members(stage):
    first, second, third = stage.serve()
    urls = [member.url(2379) for member in stage.members]
    program = (stage.folder / "bin/etcd-monitor").resolve()

    def written(flags="", host=None):
        printed = stage.type(f'cd "$(mktemp -d)"; {program} config init {flags} >&2; cat config.yaml', host)
        return [line.strip(' -"') for line in printed.splitlines() if line.lstrip().startswith("- ") and ":23" in line]

    def checked(flags="", host=None):
        page = json.loads(stage.type(f"{program} check -o json {flags} || true", host))
        return {member["name"]: member["state"] for member in page["members"]}, [each["address"] for each in page["addresses"]]

    assert written(f"--endpoints={urls[1]}") == [urls[1], urls[0], urls[2]]
    assert written(host="m1") == urls, "its own address is of more use than loopback"
    refusal = stage.type(f"! {program} config init --endpoints={first.url(2380)} 2>&1 && test ! -e config.yaml")
    assert f"peer port; use the client port: --endpoints={','.join(urls)}" in refusal, refusal

    first.stop()
    require(lambda: second.etcdctl("put", "/after", "m1"), 60, "a new leader")
    assert written(host="m1") == urls[1:]
    assert checked(host="m1") == ({"m1": "down", "m2": "serving", "m3": "serving"}, ["http://127.0.0.1:2379"])

    first.configure(listen_client_urls="http://127.0.0.1:2379")
    first.start()
    require(lambda: first.log().count("ready to serve") > 2, 60, "the start of m1")
    stranger = f"http://{third.host.address}:2479"
    assert written(f"--endpoints={urls[1]},{stranger}") == urls[1:]
    found = checked(f"--endpoints={urls[1]},{stranger}")
    assert found == ({"m1": "out_of_reach", "m2": "serving", "m3": "serving"}, [stranger]), found


def play(name, program):
    stage = Stage(memory_folder(), program)
    stage.name = name
    try:
        CASES[name](stage)
    except BaseException:
        for member in stage.members:
            print(f"---- {member.name}", *(line[:400] for line in member.log().splitlines()[-6:]), sep="\n")
        raise


def play_in_namespaces(name):
    began = time.monotonic()
    done = run_isolated(sys.argv[1], name, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    print(f"==== {name}: {'FAILED' if done.returncode else 'ok'} in {time.monotonic() - began:.0f} s\n{done.stdout}", flush=True)
    return done.returncode == 0


if __name__ == "__main__":
    if is_isolated():
        play(sys.argv[2], Path(sys.argv[1]).resolve())
    else:
        with ThreadPoolExecutor(2) as pool:
            sys.exit(0 if all(list(pool.map(play_in_namespaces, sys.argv[2:] or CASES))) else 1)
