#!/usr/bin/env python3
"""check.py ETCD_MONITOR: runs every query of the dashboards, and the alert rules, against a Prometheus that scrapes a monitor of real etcd clusters.

Each query must return data, except those in CONDITIONS. On a cluster with etcd 3.4, without TLS and node_exporter, each panel without data must say
what it needs."""

import contextlib
import json
import re
import sys
import tempfile
import time
import urllib.parse
from pathlib import Path
from typing import Any, Dict, Iterator, List, NamedTuple, Sequence

from generate import DASHBOARDS, RULES
from panels import NOT_SCRAPED

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests"))
from harness import Http, Program, certificates, etcds, free_port, run, tool, wait_for  # noqa: E402

# Part of a query, and what it needs to return data.
CONDITIONS = {
    "etcdmon_member_host_": "node_exporter on the members' hosts",
    "etcdmon_member_disk_": "node_exporter on the members' hosts",
    "etcdmon_member_db_growth_bytes_per_second": "an hour of database sizes, and growth",
    "offset 1m": "an election, an alert or a restart",
}
CLUSTERS = ("prod", "full")  # a healthy one, and one whose database is full
OLD = "old"  # etcd 3.4, without TLS
TIMEOUT = 120.0


class Query(NamedTuple):
    where: str
    text: str


def queries(path: Path) -> Iterator[Query]:
    board = json.loads(path.read_text(encoding="utf-8"))
    for panel in board["panels"]:
        for target in panel.get("targets", []):
            yield Query(f"{path.stem}: {panel['title']} {target['refId']}", target["expr"])
    for annotation in board["annotations"]["list"]:
        yield Query(f"{path.stem}: annotation {annotation['name']}", annotation["expr"])
    for variable in board["templating"]["list"]:
        if variable["type"] == "query":
            values = re.fullmatch(r"label_values\((.*), (\w+)\)|query_result\((.*)\)", variable["query"])
            assert values, variable["query"]
            text = f"count by ({values[2]}) ({values[1]})" if values[1] else values[3]
            yield Query(f"{path.stem}: variable {variable['name']}", text)


class Prometheus:
    def __init__(self, port: int):
        self._http = Http("127.0.0.1", port)

    def get(self, path: str, **parameters: str) -> Any:
        status, body = self._http.get(f"/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
        answer = json.loads(body)
        if status != 200:
            raise ValueError(answer["error"])
        return answer["data"]

    def has_data(self, query: str, clusters: Sequence[str] = CLUSTERS) -> bool:
        """As Grafana asks for it, for one of the clusters. Rates reach back to the load."""
        for cluster in clusters:
            values = {"clusters": cluster if cluster == OLD else ".*", "cluster": cluster, "members": ".*", "member": "m1", "__rate_interval": "5m"}
            text = re.sub(r"\$(\w+)", lambda name: values.get(name[1], name[0]), query)
            if any(series["value"][1] != "NaN" for series in self.get("query", query=text)["result"]):
                return True
        return False


def monitor_configuration(folder: Path, prod: etcds.Cluster, full: etcds.Cluster, old: etcds.Cluster) -> Dict[str, Any]:
    assert prod.tls is not None
    return {
        "clusters": [
            {"name": "prod", "endpoints": prod.urls.split(","), "backup_directory": str(folder / "backups"),
             "tls": {"ca_file": prod.tls["ca"], "cert_file": prod.tls["client_cert"], "key_file": prod.tls["client_key"]}},
            {"name": "full", "endpoints": full.urls.split(",")},
            {"name": OLD, "endpoints": old.urls.split(",")}],
        "monitoring": {"pulse_interval": "200ms", "health_check_interval": "2s", "metrics_interval": "2s"},
        "storage": {"directory": str(folder / "state")},
        # Refused connections are attempts too.
        "alerts": {"webhook": {"enabled": True, "url": f"http://127.0.0.1:{free_port()}/"}}}


def prometheus_configuration(monitor_port: int) -> Dict[str, Any]:
    return {"global": {"scrape_interval": "5s", "evaluation_interval": "5s"}, "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": "monitor", "honor_labels": True, "static_configs": [{"targets": [f"127.0.0.1:{monitor_port}"]}]}]}


def answers(port: int, path: str) -> bool:
    return Http("127.0.0.1", port).get(path)[0] == 200


@contextlib.contextmanager
def scraped_monitor(binary: str, folder: Path) -> Iterator[Prometheus]:
    """A Prometheus that scrapes a monitor of all clusters, under some load."""
    oldest, version = etcds.versions()[0], etcds.versions()[-1]
    for name in ("prod", "full", OLD, "backups", "tls"):
        (folder / name).mkdir()
    with contextlib.ExitStack() as stack:
        prod = stack.enter_context(etcds.Cluster(version, folder / "prod", tls=certificates.make(folder / "tls"), flags=["--metrics=extensive"]))
        full = stack.enter_context(etcds.Cluster(version, folder / "full", members=1, flags=["--quota-backend-bytes=1"]))
        old = stack.enter_context(etcds.Cluster(oldest, folder / OLD))
        assert prod.tls is not None
        run([version.etcdctl, f"--endpoints={prod.url('m1')}", f"--cacert={prod.tls['ca']}", "snapshot", "save", str(folder / "backups" / "snapshot.db")])
        with contextlib.suppress(OSError):  # refused: the alarm NOSPACE is what we want
            full.ctl("put", "key", "value")

        def start(argv: List[str], port: int, path: str) -> None:
            program = stack.enter_context(Program(argv, folder / "programs.log"))
            wait_for(lambda: program.alive() and answers(port, path), 30, argv[0])

        monitor_port, port = free_port(), free_port()
        (folder / "monitor.yaml").write_text(json.dumps(monitor_configuration(folder, prod, full, old)))
        start([binary, f"--config={folder}/monitor.yaml", "--api-host=127.0.0.1", f"--api-port={monitor_port}"], monitor_port, "/metrics")
        (folder / "prometheus.yaml").write_text(json.dumps(prometheus_configuration(monitor_port)))
        start([tool("prometheus"), f"--config.file={folder}/prometheus.yaml", f"--storage.tsdb.path={folder}/tsdb",
               f"--web.listen-address=127.0.0.1:{port}"], port, "/-/ready")
        for cluster, flags in ((prod, [f"--cacert={prod.tls['ca']}"]), (old, [])):
            load = run([binary, "bench", "mixed", f"--endpoints={cluster.urls}", *flags, "--duration=15s", "--rate=200", "--force"])
            if load.code != 0:
                raise OSError(f"bench: {load.err}")
        yield Prometheus(port)


def empty_queries(prometheus: Prometheus) -> List[Query]:
    """Those without data until the end of TIMEOUT, which some values need."""
    left = [query for path in sorted(DASHBOARDS.glob("*.json")) for query in queries(path)]
    print(f"{len(left)} queries of dashboards")
    deadline = time.monotonic() + TIMEOUT
    while True:
        left = [query for query in left if not prometheus.has_data(query.text)]
        if time.monotonic() > deadline or all(condition(query) for query in left):
            return left
        time.sleep(2)


def unexplained_panels(prometheus: Prometheus) -> Iterator[str]:
    """Panels that are empty for the old cluster, and do not say why."""
    for path in sorted(DASHBOARDS.glob("*.json")):
        for panel in json.loads(path.read_text(encoding="utf-8"))["panels"]:
            texts = [target["expr"] for target in panel.get("targets", [])]
            if not texts or any(prometheus.has_data(text, [OLD]) for text in texts):
                continue
            reason = panel["fieldConfig"]["defaults"]["noValue"]
            print(f"  {path.stem}: {panel['title']}, without data: {reason}")
            if reason == NOT_SCRAPED:
                yield f"{path.stem}: {panel['title']} does not say why it has no data with etcd 3.4"


def condition(query: Query) -> str:
    return next((needs for part, needs in CONDITIONS.items() if part in query.text), "")


def rule_faults(prometheus: Prometheus) -> Iterator[str]:
    """Rules that Prometheus cannot evaluate, or whose series do not exist. promtool tests when they fire."""
    rules = [rule for group in prometheus.get("rules")["groups"] for rule in group["rules"]]
    print(f"{len(rules)} alert rules")
    for rule in rules:
        if rule["health"] != "ok":
            yield f"{rule['name']}: {rule.get('lastError', rule['health'])}"
        for series in sorted(set(re.findall(r"etcdmon_\w+", rule["query"]))):
            if not prometheus.has_data(series):
                yield f"{rule['name']}: no data for {series}"
    if not any(rule["name"] == "EtcdAlarmActive" and rule["state"] != "inactive" for rule in rules):
        yield "EtcdAlarmActive: inactive, although a database is full"


def main() -> int:
    if len(sys.argv) != 2:
        print(__doc__, file=sys.stderr)
        return 2
    with tempfile.TemporaryDirectory(prefix="grafana-") as name:
        with scraped_monitor(str(Path(sys.argv[1]).resolve()), Path(name)) as prometheus:
            faults = []
            for query in empty_queries(prometheus):
                needs = condition(query)
                if needs:
                    print(f"  {query.where}: needs {needs}")
                else:
                    faults.append(f"{query.where}: no data for {query.text}")
            faults += rule_faults(prometheus)
            faults += unexplained_panels(prometheus)
    print("\n".join(faults) or "grafana: ok")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
