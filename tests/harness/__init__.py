"""What the Python tests share: processes, etcd, a monitor and its API, certificates and a webhook receiver. See tests/README.md.

The names below need only the standard library, since `make test` imports them on systems without the other packages.
"""

from .api import Http
from .ports import free_port
from .processes import ROOT, Missing, Program, run, tool
from .waiting import wait_for

__all__ = ["ROOT", "Http", "Missing", "Program", "free_port", "run", "tool", "wait_for"]
