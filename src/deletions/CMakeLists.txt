etcdmon_module(deletions COLD LIBS etcdmon_wire nlohmann_json::nlohmann_json)
