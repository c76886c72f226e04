#!/usr/bin/env python3
"""The scripts of src/operations/distribution/inspect on stopped installations. restore_plan_test.py and tests/hosts have running ones."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).parents[2] / "src/operations/distribution/inspect"
# A function, so that the machine's own systemctl is never called.
SYSTEMCTL = 'systemctl() { printenv "${2#--property=}"; }'
MANIFEST = """spec:
  containers:
  - command:
    - etcd
    # - --data-dir=/old
    - --data-dir=/var/lib/etcd
    - "--wal-dir=/fast/wal"
    name: etcd
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
    - name: log
      mountPath: /fast/
  volumes:
  - hostPath:
      path: @/from backup
      type: DirectoryOrCreate
    name: etcd-data
  - name: log
    hostPath:
      path: @/ssd  # moved
"""


def member(directory):
    return {f"{directory}/member/snap/db": "", f"{directory}/member/wal/0.wal": ""}


def starts(command):
    return {"ExecStart": f"{{ path={command.split()[0]} ; argv[]={command} ; ignore_errors=no ; pid=0 }}"}


DEBIAN = starts("/usr/bin/etcd $DAEMON_ARGS") | {"Environment": "DAEMON_ARGS= ETCD_NAME=vm ETCD_DATA_DIR=@/etcd/default",
                                                 "EnvironmentFiles": "@/defaults (ignore_errors=yes)"}
WRAPPER = starts("/opt/start.sh")


class Inspection(unittest.TestCase):
    shell = "sh"

    def check(self, script, expected, files, variables=None, settings="", data_dir=None, arguments=None):
        """`expected` has the recorded links, or a part of the refusal. @ stands for the test's directory."""
        with self.subTest(expected=expected, files=files), tempfile.TemporaryDirectory() as scratch:
            root = Path(scratch).resolve()

            def here(text):
                return re.sub("@(?!sha256)", str(root), text)
            for name, text in files.items():
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).write_text(here(text))
            before = set(root.rglob("*"))
            done = subprocess.run([self.shell, "-ec", f"{SYSTEMCTL}; . ./{script}.sh", "sh", root / "record",
                                   *map(here, arguments or [data_dir or "@/etcd", "yes" if data_dir else "no", "@"])],
                                  cwd=SCRIPTS, input=here(settings), capture_output=True, text=True, timeout=60,
                                  env={"PATH": os.environ["PATH"]} | {name: here(value) for name, value in (variables or {}).items()})
            if isinstance(expected, str):
                self.assertIn(here(expected), done.stderr)
                self.assertEqual((done.returncode, set(root.rglob("*"))), (1, before))
            else:
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                links = {each.name: str(each.readlink().relative_to(root)) for each in (root / "record").iterdir() if each.is_dir()}
                self.assertEqual(links, expected if script == "rancher" else {"work": expected["data"]} | expected)

    def test_services(self):
        for expected, files, variables in (
                ({"data": "etcd/default"}, {}, DEBIAN),
                ({"data": "my data", "wal": "log"}, {"defaults": '# ETCD_DATA_DIR="/no\r\nETCD_DATA_DIR="@/my data"\r\n ETCD_WAL_DIR = @/log/ \r\n'}, DEBIAN),
                ({"data": "etcd/default", "wal": "log"}, {"defaults": 'DAEMON_ARGS="--name a \\\n --debug\n --wal-dir @/log"'}, DEBIAN),
                ({"data": "y"}, {"defaults": "DAEMON_ARGS=--config-file=@/c\nETCD_WAL_DIR=@/no", "c": "#data-dir: /no\ndata-dir: '@/y' # z\r\nwal-dir:\n"}, DEBIAN),
                ({"data": "j", "wal": "w"}, {"c": '{"name": "a", "data-dir": "@/j", "wal-dir": "@/w"}'}, starts("/bin/etcd --config-file @/c")),
                ({"data": "etcd/default.etcd"}, {"defaults": 'ETCD_DATA_DIR="@/etcd/default.etcd"'},
                 DEBIAN | starts('/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd --data-dir="${ETCD_DATA_DIR}" --name="${ETCD_NAME}"')),
                ({"data": "d"}, {}, starts("/bin/etcd -data-dir @/d --wal-dir=@/d/member/wal")),
                ({"data": "etcd"}, member("etcd"), starts("/usr/bin/docker run image etcd --data-dir=@/inside")),
                ({"data": "d", "wal": "w"}, {}, WRAPPER | {"RESTORE_DATA_DIR": "@/d", "RESTORE_WAL_DIR": "@/w"}),
                ("not an absolute path", {}, WRAPPER | {"RESTORE_DATA_DIR": "d"}),
                ("Set RESTORE_DATA_DIR", {}, WRAPPER),
                ("Set RESTORE_DATA_DIR", {}, starts("/bin/etcd --data-dir=@/$UNKNOWN")),
                ("There is data in: @/etcd/default.", member("etcd/default"), WRAPPER),
                ("Set RESTORE_WAL_DIR", {"etcd/member/snap/db": ""}, WRAPPER),
                ({"data": "etcd"}, {"etcd/member/snap/db": "left by a failed start"}, WRAPPER),
                ({"data": "a,b"}, {"c": "data-dir: @/a,b\n"}, starts("/bin/etcd --config-file @/c")),
                ("cannot be replaced separately", {}, starts("/bin/etcd --data-dir=@/d --wal-dir=@/d")),
                ("Set ETCD_SERVICE", {}, {"LoadState": "not-found"}),
                ("systemctl unmask", {}, DEBIAN | {"LoadState": "masked"})):
            self.check("service", expected, files, variables)

    def test_a_leftover_force_new_cluster(self):
        in_unit, accepted = "Remove --force-new-cluster or ETCD_FORCE_NEW_CLUSTER from the unit", {"data": "etcd/default"}
        with_file = "DAEMON_ARGS=--config-file=@/c\nETCD_FORCE_NEW_CLUSTER=true"
        for expected, files, variables in (
                (in_unit, {}, starts("/bin/etcd --data-dir=@/d --force-new-cluster")),
                (in_unit, {}, starts("/bin/etcd -force-new-cluster --data-dir=@/d")),
                (in_unit, {"defaults": 'DAEMON_ARGS="--force-new-cluster=1"'}, DEBIAN),
                (in_unit, {"defaults": 'ETCD_FORCE_NEW_CLUSTER="true"'}, DEBIAN),
                (in_unit, member("etcd"), WRAPPER | {"Environment": "ETCD_FORCE_NEW_CLUSTER=True"}),
                (in_unit, member("etcd"), starts("/usr/bin/docker run -e ETCD_FORCE_NEW_CLUSTER=true image etcd")),
                ("Remove it from @/c.", {"defaults": with_file, "c": "data-dir: @/d\nforce-new-cluster: true"}, DEBIAN),
                ({"data": "d"}, {"defaults": with_file, "c": "data-dir: @/d\nforce-new-cluster: false"}, DEBIAN),
                (accepted, {"defaults": "#ETCD_FORCE_NEW_CLUSTER=true"}, DEBIAN),
                (accepted, {"defaults": "ETCD_FORCE_NEW_CLUSTER=false"}, DEBIAN),
                (accepted, {"defaults": "DAEMON_ARGS=--force-new-cluster=false --debug"}, DEBIAN)):
            self.check("service", expected, files, variables)
        for expected, lines in (("from the manifest", "    - --force-new-cluster\n"),
                                ("from the manifest", '    env:\n    - name: ETCD_FORCE_NEW_CLUSTER\n      value: "true"\n'),
                                ({"data": "from backup", "wal": "ssd/wal"}, "    # - --force-new-cluster\n")):
            self.check("static_pod", expected, {"manifests/etcd.yaml": MANIFEST.replace("    name: etcd\n", lines + "    name: etcd\n")})
        self.check("container", "from the container", {}, settings="arg --data-dir=@/v\narg --force-new-cluster\nmount data @/v\nvolume data")

    def test_servers_of_k3s(self):
        usual, moved, server = {"k3s/server/db/etcd": ""}, {"ssd/server/db/etcd": ""}, starts("/usr/local/bin/k3s server")
        for expected, files, variables in (
                ({"data": "k3s"}, usual | {"config.yaml": "# data-dir: /no\n# etcd-arg: force-new-cluster"}, server),
                ({"data": "ssd"}, usual | moved | {"config.yaml": 'data-dir: "@/ssd/"'}, server),
                ({"data": "ssd"}, moved | {"config.yaml": "data-dir: /no", "config.yaml.d/50.yaml": '{\n  "data-dir": "@/ssd",\n  "a": 1\n}'}, server),
                ({"data": "ssd"}, moved | {"config.yaml": "data-dir: /no"}, starts("/bin/k3s server --data-dir @/ssd --disable traefik")),
                ({"data": "ssd"}, moved, starts("/bin/k3s server -d @/ssd")),
                ({"data": "ssd"}, moved | {"own": "data-dir: @/ssd"}, starts("/bin/k3s server --config=@/own")),
                ({"data": "ssd"}, moved | {"env": "K3S_DATA_DIR='@/ssd'"}, server | {"EnvironmentFiles": "@/env (ignore_errors=yes)"}),
                ({"data": "k3s"}, usual | {"config.yaml": "data-dir: @/ssd"}, server | {"RESTORE_DATA_DIR": "@/k3s"}),
                ({"data": "k3s"}, usual | {"config.yaml": "etcd-arg: [force-new-cluster=false]"}, server),
                ("but the database is in @/k3s", usual | {"config.yaml": "data-dir: @/ssd"}, server),
                ("but K3S_DATA_DIR is @/b", {"config.yaml": "data-dir: @/a"}, server | {"Environment": "K3S_DATA_DIR=@/b"}),
                ("not a plain, absolute path", {"config.yaml": "data-dir: ~/k3s"}, server),
                ("Remove it from etcd-arg", usual | {"config.yaml": "etcd-arg:\n- force-new-cluster=true"}, server),
                ("--initial-cluster that leaves it out", {}, {"LoadState": "not-found"})):
            self.check("rancher", expected, files, variables, arguments=["@/k3s", "@/config.yaml", "k3s", "K3S"])

    def test_a_configured_directory(self):
        self.check("service", {"data": "lost"}, {}, WRAPPER, data_dir="@/lost")
        self.check("service", {"data": "etcd/default"}, {}, DEBIAN, data_dir="@/etcd/")
        self.check("service", "another cluster's etcd", {}, DEBIAN, data_dir="@/etcd-events")

    def test_static_pods(self):
        self.check("static_pod", {"data": "from backup", "wal": "ssd/wal"}, {"stopped/etcd.yaml": MANIFEST})
        self.check("static_pod", "/slow/wal is not on a persistent volume", {"manifests/etcd.yaml": MANIFEST.replace("/fast/wal", "/slow/wal")})
        self.check("static_pod", "no etcd static pod", {})

    def test_the_release_of_a_static_pod(self):
        accepted = {"data": "from backup", "wal": "ssd/wal"}
        for expected, image in (("this host has etcd 3.6.4-0", "registry.k8s.io/etcd:3.6.4-0"), ("has etcd v3.5.9", '"mirror:5000/etcd:v3.5.9@sha256:ab"'),
                                (accepted, "etcd:3.7.0"), (accepted, "etcd:3.10.1"), (accepted, "mirror:5000/etcd@sha256:ab")):
            manifest = MANIFEST.replace("    name: etcd\n", f"    image: {image}\n    name: etcd\n")
            self.check("static_pod", expected, {"manifests/etcd.yaml": manifest}, arguments=["@/etcd", "no", "@", "3.7"])

    def test_hosts_of_a_rehearsal(self):
        listens = "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\nETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380\n"
        data = member("etcd/default")
        for expected, files in (
                ({"data": "etcd/default"}, {"defaults": listens}),
                ("pass the right URL in --rehearse", {"defaults": "ETCD_LISTEN_CLIENT_URLS=http://localhost:2379,https://0.0.0.0:2379"}),
                ("in --initial-cluster", {"defaults": listens.replace("2380", "7001")}),
                ("name http://192.0.2.200:2380", {"defaults": listens + "ETCD_INITIAL_CLUSTER=a=http://x:2380,b=http://192.0.2.200:2380"}),
                ("is a copy of a member", data | {"defaults": listens, "etcd/default/member/snap/db": '"peerURLs":["http://192.0.2.200:2380"]'}),
                ("Run the clean-up.sh", data | {"defaults": listens, "etcd/default/member/restored-by": "rehearsal-20270101T000000Z"})):
            self.check("test_host", expected, files, DEBIAN, arguments=["@/etcd", "no", "etcd", "", "http://t1:2379", "http://t1:2380", "http://192.0.2.200:2380"])

    def test_containers(self):
        for expected, files, settings in (
                ({"data": "v"}, {}, "arg --data-dir\narg @/v"),
                ({"data": "v/a", "work": "v/a.restore"}, member("v/a") | member("v/b"), "env POD=a\narg exec etcd \\\n --data-dir @/v/$(POD) \\\n --name a"),
                ({"data": "v/data", "work": "v/data.restore"}, member("v/data"), "arg /entrypoint.sh"),
                ("Set RESTORE_DATA_DIR", member("v/a") | member("v/b"), ""),
                ("@/v2 is not on a persistent volume", {}, "env ETCD_DATA_DIR=@/v2"),
                ("@/v/memory is not on a persistent volume", {}, "mount other @/v/memory\nenv ETCD_DATA_DIR=@/v/memory"),
                ("disasterRecovery.enabled=false", member("v/data"), "env ETCD_DISASTER_RECOVERY=yes"),
                ("Delete @/v/member_removal.log", member("v/data") | {"v/member_removal.log": "removed"}, "")):
            self.check("container", expected, files, settings=f"{settings}\nmount data @/v\nvolume data")


class PastedIntoBash(Inspection):
    shell = "bash"


if __name__ == "__main__":
    unittest.main()
