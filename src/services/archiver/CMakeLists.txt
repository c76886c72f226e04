etcdmon_module(archiver COLD LIBS nlohmann_json::nlohmann_json)
