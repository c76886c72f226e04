include(inspect/scripts.cmake)
etcdmon_module(backup COLD FUZZED GENERATED ${inspect_scripts} LIBS etcdmon_wire nlohmann_json::nlohmann_json OpenSSL::Crypto ZLIB::ZLIB)
