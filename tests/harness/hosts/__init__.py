"""Hosts made of namespaces, their network, and etcd and the monitor as services on them. All of this needs root."""
