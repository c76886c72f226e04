"""A host with the packages of kubeadm and containerd. They contain neither etcdctl nor crictl."""

import json
from contextlib import suppress

from . import PROGRAMS, RUNTIME
from .. import systemd
from ...waiting import require
from ..host import Host
from .images import REGISTRY

# The kubelet sets these for the whole machine, unless it finds these values.
KERNEL_SETTINGS = ("vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 "
                   "kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000")
# Only one pod has a network of its own: that of the monitor.
POD_ADDRESS = "10.244.0.2"
# /etc/cni/net.d may have the network of this machine's podman, which containerd would choose.
NETWORKS = "/etc/cni/matrix.d"
POD_NETWORK = {"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {
    "type": "host-local", "subnet": "10.244.0.0/24", "rangeStart": POD_ADDRESS, "rangeEnd": POD_ADDRESS, "routes": [{"dst": "0.0.0.0/0"}]}}]}

CONTAINERD = f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{REGISTRY}/pause:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni.bin_dir = "{RUNTIME}/usr/lib/cni"
cni.conf_dir = "{NETWORKS}"
"""
RUNC = f"""#!/bin/sh
for LD_LIBRARY_PATH in {RUNTIME}/usr/lib/*-linux-gnu; do export LD_LIBRARY_PATH; done
exec {RUNTIME}/usr/bin/crun --cgroup-manager=disabled "$@"
"""
# Nothing reads the statistics of cAdvisor, which would take more CPU than the rest of the kubelet.
KUBELET = "kubelet --config=/var/lib/kubelet/config.yaml --housekeeping-interval=1m"


def kubelet_configuration(dns):
    """Without cgroups, and without what depends on the memory and the disks of this machine."""
    return {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "staticPodPath": "/etc/kubernetes/manifests", "clusterDNS": [dns], "clusterDomain": "cluster.local",
            "authentication": {"x509": {"clientCAFile": "/etc/kubernetes/pki/ca.crt"}},
            "cgroupDriver": "cgroupfs", "cgroupsPerQOS": False, "enforceNodeAllocatable": ["none"], "failSwapOn": False, "oomScoreAdj": 0,
            "makeIPTablesUtilChains": False, "localStorageCapacityIsolation": False, "imageGCHighThresholdPercent": 100,
            "evictionHard": dict.fromkeys(("memory.available", "nodefs.available", "nodefs.inodesFree", "imagefs.available"), "0%")}


class Node(Host):
    # A node must not change the machine: its root folder, /sys, the cgroups and the global kernel settings are read-only.
    # crun 1.8 needs cgroups of only one version.
    setup = Host.setup + f"""
        mkdir cgroups; mount --move /sys/fs/cgroup cgroups
        ! mountpoint -q cgroups/unified || umount cgroups/unified
        mount -t sysfs -o ro sysfs /sys; mount --move cgroups /sys/fs/cgroup
        for folder in /proc/sys/fs /proc/sys/kernel /proc/sys/vm; do mount --bind $folder $folder; done
        for folder in / /proc/sys/* /sys/fs/cgroup /sys/fs/cgroup/*; do ! mountpoint -q $folder || mount -o remount,bind,ro $folder; done
        for setting in {KERNEL_SETTINGS}; do
          file=$(mktemp -p .); echo ${{setting#*=}} >$file
          [ ! -e /proc/sys/${{setting%=*}} ] || mount --bind $file /proc/sys/${{setting%=*}}
        done
        mount --make-rshared /"""

    def __init__(self, network, name, address):
        super().__init__(network, name, address)
        self.environment |= {"GOMAXPROCS": "1", "TMPDIR": "/var/tmp", "KUBECONFIG": "/etc/kubernetes/admin.conf"}
        self.install(*(PROGRAMS / name for name in ("kubeadm", "kubelet", "kubectl")),
                     *(RUNTIME / "usr/bin" / name for name in ("containerd", "containerd-shim-runc-v2", "ctr")))
        self.write("/usr/local/bin/runc", RUNC, 0o755)
        systemd.install_stand_ins(self)
        self.install_kubelet("--kubeconfig=/etc/kubernetes/kubelet.conf")
        self.write("/etc/containerd/config.toml", CONTAINERD)
        self.write(f"{NETWORKS}/pods.conflist", json.dumps(POD_NETWORK))
        self.write("/var/lib/kubelet/config.yaml", json.dumps(kubelet_configuration(network.dns.address)))
        self.file("/etc/kubernetes/manifests").mkdir(parents=True, exist_ok=True)

    def install_kubelet(self, flags=""):
        systemd.write_unit(self, "kubelet", {"ExecStart": f"{KUBELET} {flags}", "KillSignal": "SIGKILL"})

    def start_containerd(self, store, disk=None):
        """The container of etcd inherits the disk from containerd."""
        store.link_into(self.file("/var/lib/containerd"))
        self.spawn(*(disk.prefix if disk else ()), "containerd", log="/var/log/containerd.log")
        require(self.file("/run/containerd/containerd.sock").exists, 60, f"containerd on {self.name}", pause=0.1)

    def import_image(self, image):
        image.save(self.file("/var/tmp/image.tar"))
        self.run("ctr --namespace=k8s.io images import /var/tmp/image.tar; rm /var/tmp/image.tar")

    def exit_codes(self):
        """Of the containers that the kubelet has not removed yet; 0 for one that is running."""
        codes = []
        with suppress(FileNotFoundError):
            for file in self.file("/var/lib/containerd/io.containerd.grpc.v1.cri/containers").glob("*/status"):
                codes.append(json.loads(file.read_text())["ExitCode"])
        return codes

    def log_of(self, container):
        """The end of the kubelet's log, and the logs of these containers that the kubelet has kept."""
        files = sorted(self.file("/var/log/pods").glob(f"*/{container}/*.log"), key=lambda file: file.stat().st_mtime)
        return "".join([*(file.read_text(errors="replace") for file in files),
                        "---- kubelet\n", self.file("/var/log/kubelet.log").read_text(errors="replace")[-40_000:]])
