if(ETCDMON_TARGET STREQUAL portable)
  # Linux's sources give way to those of macOS that also work on Linux.
  set(ETCDMON_OS_FOLDERS posix linux portable macos)
  set(unused EXCEPT "^linux/(children|huge_pages|memory|poller)|^macos/(authorities|files|network|processes)")
  # Only the test defines the functions that it calls, so it needs an object file of its own.
  set_source_files_properties(macos/dns_service.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
etcdmon_module(os ${unused} LIBS ${CMAKE_DL_LIBS})

if(APPLE)
  target_link_libraries(etcdmon_os PRIVATE OpenSSL::Crypto)
elseif(linux IN_LIST ETCDMON_OS_FOLDERS)
  target_link_libraries(etcdmon_os PRIVATE resolv)
endif()
if(portable IN_LIST ETCDMON_OS_FOLDERS)
  target_link_libraries(etcdmon_os PRIVATE absl::strings)
endif()
if(WIN32)
  include(windows/embed.cmake)
  target_link_options(etcdmon_os INTERFACE -Wl,--wrap=__cxa_thread_atexit) # see windows/thread_locals.cpp
  target_link_libraries(etcdmon_os PRIVATE absl::time bcrypt crypt32 dnsapi winmm ws2_32)
endif()
