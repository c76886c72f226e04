etcdmon_module(membership COLD LIBS nlohmann_json::nlohmann_json etcdmon_wire)
