etcdmon_module(client COLD LIBS etcdmon_wire)
target_include_directories(etcdmon_client PUBLIC ${PROJECT_SOURCE_DIR}/include)

# For other programs: a library with few dependencies, which exports only the public classes. fmt is compiled into it.
add_library(etcdmon_client_library ${ETCDMON_LIBRARY_TYPE} $<TARGET_OBJECTS:etcdmon_client> ${PROJECT_SOURCE_DIR}/cmake/fmt_library.cpp)
add_library(etcdmon::client ALIAS etcdmon_client_library)
target_include_directories(etcdmon_client_library PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                           $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_compile_features(etcdmon_client_library INTERFACE cxx_std_20) # its users need no setting for it
target_link_libraries(etcdmon_client_library PRIVATE $<BUILD_INTERFACE:etcdmon_client>)
set(exports ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_link_options(etcdmon_client_library PRIVATE -Wl,--version-script=${exports} -Wl,--as-needed)
# Increase SOVERSION if a struct in include/etcdmon/client changes: programs contain its layout.
set_target_properties(etcdmon_client_library PROPERTIES OUTPUT_NAME etcdmon-client EXPORT_NAME client LINK_DEPENDS ${exports}
                      VERSION ${PROJECT_VERSION} SOVERSION 0)
etcdmon_pkg_config(etcdmon-client "C++20 client for etcd")
install(TARGETS etcdmon_client_library EXPORT etcdmon LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library)
