#!/usr/bin/python3 -B
"""commands_test.py ETCD_MONITOR: pastes every command of the runbooks and next steps that addresses the cluster.

The monitor is installed as docs/guide/deploy-host.md says, and etcd has TLS and a login. It needs root, and print_next_steps beside the program.
"""

import json
import re
import shlex
import sys
import unittest

import recipes_test as recipes
from recipes_test import PROGRAM, ROOT, installations

from harness.namespaces import is_isolated

CONFIG = "--config=/etc/etcd-monitor/config.yaml"
ADDRESSES_CLUSTER = r"etcd-monitor (?:backup|bench|check|ctl|member)\b.* --(?:config|cluster|cluster-name)=|^curl .*(?:\$MEMBER_URL|https://[\d.]+:2379)"
# The other commands need these three members. With --dry-run, these still log in and read the cluster.
CHANGES_MEMBERS = r"\bmember (?:add|remove|replace)\b"
# Commands that cannot succeed on this cluster, each with the answer which shows that it got there.
REFUSALS = {
    r"member promote": "can only promote a learner member",
    r"^etcd-monitor member replace": "is up",
    r"^curl .*\| head": r"# HELP",
    r"check upgrade": r"prod: from etcd 3\.",
    r"diff --file": "keys differ",
    r"downgrade validate": "invalid downgrade target|validate success",
}


def commands_in(page: str) -> list[str]:
    """The commands of the code blocks, in which an indented line continues the one above it, and the inline code."""
    parts = page.split("```")
    lines = [line for block in parts[1::2] for line in re.split(r"\n(?=\S)", block.partition("\n")[2])]
    return [re.sub(r" +# .*", "", line).strip() for line in lines] + re.findall(r"`([^`]+)`", "".join(parts[::2]))


class Commands(recipes.Hosts):
    test_k3s = test_rke2 = test_kubeadm = test_kubespray = test_systemd = None

    def install(self) -> None:
        files = [f"/etc/pki/etcd/{name}" for name in ("ca.crt", "client.crt", "client.key")]
        self.start_members(files, [recipes.SMALL_QUOTA])
        self.urls = [f"https://{address}:2379" for address in self.ADDRESSES]
        connection = f"--endpoints={self.urls[0]} --cacert={files[0]} --cert={files[1]} --key={files[2]}"
        for command in ("user add root:of-root", "role add root", "user grant-role root root", "user add monitor:of-monitor", "role add monitor",
                        "role grant-permission monitor read health", "role grant-permission --prefix monitor readwrite /etcd-monitor/bench/",
                        "user grant-role monitor monitor", "auth enable"):
            self.type(f"etcd-monitor ctl {connection} {command}")
        self.type("umask 077; echo of-root >/etc/pki/root; echo of-monitor >/etc/pki/monitor")
        self.follow_recipe("Wrote /etc/etcd-monitor/config.yaml", has_programs=True,
                           flags=f" {connection} --distribution=systemd --user=monitor --password-file=/etc/pki/monitor"
                                 " --privileged-user=root --privileged-password-file=/etc/pki/root")
        # The operator's directory has the file of another cluster, which no command may use.
        self.type("echo 'clusters: [{name: test, endpoints: [127.0.0.1:1]}]' >config.yaml")

    def ctl(self, arguments: str) -> str:
        return self.type(f"etcd-monitor ctl {CONFIG} {arguments}")

    def filled_in(self, command: str) -> str:
        """With the values that the reader supplies, and with short durations."""
        status = json.loads(self.ctl("put /kept-too value -w json >/dev/null; " + f"etcd-monitor ctl {CONFIG} endpoint status --cluster -w json"))
        follower = next(each for each in status if each["Status"]["leader"] != each["Status"]["header"]["member_id"])
        member, url = f"{follower['Status']['header']['member_id']:x}", follower["Endpoint"]
        values = {
            r"\$ALL": ",".join(self.urls), r"\$(?:ONE|THAT_ONE|GOOD|BAD|KEEP|OTHER|A|B|MEMBER_URL)\b": url,
            r"(?:\$MEMBER_PEER_URL|(?<=--peer-urls=)(?:URL|https?://[A-Z_]+:2380))": "http://127.0.0.1:2390",
            r"(member update .*=)\S+": rf"\g<1>{url.replace('https', 'http').replace(':2379', ':2380')}",
            r"(?<=member add )(?:\$MEMBER|NAME)": "new", r"\$?\b(?:\w+_)?(?:MEMBER|LEARNER)_ID\b|\$MEMBER\b|\b(?:OTHER|GOOD)_MEMBER\b": member,
            r"(?<=grant-role )NAME": "monitor", r" --user=root": " --user=root:of-root", "RELEASE": "3.7.0", r"\bPREFIX\b": "/kept",
            r"(?<=timetolive )ID": "1", r"(?<=--file=)\S+\.db|\./db": "./saved.db", r"(?<=--duration=)\d+s": "1s",
            r"(?<=--physical )\d+": str(max(each["Status"]["header"]["revision"] for each in status)),
            CHANGES_MEMBERS: r"\g<0> --dry-run",
        }
        for pattern, value in values.items():
            command = re.sub(pattern, value, command)
        return command

    def paste(self, command: str) -> None:
        output = self.type(f"bash -o pipefail -c {shlex.quote(self.filled_in(command))} 2>&1 </dev/null && echo 'exit code 0' || echo \"exit code $?\"")
        print(f"$ {command}", *output.splitlines()[-4:], sep="\n  ", flush=True)
        refusal = next((answer for pattern, answer in REFUSALS.items() if re.search(pattern, command)), r"exit code 0\n\Z")
        self.assertRegex(output, refusal)

    def test_pasted(self) -> None:
        self.install()
        self.ctl(f"snapshot save saved.db --endpoints={self.urls[0]}")
        self.machine.install(PROGRAM.with_name("print_next_steps"))
        steps = json.loads(self.type(f"print_next_steps {CONFIG}"))
        pages = [self.type(f"etcd-monitor api /docs/runbooks/{page.name} --cluster=prod") for page in sorted(ROOT.glob("docs/runbooks/*.md"))]
        for source, least, commands in (("next steps", 20, steps), ("runbooks", 60, [each for page in pages for each in commands_in(page)])):
            chosen = [command for command in dict.fromkeys(commands) if re.search(ADDRESSES_CLUSTER, command)]
            print(f"{len(chosen)} commands of the {source}", flush=True)
            self.assertGreater(len(chosen), least)
            for command in chosen:
                with self.subTest(command):
                    self.paste(command)
        self.assertEqual(self.type("find /var/lib/etcd-monitor -user root"), "", "the service must still own all its files")
        step = self.empty_full_database("etcd-monitor", f"etcd-monitor ctl {CONFIG}", f"status {CONFIG}")
        self.assertEqual(step["where"], "Run as root on the monitor's host")
        self.assertRegex(step["command"], rf"\Aetcd-monitor repair now --cluster-id=\w+ {CONFIG}\Z")


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=[sys.argv[0], sys.argv[2]], warnings="ignore")
    sys.exit(installations.run_in_namespaces("Commands"))
