# Sets inspect_scripts to the source that defines scripts.hpp.
file(GLOB inspect_files ${CMAKE_CURRENT_LIST_DIR}/*.sh)
set(inspect_scripts ${CMAKE_CURRENT_BINARY_DIR}/inspect_scripts.cpp)
add_custom_command(
  OUTPUT ${inspect_scripts}
  COMMAND ${CMAKE_COMMAND} -D OUT=${inspect_scripts} -P ${CMAKE_CURRENT_LIST_DIR}/embed.cmake
  DEPENDS ${inspect_files} ${CMAKE_CURRENT_LIST_DIR}/embed.cmake
  VERBATIM)
