"""What operators do to a cluster."""

import signal
import time

from harness.waiting import poll, require
from stories import story


def replace_with_the_product(stage, member):
    """`member replace`, and the start of etcd with the flags that it prints. True if the member works afterwards."""
    command = ("member", "replace", member.name, "--yes")
    plan = stage.command(*command, "--no-wait")
    if not plan:
        return False
    member.flags = dict(flag.removeprefix("--").split("=", 1) for flag in plan["start"]["flags"])
    member.start()
    return stage.command(*command, "--wait=90s") and stage.expect("member replace", member.works, 30)


def replace_without_the_product(stage, member):
    deployment = stage.deployment
    for listed in deployment.call("cluster/member/list")["members"]:
        if member.peer_url in listed["peerURLs"]:
            deployment.call("cluster/member/remove", ID=listed["ID"])
    # etcd adds a member only when all others have been connected for 5 s.
    time.sleep(6)
    deployment.call("cluster/member/add", peerURLs=[member.peer_url])
    member.flags = {"initial-cluster-state": "existing"}
    member.start()


def replace(stage, member):
    stage.wait_for_other_story()
    require(lambda: all(other.works() for other in stage.members if other is not member), 90, "the other members")
    with stage.fault("replacement", member):
        for attempt in (replace_with_the_product, replace_without_the_product):
            member.stop()
            member.lose_data()
            if attempt(stage, member):
                return


@story()
def member_replace(stage):
    member = stage.follower()
    with stage.fault("process", member):
        member.stop()
        time.sleep(10)
        replace(stage, member)


@story(upgrades=True)
def rolling_upgrade(stage):
    stage.wait_for_other_story()
    with stage.fault("planned work"):
        stage.command("maintenance", "start", "--reason=upgrade")
        for member in stage.members:
            member.stop(signal.SIGTERM)
            member.etcd = stage.deployment.cell.etcd
            member.start()
            stage.command("maintenance", "status", "--wait-safe", f"--after={member.name}", "--wait-timeout=150s")
            stage.deployment.wait_for_members()
        stage.command("maintenance", "end")


@story(needs="tls")
def certificates_expire(stage):
    authority = stage.deployment.authority
    with stage.fault("certificate", news="(?i)certificate", within=120):
        for member in stage.members:
            authority.sign_again(member.certificate, seconds=45)
        poll(lambda: not any(member.works() for member in stage.members), 60, pause=2)
        with stage.fault("certificate", news="(?i)expired", within=120) as expired:
            stage.follow_advice(expired)
            for member in stage.members:
                authority.sign_again(member.certificate)


@story(needs="login")
def password_rotated(stage):
    deployment = stage.deployment
    with stage.fault("password", news="(?i)password|log ?in|permission|authori") as fault:
        deployment.passwords["etcd-monitor"] = "rotated"
        deployment.call("auth/user/changepw", name="etcd-monitor", password="rotated")
        stage.follow_advice(fault)
        deployment.distribute_passwords()
        stage.monitor.reload()
