find_program(ETCDMON_PYTHON python3 REQUIRED)
set(generator ${PROJECT_SOURCE_DIR}/scripts/generate/openapi_structs.py)
set(contract ${PROJECT_SOURCE_DIR}/src/services/api/openapi.json)
set(folder ${CMAKE_CURRENT_BINARY_DIR}/openapi)
add_custom_command(
  OUTPUT ${folder}/answers.hpp ${folder}/answers.cpp
  COMMAND ${ETCDMON_PYTHON} -B ${generator} ${contract} ${folder}
  DEPENDS ${generator} ${contract}
  COMMENT "Generating the structs of the API's answers"
  VERBATIM)

etcdmon_module(openapi COLD GENERATED ${folder}/answers.hpp ${folder}/answers.cpp)
target_include_directories(etcdmon_openapi SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(etcdmon_openapi PUBLIC nlohmann_json::nlohmann_json)
