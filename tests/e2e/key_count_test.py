#!/usr/bin/env python3
"""key_count_test.py ETCD_MONITOR: the count of keys on real clusters of one and two members: on request, after growth, and when it is refused."""

import http.client
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any, Dict, List, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Http, Program, etcds, free_port, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = Path(sys.argv.pop(1)).resolve()
PATIENCE = 90


class KeyCount(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        self.port = free_port()

    def start_cluster(self, **options: Any) -> None:
        version = etcds.versions()[-1]
        self.cluster = self.enterContext(etcds.Cluster(version, self.folder, **options))
        self.etcdctl = [version.etcdctl, f"--endpoints={self.cluster.urls}", "--command-timeout=30s", "--dial-timeout=30s"]

    def ctl(self, *words: str, stdin: str = "", check: bool = True) -> int:
        return subprocess.run([*self.etcdctl, *words], input=stdin, capture_output=True, text=True, check=check).returncode

    def start_monitor(self, **access: Any) -> None:
        config = self.folder / "config.yaml"
        config.write_text(json.dumps({
            "clusters": [{"name": "prod", "endpoints": self.cluster.urls.split(","), **access}], "monitoring": {"metrics_interval": "1s"},
            "api": {"host": "127.0.0.1", "port": self.port, "keys": True}, "storage": {"directory": str(self.folder / "state")}}))
        self.enterContext(Program([str(MONITOR), f"--config={config}"], self.folder / "monitor.log"))

    def wait(self, what: str, holds: Any) -> None:
        try:
            wait_for(holds, PATIENCE, what, pause=0.2)
        except TimeoutError as error:
            self.fail(f"{error}\n{self.usage()}\n{(self.folder / 'monitor.log').read_text()}")

    def api(self, path: str) -> Any:
        return Http("127.0.0.1", self.port).json(f"/api/v1/{path}")

    def usage(self) -> Dict[str, Any]:
        return self.api("kv/prefixes/history")

    def prefixes(self) -> List[str]:
        return [each["prefix"] for each in self.usage()["prefixes"]]

    def count_now(self) -> Tuple[int, str]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        self.addCleanup(connection.close)
        connection.request("POST", "/api/v1/kv/prefixes/count")
        answer = connection.getresponse()
        return answer.status, answer.read().decode()

    def printed(self) -> str:
        return subprocess.run([MONITOR, "history", "prefixes", f"--server=http://127.0.0.1:{self.port}"], cwd=self.folder,
                              stdout=subprocess.PIPE, text=True, check=True).stdout

    def test_a_sole_member_is_counted_again_when_it_is_full(self) -> None:
        authority = Authority.create(self.folder)
        authority.issue(self.folder / "server")
        self.start_cluster(members=1, tls={"server_cert": f"{self.folder}/server.crt", "server_key": f"{self.folder}/server.key"},
                           flags=["--bcrypt-cost=4", f"--quota-backend-bytes={4 << 20}"])
        self.etcdctl.append(f"--cacert={authority.certificate}")
        for line in ("put /shop/orders/1 paid", "user add root:secret", "user grant-role root root", "auth enable"):
            self.ctl(*line.split())
        self.etcdctl.append("--user=root:secret")
        self.start_monitor(tls={"ca_file": str(authority.certificate)}, user="root", password="secret")
        self.wait("an accepted request", lambda: self.count_now()[0] == 202)
        self.wait("the first count", lambda: self.prefixes() == ["/shop/orders/"])
        self.assertIsNone(self.usage()["outdated"])

        for number in range(40):
            if self.ctl("put", f"/shop/cache/{number}", stdin="x" * (1 << 20), check=False) != 0:
                break
        self.wait("a count of the full database", lambda: not self.api("cluster/status")["healthy"] and not self.usage()["outdated"])
        self.assertEqual(self.prefixes(), ["/shop/cache/", "/shop/orders/"])
        self.assertEqual(self.usage()["keys"], number + 1, "the refused write is missing")

    def test_a_count_is_refused_and_marked_while_the_cluster_cannot_bear_it(self) -> None:
        self.start_cluster(members=2)
        self.ctl("put", "/shop/orders/1", "paid")
        self.start_monitor()
        self.wait("an accepted request", lambda: self.count_now()[0] == 202)
        self.wait("the first count", self.prefixes)
        self.assertNotIn("outdated", self.printed())

        self.ctl("txn", stdin="\n" + "".join(f"put /shop/carts/{number} full\n" for number in range(120)) + "\n\n")
        self.wait("another count", lambda: self.usage()["keys"] == 121)

        # Now the backoff is 30 s.
        self.ctl("del", "--prefix", "/shop/carts/")
        self.wait("an outdated count", lambda: self.usage()["outdated"])
        self.cluster.kill("m2")
        self.wait("a refusal", lambda: self.api("cluster/status")["healthy"] is False)
        status, reason = self.count_now()
        self.assertEqual(status, 409)
        self.assertRegex(reason, "the keys cannot be counted now: .*(m2|quorum|leader)")
        self.assertIn("This count is outdated: the number of keys has changed from 121 to 1.", self.printed())


if __name__ == "__main__":
    unittest.main(warnings="ignore")
