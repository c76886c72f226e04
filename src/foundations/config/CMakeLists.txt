etcdmon_module(config COLD FUZZED LIBS absl::strings yaml-cpp)
