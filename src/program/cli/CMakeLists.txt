set(ETCDMON_TOGETHER ON)
# The layers give `cli` everything, so it names what it links.
etcdmon_module(cli COLD
  EXCEPT "^main\\.cpp$"
  LIBS etcdmon_app etcdmon_startup etcdmon_top etcdmon_openapi etcdmon_ctl etcdmon_membership etcdmon_launcher etcdmon_wire nlohmann_json::nlohmann_json ZLIB::ZLIB)

add_executable(etcd-monitor main.cpp)
target_link_libraries(etcd-monitor PRIVATE etcdmon_cli)
etcdmon_contains(etcd-monitor yaml-cpp re2 protobuf-lite snappy sqlite3 hiredis z edit bsd md ncursesw tinfo
                 absl_time absl_civil_time absl_time_zone absl_strings absl_strings_internal absl_int128
                 absl_throw_delegate absl_raw_logging_internal absl_log_severity absl_base absl_spinlock_wait)
get_property(loaded GLOBAL PROPERTY ETCDMON_LOADED_LIBRARIES)
add_custom_target(runtime_packages
  COMMAND ${PROJECT_SOURCE_DIR}/scripts/package/runtime-packages.sh $<TARGET_FILE:etcd-monitor> ${loaded} > ${PROJECT_BINARY_DIR}/runtime-packages
  DEPENDS etcd-monitor
  COMMENT "Writing ${PROJECT_BINARY_DIR}/runtime-packages"
  VERBATIM)
install(TARGETS etcd-monitor RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT program)

if(ETCDMON_COVERAGE)
  target_sources(etcd-monitor PRIVATE ${PROJECT_SOURCE_DIR}/cmake/gcov_exit.cpp)
  target_link_options(etcd-monitor PRIVATE -Wl,--wrap=_Exit)
endif()
