"""Pods behind one Service, whose name every member also advertises. The monitor has only that name."""

import signal

from deployments import Deployment, Member
from rig.host import Container
from rig.network import PREFIX

SERVICE, SERVICE_ADDRESS = "etcd.default.svc.test", "10.96.0.10"


class Pod(Member):
    """A deleted pod has no name and no address. Its successor gets the lowest free address except the old one."""

    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        self.dns_name, self._last_address = f"{self.name}.etcd-headless.default.svc.test", None

    @property
    def client_url(self):
        return f"http://{self.dns_name}:2379,http://{SERVICE}:2379"

    @property
    def peer_url(self):
        return f"http://{self.dns_name}:2380"

    def start(self):
        if not self.host.address:
            taken = {self._last_address, *(host.address for host in self.deployment.network.hosts)}
            self.host.move_to(next(address for n in range(11, 100) if (address := f"{PREFIX}.{n}") not in taken))
        self.deployment.update_services()
        super().start()

    def stop(self, how=signal.SIGKILL):
        super().stop(how)
        self._last_address = self.host.address or self._last_address
        self.host.move_to(None)
        self.deployment.update_services()


class StatefulSet(Deployment):
    name = "statefulset"
    host_type, member_type = Container, Pod

    def update_services(self):
        """What CoreDNS and kube-proxy do."""
        self.network.dns.set(SERVICE, SERVICE_ADDRESS)
        for member in self.members:
            self.network.dns.set(member.dns_name, member.host.address)
        pods = [member.host.address for member in self.members if member.host.address]
        turns = ", ".join(f"{n}: {address}" for n, address in enumerate(pods))
        balance = f"ip daddr {SERVICE_ADDRESS} dnat to numgen inc mod {len(pods)} map {{ {turns} }};" if pods else ""
        for host in self.monitor.hosts:
            host.in_network("nft -f -", stdin=f"""table ip services; delete table ip services
                table ip services {{
                  chain balance {{ type nat hook output priority -100; {balance} }}
                  chain empty {{ type filter hook output priority 0; ip daddr {SERVICE_ADDRESS} reject; }}
                }}""")

    def access(self):
        return {"endpoints": [f"{SERVICE}:2379"]}

    def host_named(self, name):
        return super().host_named(name.split(".etcd-headless.")[0])
