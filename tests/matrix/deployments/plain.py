"""Hosts with etcd as a service. The monitor has all endpoints."""

from harness.hosts.deployment import Deployment, Service


class Plain(Deployment):
    name = "plain"
    member_type = Service

    def access(self):
        return {**super().access(), "distribution": "systemd"}
