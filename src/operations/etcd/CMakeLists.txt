set(wire_dir ${CMAKE_CURRENT_BINARY_DIR}/wire)
file(MAKE_DIRECTORY ${wire_dir})
set(wire_sources)
foreach(file rpc watch lease auth)
  add_custom_command(
    OUTPUT ${wire_dir}/${file}.pb.cc ${wire_dir}/${file}.pb.h
    COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR}/proto/etcd --cpp_out=${wire_dir} ${file}.proto
    DEPENDS ${PROJECT_SOURCE_DIR}/proto/etcd/${file}.proto ${PROJECT_SOURCE_DIR}/proto/etcd/rpc.proto
    VERBATIM)
  list(APPEND wire_sources ${wire_dir}/${file}.pb.cc)
endforeach()
add_library(etcdmon_wire STATIC ${wire_sources})
target_include_directories(etcdmon_wire SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(etcdmon_wire PUBLIC protobuf::libprotobuf-lite)
target_compile_options(etcdmon_wire PRIVATE -w)

etcdmon_module(etcd FUZZED LIBS etcdmon_wire nlohmann_json::nlohmann_json)
