# etcd-monitor-static: the Linux program that contains all libraries (docs/adr/0013-libraries-on-demand.md).
# It links the same modules as etcd-monitor, and is built only on demand, after `scripts/cross/sysroot.sh static` or `static-arm64`.
if(NOT TARGET etcd-monitor)
  return()
endif()
get_target_property(archives etcd-monitor ETCDMON_ARCHIVES)
if(NOT archives)
  return() # not a release build for Linux
endif()

set(built ${PROJECT_SOURCE_DIR}/.deps/static)
if(CMAKE_CROSSCOMPILING)
  string(APPEND built -arm64)
endif()
set(built_archives curl pq archive lzma zstd ncursesw)
list(TRANSFORM built_archives REPLACE ".+" "${built}/lib/lib\\0.a")
list(REMOVE_ITEM archives ncursesw tinfo)
list(APPEND archives ssl crypto nghttp2 resolv)
set(ETCDMON_STATIC_ARCHIVES ${archives} CACHE INTERNAL "For scripts/package/third-party.sh")
set(ETCDMON_STATIC_NOTICES ${built}/notices CACHE INTERNAL "For scripts/package/third-party.sh")

# Here, the sources that load a library on demand link it instead. The linker prefers their objects to those in the modules.
get_property(loading GLOBAL PROPERTY ETCDMON_LOADING_SOURCES)
add_executable(etcd-monitor-static EXCLUDE_FROM_ALL src/program/cli/main.cpp src/foundations/os/static/host.cpp cmake/fmt_library.cpp ${loading})
etcdmon_contains_time_zones(etcd-monitor-static)
target_include_directories(etcd-monitor-static PRIVATE ${ETCDMON_INCLUDE_ROOTS})

# The modules' targets name shared libraries, so only their files are linked.
set(modules)
set(pending etcdmon_cli)
while(pending)
  list(POP_FRONT pending module)
  list(APPEND modules ${module})
  get_property(used TARGET ${module} PROPERTY LINK_LIBRARIES)
  list(FILTER used INCLUDE REGEX "^etcdmon_")
  list(APPEND pending ${used})
  list(REMOVE_ITEM pending ${modules})
endwhile()
add_dependencies(etcd-monitor-static ${modules})
list(TRANSFORM modules REPLACE ".+" "$<TARGET_FILE:\\0>")
list(TRANSFORM archives PREPEND -l)
target_link_libraries(etcd-monitor-static PRIVATE -Wl,--start-group ${modules} ${built_archives} ${archives} -Wl,--end-group)

set(wrapped getaddrinfo dlopen __libc_dlopen_mode X509_get_default_cert_file X509_get_default_cert_dir) # see src/foundations/os/static/host.cpp
list(TRANSFORM wrapped PREPEND -Wl,--wrap=)
target_link_options(etcd-monitor-static PRIVATE -static-pie ${wrapped})
