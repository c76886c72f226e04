# Builds for Windows 10 on x86-64, with MinGW-w64 and the Universal C Runtime.
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_RC_COMPILER llvm-windres-19)
set(ETCDMON_TARGET windows)
include(${CMAKE_CURRENT_LIST_DIR}/sysroot.cmake)
set(CMAKE_RC_FLAGS_INIT "-I \"${ETCDMON_SYSROOT}/system/usr/x86_64-w64-mingw32ucrt/include\"")
