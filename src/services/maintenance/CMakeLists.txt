etcdmon_module(maintenance COLD LIBS nlohmann_json::nlohmann_json)
