"""A certificate authority."""

from dataclasses import dataclass
from pathlib import Path

from rig.host import run

NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
DAY = 86400
YEAR = 365 * DAY


@dataclass
class Authority:
    certificate: Path
    key: Path

    @classmethod
    def create(cls, folder):
        made = cls(folder / "ca.crt", folder / "ca.key")
        run("openssl", "req", "-x509", *NEW_KEY, "-keyout", made.key, "-out", made.certificate, "-days", "3650", "-subj", "/CN=etcd-ca")
        return made

    def issue(self, stem, address="127.0.0.1"):
        """Writes STEM.crt and STEM.key. Without a common name, since etcd would take that as a user."""
        stem.parent.mkdir(parents=True, exist_ok=True)
        run("openssl", "req", "-x509", *NEW_KEY, "-keyout", f"{stem}.key", "-out", f"{stem}.crt", "-days", "365", "-subj", f"/O={stem.name}",
            "-CA", self.certificate, "-CAkey", self.key, "-addext", f"subjectAltName=IP:{address},IP:127.0.0.1",
            "-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=serverAuth,clientAuth")

    def sign_again(self, certificate, seconds=YEAR):
        """Replaces a certificate with one that expires this many seconds from now."""
        days = seconds // DAY + 1
        request = run("openssl", "x509", "-x509toreq", "-in", certificate, "-key", certificate.with_suffix(".key"), "-copy_extensions", "copy")
        renewed = run("faketime", "-f", f"-{days * DAY - seconds}", "openssl", "x509", "-req", "-copy_extensions", "copy", "-days", days,
                      "-CA", self.certificate, "-CAkey", self.key, stdin=request)
        draft = certificate.with_suffix(".new")
        draft.write_text(renewed)
        draft.replace(certificate)
