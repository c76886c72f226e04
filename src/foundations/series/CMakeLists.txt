etcdmon_module(series FUZZED TEST_LIBS rapidcheck)
