etcdmon_module(startup COLD LIBS re2 nlohmann_json::nlohmann_json TEST_LIBS ZLIB::ZLIB)
