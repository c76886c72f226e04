include(inspect/scripts.cmake)
etcdmon_module(distribution COLD GENERATED ${inspect_scripts})
