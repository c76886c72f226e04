# `config` prints the files for Prometheus and Grafana.
file(GLOB shipped ${PROJECT_SOURCE_DIR}/deploy/prometheus/*-rules.yml ${PROJECT_SOURCE_DIR}/deploy/helm/etcd-monitor/files/grafana/*.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${shipped})
foreach(path IN LISTS shipped)
  get_filename_component(name ${path} NAME)
  file(READ ${path} text)
  string(APPEND ETCDMON_SHIPPED_FILES "  if (name == \"${name}\") return R\"file(${text})file\";\n")
endforeach()
configure_file(start/shipped_texts.cpp.in shipped_texts.cpp @ONLY)

set(ETCDMON_TOGETHER ON)
# The layers give `cli` everything, so it names what it links.
etcdmon_module(cli COLD
  GENERATED ${CMAKE_CURRENT_BINARY_DIR}/shipped_texts.cpp
  EXCEPT "^main\\.cpp$"
  LIBS etcdmon_app etcdmon_startup etcdmon_top etcdmon_openapi etcdmon_ctl etcdmon_membership etcdmon_launcher etcdmon_wire nlohmann_json::nlohmann_json)

add_executable(etcd-monitor main.cpp)
target_link_libraries(etcd-monitor PRIVATE etcdmon_cli)
etcdmon_contains(etcd-monitor yaml-cpp re2 protobuf-lite snappy sqlite3 hiredis z deflate edit bsd md ncursesw tinfo
                 absl_time absl_civil_time absl_time_zone absl_strings absl_strings_internal absl_int128
                 absl_throw_delegate absl_raw_logging_internal absl_log_severity absl_base absl_spinlock_wait)
install(TARGETS etcd-monitor RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT program)

if(ETCDMON_COVERAGE)
  target_sources(etcd-monitor PRIVATE ${PROJECT_SOURCE_DIR}/cmake/gcov_exit.cpp)
  target_link_options(etcd-monitor PRIVATE -Wl,--wrap=_Exit)
endif()
