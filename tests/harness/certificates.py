"""A certificate authority for one test."""

from dataclasses import dataclass
from pathlib import Path
from typing import Dict

from .processes import run_checked

LOOPBACK = "IP:127.0.0.1"
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
DAY = 86400
YEAR = 365 * DAY


def _write_pair(stem, names, common_name, *options):
    stem.parent.mkdir(parents=True, exist_ok=True)
    run_checked("openssl", "req", "-x509", *NEW_KEY, "-keyout", f"{stem}.key", "-out", f"{stem}.crt",
                "-subj", f"/CN={common_name}" if common_name else f"/O={stem.name}", *(("-addext", f"subjectAltName={names}") if names else ()), *options)
    return Path(f"{stem}.crt"), Path(f"{stem}.key")


def self_signed(stem, common_name, names=LOOPBACK):
    """Writes and returns STEM.crt, which is its own authority, and STEM.key."""
    return _write_pair(stem, names, common_name, "-days", 365)


@dataclass
class Authority:
    certificate: Path
    key: Path

    @classmethod
    def create(cls, folder):
        return cls(*_write_pair(folder / "ca", None, "etcd-ca", "-days", 3650))

    def issue(self, stem, names=LOOPBACK, common_name=None, usage="serverAuth,clientAuth"):
        """Writes and returns STEM.crt and STEM.key. `names` is the subjectAltName. etcd takes a common name as a user."""
        return _write_pair(stem, names, common_name, "-days", 365, "-CA", self.certificate, "-CAkey", self.key,
                           "-addext", "basicConstraints=CA:FALSE", "-addext", f"extendedKeyUsage={usage}")

    def sign_again(self, certificate, seconds=YEAR, days=None):
        """Replaces a certificate with one that expires this many seconds from now. `days` is its whole lifetime."""
        days = days or seconds // DAY + 1
        request = run_checked("openssl", "x509", "-x509toreq", "-in", certificate, "-key", certificate.with_suffix(".key"), "-copy_extensions", "copy")
        renewed = run_checked("faketime", "-f", f"-{days * DAY - seconds}", "openssl", "x509", "-req", "-copy_extensions", "copy", "-days", days,
                              "-CA", self.certificate, "-CAkey", self.key, stdin=request)
        draft = certificate.with_suffix(".new")
        draft.write_text(renewed)
        draft.replace(certificate)


def make(folder: Path) -> Dict[str, str]:
    """The files of a new authority, a server (sim.test, localhost, 127.0.0.1) and a client, as etcds.Cluster takes them."""
    authority = Authority.create(Path(folder))
    files = {"ca": str(authority.certificate)}
    for who, names in (("server", f"DNS:sim.test,DNS:localhost,{LOOPBACK}"), ("client", None)):
        files[f"{who}_cert"], files[f"{who}_key"] = map(str, authority.issue(Path(folder, who), names, common_name=who))
    return files
