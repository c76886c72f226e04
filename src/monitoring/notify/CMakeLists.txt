set(ETCDMON_TOGETHER ON)
etcdmon_module(notify COLD LIBS nlohmann_json::nlohmann_json)
