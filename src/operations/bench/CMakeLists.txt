set(ETCDMON_TOGETHER ON)
etcdmon_module(bench
  LIBS PkgConfig::NGHTTP2 nlohmann_json::nlohmann_json etcdmon_wire)
