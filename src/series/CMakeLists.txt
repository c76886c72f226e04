if(APPLE)
  set(property_tests EXCEPT "^chunk_test") # Homebrew does not have RapidCheck
endif()
etcdmon_module(series FUZZED ${property_tests})

if(ETCDMON_TESTS AND NOT APPLE)
  find_package(rapidcheck REQUIRED)
  target_link_libraries(series_test PRIVATE rapidcheck)
endif()
