"""Container images, made of programs of this machine and their libraries."""

import hashlib
import io
import json
import re
import subprocess
import tarfile
from dataclasses import dataclass, field
from pathlib import Path

from . import PROGRAMS, RUNTIME
from ...processes import run_checked

REGISTRY = "images.test"
# The control plane has the version of kubeadm, whatever its tag says.
KUBERNETES_TAG = "v1.34.0"
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
BIN = "usr/local/bin"
BUSYBOX = RUNTIME / "bin/busybox"
# The monitor opens these when it needs them, so ldd does not list them.
LOADED_LIBRARIES = ("libcurl.so.4",)
MONITOR_USER = 65532


def needed_libraries(files):
    # ldd fails for static programs. Some of them still need the loader, which it lists for /bin/sh.
    listing = subprocess.run(["ldd", "/bin/sh", *files], capture_output=True, text=True).stdout
    return set(re.findall(r"(/\S+) \(0x", listing))


def add_bytes(archive, name, content):
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    archive.addfile(entry, io.BytesIO(content))


@dataclass
class Image:
    name: str       # with its tag
    programs: dict  # name in the image: file
    config: dict = field(default_factory=dict)
    libraries: list = field(default_factory=list)

    def files(self):
        libraries = sorted({*self.libraries, *needed_libraries([*self.programs.values(), *self.libraries])})
        return {f"{BIN}/{name}": file for name, file in self.programs.items()} | {path[1:]: Path(path) for path in libraries}

    def digest(self):
        digest = hashlib.sha256(repr((self.name, self.config)).encode())
        for name, file in self.files().items():
            digest.update(name.encode() + file.read_bytes())
        return digest.hexdigest()

    def save(self, path):
        """Writes an archive for `ctr images import`."""
        layer = io.BytesIO()
        with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
            for name, file in self.files().items():
                archive.add(file, name, filter=lambda entry: setattr(entry, "mode", 0o755) or entry)
        # Many cells share a few cores, and idle threads of Go would spin on them.
        config = {"Env": [f"PATH=/{BIN}", "GOMAXPROCS=1"], **self.config}
        description = {"os": "linux", "architecture": run_checked("dpkg", "--print-architecture").strip(), "config": config,
                       "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer.getbuffer()).hexdigest()]}}
        manifest = [{"Config": "config.json", "RepoTags": [f"{REGISTRY}/{self.name}"], "Layers": ["layer.tar"]}]
        with tarfile.open(path, "w") as archive:
            add_bytes(archive, "layer.tar", layer.getvalue())
            add_bytes(archive, "config.json", json.dumps(description).encode())
            add_bytes(archive, "manifest.json", json.dumps(manifest).encode())


def etcd_tag(etcd):
    """kubeadm chooses the flags of etcd by this tag."""
    return f"{etcd.minor}.0-0"


def of_control_plane(etcd_versions):
    yield Image("pause:1", {"busybox": BUSYBOX}, {"Entrypoint": ["busybox", "sleep", "1000000"]})
    for name in CONTROL_PLANE:
        yield Image(f"{name}:{KUBERNETES_TAG}", {name: PROGRAMS / name})
    for etcd in etcd_versions:
        yield Image(f"etcd:{etcd_tag(etcd)}", {"busybox": BUSYBOX, **{program.name: program for program in etcd.programs}})


def of_monitor(program):
    """As the Dockerfile makes it, but from the program alone, which may be that of a release."""
    installed = run_checked("/sbin/ldconfig", "--print-cache")
    libraries = [re.search(rf"=> (\S+/{re.escape(name)})$", installed, re.MULTILINE)[1] for name in LOADED_LIBRARIES]
    config = {"Env": [f"PATH=/{BIN}"], "User": f"{MONITOR_USER}:{MONITOR_USER}", "Entrypoint": ["etcd-monitor"]}
    return Image("etcd-monitor:matrix", {"etcd-monitor": program}, config, libraries)
