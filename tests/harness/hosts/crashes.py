"""Crashes of the product. They go to the log of the cell at once, because a cell that crashes may never save its record."""

import re
import threading
from signal import SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, strsignal

SIGNALS = (SIGSEGV, SIGABRT, SIGBUS, SIGILL, SIGFPE)
PREFIX = "crash: "
SANITIZER_REPORT = r"(?:ERROR|WARNING|SUMMARY): \w+Sanitizer.*|:\d+:\d+: runtime error: .*"
# What bash prints about a command of a script, after its process id.
SHELL_REPORT = rf"(?<=\d )(?:{'|'.join(map(strsignal, SIGNALS))}) .*"


def check(what, code, output=""):
    """`code` is that of subprocess, of a shell or of a container."""
    signals = [f"ended by {each.name}" for each in SIGNALS if code in (-each, 128 + each)]
    for evidence in (*signals, *re.findall(f"{SANITIZER_REPORT}|{SHELL_REPORT}", output)):
        print(f"\n{PREFIX}{what}: {evidence}", flush=True)


def watch(what, process):
    threading.Thread(target=lambda: check(what, process.wait()), daemon=True).start()


def in_log(text):
    """The log of a cell ends with that of the monitor."""
    return list(dict.fromkeys(re.findall(f"(?m)(?<=^{PREFIX}).*|{SANITIZER_REPORT}", text)))
