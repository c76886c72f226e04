etcdmon_module(benchmarks COLD LIBS nlohmann_json::nlohmann_json)
