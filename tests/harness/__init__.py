"""What the Python tests share: processes, etcd, a monitor and its API, certificates and a webhook receiver, and hosts in `hosts`. See tests/README.md.

The names below need only the standard library, since `make test` imports them on systems without the other packages.
"""

from .api import Http, get_json
from .case import MonitorCase
from .monitor import Monitor, api_flags, monitor_config
from .ports import free_port
from .processes import DEFAULT_ACCESS, OPEN_ACCESS, ROOT, Missing, Program, run, tool
from .receiver import Receiver
from .waiting import wait_for

__all__ = ["DEFAULT_ACCESS", "OPEN_ACCESS", "ROOT", "Http", "Missing", "Monitor", "MonitorCase", "Program", "Receiver", "api_flags", "free_port",
           "get_json", "monitor_config", "run", "tool", "wait_for"]
