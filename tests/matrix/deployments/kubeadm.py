"""Control-plane nodes of kubeadm, with etcd as a static pod. The Helm chart runs the monitor on a worker node."""

import copy
import os
import shutil
import signal
import ssl
from pathlib import Path

import yaml

from harness.certificates import Authority
from harness.hosts import crashes
from harness.hosts.deployment import Deployment, Member
from harness.hosts.host import SYSTEM_PATH, processes
from harness.hosts.kubernetes import PROGRAMS, chart, control_plane, images
from harness.hosts.kubernetes.control_plane import MANIFESTS, PKI
from harness.hosts.kubernetes.image_store import ImageStore
from harness.hosts.kubernetes.node import POD_ADDRESS, Node
from harness.hosts.monitor import CONFIG, MonitorService
from harness.hosts.network import PREFIX
from harness.processes import run_checked
from harness.waiting import Repeating, poll, require

# Like `kubectl exec`, it has the network and the user of the pod. But it needs no API server, and can use the files of the node.
COMMAND = f"""#!/bin/sh
PATH={SYSTEM_PATH}
exec nsenter --net="$(echo /run/netns/cni-*)" setpriv --reuid={images.MONITOR_USER} --regid={images.MONITOR_USER} --clear-groups \\
  --inh-caps=+dac_override --ambient-caps=+dac_override /usr/local/lib/etcd-monitor "$@"
"""


class StaticPod(Member):
    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        self._crashed = False
        deployment.network.accept_ssh(host)

    @property
    def certificate(self):
        return self.host.file(f"{PKI}/etcd/server.crt")

    def default_flags(self):
        """kubeadm adds the others."""
        return {"initial-cluster": self.deployment.initial_cluster(), **self.deployment.cell.story.flags}

    def write_manifests(self):
        etcd = {"imageTag": images.etcd_tag(self.etcd), "extraArgs": control_plane.arguments(self.default_flags() | self.flags)}
        control_plane.run_phases(self.host, "etcd local", "control-plane apiserver", etcd=etcd)
        file = self.host.file(f"{MANIFESTS}/etcd.yaml")
        pod = yaml.safe_load(file.read_text())
        (container,) = pod["spec"]["containers"]
        if self.etcd.minor == "3.4":  # it has neither /livez nor /readyz
            for probe in ("livenessProbe", "readinessProbe", "startupProbe"):
                container[probe]["httpGet"]["path"] = "/health"
        # This story damages a stopped member. With kubeadm's check at the start, it would exit instead of serving wrong data.
        if self.deployment.cell.story.name == "members-diverge":
            container["command"] = [word for word in container["command"] if "corrupt" not in word.lower()]
        if self.open_files:
            container["command"][:0] = ["busybox", "sh", "-c", f'ulimit -n {self.open_files}; exec "$@"', "sh"]
        file.write_text(yaml.safe_dump(pod))

    def start_kubelet(self):
        """A new kubelet has no backoff for the container."""
        self.host.run("systemctl stop kubelet")
        self.write_manifests()
        self.host.run("systemctl start kubelet")

    def start(self):
        if not self._crashed and not self.pid():
            self.start_kubelet()
            poll(self.pid, 30, pause=0.2)
        self._crashed = False

    def crash(self):
        """The kubelet restarts the container, after its backoff."""
        super().crash()
        self._crashed = True

    def stop(self, how=signal.SIGKILL):
        self.host.run("systemctl stop kubelet")
        super().stop(how)
        self._crashed = False

    def log(self):
        return self.host.log_of("etcd")


class MonitorPod(MonitorService):
    """The operator works on its node, with a copy of its configuration and certificate."""

    def __init__(self, deployment):
        self.deployment, network = deployment, deployment.network
        self.backups = Path("/var/backups")
        run_checked("mount", "-t", "tmpfs", "-o", f"mode=755,uid={images.MONITOR_USER}", "tmpfs", self.backups)
        self.hosts = [Node(network, "worker", f"{PREFIX}.101")]
        self.host.install(PROGRAMS / "helm", *deployment.cell.etcd.programs)
        self.host.file("/usr/local/lib/etcd-monitor").symlink_to(deployment.cell.program)
        self.host.write("/usr/local/bin/etcd-monitor", COMMAND, 0o755)
        self.host.write("/etc/resolv.conf", f"nameserver {network.dns.address}\nsearch cluster.local\n")
        network.install_ssh(self.hosts)

    def pod(self):
        """For commands that are to be run in the pod, whose image has no other program."""
        pod = copy.copy(self.host)
        pod.name, pod.path = "the monitor's pod", "/usr/local/pod"
        pod.write(f"{pod.path}/etcd-monitor", COMMAND, 0o755)
        return pod

    def install(self):
        nodes, settings = self.deployment.nodes, self.settings()
        certificates = self.host.file(chart.CERTIFICATES)
        certificates.mkdir(parents=True)
        for name, source in (("ca.crt", "ca.crt"), ("tls.crt", "healthcheck-client.crt"), ("tls.key", "healthcheck-client.key")):
            shutil.copy(nodes[0].file(f"{PKI}/etcd/{source}"), certificates / name)
        image = images.of_monitor(self.deployment.cell.program)
        Repeating(self._look_for_crashes, 2)
        with control_plane.controllers(nodes[0]):
            self.host.import_image(image)
            # The chart's `etcdImage` needs a newer Kubernetes and containerd, so the programs of etcd come from the node.
            chart.install(self.host, image, settings, [str(self.backups), *settings["backup"]["verify"]["etcd_dir"]])
            self.host.write(CONFIG, chart.configuration(self.host))
            addresses = {node.address for node in nodes}
            require(lambda: chart.etcd_addresses(self.host) == addresses, 180, "the chart's Service to find all members", pause=3)
            self._wait_for_pod()

    def _look_for_crashes(self):
        for code in self.host.exit_codes():
            crashes.check("the monitor's pod", code)

    def _wait_for_pod(self):
        require(lambda: self.get("/health"), 180, "the monitor's pod")

    def _pid(self):
        running = list(processes())
        shims = {pid for pid, name, _, _ in running if name.startswith("containerd-shim")}
        return next((pid for pid, name, _, parent in running if name == "etcd-monitor" and parent in shims), None)

    def restart(self):
        """Without its API server, the kubelet cannot look up the volume and would not start the container again."""
        if control_plane.api_server_is_ready(self.deployment.nodes[0]):
            pid = self._pid()
            os.kill(pid, signal.SIGTERM)
            require(lambda: self._pid() != pid, 60, "the end of the monitor")
            self._wait_for_pod()

    def reload(self):
        os.kill(self._pid(), signal.SIGHUP)

    def addresses(self):
        return [POD_ADDRESS]

    def log(self):
        return self.host.log_of("etcd-monitor")


class Kubeadm(Deployment):
    name = "kubeadm"
    features = frozenset({"tls"})
    no_recording = "the monitor's pod cannot write to the folder of the cell"
    no_pair = "its worker node runs one pod of the monitor"
    weight = 4
    start_seconds = 60
    host_type, member_type, monitor_type = Node, StaticPod, MonitorPod
    scheme = "https"

    def __init__(self, network, cell):
        super().__init__(network, cell)
        self.nodes = [member.host for member in self.members]
        control_plane.make_certificates(self.nodes)
        control_plane.balance_kubelets(self.nodes)
        self.authority = Authority(*(self.nodes[0].file(f"{PKI}/etcd/{name}") for name in ("ca.crt", "ca.key")))
        self._client = network.folder / "application"
        self.authority.issue(self._client)
        self.tls = ssl.create_default_context(cafile=self.authority.certificate)
        self.tls.load_cert_chain(f"{self._client}.crt", f"{self._client}.key")

    @classmethod
    def prepare(cls, cells):
        for versions in {(cell.first_etcd, cell.etcd) for cell in cells}:
            ImageStore(*versions).build()

    def connect_pods(self):
        """What a network plugin and CoreDNS do. The chart's Service is headless, and also lists pods that are not ready."""
        route = f"ip route add {POD_ADDRESS} via {self.monitor.host.address}"
        run_checked(*route.split())
        self.monitor.host.in_network("echo 1 >/proc/sys/net/ipv4/ip_forward")
        for node in self.nodes:
            node.in_network(route)
            self.network.dns.set(f"{node.name} {chart.ETCD_SERVICE}.kube-system.svc.cluster.local", node.address)

    def start(self):
        self.connect_pods()
        store = ImageStore(self.cell.first_etcd, self.cell.etcd)
        for member in self.members:
            member.host.start_containerd(store, member.disk)
        self.monitor.host.start_containerd(store)
        for member in self.members:
            member.start_kubelet()
        self.wait_for_members()
        control_plane.join(self.monitor.host, self.nodes[0])
        control_plane.finish(self.nodes)

    def access(self):
        """The chart sets the endpoint and the certificate."""
        return {}

    def host_named(self, name):
        return self.monitor.pod() if name.startswith(f"{chart.RELEASE}-") and "." not in name else super().host_named(name)

    def etcdctl(self, member):
        return [*super().etcdctl(member), f"--cacert={self.authority.certificate}", f"--cert={self._client}.crt", f"--key={self._client}.key"]
