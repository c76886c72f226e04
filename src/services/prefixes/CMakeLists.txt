etcdmon_module(prefixes COLD LIBS etcdmon_wire nlohmann_json::nlohmann_json)
