"""slow_sync.py FILE COMMAND...: becomes the command. While FILE exists, each fdatasync of etcd waits for the seconds in it.

The command is etcd, or a program that starts it. A seccomp filter stops only this system call, whereas a tracer slows all of them,
which looks like a lack of CPU. See seccomp_unotify(2). Needs Linux 5.9, but not root.
"""

import ctypes
import fcntl
import os
import select
import signal
import socket
import struct
import sys
import time
from contextlib import suppress
from pathlib import Path

SYSTEM_CALLS = {"x86_64": {"seccomp": 317, "fdatasync": 75}, "aarch64": {"seccomp": 277, "fdatasync": 83}}
# From linux/prctl.h, linux/filter.h and linux/seccomp.h.
PR_SET_NO_NEW_PRIVS = 38
BPF_LD_W_ABS, BPF_JEQ_K, BPF_RET_K = 0x20, 0x15, 0x06
SET_MODE_FILTER, FLAG_NEW_LISTENER, FLAG_CONTINUE = 1, 8, 1
RET_USER_NOTIF, RET_ALLOW = 0x7FC00000, 0x7FFF0000
NOTIF_RECV, NOTIF_SEND = 0xC0502100, 0xC0182101
NOTIFICATION, RESPONSE = struct.Struct("QI68x"), struct.Struct("QqiI")
# While a call waits, the file is read this often.
POLL_MILLISECONDS = 20


class Disk:
    """The disk of an etcd whose command line begins with `prefix`."""

    def __init__(self, file):
        self._file = Path(file)
        self.prefix = [sys.executable, "-IS", os.path.abspath(__file__), str(file)]

    def slow_down(self, seconds):
        draft = self._file.with_suffix(".new")
        draft.write_text(str(seconds))
        draft.replace(self._file)

    def recover(self):
        """Also releases the calls that are waiting."""
        self._file.unlink(missing_ok=True)

    def delay(self):
        with suppress(FileNotFoundError):
            return float(self._file.read_text())
        return 0


def install_filter():
    """Returns the descriptor that receives the calls of this process and its descendants."""
    numbers = SYSTEM_CALLS.get(os.uname().machine) or sys.exit(f"slow_sync.py: SYSTEM_CALLS has no entry for {os.uname().machine}")
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    instructions = ctypes.create_string_buffer(struct.pack(
        "HBBI" * 4,
        BPF_LD_W_ABS, 0, 0, 0,
        BPF_JEQ_K, 1, 0, numbers["fdatasync"],
        BPF_RET_K, 0, 0, RET_ALLOW,
        BPF_RET_K, 0, 0, RET_USER_NOTIF))
    listener = libc.syscall(numbers["seccomp"], SET_MODE_FILTER, FLAG_NEW_LISTENER, struct.pack("HP", 4, ctypes.addressof(instructions)))
    if listener < 0:
        sys.exit(f"slow_sync.py: cannot install a seccomp filter: {os.strerror(ctypes.get_errno())}")
    return listener


def is_etcd(thread):
    with suppress(OSError):
        return Path(f"/proc/{thread}/comm").read_text() == "etcd\n"
    return False


def supervise(listener, disk):
    """Returns when the last process with the filter has ended. ENOENT means that a signal has interrupted the call."""
    def release(call):
        with suppress(FileNotFoundError):
            fcntl.ioctl(listener, NOTIF_SEND, RESPONSE.pack(call, 0, 0, FLAG_CONTINUE))

    poller, waiting = select.poll(), []
    poller.register(listener, select.POLLIN)
    while True:
        for _, events in poller.poll(POLL_MILLISECONDS if waiting else None):
            if events & select.POLLHUP:
                return
            with suppress(FileNotFoundError):
                call, thread = NOTIFICATION.unpack(fcntl.ioctl(listener, NOTIF_RECV, bytes(NOTIFICATION.size)))
                if is_etcd(thread):
                    waiting.append((time.monotonic(), call))
                else:
                    release(call)
        while waiting and time.monotonic() >= waiting[0][0] + disk.delay():
            release(waiting.pop(0)[1])


def main(file, *command):
    # The supervisor is forked first: with the filter, it would wait for its own end.
    sender, receiver = socket.socketpair()
    if os.fork() == 0:
        sender.close()
        for listener in socket.recv_fds(receiver, 1, 1)[1]:
            supervise(listener, Disk(file))
        return
    socket.send_fds(sender, [b"."], [install_filter()])
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execvp(command[0], command)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
