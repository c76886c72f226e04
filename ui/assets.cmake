# Bundles the dashboard and writes it as a C++ source: ETCDMON_DASHBOARD_SOURCE.
find_program(ETCDMON_ESBUILD esbuild REQUIRED)
find_program(ETCDMON_PYTHON python3 REQUIRED)

set(ETCDMON_DASHBOARD_SOURCE ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.cpp)
file(GLOB_RECURSE dashboard_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/ui/src/*)
add_custom_command(
  OUTPUT ${ETCDMON_DASHBOARD_SOURCE}
  COMMAND ${PROJECT_SOURCE_DIR}/ui/build.sh ${CMAKE_CURRENT_BINARY_DIR}/dashboard
  COMMAND ${ETCDMON_PYTHON} -B ${PROJECT_SOURCE_DIR}/ui/embed.py ${CMAKE_CURRENT_BINARY_DIR}/dashboard ${ETCDMON_DASHBOARD_SOURCE}
  DEPENDS ${dashboard_sources} ${PROJECT_SOURCE_DIR}/ui/build.sh ${PROJECT_SOURCE_DIR}/ui/embed.py
  COMMENT "Bundling the dashboard"
  VERBATIM)
