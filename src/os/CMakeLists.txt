etcdmon_module(os LIBS ${CMAKE_DL_LIBS})

if(posix IN_LIST ETCDMON_OS_FOLDERS)
  target_link_libraries(etcdmon_os PRIVATE resolv)
endif()
if(portable IN_LIST ETCDMON_OS_FOLDERS)
  target_link_libraries(etcdmon_os PRIVATE absl::strings)
endif()
