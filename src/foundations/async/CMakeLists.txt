etcdmon_module(async)
