etcdmon_module(rpc FUZZED LIBS PkgConfig::NGHTTP2)
