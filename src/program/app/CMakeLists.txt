etcdmon_module(app COLD
  EXCEPT "^monitor_service\\.cpp$"
  LIBS etcdmon_wire nlohmann_json::nlohmann_json)

# The library: std-only headers outside, everything else hidden inside.
add_library(etcdmon ${ETCDMON_LIBRARY_TYPE} monitor_service.cpp)
add_library(etcdmon::etcdmon ALIAS etcdmon)
target_precompile_headers(etcdmon REUSE_FROM etcdmon_pch)
target_include_directories(etcdmon PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                           $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_compile_features(etcdmon INTERFACE cxx_std_17)
target_link_libraries(etcdmon PRIVATE $<BUILD_INTERFACE:etcdmon_app> $<BUILD_INTERFACE:etcdmon_config>
                      $<BUILD_INTERFACE:etcdmon_collect> $<BUILD_INTERFACE:etcdmon_alert>)
# Nothing of what is linked in may clash with what the caller links.
target_link_options(etcdmon PRIVATE -Wl,--exclude-libs,ALL)
set_target_properties(etcdmon PROPERTIES VERSION ${PROJECT_VERSION} SOVERSION 0)
etcdmon_pkg_config(etcdmon "C++ library that monitors etcd clusters")
install(TARGETS etcdmon EXPORT etcdmon LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/include/etcdmon DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT library)
install(EXPORT etcdmon NAMESPACE etcdmon:: FILE etcd-monitor-config.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/etcd-monitor COMPONENT library)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(etcd-monitor-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/etcd-monitor-config-version.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/etcd-monitor COMPONENT library)
