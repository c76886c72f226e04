etcdmon_module(config COLD FUZZED LIBS yaml-cpp)
