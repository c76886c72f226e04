# Builds for macOS 14 on arm64, without Apple's SDK.
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_VERSION 23.0)
set(CMAKE_SYSTEM_PROCESSOR arm64)
find_program(CMAKE_INSTALL_NAME_TOOL llvm-install-name-tool-19 REQUIRED)
set(ETCDMON_TARGET macos)
include(${CMAKE_CURRENT_LIST_DIR}/sysroot.cmake)
