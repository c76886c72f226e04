etcdmon_module(repair COLD LIBS etcdmon_wire nlohmann_json::nlohmann_json SIMULATIONS RandomWeek.* RepairLoop.*)
