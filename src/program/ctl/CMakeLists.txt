set(ETCDMON_TOGETHER ON)
etcdmon_module(ctl COLD LIBS etcdmon_wire nlohmann_json::nlohmann_json ${LIBEDIT_LINK_LIBRARIES})
