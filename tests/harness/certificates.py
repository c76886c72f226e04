"""A certificate authority for one test."""

import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Dict

NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
DAY = 86400
YEAR = 365 * DAY


def openssl(*arguments, stdin="", before=()):
    done = subprocess.run([*before, "openssl", *map(str, arguments)], input=stdin, capture_output=True, text=True, timeout=120)
    if done.returncode != 0:
        raise OSError(f"openssl {arguments[0]}: {done.stderr}")
    return done.stdout


@dataclass
class Authority:
    certificate: Path
    key: Path

    @classmethod
    def create(cls, folder):
        made = cls(folder / "ca.crt", folder / "ca.key")
        openssl("req", "-x509", *NEW_KEY, "-keyout", made.key, "-out", made.certificate, "-days", "3650", "-subj", "/CN=etcd-ca")
        return made

    def issue(self, stem, address="127.0.0.1"):
        """Writes STEM.crt and STEM.key. Without a common name, since etcd would take that as a user."""
        stem.parent.mkdir(parents=True, exist_ok=True)
        openssl("req", "-x509", *NEW_KEY, "-keyout", f"{stem}.key", "-out", f"{stem}.crt", "-days", "365", "-subj", f"/O={stem.name}",
                "-CA", self.certificate, "-CAkey", self.key, "-addext", f"subjectAltName=IP:{address},IP:127.0.0.1",
                "-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=serverAuth,clientAuth")

    def sign_again(self, certificate, seconds=YEAR):
        """Replaces a certificate with one that expires this many seconds from now."""
        days = seconds // DAY + 1
        request = openssl("x509", "-x509toreq", "-in", certificate, "-key", certificate.with_suffix(".key"), "-copy_extensions", "copy")
        renewed = openssl("x509", "-req", "-copy_extensions", "copy", "-days", days, "-CA", self.certificate, "-CAkey", self.key,
                          stdin=request, before=["faketime", "-f", f"-{days * DAY - seconds}"])
        draft = certificate.with_suffix(".new")
        draft.write_text(renewed)
        draft.replace(certificate)


def make(folder: Path) -> Dict[str, str]:
    """The files of a new authority, a server (sim.test, localhost, 127.0.0.1) and a client, as etcds.Cluster takes them.

    These certificates have common names, and each keeps its signing request in NAME.csr."""
    folder = Path(folder)
    authority = Authority.create(folder)
    files = {"ca": str(authority.certificate)}
    for who, extension in (("server", "subjectAltName=DNS:sim.test,DNS:localhost,IP:127.0.0.1"), ("client", "")):
        key, request, certificate, extensions = (folder / f"{who}.{kind}" for kind in ("key", "csr", "pem", "ext"))
        openssl("req", "-new", *NEW_KEY, "-subj", f"/CN={who}", "-keyout", key, "-out", request)
        extensions.write_text(extension + "\nextendedKeyUsage=serverAuth,clientAuth\n")
        openssl("x509", "-req", "-in", request, "-CA", authority.certificate, "-CAkey", authority.key, "-CAcreateserial",
                "-days", "365", "-extfile", extensions, "-out", certificate)
        files[f"{who}_cert"], files[f"{who}_key"] = str(certificate), str(key)
    return files
