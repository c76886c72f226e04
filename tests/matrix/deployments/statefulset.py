"""Pods behind one Service, whose name every member also advertises. The monitor has only that name."""

import signal

from harness.hosts import stand_in
from harness.hosts.deployment import Deployment, Member
from harness.hosts.host import Container
from harness.hosts.network import PREFIX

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
        with self.changing:
            if not self.host.address:
                taken = {self._last_address, *(host.address for host in self.deployment.network.hosts)}
                self.host.move_to(next(address for n in range(11, 100) if (address := f"{PREFIX}.{n}") not in taken))
            self.deployment.update_services()
            super().start()

    def stop(self, how=signal.SIGKILL):
        with self.changing:
            super().stop(how)
            self._last_address = self.host.address or self._last_address
            self.host.move_to(None)
            self.deployment.update_services()


class StatefulSet(Deployment):
    name = "statefulset"
    supervised = True
    host_type, member_type = Container, Pod

    def __init__(self, network, cell):
        super().__init__(network, cell)
        helpers, pod = stand_in.Helpers(), self.member_named

        def delete(_, name):
            pod(name).terminate()
            pod(name).start()

        def scale(_, replicas):
            for member in self.members:
                member.start() if int(replicas) else member.terminate()

        def print_existing(call, names):
            for name in names.split():
                if pod(name).host.address:
                    call.print(f"pod/{name}")

        commands = {
            r"get pod (.+) --ignore-not-found -o name": print_existing,
            r"get pod (\S+) --ignore-not-found -o 'go-template=.+'": lambda call, name: call.print_state(pod(name)),
            r"get events .+": lambda _: None,
            r"describe pod (\S+)": lambda call, name: call.print(f"Name: {pod(name).name}"),
            r"logs (\S+)(?: --timestamps)? --tail (\d+)": lambda call, name, lines: call.print_log(pod(name), lines),
            r"delete pod (\S+)": delete,
            r"get pod (\S+) -o 'go-template=.+'": lambda call, name: call.print_settings(pod(name)),
            r"get pod (\S+) -o 'jsonpath=.+\.name}'": lambda call, name: call.print(pod(name).name),
            r"get (?:pod|statefulset) \S+ -o 'jsonpath=.+'": lambda _: None,
            r"debug (\S+) --copy-to=(\S+) .+": lambda _, name, copy: helpers.start(copy, pod(name)),
            r"wait --for=\S+ --timeout=5m pod \S+": lambda _: None,
            r"exec -i (\S+) -- (.+)": helpers.run,
            r"delete pod (\S+-restore) --ignore-not-found --now": helpers.remove,
            rf"scale statefulset \S+ --replicas=(0|{len(self.members)})": scale}
        stand_in.install(self.monitor.hosts, "kubectl", {f"-n default {pattern}": function for pattern, function in commands.items()})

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
