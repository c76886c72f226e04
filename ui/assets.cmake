# Writes the bundled dashboard and the manual as C++ sources: ETCDMON_DASHBOARD_SOURCE and ETCDMON_MANUAL_SOURCE. Each is compiled alone.
find_program(ETCDMON_ESBUILD esbuild REQUIRED)
find_program(ETCDMON_PYTHON python3 REQUIRED)

set(ETCDMON_DASHBOARD_SOURCE ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.cpp)
file(GLOB_RECURSE dashboard_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/ui/src/*)
add_custom_command(
  OUTPUT ${ETCDMON_DASHBOARD_SOURCE}
  COMMAND ${PROJECT_SOURCE_DIR}/ui/build.sh ${CMAKE_CURRENT_BINARY_DIR}/dashboard
  COMMAND ${ETCDMON_PYTHON} -B ${PROJECT_SOURCE_DIR}/ui/embed.py dashboard ${CMAKE_CURRENT_BINARY_DIR}/dashboard ${ETCDMON_DASHBOARD_SOURCE}
  DEPENDS ${dashboard_sources} ${PROJECT_SOURCE_DIR}/ui/build.sh ${PROJECT_SOURCE_DIR}/ui/embed.py
  COMMENT "Bundling the dashboard"
  VERBATIM)

set(ETCDMON_MANUAL_SOURCE ${CMAKE_CURRENT_BINARY_DIR}/manual_files.cpp)
file(GLOB_RECURSE manual_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/*.md ${PROJECT_SOURCE_DIR}/docs/*.png)
# The list changes when a file is removed or renamed, which the times of the files do not show.
file(CONFIGURE OUTPUT manual_files.txt CONTENT "${manual_files}" @ONLY)
add_custom_command(
  OUTPUT ${ETCDMON_MANUAL_SOURCE}
  COMMAND ${ETCDMON_PYTHON} -B ${PROJECT_SOURCE_DIR}/ui/embed.py manual ${PROJECT_SOURCE_DIR}/docs ${ETCDMON_MANUAL_SOURCE}
  DEPENDS ${manual_files} ${CMAKE_CURRENT_BINARY_DIR}/manual_files.txt ${PROJECT_SOURCE_DIR}/ui/embed.py
  COMMENT "Embedding the manual"
  VERBATIM)
