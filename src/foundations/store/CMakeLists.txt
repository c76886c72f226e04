# Every script of the Redis outbox begins with common.lua. Comments stay here: the text travels with each call.
file(READ redis/common.lua common)
foreach(script push report_firing acknowledgements claim settle dead_letters revive drop counts lock)
  file(READ redis/${script}.lua text)
  string(REGEX REPLACE "\n *--[^\n]*" "" ETCDMON_LUA_${script} "\n${common}\n${text}")
  list(APPEND scripts redis/${script}.lua)
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS redis/common.lua ${scripts})
configure_file(redis/scripts.cpp.in redis_scripts.cpp @ONLY)

etcdmon_module(store
  GENERATED ${CMAKE_CURRENT_BINARY_DIR}/redis_scripts.cpp
  LIBS SQLite3::SQLite3 nlohmann_json::nlohmann_json ${HIREDIS_LINK_LIBRARIES})
etcdmon_loads(detail/pq.cpp libpq.so.5 PkgConfig::LIBPQ)
