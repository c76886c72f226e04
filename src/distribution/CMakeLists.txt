etcdmon_module(distribution COLD)
