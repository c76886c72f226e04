"""The person on call: types what the product prints, on the host that it names."""

import os
import pty
import re
import select
import shutil
import subprocess
import time
from contextlib import suppress

from oracle.record import Typed
from rig import crashes
from rig.host import end

PATIENCE = 180


class Operator:
    def __init__(self, deployment, record):
        self._deployment, self._record = deployment, record

    def type(self, names, command, changes=True, patience=PATIENCE):
        """`names` is "a and b" as the product prints it, or None for the operator's own host. True if the command succeeded everywhere."""
        succeeded = True
        for name in re.split(", | and ", names) if names else [None]:
            host = self._deployment.host_named(name) if name else self._deployment.monitor.host
            began = time.time()
            code, output = self._in_terminal(host, command, patience) if host else (None, f"there is no host {name}")
            self._record.typed.append(Typed(began, host.name if host else name, command, changes, code, output[-2000:]))
            crashes.check(f"`{' '.join(command.split()[:2])}`", code, output)
            succeeded &= code == 0
        return succeeded

    def _answer(self, command, output):
        if prompt := re.search(r"Password(?: of (\S+))?: $", output):
            # etcdctl does not name the user in its prompt.
            flag = re.search(r"--user[= ]([\w-]+)", command)
            return self._deployment.passwords[prompt[1] or (flag[1] if flag else "root")]
        return "y" if output.endswith("[y/N] ") else None

    def _in_terminal(self, host, command, patience):
        terminal, device = pty.openpty()
        shell = subprocess.Popen([*host.enter, "env", f"--chdir={host.environment['HOME']}", f"PATH={host.path}", shutil.which("bash"), "-c", command],
                                 stdin=device, stdout=device, stderr=device, env=host.environment, start_new_session=True)
        output, deadline = "", time.monotonic() + patience
        while time.monotonic() < deadline:
            if select.select([terminal], [], [], 0.1)[0]:
                output += os.read(terminal, 65536).decode(errors="replace").replace("\r", "")
                if answer := self._answer(command, output):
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
