etcdmon_module(backup COLD FUZZED LIBS etcdmon_wire nlohmann_json::nlohmann_json OpenSSL::Crypto)
