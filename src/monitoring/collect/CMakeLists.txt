etcdmon_module(collect FUZZED LIBS etcdmon_wire nlohmann_json::nlohmann_json TEST_LIBS ZLIB::ZLIB
  SIMULATIONS Seeds/* Recordings/* DisplacedCluster.IsComparedWithItsOwnLastState)
