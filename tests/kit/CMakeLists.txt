# What integration, chaos and end-to-end tests stand on: real clusters, faults, and peers that misbehave.
add_library(etcdmon_kit STATIC
  certificates.cpp command.cpp dns_server.cpp etcd_cluster.cpp fake_http_server.cpp installed_etcd.cpp loop_thread.cpp netns.cpp
  netns_cluster.cpp program.cpp split_port.cpp fault_proxy.cpp)
etcdmon_unity(etcdmon_kit)
target_include_directories(etcdmon_kit PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_compile_options(etcdmon_kit PRIVATE $<$<CONFIG:Release>:-O1>)
target_precompile_headers(etcdmon_kit REUSE_FROM etcdmon_pch)
target_link_libraries(etcdmon_kit PUBLIC etcdmon_launcher etcdmon_pch etcdmon_folders PRIVATE OpenSSL::Crypto)

add_library(etcdmon_real_timers SHARED real_timers.cpp)
set_target_properties(etcdmon_real_timers PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
# A preloaded library with a sanitizer would need its runtime in every program.
target_compile_options(etcdmon_real_timers PRIVATE -fno-sanitize=all)
target_link_options(etcdmon_real_timers PRIVATE -fno-sanitize=all)
add_dependencies(etcdmon_kit etcdmon_real_timers)

configure_file(forget_cases.cmake forget_cases.cmake COPYONLY)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/forget_cases.cmake
             ${CMAKE_CURRENT_SOURCE_DIR}/no_saved_login.cmake)

etcdmon_test(kit_test SOURCES kit_test.cpp LIBS etcdmon_kit LABEL integration)

# The monitor itself, watched by a test.
add_library(etcdmon_kit_monitor STATIC recorded_monitor.cpp)
target_precompile_headers(etcdmon_kit_monitor REUSE_FROM etcdmon_pch)
target_link_libraries(etcdmon_kit_monitor PUBLIC etcdmon_kit etcdmon_app etcdmon_collect etcdmon_alert etcdmon_config etcdmon_net)
