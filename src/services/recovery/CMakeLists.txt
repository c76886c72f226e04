etcdmon_module(recovery COLD LIBS etcdmon_wire nlohmann_json::nlohmann_json)
