set(ETCDMON_TOGETHER ON)
etcdmon_module(insight COLD LIBS nlohmann_json::nlohmann_json TEST_LIBS ZLIB::ZLIB)
