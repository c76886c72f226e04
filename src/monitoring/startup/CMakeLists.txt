etcdmon_module(startup COLD LIBS etcdmon_wire re2 nlohmann_json::nlohmann_json TEST_LIBS ZLIB::ZLIB)
