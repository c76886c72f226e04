etcdmon_module(promql FUZZED LIBS re2)
