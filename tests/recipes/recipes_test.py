#!/usr/bin/python3 -B
"""recipes_test.py ETCD_MONITOR [Hosts|Systemd|Compose|Kubernetes]...: types the commands of docs/guide/deploy-*.md.

There is no registry and no GitHub here: the images and the release of etcd are made from the programs of this machine.
It needs root, and the programs of scripts/get-hosts.sh and scripts/fetch/get-kubernetes.sh.
"""

import json
import os
import re
import shlex
import sys
import unittest
from contextlib import suppress
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests"), str(ROOT / "tests/start")]

import installations_test as installations  # noqa: E402
from harness.certificates import Authority  # noqa: E402
from harness.hosts import systemd  # noqa: E402
from harness.hosts.host import Host  # noqa: E402
from harness.hosts.kubernetes import PROGRAMS, images  # noqa: E402
from harness.hosts.kubernetes.image_store import ImageStore  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.namespaces import is_isolated, memory_folder  # noqa: E402
from harness.waiting import HarnessError, Repeating  # noqa: E402
from installations_test import ETCD, PROGRAM  # noqa: E402

SLACK = """
import http.server
class Slack(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with open("/var/tmp/slack", "ab") as messages:
            messages.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"ok")
http.server.HTTPServer(("", 8099), Slack).serve_forever()
"""
SMALL_QUOTA = f"--quota-backend-bytes={16 << 20}"


def blocks(page, language="bash", section=""):
    """The code blocks of a page, or those between a heading and the next one."""
    text = (ROOT / "docs/guide" / page).read_text()
    if section:
        text = re.split(r"^##+ ", text.partition(f"# {section}\n")[2], flags=re.MULTILINE)[0]
    return [code for kind, code in re.findall(r"^```(\w*)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL) if kind == language]


class Recipe:
    """A subclass sets `machine`, on which the user types."""

    def start_slack(self, address):
        self.webhook = f"http://{address}:8099/hook"
        self.machine.run(f"rm -f /var/tmp/slack; setsid --fork /usr/bin/python3 -c {shlex.quote(SLACK)} </dev/null >/var/tmp/slack.log 2>&1")

    def install_user(self):
        self.type("mkdir -p /usr/local/lib/sysusers.d")
        self.machine.write("/usr/local/lib/sysusers.d/etcd-monitor.conf", (ROOT / "deploy/systemd/etcd-monitor.sysusers").read_text())

    def follow_blocks(self, *commands):
        """Pastes each one twice, into a new shell that stops at the first error. `config init` must refuse to replace its file."""
        scripts = [block + block.replace("etcd-monitor config init", "! etcd-monitor config init") for block in commands]
        output = "".join(self.type(f"SLACK_WEBHOOK_URL={self.webhook} bash -e -o pipefail -c {shlex.quote(script)} 2>&1") for script in scripts)
        print(output, flush=True)
        return output

    def expect_message_and_backup(self, output, fetch):
        """`fetch` writes the newest backup to prod.db."""
        self.assertRegex(output, "ok +backups .* is verified")
        self.assertRegex(self.type("cat /var/tmp/slack; : >/var/tmp/slack"), "(?i)test")
        self.type(fetch)
        self.assertEqual(self.type("stat -c %a prod.db"), "600\n")
        self.assertEqual(self.type("etcd-monitor ctl --file=prod.db get /kept --print-value-only 2>/dev/null; rm prod.db"), "value\n")

    def empty_full_database(self, monitor, ctl, status="status"):
        """Fills the database with old revisions, and pastes the next step into a terminal. Returns that step."""
        self.type(f"head -c 500000 /dev/zero | tr '\\0' x >value; for i in $(seq 200); do {ctl} put /filler <value >/dev/null || break; done")
        self.type(f"for i in $(seq 90); do {monitor} {status} -o json >status || true; grep -q 'repair now' status && exit; sleep 1; done; false")
        step = json.loads(self.type("cat status"))["next"]
        print(self.type(f"while sleep 1; do echo y; done | script -qec {shlex.quote(step['command'])} /dev/null"), flush=True)
        self.type(f"{ctl} put /filler small")
        self.assertEqual(self.type(f"{ctl} get /kept --print-value-only"), "value\n")
        return step


class Hosts(Recipe, unittest.TestCase):
    """Three members with the files, ports and election timeout of a distribution."""

    ADDRESSES = [f"{PREFIX}.{number}" for number in (11, 12, 13)]
    RANCHER = ["--election-timeout=5000", "--heartbeat-interval=500", "--listen-client-http-urls=https://127.0.0.1:2382",
               "--listen-metrics-urls=http://127.0.0.1:2381,http://{address}:2381"]

    @classmethod
    def setUpClass(cls):
        folder = memory_folder()
        cls.network = Network(folder)
        names = ",".join(f"IP:{address}" for address in ["127.0.0.1", *cls.ADDRESSES])
        Authority.create(folder).issue(folder / "etcd", names, "etcd")

    def type(self, command):
        return self.machine.run(f"cd; {command}", timeout=200)

    def start_members(self, files, flags, owner="root"):
        """`files` are the paths of the CA, the client's certificate and its key; none for a cluster without TLS."""
        self.hosts = [Host(self.network, f"{self._testMethodName[5:]}{number}", address) for number, address in enumerate(self.ADDRESSES)]
        self.machine, keys, scheme = self.hosts[0], self.network.folder, "https" if files else "http"
        if files:
            flags = [*flags, "--client-cert-auth", f"--trusted-ca-file={keys}/ca.crt", f"--cert-file={keys}/etcd.crt", f"--key-file={keys}/etcd.key"]
        cluster = ",".join(f"{host.name}=http://{host.address}:2380" for host in self.hosts)
        for host in self.hosts:
            self.addCleanup(os.kill, host.init, 9)
            self.addCleanup(host.move_to, None)
            host.spawn(ETCD.folder / "etcd", f"--name={host.name}", "--data-dir=/var/lib/etcd", f"--initial-cluster={cluster}",
                       f"--listen-peer-urls=http://{host.address}:2380", f"--initial-advertise-peer-urls=http://{host.address}:2380",
                       f"--listen-client-urls={scheme}://127.0.0.1:2379,{scheme}://{host.address}:2379",
                       f"--advertise-client-urls={scheme}://{host.address}:2379", *(flag.format(address=host.address) for flag in flags))
        for source, path in zip(("ca.crt", "etcd.crt", "etcd.key"), files):
            self.type(f"install -D -o {owner} -m 600 {keys}/{source} {path}; chown {owner} $(dirname {path}); chmod 700 $(dirname {path})")
        self.machine.install(PROGRAM)
        systemd.install_stand_ins(self.machine)
        self.machine.write(systemd.unit_file("etcd-monitor"), (ROOT / "deploy/systemd/etcd-monitor.service").read_text())
        self.install_user()
        tls = "".join(f" --{flag}={path}" for flag, path in zip(("cacert", "cert", "key"), files))
        self.type(f"until etcd-monitor ctl --endpoints={scheme}://127.0.0.1:2379{tls} put /kept value; do sleep 1; done")

    def offer_release(self):
        """curl returns an archive with the layout of etcd's releases."""
        names = " ".join(program.name for program in ETCD.programs)
        self.machine.write("/usr/local/bin/curl", f"#!/bin/sh\ntar -cC {ETCD.folder} --transform='s|^|etcd-release/|' {names} | gzip -1\n", 0o755)

    def follow_recipe(self, found, has_programs=False, flags=""):
        download, configure, start = blocks("deploy-host.md")
        verify = "".join(re.findall(r"^\$ (.*\n)", blocks("deploy-host.md", "console")[0], re.MULTILINE))
        if has_programs:
            self.machine.install(*ETCD.programs)
        else:
            self.offer_release()
            flags += " --backup-etcd-dir=/usr/local/lib/etcd"
        self.start_slack("127.0.0.1")
        output = self.follow_blocks("" if has_programs else download, configure.replace("config init", f"config init{flags}"), start, verify)
        self.assertIn(found, output)
        self.assertNotIn("cannot read the metrics", output)
        self.monitor = "ETCD_MONITOR_CONFIG=/etc/etcd-monitor/config.yaml etcd-monitor"
        self.assertIn("sees 3 of 3 members", output)
        self.expect_message_and_backup(output, "etcd-monitor backup fetch --file=prod.db")
        self.assertEqual(self.type("find /var/lib/etcd-monitor -user root"), "", "the service must own all its files")
        return json.loads(self.type(f"{self.monitor} config show -o json"))

    def expect_nagios(self, line):
        self.assertRegex(self.type(f'{self.monitor} check -o nagios || echo "exit code $?"'), line)

    def play_rancher(self, name, title):
        folder = f"/var/lib/rancher/{name}/server/tls/etcd"
        self.start_members([f"{folder}/{file}" for file in ("server-ca.crt", "client.crt", "client.key")], self.RANCHER)
        self.assertEqual(self.follow_recipe(f"Found {title} on this host")["monitoring"]["election_timeout"], "5s")
        self.expect_nagios(r"\AETCD OK - .* db_size=\d+B;;;0;\d+ .*\n\Z")

    def test_k3s(self):
        self.play_rancher("k3s", "k3s")
        # The member on the monitor's own host goes first.
        self.hosts[0].kill("etcd", 15, f"--name={self.hosts[0].name}")
        self.expect_nagios(r"\AETCD WARNING - .* available=2;.*\nexit code 1\n")
        self.hosts[1].kill("etcd")
        self.expect_nagios(r"\AETCD CRITICAL - .*\nexit code 2\n")

    def test_rke2(self):
        self.play_rancher("rke2", "RKE2")
        # The survivor still follows its leader, and needs several election timeouts to notice the loss.
        leader = re.search(r"leader (rke2\d)", self.type(f"{self.monitor} check --all"))[1]
        survivor, *others = sorted(self.hosts, key=lambda host: host.name == leader)
        for host in others:
            host.kill("etcd")
        self.expect_nagios(r"\AETCD CRITICAL - prod: Quorum is lost.*\nexit code 2\n")
        survivor.kill("etcd")
        self.expect_nagios(r"\AETCD CRITICAL - prod: Quorum is lost.* available=0;.*\nexit code 2\n")
        # Without the configuration, the members that the monitor has saved are not known.
        self.monitor = "etcd-monitor"
        self.expect_nagios(r"\AETCD CRITICAL - default: Status unknown.*\nexit code 2\n")

    def test_kubeadm(self):
        self.start_members([f"/etc/kubernetes/pki/etcd/{file}" for file in ("ca.crt", "healthcheck-client.crt", "healthcheck-client.key")], [])
        self.follow_recipe("Found kubeadm on this host")

    def test_kubespray(self):
        files = [f"/etc/ssl/etcd/ssl/{file}" for file in ("ca.pem", "admin-node1.pem", "admin-node1-key.pem")]
        self.start_members(files, ["--election-timeout=5000", "--heartbeat-interval=250"], owner="daemon")
        self.machine.write("/etc/etcd.env", "ETCD_ELECTION_TIMEOUT=5000\nETCDCTL_CACERT={}\nETCDCTL_CERT={}\nETCDCTL_KEY={}\n".format(*files), 0o640)
        self.assertEqual(self.follow_recipe("Found Kubespray on this host", has_programs=True)["monitoring"]["election_timeout"], "5s")

    def test_systemd(self):
        self.start_members([], [])
        endpoints = ",".join(f"{address}:2379" for address in self.ADDRESSES)
        self.follow_recipe("Wrote /etc/etcd-monitor/config.yaml", has_programs=True, flags=f" --endpoints={endpoints} --distribution=systemd")


class Systemd(Recipe, installations.Systemd):
    """Real systemd hands over the credentials. This host may not mount anything, so the unit runs without its sandbox."""

    test_package_of_debian_12 = test_package_of_debian_13 = test_two_hosts_are_gone = None

    def test_recipe(self):
        self.machine = self.boot("m1", "3.5", PROGRAM)
        folder = memory_folder()
        authority = Authority.create(folder)
        for file in (authority.certificate, *(file for name in ("server", "client") for file in authority.issue(folder / name, common_name=name))):
            self.machine.write(f"/etc/pki/{file.name}", file.read_text())
        self.type("chmod 600 /etc/pki/*.key; chown etcd /etc/pki/server.key")
        url = "https://127.0.0.1:2379"
        self.machine.write("/etc/default/etcd", f"ETCD_LISTEN_CLIENT_URLS={url}\nETCD_ADVERTISE_CLIENT_URLS={url}\nETCD_CLIENT_CERT_AUTH=true\n"
                           "ETCD_TRUSTED_CA_FILE=/etc/pki/ca.crt\nETCD_CERT_FILE=/etc/pki/server.crt\nETCD_KEY_FILE=/etc/pki/server.key\n")
        kept = re.findall(r"(?m)^(?:\[|Type|ExecStart|User|Group|RuntimeDirectory|StateDirectory|WorkingDirectory|WantedBy).*\n", (ROOT / "deploy/systemd/etcd-monitor.service").read_text())
        self.machine.write("/etc/systemd/system/etcd-monitor.service", "".join(kept))
        self.install_user()
        self.addCleanup(lambda: print(self.type("cat /var/log/etcd-monitor.service.log || true")))
        self.type("systemctl restart etcd")
        _, configure, start = blocks("deploy-host.md")
        flags = f"--endpoints={url} --distribution=systemd --cacert=/etc/pki/ca.crt --cert=/etc/pki/client.crt --key=/etc/pki/client.key"
        self.start_slack("127.0.0.1")
        output = self.follow_blocks(configure.replace("config init", f"config init {flags}"), start, "etcd-monitor doctor\n")
        self.assertRegex(output, "(?s)sees 1 of 1 member.*is verified")
        with_session = self.log_in_with_sudo()

        self.type("echo 'groups: []' >/root/rules.yml; sed -i 's|^alerts:|&\\n  rule_files: [/root/rules.yml]|' /etc/etcd-monitor/config.yaml")
        self.type("etcd-monitor service apply && rm /root/rules.yml && systemctl restart etcd-monitor")
        self.type("for i in $(seq 30); do grep -q 'rules.yml was deleted' /var/log/etcd-monitor.service.log && exit; sleep 1; done; false")
        self.type(f"for i in $(seq 30); do {with_session} && exit; sleep 1; done; false")

    def log_in_with_sudo(self):
        """As the user admin. Returns a command that succeeds only with the session."""
        refusal = self.type("! runuser -u admin -- env -C / etcd-monitor open 2>&1")
        command = re.findall(r"sudo etcd-monitor open.*", refusal)[0]
        code = re.findall(r"(?m)^http://127\.0\.0\.1:8080/auth/link\?(code=.*)", self.type(f"runuser -u admin -- env -C / {command}"))[0]
        configuration = "curl -sf -b /root/cookies -o /dev/null http://127.0.0.1:8080/api/v1/config"
        self.type(f"! {configuration}")
        self.type(f"curl -sf -c /root/cookies -d {code} http://127.0.0.1:8080/auth/login && {configuration}")
        return configuration


class Compose(Recipe, installations.Compose):
    test_three_services = test_only_member = test_renamed_project = test_service_without_a_volume = None

    def make_images(self):
        """The image `etcd-monitor` gets the settings of the Dockerfile's last stage."""
        files = images.of_monitor(PROGRAM).files() | {"usr/local/bin/etcd-monitor": "/usr/local/bin/etcd-monitor"}
        self.type("; ".join(f"install -D {file} /tmp/image/{path}" for path, file in files.items()))
        self.type("cd /tmp/image; install -d -m 1777 tmp; install -d -o 65532 var/lib/etcd-monitor; mkdir root; tar -c . | docker import - root; rm -r /tmp/image")
        last_stage = (ROOT / "Dockerfile").read_text().rpartition("\nFROM ")[2].partition("\n")[2]
        self.machine.run("docker build -t etcd-monitor -", f"FROM root\n{last_stage}")

    def test_recipe(self):
        self.start(3)
        self.make_images()
        self.start_slack("192.0.2.1")
        build, configure, verify, fetch = blocks("deploy-compose.md")
        self.type(f"docker tag images.test/etcd {re.search(r'--from=([^ ]+)', build)[1]}")
        self.follow_blocks(build, configure)
        project, addition = json.loads(self.type("cat compose.yaml")), yaml.safe_load(blocks("deploy-compose.md", "yaml")[0])
        addition["services"]["etcd-monitor"]["extra_hosts"] = self.services["etcd1"]["extra_hosts"]
        for service in project["services"].values():
            service["command"].append(SMALL_QUOTA)
        self.machine.write("compose.yaml", json.dumps(project | {part: project[part] | addition[part] for part in addition}))
        self.type("docker compose up --detach etcd1 etcd2 etcd3")
        self.put_key()
        self.expect_message_and_backup(self.follow_blocks(verify), fetch)
        self.empty_full_database("docker compose exec -T etcd-monitor etcd-monitor", f"etcd-monitor ctl {self.flags}")
        self.type("docker compose down --volumes; docker compose up --detach etcd-monitor")
        self.assertIn("restored", self.type("docker compose exec -T etcd-monitor etcd-monitor backup list"))


class Kubernetes(Recipe, installations.OnKubernetes):
    """The harness does the work of CoreDNS and of a storage class."""

    def publish_names(self):
        with suppress(HarnessError):
            for line in self.type("""kubectl -n milvus get pods -o 'jsonpath={range .items[*]}{.metadata.name} {.status.podIP}{"\\n"}{end}'""").splitlines():
                pod, _, address = line.partition(" ")
                if pod.startswith("milvus-etcd-"):
                    names = (f"{pod}.milvus-etcd-headless", "milvus-etcd-headless", "milvus-etcd")
                    self.network.dns.set(" ".join(f"{name}.milvus.svc.cluster.local" for name in names), address)

    def apply(self, *objects):
        self.machine.run("kubectl apply -f -", stdin="\n---\n".join(map(json.dumps, objects)))

    def add_volume(self, namespace, claim):
        folder = f"/var/lib/{namespace}-{claim}"
        self.type(f"install -d -m 777 {folder}")
        self.apply({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"{namespace}-{claim}"}, "spec": {
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "20Gi"}, "hostPath": {"path": folder},
            "claimRef": {"namespace": namespace, "name": claim}}})

    def install_etcd(self):
        """With the names, URLs and timeouts of Milvus's release of Bitnami's chart."""
        url = "http://{}.milvus-etcd-headless.milvus.svc.cluster.local".format
        container = {"name": "etcd", "image": f"{images.REGISTRY}/etcd:{images.etcd_tag(ETCD)}",
                     "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}],
                     "command": ["etcd", "--name=$(POD)", "--data-dir=/data", "--election-timeout=2500", "--heartbeat-interval=500", SMALL_QUOTA,
                                 "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
                                 f"--initial-advertise-peer-urls={url('$(POD)')}:2380",
                                 f"--advertise-client-urls={url('$(POD)')}:2379,http://milvus-etcd.milvus.svc.cluster.local:2379",
                                 "--initial-cluster=" + ",".join(f"milvus-etcd-{n}={url(f'milvus-etcd-{n}')}:2380" for n in range(3))]}
        labels = {"app": "etcd"}
        self.apply({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "milvus-etcd", "namespace": "milvus"}, "spec": {
            "replicas": 3, "serviceName": "milvus-etcd-headless", "podManagementPolicy": "Parallel", "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}}}})

    def start_kubernetes(self):
        tag = yaml.safe_load((ROOT / "deploy/helm/etcd-monitor/Chart.yaml").read_text())["appVersion"]
        image = images.of_monitor(PROGRAM)
        image.programs |= {program.name: program for program in ETCD.programs}
        node = self.start_cluster(image)
        node.install(PROGRAMS / "helm")
        for name in ("etcd-monitor", "etcd-monitor-verify"):
            self.type(f"ctr --namespace=k8s.io images tag {images.REGISTRY}/{image.name} registry.example.com/{name}:{tag}")
        self.type(f"ln -s {ROOT}/deploy .; kubectl taint nodes --all node-role.kubernetes.io/control-plane-")
        self.start_slack(node.address)

    def follow_statefulset_recipe(self):
        self.type("kubectl create namespace milvus")
        self.add_volume("milvus", "etcd-monitor")
        self.enterContext(Repeating(self.publish_names, 2))
        self.install_etcd()
        self.wait_for("etcdctl --endpoints=milvus-etcd-headless.milvus.svc.cluster.local:2379 put /kept value")
        # Compose.test_recipe builds the image.
        output = self.follow_blocks(*blocks("deploy-kubernetes.md", section="An etcd in a StatefulSet"))
        self.assertIn("sees 3 of 3 members", output)
        self.expect_message_and_backup(output, "(umask 077 && kubectl -n milvus exec deploy/etcd-monitor -- etcd-monitor backup fetch >prod.db)")
        self.empty_full_database("kubectl -n milvus exec deploy/etcd-monitor -- etcd-monitor",
                                 "etcd-monitor ctl --endpoints=milvus-etcd-headless.milvus.svc.cluster.local:2379")

    def follow_kubeadm_recipe(self):
        self.add_volume("monitoring", "etcd-monitor")
        self.network.dns.set("etcd-monitor-etcd.kube-system.svc.cluster.local", self.machine.address)
        self.type(f"{installations.KubeadmNode.etcdctl} --endpoints=https://127.0.0.1:2379 put /kept value")
        output = self.follow_blocks("".join(blocks("deploy-kubernetes.md", section="The etcd of Kubernetes")))
        self.expect_message_and_backup(output, "(umask 077 && kubectl -n monitoring exec deploy/etcd-monitor -- etcd-monitor backup fetch >prod.db)")

    def test_recipes(self):
        self.start_kubernetes()
        for recipe in (self.follow_statefulset_recipe, self.follow_kubeadm_recipe):
            with self.subTest(recipe.__name__):
                recipe()


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=[sys.argv[0], sys.argv[2]], warnings="ignore")
    chosen = sys.argv[2:] or ["Hosts", "Systemd", "Compose", "Kubernetes"]
    if "Kubernetes" in chosen:
        ImageStore(ETCD).build()
    sys.exit(max(map(installations.run_in_namespaces, chosen)))
