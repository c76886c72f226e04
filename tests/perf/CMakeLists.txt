# Programs that measure or are measured against; none of them is a test. `make perf` builds perf_programs and runs run.py.
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)
add_test(NAME Nab.ScoresAsPublished COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/nab_test.py)
add_test(NAME PerformancePage.KeepsOtherResults COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/report_test.py)
set_tests_properties(Nab.ScoresAsPublished PerformancePage.KeepsOtherResults PROPERTIES LABELS unit TIMEOUT 60)

add_custom_target(perf_programs)

# etcdmon_perf_program(NAME SOURCES ... [LIBS ...]): built on demand only.
function(etcdmon_perf_program name)
  cmake_parse_arguments(arg "" "" "SOURCES;LIBS" ${ARGN})
  add_executable(${name} EXCLUDE_FROM_ALL ${arg_SOURCES})
  target_precompile_headers(${name} REUSE_FROM etcdmon_pch)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${name} PRIVATE etcdmon_pch etcdmon_folders ${arg_LIBS})
  add_dependencies(perf_programs ${name})
endfunction()

if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/null_grpc_server.cpp)
  etcdmon_perf_program(null_grpc_server SOURCES null_grpc_server.cpp)
endif()
etcdmon_perf_program(alert_perf SOURCES alert_perf.cpp LIBS etcdmon_alert)
etcdmon_perf_program(anomaly_perf SOURCES anomaly_perf.cpp LIBS etcdmon_insight)
etcdmon_perf_program(bench_perf SOURCES bench_perf.cpp LIBS etcdmon_bench)
etcdmon_perf_program(history_perf SOURCES history_perf.cpp LIBS etcdmon_store)
etcdmon_perf_program(parse_perf SOURCES parse_perf.cpp LIBS etcdmon_collect ZLIB::ZLIB)
etcdmon_perf_program(rpc_perf SOURCES rpc_perf.cpp LIBS etcdmon_rpc)
etcdmon_perf_program(sim_members
  SOURCES sim_cluster.cpp sim_connection.cpp sim_grpc.cpp sim_members.cpp sim_page.cpp
  LIBS etcdmon_wire OpenSSL::SSL PkgConfig::NGHTTP2)
