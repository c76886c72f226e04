if(WIN32)
  set(system_macros foundations/os/windows/macros.hpp)
endif()
add_library(etcdmon_pch STATIC pch.cpp)
target_link_libraries(etcdmon_pch PUBLIC Boost::headers fmt::fmt tl::expected Threads::Threads)
# Only clang keeps instances of templates in a precompiled header. The other builds notice if a source lacks an #include.
if(ETCDMON_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_SYSTEM_NAME STREQUAL Linux AND NOT ETCDMON_CLIENT_ONLY)
  set(shared_headers pch_shared.hpp)
  target_include_directories(etcdmon_pch PUBLIC ${ETCDMON_INCLUDE_ROOTS})
  target_link_libraries(etcdmon_pch PUBLIC etcdmon_wire)
endif()
target_precompile_headers(etcdmon_pch PRIVATE pch.hpp ${system_macros} ${shared_headers})
if(CMAKE_BUILD_TYPE STREQUAL "Debug" AND CMAKE_CXX_FLAGS_DEBUG MATCHES "-O0")
  etcdmon_compile_header(etcdmon_pch)
endif()
if(ETCDMON_TESTS)
  add_library(etcdmon_pch_test STATIC pch_test.cpp)
  target_precompile_headers(etcdmon_pch_test PRIVATE pch_test.hpp ${system_macros} ${shared_headers})
  target_link_libraries(etcdmon_pch_test PUBLIC etcdmon_pch GTest::gmock)
  # What tests is never optimised, whatever is tested: half of the time of a build goes into tests.
  target_compile_options(etcdmon_pch_test PUBLIC -O0)
  etcdmon_compile_header(etcdmon_pch_test)

  # The only source that knows where it is built.
  add_library(etcdmon_folders STATIC foundations/base/testing/folders.cpp)
  target_include_directories(etcdmon_folders PUBLIC ${ETCDMON_INCLUDE_ROOTS})
  target_compile_definitions(etcdmon_folders PRIVATE ETCDMON_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                             ETCDMON_BINARY_DIR="${PROJECT_BINARY_DIR}")
endif()

# The back ends in os/.
if(NOT ETCDMON_OS_FOLDERS)
  if(WIN32)
    set(ETCDMON_OS_FOLDERS portable windows)
  elseif(APPLE)
    set(ETCDMON_OS_FOLDERS posix portable macos)
  else()
    set(ETCDMON_OS_FOLDERS posix linux)
  endif()
endif()

# Ninja builds in this order. `cli` is the largest unit, and would otherwise run alone at the end.
set(modules cli ${ETCDMON_MODULES})
list(REMOVE_DUPLICATES modules)
if(ETCDMON_CLIENT_ONLY)
  set(modules os base async model net rpc etcd client)
endif()
foreach(module IN LISTS modules)
  if(EXISTS ${ETCDMON_FOLDER_${module}}/CMakeLists.txt)
    add_subdirectory(${ETCDMON_FOLDER_${module}})
  endif()
endforeach()

if(TARGET etcd-monitor)
  get_property(loaded GLOBAL PROPERTY ETCDMON_LOADED_LIBRARIES)
  add_custom_target(runtime_packages
    COMMAND ${PROJECT_SOURCE_DIR}/scripts/package/runtime-packages.sh $<TARGET_FILE:etcd-monitor> ${loaded} > ${PROJECT_BINARY_DIR}/runtime-packages
    DEPENDS etcd-monitor
    COMMENT "Writing ${PROJECT_BINARY_DIR}/runtime-packages"
    VERBATIM)
endif()
