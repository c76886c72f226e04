#!/usr/bin/env python3
"""peer_port_test.py ETCD_MONITOR: members that cannot join, as their peer ports show them."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

if os.environ.get("IN_NAMESPACE") != "yes":
    os.environ["IN_NAMESPACE"] = "yes"
    os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import Program, etcds, wait_for  # noqa: E402
from harness.certificates import Authority  # noqa: E402

MONITOR = sys.argv.pop(1)
ETCD = etcds.versions()[-1]


def monitor(*arguments: str) -> subprocess.CompletedProcess:
    return subprocess.run([MONITOR, *arguments], capture_output=True, text=True)


def client(*members: int) -> str:
    return ",".join(f"http://127.0.0.{n}:2379" for n in members)


class PeerPort(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)

    def start(self, n: int, members: tuple[int, ...], *flags: str, scheme: str = "http") -> None:
        peers = {f"m{each}": f"{scheme}://127.0.0.{each}:2380" for each in members}
        self.enterContext(Program(ETCD.command(f"m{n}", self.folder / f"m{n}", client(n), peers, *flags), self.folder / f"m{n}.log"))

    def check_until(self, text: str, endpoints: str) -> str:
        """A loaded machine may need a second attempt."""
        said = ""
        for timeout in ("4s", "8s", "16s"):
            said = monitor("check", f"--endpoints={endpoints}", "--dial-timeout=1s", f"--timeout={timeout}").stdout
            if text in said:
                break
        self.assertIn(text, said)
        return said

    def peer_certificate(self, names: str, usage: str) -> list[str]:
        """Returns etcd's flags for it."""
        Authority.create(self.folder).issue(self.folder / "peer", names, "peer", usage)
        return [f"--peer-cert-file={self.folder}/peer.crt", f"--peer-key-file={self.folder}/peer.key",
                f"--peer-trusted-ca-file={self.folder}/ca.crt"]

    def test_a_member_that_waits_is_not_called_hung(self) -> None:
        self.start(1, (1, 2, 3))
        said = self.check_until(f"m1 at {client(1)} is waiting for m2 and m3", client(1))
        self.assertNotRegex(said, "hung|hanging")
        self.assertIn("Next: Do not restart m1", said)
        self.assertIn(f"etcd-monitor check --hosts --endpoints={client(1)} --dial-timeout=1s", said)

    def test_the_certificate_is_read_without_a_client_certificate(self) -> None:
        self.start(1, (1, 2), *self.peer_certificate("IP:127.0.0.1", "serverAuth"), scheme="https")
        said = self.check_until("lacks the extended key usage clientAuth", client(1))
        self.assertNotRegex(said, "hung|hanging")

    def test_a_peer_certificate_that_expires_soon_is_reported(self) -> None:
        flags = self.peer_certificate("IP:127.0.0.1", "serverAuth,clientAuth")
        Authority(self.folder / "ca.crt", self.folder / "ca.key").sign_again(self.folder / "peer.crt", 600)
        self.start(1, (1,), *flags, scheme="https")
        wait_for(lambda: monitor("ctl", f"--endpoints={client(1)}", "endpoint", "health").returncode == 0, 40, "m1", pause=0.2)
        said = monitor("check", f"--endpoints={client(1)}", "--fail-on=warning")
        self.assertEqual(said.returncode, 1, said)
        self.assertIn("The peer certificate of m1", said.stdout)
        self.assertIn("openssl s_client -connect 127.0.0.1:2380", said.stdout)
        self.assertLessEqual((self.folder / "m1.log").read_text().count("rejected connection"), 1)

    def test_the_endpoints_lead_only_to_the_empty_cluster(self) -> None:
        self.start(1, (1,))
        for n in (2, 3):
            self.start(n, (1, 2, 3))
        for n in (1, 2, 3):
            wait_for(lambda n=n: monitor("ctl", f"--endpoints={client(n)}", "endpoint", "health").returncode == 0, 40, f"m{n}", pause=0.2)
        self.assertEqual(monitor("ctl", f"--endpoints={client(1)}", "put", "key", "value").returncode, 0)
        said = self.check_until(f"2 different clusters: m1 ({client(1)}, 1 key, revision 2) | m2 and m3", client(2, 3))
        self.assertNotIn("member remove", said)
        self.assertEqual(self.check_until("2 different clusters", client(1, 2, 3)).count("ClusterIdMismatch:"), 1)

        replace = monitor("member", "replace", "m1", f"--endpoints={client(2, 3)}", "--yes")
        self.assertEqual(replace.returncode, 1, replace)
        self.assertIn("another cluster responds at http://127.0.0.1:2380", replace.stderr)
        self.assertIn("may have the only copy of its data", replace.stderr)
        unknown = monitor("member", "replace", "m9", f"--endpoints={client(2)}")
        self.assertIn(f"member add m9 --peer-urls=URL --endpoints={client(2)}", unknown.stderr)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
