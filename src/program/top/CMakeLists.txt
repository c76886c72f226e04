etcdmon_module(top COLD LIBS nlohmann_json::nlohmann_json ${NCURSES_LINK_LIBRARIES})
