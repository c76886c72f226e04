# Builds for this Linux machine with libc++, the C++ library of macOS.
set(ETCDMON_TARGET portable)
include(${CMAKE_CURRENT_LIST_DIR}/sysroot.cmake)
