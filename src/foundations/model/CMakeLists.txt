etcdmon_module(model)
