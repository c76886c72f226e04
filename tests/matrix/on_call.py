"""The person on call: types what the product prints, on the host that it names."""

import re
import time

from harness.hosts import crashes
from harness.hosts.terminal import type_in_terminal
from oracle.record import Typed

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
            code, output = type_in_terminal(host, command, self._deployment.passwords, patience) if host else (None, f"there is no host {name}")
            self._record.typed.append(Typed(began, host.name if host else name, command, changes, code, output[-2000:]))
            crashes.check(f"`{' '.join(command.split()[:2])}`", code, output)
            succeeded &= code == 0
        return succeeded
