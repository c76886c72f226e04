"""Mutual TLS and etcd's authentication, with the roles of docs/reference/permissions.md. The monitor has one endpoint."""

import shutil
import ssl

from deployments.plain import Plain
from harness.certificates import Authority
from harness.hosts.clients import encode
from harness.hosts.deployment import Service
from harness.processes import run_checked

PKI = "/etc/etcd/pki"
SECRETS = "/etc/etcd-monitor"
USER, PRIVILEGED_USER = "etcd-monitor", "etcd-monitor-root"


class SecuredService(Service):
    @property
    def certificate(self):
        return self.host.file(f"{PKI}/server.crt")

    def default_flags(self):
        flags = super().default_flags() | {"bcrypt-cost": 4}
        for prefix, stem in (("", "server"), ("peer-", "peer")):
            flags |= {f"{prefix}cert-file": f"{PKI}/{stem}.crt", f"{prefix}key-file": f"{PKI}/{stem}.key",
                      f"{prefix}trusted-ca-file": f"{PKI}/ca.crt", f"{prefix}client-cert-auth": "true"}
        if self.deployment.cell.jwt:
            flags["auth-token"] = f"jwt,priv-key={self.deployment.network.folder}/jwt.key,sign-method=ES256"
        return flags


class Secured(Plain):
    name = "secured"
    features = frozenset({"tls", "login"})
    member_type = SecuredService
    scheme = "https"
    weight = 2  # each read of a client has its own TLS handshake

    def __init__(self, network, cell):
        super().__init__(network, cell)
        self.authority = Authority.create(network.folder)
        run_checked("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", network.folder / "jwt.key")
        for member in self.members:
            self._issue(member.host, PKI, "server", "peer")
        for host in self.monitor.hosts:
            self._issue(host, SECRETS, "client")
        self._client = network.folder / "application"
        self.authority.issue(self._client)
        self.tls = ssl.create_default_context(cafile=self.authority.certificate)
        self.tls.load_cert_chain(f"{self._client}.crt", f"{self._client}.key")

    def _issue(self, host, folder, *stems):
        for stem in stems:
            self.authority.issue(host.file(f"{folder}/{stem}"), f"IP:{host.address},IP:127.0.0.1")
        shutil.copy(self.authority.certificate, host.file(folder))

    def start(self):
        super().start()
        self.call("auth/role/add", name="root")
        self.call("auth/role/add", name=USER)
        self.call("auth/role/grant", name=USER, perm={"permType": "READ", "key": encode("health")})
        for user, role in (("root", "root"), (USER, USER), (PRIVILEGED_USER, "root")):
            self.passwords[user] = f"password of {user}"
            self.call("auth/user/add", name=user, password=self.passwords[user])
            self.call("auth/user/grant", user=user, role=role)
        self.call("auth/enable")
        self.root_password = self.passwords["root"]
        self.distribute_passwords()

    def distribute_passwords(self):
        for host in self.monitor.hosts:
            for user in (USER, PRIVILEGED_USER):
                host.write(f"{SECRETS}/{user}.password", self.passwords[user] + "\n", 0o600)

    def access(self):
        def login(user):
            return {"user": user, "password_file": f"{SECRETS}/{user}.password"}
        return {**super().access(), "endpoints": [self.members[0].client_url], **login(USER), "privileged": login(PRIVILEGED_USER),
                "tls": {"ca_file": f"{SECRETS}/ca.crt", "cert_file": f"{SECRETS}/client.crt", "key_file": f"{SECRETS}/client.key"}}

    def etcdctl(self, member):
        return [*super().etcdctl(member), f"--cacert={self.authority.certificate}", f"--cert={self._client}.crt",
                f"--key={self._client}.key", f"--user=root:{self.root_password}"]
