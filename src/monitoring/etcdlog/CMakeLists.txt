etcdmon_module(etcdlog LIBS re2 nlohmann_json::nlohmann_json)
