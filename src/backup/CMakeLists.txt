etcdmon_module(backup COLD FUZZED LIBS nlohmann_json::nlohmann_json ZLIB::ZLIB)
