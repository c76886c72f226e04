etcdmon_module(snapshot FUZZED LIBS etcdmon_wire nlohmann_json::nlohmann_json OpenSSL::Crypto ZLIB::ZLIB PkgConfig::LIBDEFLATE)
etcdmon_loads(files/libarchive.cpp libarchive.so.13 LibArchive::LibArchive)
