etcdmon_module(launcher COLD)
