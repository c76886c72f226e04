#!/usr/bin/python3 -B
"""installations_test.py ETCD_MONITOR [Systemd|Compose|KubeadmNode|StatefulSet]...: `check --hosts` and its fixes on real installations.

It needs root, and the programs of scripts/get-hosts.sh and scripts/fetch/get-kubernetes.sh.
"""

import json
import os
import sys
import unittest
from contextlib import suppress
from pathlib import Path

import yaml

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import ROOT, etcds  # noqa: E402
from harness.hosts.booted import BootedHost  # noqa: E402
from harness.hosts.kubernetes import control_plane, images  # noqa: E402
from harness.hosts.kubernetes.control_plane import MANIFESTS, PKI  # noqa: E402
from harness.hosts.kubernetes.image_store import ImageStore  # noqa: E402
from harness.hosts.kubernetes.node import NETWORKS, POD_NETWORK, Node  # noqa: E402
from harness.hosts.network import PREFIX, Network  # noqa: E402
from harness.namespaces import is_isolated, memory_folder, run_isolated  # noqa: E402
from harness.processes import run_checked  # noqa: E402
from harness.waiting import HarnessError, Repeating, require  # noqa: E402
from operator_steps import Operator, change_arguments, change_variables  # noqa: E402

PROGRAM = Path(sys.argv[1]).resolve()
ETCD = etcds.installed()[-1]


class Installation(Operator, unittest.TestCase):
    """A subclass sets `machine`, the operator's host, and `endpoints`."""

    etcdctl = "etcdctl"

    @property
    def name(self):
        return self.id().partition(".")[2].replace(".test", "").lower()

    def type(self, command, host=None):
        return self.machine.run(command)

    def wait_for(self, command):
        self.type(f"end=$(($(date +%s) + 200)); until {command}; do [ $(date +%s) -lt $end ]; sleep 1; done")

    def put_key(self):
        self.wait_for(f"{self.etcdctl} --endpoints={','.join(self.endpoints)} put /kept value")

    def expect(self, cause, sentences=None):
        self.follow(self.wait_for_cause(cause), sentences)
        probe = os.urandom(8).hex()
        self.wait_for(f"{self.etcdctl} --endpoints={','.join(self.endpoints)} put /kept-probe {probe}")
        for endpoint in self.endpoints:
            self.wait_for(f'[ "$({self.etcdctl} --endpoints={endpoint} get --prefix /kept --print-value-only | xargs)" = "value {probe}" ]')


class Systemd(Installation):
    """Debian's packages with their own unit. The members are reached with ssh and sudo."""

    ADDRESSES = {f"m{number}": f"192.0.2.{number}" for number in (1, 2, 3)}

    def boot(self, name, etcd, monitor=""):
        host = self.enterContext(BootedHost("systemd_host.sh", name, etcd, monitor))
        host.wait_for("systemctl is-active ssh")
        return host

    def type(self, command, host=None):
        return self.hosts[host].run(command) if host else self.machine.run(command)

    def change_settings(self, step):
        host = self.hosts[step["host"]]
        host.write(step["file"], change_variables(host.run(f"cat {step['file']}"), step["settings"]))

    def start(self, etcd):
        self.machine = self.boot("operator", etcd, PROGRAM)
        self.type("ip link add lan up type bridge; ip address add 192.0.2.100/24 dev lan")
        self.machine.write(".ssh/config", "User admin\nStrictHostKeyChecking accept-new\nLogLevel ERROR\n")
        key = self.type("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub")
        self.hosts = {address: self.boot(name, etcd) for name, address in self.ADDRESSES.items()}
        self.endpoints = [f"http://{address}:2379" for address in self.hosts]
        self.flags = f"--endpoints={','.join(self.endpoints)}"
        cluster = ",".join(f"{name}=http://{address}:2380" for name, address in self.ADDRESSES.items())
        for address, host in self.hosts.items():
            self.machine.connect(host, "lan", f"{address}/24")
            host.write("~admin/.ssh/authorized_keys", key)
            host.run("systemctl start etcd; systemctl stop etcd")
            host.write("/etc/default/etcd", f"ETCD_LISTEN_CLIENT_URLS=http://{address}:2379\nETCD_ADVERTISE_CLIENT_URLS=http://{address}:2379\n"
                                            f"ETCD_LISTEN_PEER_URLS=http://{address}:2380\nETCD_INITIAL_ADVERTISE_PEER_URLS=http://{address}:2380\n"
                                            f"ETCD_INITIAL_CLUSTER={cluster}\n")
            host.run("systemctl start etcd")
        # The package has started etcd with its defaults.
        self.follow(self.wait_for_cause("old-empty-data"))
        self.put_key()

    def play(self, etcd):
        self.start(etcd)
        for address, cause, fault in (("192.0.2.3", "data-lost", "rm -r /var/lib/etcd/default"),
                                      ("192.0.2.2", "data-not-writable", "chown -R root: /var/lib/etcd/default"),
                                      ("192.0.2.1", "unknown-flag", "echo DAEMON_ARGS=--no-such-flag >>/etc/default/etcd")):
            self.type(f"systemctl stop etcd; {fault}; systemctl start etcd || true", address)
            self.expect(cause)

    def test_package_of_debian_12(self):
        self.play("3.4")

    def test_package_of_debian_13(self):
        self.play("3.5")

    def test_two_hosts_are_gone(self):
        self.start("3.5")
        self.type("ip link delete m2; ip link delete m3")
        self.wait_for(f"! etcdctl --endpoints={self.endpoints[0]} endpoint health")
        self.restore_without_lost_hosts("m2 and m3")
        etcdctl = f"etcdctl --endpoints={self.endpoints[0]}"
        self.assertEqual(self.type(f"{etcdctl} get /kept --print-value-only; {etcdctl} member list | wc -l").split(), ["value", "1"])


class Compose(Installation):
    """Containers with named volumes and published ports."""

    def change_settings(self, step):
        service = next(name for name in self.services if f"the service {name} in the Compose file" in step["text"])
        change_arguments(self.services[service]["command"], step["settings"])
        self.write_file()

    def write_file(self):
        self.machine.write("compose.yaml", yaml.safe_dump({"name": self.project, "services": self.services, "volumes": self.volumes,
                                                           "networks": {"default": {"ipam": {"config": [{"subnet": "192.0.2.0/24"}]}}}}))

    def start(self, count, has_volumes=True):
        self.machine = self.enterContext(BootedHost("docker_host.sh", "docker", "3.5", PROGRAM))
        addresses = {f"etcd{number}": f"192.0.2.1{number}" for number in range(1, count + 1)}
        cluster = ",".join(f"{name}=http://{name}:2380" for name in addresses)
        self.services = {name: {
            "image": "images.test/etcd", "restart": "always", "volumes": [f"{name}:/etcd-data"] * has_volumes, "ports": [f"127.0.0.1:{name[-1]}2379:2379"],
            "command": ["/usr/local/bin/etcd", f"--name={name}", "--data-dir=/etcd-data", f"--initial-cluster={cluster}",
                        "--listen-client-urls=http://0.0.0.0:2379", f"--advertise-client-urls=http://{name}:2379",
                        "--listen-peer-urls=http://0.0.0.0:2380", f"--initial-advertise-peer-urls=http://{name}:2380"],
            # Docker's own name server needs iptables, which the host does not use.
            "networks": {"default": {"ipv4_address": address}}, "extra_hosts": addresses} for name, address in addresses.items()}
        self.project, self.volumes = "prod", dict.fromkeys(self.services)
        self.endpoints = [f"http://localhost:{name[-1]}2379" for name in addresses]
        self.flags = f"--endpoints={','.join(self.endpoints)}"
        self.write_file()
        self.type("docker compose up --detach")
        self.put_key()

    def test_three_services(self):
        self.start(3)
        self.type("docker compose stop etcd3; rm -r /var/lib/docker/volumes/prod_etcd3/_data/member; docker compose start etcd3")
        self.expect("data-lost")
        self.services = yaml.safe_load(self.type("cat compose.yaml"))["services"]
        self.services["etcd1"]["command"].append("--no-such-flag")
        self.write_file()
        self.type("docker compose up --detach etcd1")
        self.expect("unknown-flag")
        self.type("docker compose stop etcd2")
        self.wait_for(f"etcdctl --endpoints={self.endpoints[0]} put /elected yes")
        self.expect("stopped")

    def test_only_member(self):
        self.start(1)
        self.type("docker compose stop; printf %040d 5 | dd of=$(ls /var/lib/docker/volumes/prod_etcd1/_data/member/wal/*.wal) bs=1 seek=300 conv=notrunc; "
                  "docker compose start")
        self.flags += " --distribution=docker --host=etcd1"
        self.expect("wal-damaged")

    def use_volume(self, _, service, volume):
        self.volumes[service] = {"name": volume, "external": True}
        self.write_file()

    def test_renamed_project(self):
        self.start(3)
        self.type("docker compose down")
        self.project = "renamed"
        self.write_file()
        self.type("docker compose up --detach")
        self.wait_for(f"etcdctl --endpoints={self.endpoints[0]} put /stray write")
        # A user of the group `docker` cannot read the volumes.
        self.type("useradd --groups=$(stat -c %g /run/docker.sock) --create-home ann; cp -r compose.yaml .docker ~ann; chown -R ann ~ann; chmod 700 /var/lib/docker")
        report = json.loads(self.type(f"su - ann -c 'etcd-monitor check --hosts {self.flags} -o json' || [ $? = 2 ]"))
        self.assertEqual(report["findings"], [])
        self.assertIn("member/snap/db", self.type(report["open_questions"][0]["steps"][0]["command"]))
        self.expect("wrong-data-dir", {r"replace the volume of (\w+) with (\w+), and declare": self.use_volume})
        self.type(f"etcd-monitor check --hosts {self.flags}")

    def test_service_without_a_volume(self):
        self.start(1, has_volumes=False)
        self.flags += " --distribution=docker --host=etcd1"
        self.type("docker compose stop")
        # It leaves a second container of the same service.
        self.type("docker compose run -T etcd1 /usr/local/bin/etcd --version")
        self.expect("stopped")


class OnKubernetes(Installation):
    def start_node(self):
        folder = memory_folder()
        self.network = Network(folder)
        self.machine = node = Node(self.network, "node", f"{PREFIX}.11")
        node.file("/usr/local/bin/etcd-monitor").symlink_to(PROGRAM)
        node.install(*(program for program in ETCD.programs if program.name != "etcd"))
        control_plane.make_certificates([node])
        control_plane.run_phases(node, "etcd local", etcd={"imageTag": images.etcd_tag(ETCD)})
        return node

    def start_cluster(self, *further_images):
        """One node with all controllers, and a network for many pods."""
        node = self.start_node()
        network = json.loads(json.dumps(POD_NETWORK))
        del network["plugins"][0]["ipam"]["rangeEnd"]
        node.write(f"{NETWORKS}/pods.conflist", json.dumps(network))
        node.in_network("echo 1 >/proc/sys/net/ipv4/ip_forward")
        run_checked("ip", "route", "add", "10.244.0.0/24", "via", node.address)
        control_plane.run_phases(node, "control-plane all")
        file = node.file(f"{MANIFESTS}/kube-controller-manager.yaml")
        file.write_text(file.read_text().replace(control_plane.CONTROLLERS, "*"))
        node.start_containerd(ImageStore(ETCD))
        for image in further_images:
            node.import_image(image)
        self.type("systemctl start kubelet")
        control_plane.finish([node])
        return node

    def type(self, command, host=None):
        return self.machine.run(f"cd; {command}", timeout=400)


class KubeadmNode(OnKubernetes):
    """The operator works on the node, and gives no flags. Its API server is not running."""

    etcdctl = f"etcdctl --cacert={PKI}/etcd/ca.crt --cert={PKI}/etcd/healthcheck-client.crt --key={PKI}/etcd/healthcheck-client.key"
    endpoints = ["https://127.0.0.1:2379"]

    def change_settings(self, step):
        file = self.machine.file(step["file"])
        pod = yaml.safe_load(file.read_text())
        change_arguments(pod["spec"]["containers"][0]["command"], step["settings"])
        file.write_text(yaml.safe_dump(pod))

    def stop(self):
        self.type("systemctl stop kubelet")
        self.machine.kill("etcd", 15)

    def start_and_fail(self, text):
        self.type("systemctl start kubelet")
        require(lambda: text in self.machine.log_of("etcd"), 200, text)

    def test_static_pod(self):
        node = self.start_node()
        node.file("/etc/kubernetes/kubelet.conf").unlink()
        node.install_kubelet()
        configuration = json.loads(node.file("/var/lib/kubelet/config.yaml").read_text())
        configuration["authentication"]["webhook"] = {"enabled": False}
        node.write("/var/lib/kubelet/config.yaml", json.dumps(configuration | {"authorization": {"mode": "AlwaysAllow"}}))
        node.start_containerd(ImageStore(ETCD))
        self.type("systemctl start kubelet")
        self.put_key()
        # The restore of a kubeadm node accepts only the data of Kubernetes.
        self.type(f"{self.etcdctl} put /registry/namespaces/kube-system object")

        self.stop()
        self.expect("kubelet-stopped")

        self.stop()
        self.change_settings({"file": f"{MANIFESTS}/etcd.yaml", "settings": [{"name": "no-such-flag", "value": "1", "line": "--no-such-flag=1"}]})
        self.type(f"cp {MANIFESTS}/etcd.yaml {MANIFESTS}/etcd.yaml.bak")
        self.start_and_fail("flag provided but not defined")
        self.expect("unknown-flag")

        self.stop()
        self.type("printf X | dd of=$(ls /var/lib/etcd/member/wal/*.wal) bs=1 seek=$(grep -abo value /var/lib/etcd/member/wal/*.wal | head -n 1 | cut -d: -f1) conv=notrunc")
        self.start_and_fail('"fatal"')
        # The script would wait for an API server.
        node.file("/usr/local/bin/kubectl").unlink()
        self.expect("wal-damaged")


class StatefulSet(OnKubernetes):
    """Three pods with persistent volumes, in the namespace `db`. The harness does the work of CoreDNS."""

    PODS = [f"etcd-{number}" for number in range(3)]
    endpoints = [f"http://{pod}.etcd.db.svc:2379" for pod in PODS]
    flags = f"--endpoints={','.join(endpoints)}"

    def change_settings(self, step):
        self.assertIn("the StatefulSet etcd", step["text"])
        manifest = json.loads(self.type("kubectl -n db get statefulset etcd -o json"))
        arguments = manifest["spec"]["template"]["spec"]["containers"][0]["command"]
        change_arguments(arguments, step["settings"])
        self.machine.run("kubectl -n db patch statefulset etcd --type=json --patch-file=/dev/stdin",
                         stdin=json.dumps([{"op": "replace", "path": "/spec/template/spec/containers/0/command", "value": arguments}]))

    def type(self, command, host=None):
        return super().type(f"export BUSYBOX_IMAGE={images.REGISTRY}/busybox:1; {command}")

    def publish_names(self):
        with suppress(HarnessError):
            for line in self.type("""kubectl -n db get pods -o 'jsonpath={range .items[*]}{.metadata.name} {.status.podIP}{"\\n"}{end}'""").splitlines():
                name, _, address = line.partition(" ")
                self.network.dns.set(f"{name}.etcd.db.svc", address if self.has_names else None)

    def manifests(self):
        url = "http://$(POD).etcd.db.svc"
        container = {"name": "etcd", "image": f"{images.REGISTRY}/etcd:{images.etcd_tag(ETCD)}",
                     "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}, {"name": "ETCD_ROOT_PASSWORD", "value": "hunter2"}],
                     "volumeMounts": [{"name": "data", "mountPath": "/data"}],
                     "command": ["etcd", "--name=$(POD)", "--data-dir=/data", "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
                                 f"--initial-advertise-peer-urls={url}:2380", f"--advertise-client-urls={url}:2379",
                                 "--initial-cluster=" + ",".join(f"{pod}=http://{pod}.etcd.db.svc:2380" for pod in self.PODS)]}
        size = {"accessModes": ["ReadWriteOnce"]}
        yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "db"}}
        for pod in self.PODS:
            yield {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": pod},
                   "spec": size | {"capacity": {"storage": "1Gi"}, "hostPath": {"path": f"/var/lib/{pod}", "type": "DirectoryOrCreate"},
                                   "claimRef": {"namespace": "db", "name": f"data-{pod}"}}}
        yield {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "etcd", "namespace": "db"}, "spec": {
            "replicas": 3, "serviceName": "etcd", "podManagementPolicy": "Parallel", "selector": {"matchLabels": {"app": "etcd"}},
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": size | {"resources": {"requests": {"storage": "1Gi"}}}}],
            "template": {"metadata": {"labels": {"app": "etcd"}},
                         "spec": {"terminationGracePeriodSeconds": 2, "tolerations": [{"operator": "Exists"}], "containers": [container]}}}}

    def test_pods(self):
        node = self.start_cluster(images.Image("busybox:1", dict.fromkeys(("sleep", "mv", "cat", "sh"), images.BUSYBOX)))
        self.has_names = False
        self.enterContext(Repeating(self.publish_names, 2))
        node.run("kubectl apply -f -", stdin="\n---\n".join(map(json.dumps, self.manifests())))
        self.wait_for("kubectl -n db logs etcd-0 | grep -q 'no such host' && kubectl -n db logs etcd-1 && kubectl -n db logs etcd-2")
        self.follow(self.wait_for_cause("name-not-resolved"), {"publishNotReadyAddresses": lambda _: setattr(self, "has_names", True)})
        self.put_key()

        self.type("mv /var/lib/etcd-2/member /var/lib/lost; kubectl -n db delete pod etcd-2")
        self.wait_for("kubectl -n db logs etcd-2 | grep -q 'already been bootstrapped'")
        self.assertNotIn("hunter2", json.dumps(self.diagnose()))
        self.expect("data-lost")

        self.wait_for(f"etcdctl --endpoints={self.endpoints[1]} member remove $(etcdctl --endpoints={self.endpoints[1]} member list | grep etcd-0 | cut -d, -f1)")
        self.wait_for(f"etcdctl --endpoints={self.endpoints[1]} put /elected yes")
        # Only its next start logs the revision of its database.
        self.wait_for("kubectl -n db logs etcd-0 >log && grep -q 'permanently removed' log && ! grep -q 'ready to serve' log")
        self.expect("removed")


def run_in_namespaces(name):
    """Each class gets a network of its own."""
    return run_isolated(PROGRAM, name, scratch_in=ROOT / "build").returncode


if __name__ == "__main__":
    if is_isolated():
        unittest.main(argv=[sys.argv[0], sys.argv[2]], warnings="ignore")
    chosen = sys.argv[2:] or ["Systemd", "Compose", "KubeadmNode", "StatefulSet"]
    if {"KubeadmNode", "StatefulSet"} & set(chosen):
        ImageStore(ETCD).build()
    sys.exit(max(map(run_in_namespaces, chosen)))
