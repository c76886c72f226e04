etcdmon_module(net FUZZED TEST_LIBS OpenSSL::SSL)
etcdmon_loads(detail/curl.cpp libcurl.so.4 CURL::libcurl)
