add_library(etcdmon_pch STATIC pch.cpp)
target_precompile_headers(etcdmon_pch PRIVATE pch.hpp)
target_link_libraries(etcdmon_pch PUBLIC Boost::headers fmt::fmt tl::expected Threads::Threads)
if(CMAKE_BUILD_TYPE STREQUAL "Debug" AND CMAKE_CXX_FLAGS_DEBUG MATCHES "-O0")
  etcdmon_compile_header(etcdmon_pch)
endif()
if(ETCDMON_TESTS)
  add_library(etcdmon_pch_test STATIC pch_test.cpp)
  target_precompile_headers(etcdmon_pch_test PRIVATE pch_test.hpp)
  target_link_libraries(etcdmon_pch_test PUBLIC etcdmon_pch GTest::gmock)
  # What tests is never optimised, whatever is tested: half of the time of a build goes into tests.
  target_compile_options(etcdmon_pch_test PUBLIC -O0)
  etcdmon_compile_header(etcdmon_pch_test)

  # The only source that knows where it is built.
  add_library(etcdmon_folders STATIC base/testing/folders.cpp)
  target_include_directories(etcdmon_folders PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
  target_compile_definitions(etcdmon_folders PRIVATE ETCDMON_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                             ETCDMON_BINARY_DIR="${PROJECT_BINARY_DIR}")
endif()

# In the order of src/layers.txt.
set(modules base async config model distribution series net rpc etcd membership store auth collect alert repair notify etcdlog backup bench insight api client ctl app top cli)
if(ETCDMON_CLIENT_ONLY)
  set(modules base async model net rpc etcd client)
endif()
foreach(module IN LISTS modules)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${module}/CMakeLists.txt)
    add_subdirectory(${module})
  endif()
endforeach()
