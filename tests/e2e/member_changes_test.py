"""member_changes_test.py ETCD_MONITOR: an added member lowers the failure tolerance without waiting for a health check."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, free_port  # noqa: E402


class AddedMember(MonitorCase):
    program = sys.argv.pop(1)

    def add_member_with(self, **monitoring):
        # Otherwise etcd refuses a new member during its first seconds.
        self.start_cluster(3, flags=["--strict-reconfig-check=false"])
        self.configure(monitoring={"health_check_interval": "1h", **monitoring})
        self.start_monitor()
        # Health checks are 5 s apart until the state is clear.
        self.wait("the last health check", lambda: self.api("cluster/status")["healthy"] and self.api("cluster/status")["member_list_age_seconds"] > 6)
        self.assertEqual(self.api("cluster/status")["failures_tolerated"], 1)
        self.ctl("member", "add", "new", f"--peer-urls=http://127.0.0.1:{free_port()}")
        self.wait("the new member", lambda: self.api("cluster/status")["failures_tolerated"] == 0)

    def test_the_raft_log_shows_it(self):
        self.add_member_with(metrics_interval="1h")

    def test_the_metrics_show_it(self):
        self.add_member_with(metrics_interval="1s", latency_probe=False)


if __name__ == "__main__":
    unittest.main()
