"""Programs such as docker, which act on other hosts. The harness does their work, with the input and output of the caller."""

import json
import os
import re
import shlex
import socket
import subprocess
import threading

CLIENT = """#!/usr/bin/python3
import json, os, socket, sys
os.chdir({folder!r})
with socket.socket(socket.AF_UNIX) as harness:
    harness.connect({name!r})
    socket.send_fds(harness, [json.dumps(sys.argv[1:]).encode()], [0, 1, 2])
    sys.exit(harness.recv(1)[0])
"""


class Refused(Exception):
    """The real program would fail with this message."""


class Call:
    def __init__(self, files):
        self._files = files

    def print(self, text, file=1):
        os.write(self._files[file], text.encode() + b"\n")

    def print_log(self, member, lines):
        self.print("\n".join(member.log().splitlines()[-int(lines):]))

    def print_state(self, member):
        """What the templates of `check --hosts` make of a container."""
        self.print("state running" if member.pid() else "state stopped")

    def print_settings(self, member):
        """What the templates of a restore plan make of a container."""
        directory = (member.default_flags() | member.flags)["data-dir"]
        self.print(f"arg --data-dir={directory}\nmount data {directory}\nvolume data")

    def run_on(self, host, command):
        """With the files of this host and the usual tools, as in a login or a helper container."""
        stdin, stdout, stderr = self._files
        return subprocess.run([*host.enter, *shlex.split(command)], stdin=stdin, stdout=stdout, stderr=stderr, env=host.environment).returncode


def install(hosts, program, commands):
    """`commands` maps a pattern for the arguments to a function of a Call and the groups, which may return an exit code."""
    folder, name = hosts[0].network.folder, f"{program}.socket"
    server = socket.socket(socket.AF_UNIX)
    # The path of a socket must be short.
    server.bind(f"/proc/self/fd/{os.open(folder, os.O_PATH)}/{name}")
    server.listen()

    def work(call, line):
        for pattern, function in commands.items():
            if found := re.fullmatch(pattern, line, re.DOTALL):
                return function(call, *found.groups()) or 0
        raise Refused(f"{line}: command not found")

    def answer(connection):
        with connection:
            arguments, files, _, _ = socket.recv_fds(connection, 65536, 3)
            call = Call(files)
            try:
                code = work(call, shlex.join(json.loads(arguments)))
            except Refused as error:
                call.print(f"{program}: {error}", file=2)
                code = 1
            for file in files:
                os.close(file)
            connection.send(bytes([code % 256]))

    def serve():
        while True:
            threading.Thread(target=answer, args=(server.accept()[0],), daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()
    for host in hosts:
        host.write(f"/usr/local/bin/{program}", CLIENT.format(folder=str(folder), name=name), 0o755)


class Helpers:
    """Containers that share the volumes of members."""

    def __init__(self):
        self._members = {}

    def start(self, name, member):
        if self._members.setdefault(name, member) is not member:
            raise Refused(f"{name} exists")

    def remove(self, _, name):
        self._members.pop(name, None)

    def run(self, call, name, command):
        if name not in self._members:
            raise Refused(f"{name} does not exist")
        return call.run_on(self._members[name].host, command)
