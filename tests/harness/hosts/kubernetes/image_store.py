"""A folder of containerd with unpacked images. All nodes share it, which saves each of them seconds and 700 MB."""

import fcntl
import shutil
import tempfile
from pathlib import Path

from . import RUNTIME, images
from ...processes import ROOT, run_checked

SNAPSHOTS = "io.containerd.snapshotter.v1.overlayfs"
CONTENT = "io.containerd.content.v1.content"
DATABASES = ("io.containerd.metadata.v1.bolt/meta.db", f"{SNAPSHOTS}/metadata.db")
# The plugin `opt` would write to /opt of this machine.
IMPORT = """
    mount -t tmpfs tmpfs /run
    cd "$1"; PATH=$2:$PATH
    printf 'version = 2\\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\\n' >config.toml
    containerd --config=config.toml --root="$PWD/root" --log-level=error &
    for _ in $(seq 600); do [ -S /run/containerd/containerd.sock ] || sleep 0.1; done
    for archive in *.tar; do ctr --namespace=k8s.io images import "$archive"; done
    kill $!; wait"""


class ImageStore:
    def __init__(self, *versions):
        self._versions = sorted(set(versions), key=lambda etcd: etcd.minor)
        self.folder = ROOT / "build/matrix-images" / "-".join(("etcd", *(etcd.minor for etcd in self._versions)))

    def build(self):
        """Also downloads Kubernetes, so it runs outside the namespaces. Does nothing if the images are unchanged."""
        run_checked(ROOT / "scripts/fetch/get-kubernetes.sh", timeout=1800)
        wanted = list(images.of_control_plane(self._versions))
        digests, record = "".join(f"{image.digest()} {image.name}\n" for image in wanted), self.folder / "digests"
        self.folder.parent.mkdir(parents=True, exist_ok=True)
        with (self.folder.parent / "lock").open("w") as lock, tempfile.TemporaryDirectory(dir=self.folder.parent) as scratch:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if record.exists() and record.read_text() == digests:
                return
            for number, image in enumerate(wanted):
                image.save(Path(scratch, f"{number}.tar"))
            run_checked("unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-ec", IMPORT, "sh", scratch,
                        RUNTIME / "usr/bin", timeout=600)
            shutil.rmtree(self.folder, ignore_errors=True)
            Path(scratch, "root").rename(self.folder)
            record.write_text(digests)

    def link_into(self, root):
        """Makes `root` a folder of containerd with these images. Only the databases are copied."""
        for database in DATABASES:
            (root / database).parent.mkdir(parents=True)
            shutil.copy(self.folder / database, root / database)
        for path in (*self.folder.glob(f"{SNAPSHOTS}/snapshots/*"), *self.folder.glob(f"{CONTENT}/blobs/*/*")):
            link = root / path.relative_to(self.folder)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(path)
