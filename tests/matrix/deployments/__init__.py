"""How etcd and the monitor are run. Each other file in this folder has one subclass of Deployment, which is found by its `name`."""
