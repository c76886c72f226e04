"""The root file system of a seed. It has the machine's programs, read-only, and none of its data, sockets or disks."""

import os
import sys
from pathlib import Path

from harness.processes import run_checked

PROGRAM = Path("/opt/product/etcd-monitor")
ETCD = Path("/opt/etcd")
BACKUPS = Path("/var/backups/etcd")
HOSTS = Path("/srv/hosts")


def _inside(root, path):
    return root / Path(path).relative_to("/")


def _share(source, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    target.mkdir(exist_ok=True) if Path(source).is_dir() else target.touch()
    run_checked("mount", "--bind", "-o", "ro", source, target)


def _add_devices(dev):
    for name in ("null", "zero", "random", "urandom", "tty"):
        _share(f"/dev/{name}", dev / name)
    (dev / "pts").mkdir()
    run_checked("mount", "-t", "devpts", "-o", "newinstance,ptmxmode=666", "devpts", dev / "pts")
    links = {"ptmx": "pts/ptmx", "fd": "/proc/self/fd", "stdin": "fd/0", "stdout": "fd/1", "stderr": "fd/2"}
    for name, target in links.items():
        (dev / name).symlink_to(target)


def enter(root, program, etcd, mount_backup_disk):
    """Makes the empty folder `root` the root of this process, which must be the first of its own namespaces."""
    if os.getpid() != 1:
        raise RuntimeError("a seed needs its own namespaces: start it with run.py")
    run_checked("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", root)
    for folder in ("/proc", "/tmp", "/run", "/root", "/var/lib", "/var/log", "/var/tmp", "/machine", BACKUPS, HOSTS):
        _inside(root, folder).mkdir(parents=True)
    (root / "var/run").symlink_to("/run")
    for top in map(Path, ("/usr", "/etc", "/bin", "/sbin", "/lib", "/lib64", sys.base_prefix)):
        if top.is_symlink():
            _inside(root, top).symlink_to(os.readlink(top))
        elif top.exists() and not _inside(root, top).exists():
            _share(top, _inside(root, top))
    _share(program, _inside(root, PROGRAM))
    for each in etcd.programs:
        _share(each, _inside(root, ETCD) / each.name)
    _add_devices(root / "dev")
    run_checked("mount", "-t", "proc", "proc", root / "proc")
    # Loop devices exist only outside.
    mount_backup_disk(_inside(root, BACKUPS))
    run_checked("pivot_root", root, root / "machine")
    os.chdir("/")
    run_checked("umount", "--lazy", "/machine")
