etcdmon_module(evaluation)
