set(other_folders posix linux macos windows portable)
list(REMOVE_ITEM other_folders ${ETCDMON_OS_FOLDERS})
list(JOIN other_folders "|" other_folders)
etcdmon_module(os EXCEPT "^(${other_folders})/" LIBS ${CMAKE_DL_LIBS})

if(posix IN_LIST ETCDMON_OS_FOLDERS)
  target_link_libraries(etcdmon_os PRIVATE resolv)
endif()
