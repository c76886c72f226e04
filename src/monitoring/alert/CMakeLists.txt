# The runbooks are part of the program. The folder changes when a page comes or goes.
set(runbooks ${PROJECT_SOURCE_DIR}/docs/runbooks)
file(GLOB runbook_files ${runbooks}/*.md)
set(runbook_pages ${CMAKE_CURRENT_BINARY_DIR}/runbook_pages.cpp)
add_custom_command(
  OUTPUT ${runbook_pages}
  COMMAND ${CMAKE_COMMAND} -D PAGES=${runbooks} -D OUT=${runbook_pages} -P ${CMAKE_CURRENT_SOURCE_DIR}/words/runbooks/runbook_pages.cmake
  DEPENDS ${runbooks} ${runbook_files} words/runbooks/runbook_pages.cmake
  VERBATIM)

etcdmon_module(alert GENERATED ${runbook_pages} LIBS re2)
