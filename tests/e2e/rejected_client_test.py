"""rejected_client_test.py ETCD_MONITOR: etcd keeps the monitor's connection, but rejects every new client."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import MonitorCase, certificates  # noqa: E402


class RejectedClient(MonitorCase):
    program = sys.argv.pop(1)

    def test_a_rejection_after_the_handshake_is_reported(self):
        files = certificates.make(self.folder)
        (self.folder / "other").mkdir()
        unknown = certificates.make(self.folder / "other")
        self.start_cluster(tls=files, flags=["--trusted-ca-file", files["ca"], "--client-cert-auth"])
        own = self.folder / "own.pem"

        def use(identity):
            draft = own.with_suffix(".new")
            draft.write_text(Path(identity["client_cert"]).read_text() + Path(identity["client_key"]).read_text())
            draft.replace(own)

        def findings():
            return [each["detail"] for each in self.api("alerts")["alerts"] if each["rule"] == "NewConnectionsFailing"]

        use(files)
        self.configure(cluster={"tls": {"ca_file": files["ca"], "cert_file": str(own), "key_file": str(own)}},
                       monitoring={"health_check_interval": "1s"})
        self.start_monitor()
        self.wait("a healthy cluster", lambda: self.api("cluster/status")["healthy"])
        use(unknown)
        self.wait("the rejection", lambda: any("rejected our client certificate" in detail for detail in findings()))


if __name__ == "__main__":
    unittest.main()
