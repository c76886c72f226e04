etcdmon_module(prefixes COLD LIBS etcdmon_wire)
