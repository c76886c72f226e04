#!/usr/bin/env python3
"""key_count_test.py ETCD_MONITOR: the count of keys on real clusters of one and two members: on request, after growth, and when it is refused."""

import http.client
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any, Dict, List, Tuple

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = Path(sys.argv.pop(1)).resolve()


class KeyCount(MonitorCase):
    program = MONITOR

    def watch(self, **access: Any) -> None:
        self.configure(access, monitoring={"metrics_interval": "1s"}, api={"keys": True})
        self.start_monitor()

    def evidence(self) -> str:
        return f"{self.usage()}\n{self.monitor_log()}"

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
        self.watch(tls={"ca_file": str(authority.certificate)}, user="root", password="secret")
        self.wait("an accepted request", lambda: self.count_now()[0] == 202)
        self.wait("the first count", lambda: self.prefixes() == ["/shop/orders/"])
        self.assertIsNone(self.usage()["outdated"])

        for number in range(40):
            try:
                self.ctl("put", f"/shop/cache/{number}", stdin="x" * (1 << 20))
            except subprocess.CalledProcessError:
                break
        self.wait("a count of the full database", lambda: not self.api("cluster/status")["healthy"] and not self.usage()["outdated"])
        self.assertEqual(self.prefixes(), ["/shop/cache/", "/shop/orders/"])
        # etcd applies the write that exceeds the quota if it has already proposed it, although it returns an error.
        self.assertEqual(self.usage()["keys"], len(self.ctl("get", "--prefix", "/", "--keys-only").split()))

    def test_a_count_is_refused_and_marked_while_the_cluster_cannot_bear_it(self) -> None:
        self.start_cluster(members=2)
        self.ctl("put", "/shop/orders/1", "paid")
        self.watch()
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
