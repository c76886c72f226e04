"""Services on a host, under stand-ins for systemctl and journalctl."""

from pathlib import Path

# Read at once, because a test may leave this file system.
SYSTEMCTL = Path(__file__).with_name("systemctl").read_text()
# Without -n, it prints the last 20 lines.
JOURNALCTL = """#!/bin/sh
unit='' lines=20
for word; do case $previous in -u) unit=${word%.service} ;; -n) lines=$word ;; esac; previous=$word; done
[ ! -e "/var/log/$unit.log" ] || exec tail -n "$lines" "/var/log/$unit.log"
"""


def unit_file(name):
    return f"/usr/local/lib/systemd/system/{name}.service"


def install_stand_ins(host):
    for program, script in (("systemctl", SYSTEMCTL), ("journalctl", JOURNALCTL)):
        host.write(f"/usr/local/bin/{program}", script, 0o755)


def write_unit(host, name, settings):
    """The service also gets the variables of the host. Many tests share a few cores, and idle threads of Go would spin on them."""
    variables = [("Environment", f"{key}={value}") for key, value in (host.environment | {"GOMAXPROCS": 1}).items()]
    host.write(unit_file(name), "[Service]\n" + "".join(f"{key}={value}\n" for key, value in (*variables, *settings.items())))
    host.file(f"/var/log/{name}.log").touch()
