"""Containers whose names only they can resolve, with published ports. The monitor runs on their host, beside another etcd."""

import signal

from harness.hosts import stand_in
from harness.hosts.deployment import Deployment, Member
from harness.hosts.host import Container, end
from harness.hosts.network import PREFIX, NameServer


class ComposeService(Member):
    """Its name, its address and its published port exist only while it runs."""

    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        self._address, self._proxies = host.address, []
        self.published_port = int(host.name[-1]) * 10000 + 2379
        host.write("/etc/resolv.conf", f"nameserver {deployment.container_dns.address}\n")

    @property
    def client_url(self):
        return f"http://{self.name}:2379"

    @property
    def peer_url(self):
        return f"http://{self.name}:2380"

    def attach(self):
        if self._proxies:
            return
        self.host.move_to(self._address)
        self.host.write("/etc/hosts", f"127.0.0.1 localhost\n{self._address} {self.name}\n")
        self.deployment.container_dns.set(self.name, self._address)
        self._proxies = [host.spawn("socat", f"TCP-LISTEN:{self.published_port},fork,reuseaddr,nodelay", f"TCP:{self._address}:2379,nodelay")
                         for host in self.deployment.monitor.hosts]

    def start(self):
        with self.changing:
            self.attach()
            super().start()

    def stop(self, how=signal.SIGKILL):
        with self.changing:
            super().stop(how)
            while self._proxies:
                end(self._proxies.pop())
            self.deployment.container_dns.set(self.name, None)
            self.host.move_to(None)


class Compose(Deployment):
    name = "compose"
    host_type, member_type = Container, ComposeService

    def __init__(self, network, cell):
        self.container_dns = NameServer(network.folder, f"{PREFIX}.253")
        super().__init__(network, cell)
        self._install_docker()

    def _install_docker(self):
        helpers = stand_in.Helpers()

        def control(_, verb, names):
            members = [self.member_named(name) for name in names.split()]
            for member in members if verb != "start" else ():
                member.terminate()
            for member in members if verb != "stop" else ():
                member.start()

        def print_running(call, names):
            for name in names.split():
                if self.member_named(name).pid():
                    call.print(name)

        stand_in.install(self.monitor.hosts, "docker", {
            r"compose ps -a -q --status=running --status=restarting --status=paused (.+)": print_running,
            r"compose (start|stop|restart) (.+)": control,
            r"compose logs (?:--\S+ )*--tail (\d+) (\S+)": lambda call, lines, name: call.print_log(self.member_named(name), lines),
            r"compose ps -a -q (\S+)": lambda call, name: call.print(self.member_named(name).name),
            r"ps -aq --no-trunc -f label=com.docker.compose.oneoff=True": lambda _: None,
            r"run -d --name (\S+) --volumes-from (\S+) busybox sleep \d+": lambda _, helper, name: helpers.start(helper, self.member_named(name)),
            r"compose create --no-recreate .+": lambda _: None,
            r"inspect --format 'state .+' (\S+)": lambda call, name: call.print_state(self.member_named(name)),
            r"inspect --format '.+' (\S+)": lambda call, name: call.print_settings(self.member_named(name)),
            r"exec -i (\S+) (.+)": helpers.run,
            r"rm -f (\S+)": helpers.remove})

    def start(self):
        self.monitor.host.spawn("env", "GOMAXPROCS=1", "etcd", "--name=unrelated", "--data-dir=/var/lib/unrelated",
                                "--heartbeat-interval=1000", "--election-timeout=5000")
        for member in self.members:
            member.attach()
        super().start()

    def access(self):
        return {"endpoints": [f"localhost:{member.published_port}" for member in self.members]}

    def host_named(self, name):
        return self.monitor.host if name in ("localhost", "127.0.0.1") else super().host_named(name)
