"""The release build of the monitor, with the requests and configurations that the measurements need."""

import json
import time
from pathlib import Path
from typing import Dict, List, Optional, Sequence

import harness
from harness import tool, wait_for


class Monitor(harness.Monitor):
    def __init__(self, arguments: Sequence[str], folder: Path, read_stdout: bool = True, name: str = "monitor", program: str = "",
                 env: Optional[Dict[str, str]] = None):
        super().__init__([program or tool("etcd-monitor"), *arguments], Path(folder) / f"{name}.log", read_stdout=read_stdout, env=env)

    def status(self, cluster: str = "") -> Dict:
        return self.api.json("/api/v1/cluster/status" + (f"?cluster={cluster}" if cluster else ""))

    def members(self, cluster: str = "") -> Dict[str, Dict]:
        """By name."""
        page = self.api.json("/api/v1/cluster/members" + (f"?cluster={cluster}" if cluster else ""))
        return {member["name"]: member for member in page["members"]}

    def clusters(self) -> List[Dict]:
        page = self.api.json("/api/v1/clusters")
        return page["clusters"] if isinstance(page, dict) else page

    def await_whole(self, members: int, timeout: float = 30) -> None:
        """All reachable under one leader. Not "healthy": a member killed again and again is a crash loop, and stays one."""
        def whole() -> bool:
            reach = [m["reach"] for m in self.members().values()]
            return self.status()["has_leader"] and len(reach) == members and set(reach) == {"reachable"}
        wait_for(whole, timeout, "the monitor to see the whole cluster")

    def first_verdict(self, timeout: float = 5) -> float:
        """Seconds from the start of the process to the first answer that says healthy."""
        deadline = self.began + timeout
        while time.monotonic() < deadline:
            try:
                if self.status()["healthy"]:
                    return time.monotonic() - self.began
            except OSError:
                pass
            time.sleep(0.001)
        raise TimeoutError("no healthy verdict")


def config_file(path: Path, clusters: Sequence[Dict], sections: Optional[Dict] = None, **monitoring: str) -> str:
    """A configuration for many clusters; JSON is YAML."""
    document: Dict = {"clusters": list(clusters), **(sections or {})}
    if monitoring:
        document["monitoring"] = monitoring
    path.write_text(json.dumps(document, indent=1))
    return str(path)


class AlertingMonitor(Monitor):
    """Each rule fires for each member of all clusters, and its value changes with each page."""

    def __init__(self, folder: Path, clusters: Sequence[Dict], members: int, rules: int, name: str = "alerting", wait: str = "0s"):
        self.expected = len(clusters) * members * rules
        firing = [{"alert": f"Own{i}", "expr": f"etcd_server_proposals_committed_total > {i}", "for": wait, "labels": {"severity": "warning"}}
                  for i in range(rules)]
        config = config_file(Path(folder) / f"{name}.yaml", clusters,
                             {"alerts": {"rules": firing}, "storage": {"directory": str(Path(folder) / f"{name}-state")}})
        super().__init__([f"--config={config}"], folder, read_stdout=False, name=name)

    def firing(self) -> int:
        return sum(cluster["alerts_firing"] for cluster in self.clusters())

    def await_alerts(self) -> None:
        wait_for(lambda: self.firing() >= self.expected, 60, f"{self.expected} alerts", 0.2)
