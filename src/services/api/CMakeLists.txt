# The contract is served by the program itself.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
file(READ openapi.json ETCDMON_OPENAPI)
configure_file(openapi_text.cpp.in openapi_text.cpp @ONLY)

include(${PROJECT_SOURCE_DIR}/ui/assets.cmake)

set(push_dir ${CMAKE_CURRENT_BINARY_DIR}/remote_write)
file(MAKE_DIRECTORY ${push_dir})
add_custom_command(
  OUTPUT ${push_dir}/remote_write.pb.cc ${push_dir}/remote_write.pb.h
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR}/proto/prometheus --cpp_out=${push_dir} remote_write.proto
  DEPENDS ${PROJECT_SOURCE_DIR}/proto/prometheus/remote_write.proto
  VERBATIM)
add_library(etcdmon_remote_write STATIC ${push_dir}/remote_write.pb.cc)
target_include_directories(etcdmon_remote_write SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(etcdmon_remote_write PUBLIC protobuf::libprotobuf-lite)
target_compile_options(etcdmon_remote_write PRIVATE -w)

set(ETCDMON_TOGETHER ON)
etcdmon_module(api FUZZED
  GENERATED ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp ${ETCDMON_DASHBOARD_SOURCE} ${ETCDMON_MANUAL_SOURCE}
  LIBS nlohmann_json::nlohmann_json Snappy::snappy etcdmon_wire etcdmon_remote_write
  TEST_LIBS OpenSSL::Crypto ZLIB::ZLIB)
if(ETCDMON_TESTS)
  target_sources(api_test PRIVATE ${PROJECT_SOURCE_DIR}/tests/fuzz/api_query_fuzz.cpp)
endif()
