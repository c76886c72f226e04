etcdmon_module(auth COLD FUZZED LIBS nlohmann_json::nlohmann_json TEST_LIBS OpenSSL::Crypto)
