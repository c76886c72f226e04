etcdmon_module(base FUZZED EXCEPT "^testing/folders" LIBS ${CMAKE_DL_LIBS} OpenSSL::SSL nlohmann_json::nlohmann_json absl::strings absl::time)
set_source_files_properties(version.cpp PROPERTIES COMPILE_DEFINITIONS ETCDMON_VERSION="${PROJECT_VERSION}")
