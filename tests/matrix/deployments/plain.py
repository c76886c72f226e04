"""Hosts with etcd as a service. The monitor has all endpoints."""

from harness.hosts.deployment import Deployment, Member

SYSTEMCTL = """#!/bin/sh
for unit; do :; done
[ "${unit%.service}" = etcd ] || { echo "Unit $unit.service not found." >&2; exit 5; }
stop() { pkill -x etcd; timeout 20 pidwait -x etcd; pkill -KILL -x etcd; pidwait -x etcd; true; }
start() { pgrep -x etcd >/dev/null || setsid --fork sh /run/etcd.sh; }
case $1 in
  start) start ;;
  stop) stop ;;
  restart) stop; start ;;
  status | is-active) pgrep -x etcd >/dev/null && echo active || { echo inactive; exit 3; } ;;
  show) case $2 in *=MainPID) pgrep -o -x etcd ;; *=ExecStart) sed 's/.* etcd --/etcd --/' /run/etcd.sh ;; esac ;;
  *) echo "Unknown command verb $1." >&2; exit 1 ;;
esac
"""
JOURNALCTL = """#!/bin/sh
case "$*" in *"-u etcd"*) tail -n "$(echo "$*" | grep -oP -- '-n \\K[0-9]+' || echo +1)" /var/log/etcd.log ;; esac
"""


class Service(Member):
    def __init__(self, deployment, host):
        super().__init__(deployment, host)
        host.write("/usr/local/bin/systemctl", SYSTEMCTL, 0o755)
        host.write("/usr/local/bin/journalctl", JOURNALCTL, 0o755)
        deployment.network.accept_ssh(host)


class Plain(Deployment):
    name = "plain"
    member_type = Service

    def access(self):
        return {**super().access(), "distribution": "systemd"}
