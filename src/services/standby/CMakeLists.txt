etcdmon_module(standby COLD LIBS nlohmann_json::nlohmann_json)
