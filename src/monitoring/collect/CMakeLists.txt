etcdmon_module(collect FUZZED LIBS nlohmann_json::nlohmann_json TEST_LIBS ZLIB::ZLIB)
