etcdmon_module(evaluation)
if(TARGET evaluation_test)
  target_sources(evaluation_test PRIVATE ../collect/testing/test_cluster.cpp)
endif()
