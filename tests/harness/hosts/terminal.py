"""Runs a command on a pseudo-terminal, and answers its prompts as an operator does."""

import os
import pty
import re
import select
import shutil
import subprocess
import time
from contextlib import suppress

from .host import end


def _answer(command, output, passwords):
    if prompt := re.search(r"Password(?: of (\S+))?: $", output):
        # etcdctl does not name the user in its prompt.
        flag = re.search(r"--user[= ]([\w-]+)", command)
        return passwords[prompt[1] or (flag[1] if flag else "root")]
    return "y" if output.endswith("[y/N] ") else None


def type_in_terminal(host, command, passwords, patience):
    """Returns the exit code and the output. The code is None if the command has not ended after `patience` seconds."""
    terminal, device = pty.openpty()
    shell = subprocess.Popen([*host.enter, "env", f"--chdir={host.environment['HOME']}", f"PATH={host.path}", shutil.which("bash"), "-c", command],
                             stdin=device, stdout=device, stderr=device, env=host.environment, start_new_session=True)
    output, deadline = "", time.monotonic() + patience
    while time.monotonic() < deadline:
        if select.select([terminal], [], [], 0.1)[0]:
            output += os.read(terminal, 65536).decode(errors="replace").replace("\r", "")
            if answer := _answer(command, output, passwords):
                os.write(terminal, f"{answer}\n".encode())
        elif shell.poll() is not None:
            break
    code = shell.poll()
    if code is None:
        end(shell)
    for descriptor in (terminal, device):
        with suppress(OSError):
            os.close(descriptor)
    return code, output
