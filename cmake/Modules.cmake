# etcdmon_module(NAME [COLD] [FUZZED] [EXCEPT REGEX] [GENERATED ...] [LIBS ...] [TEST_LIBS ...] [SIMULATIONS ...]): one static library and one
# test program for each module of src/. It finds its sources by itself: x.cpp belongs to the library, x_test.cpp and testing/x.cpp to the test program.
# EXCEPT: sources that other targets compile. GENERATED: sources outside the folder. TEST_LIBS: what only the tests link.
# COLD: code that waits for people, files or networks gains nothing from -O2, which costs a fifth of its build.
# FUZZED: fuzzers feed it and need its coverage counters, which cost a quarter of a build.
# What a module links is read from src/layers.txt, so that a forbidden dependency does not even link.
file(STRINGS ${PROJECT_SOURCE_DIR}/src/layers.txt ETCDMON_LAYERS REGEX "^[a-z]+[:/]")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/layers.txt)

# ETCDMON_MODULES lists the modules in that order, ETCDMON_FOLDER_name is the folder of each, and ETCDMON_INCLUDE_ROOTS has those of the groups.
set(ETCDMON_MODULES)
set(ETCDMON_INCLUDE_ROOTS)
foreach(line IN LISTS ETCDMON_LAYERS)
  if(line MATCHES "^([a-z]+)/")
    set(group ${PROJECT_SOURCE_DIR}/src/${CMAKE_MATCH_1})
    list(APPEND ETCDMON_INCLUDE_ROOTS ${group})
  elseif(line MATCHES "^([a-z]+):")
    list(APPEND ETCDMON_MODULES ${CMAKE_MATCH_1})
    set(ETCDMON_FOLDER_${CMAKE_MATCH_1} ${group}/${CMAKE_MATCH_1})
  endif()
endforeach()

function(etcdmon_allowed_modules name out)
  set(found FALSE)
  foreach(line IN LISTS ETCDMON_LAYERS)
    if(line MATCHES "^${name}:([^(]*)")
      string(STRIP "${CMAKE_MATCH_1}" deps)
      string(REGEX REPLACE " +" ";" deps "${deps}")
      set(found TRUE)
    endif()
  endforeach()
  if(NOT found)
    message(FATAL_ERROR "module ${name} has no line in src/layers.txt")
  endif()
  set(${out} "${deps}" PARENT_SCOPE)
endfunction()

# What -fsanitize=fuzzer-no-link switches on, which would want a precompiled header of its own.
set(ETCDMON_FUZZ_COUNTERS -fsanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table)

function(etcdmon_module name)
  cmake_parse_arguments(arg "COLD;FUZZED" "EXCEPT" "GENERATED;LIBS;TEST_LIBS;SIMULATIONS" ${ARGN})
  set(target etcdmon_${name})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
  if(arg_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "${arg_EXCEPT}")
  endif()
  set(other_platforms posix linux macos windows portable static)
  list(REMOVE_ITEM other_platforms ${ETCDMON_OS_FOLDERS})
  list(JOIN other_platforms "|" other_platforms)
  list(FILTER sources EXCLUDE REGEX "^(${other_platforms})/")
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$|(^|/)testing/")
  list(FILTER tests INCLUDE REGEX "_test\\.cpp$|(^|/)testing/")
  add_library(${target} STATIC ${sources} ${arg_GENERATED})
  if(arg_COLD)
    # -freorder-functions puts initializers side by side, so that a start reads few pages.
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1> $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-freorder-functions>)
  endif()
  if(arg_FUZZED AND ETCDMON_FUZZ)
    target_compile_options(${target} PRIVATE ${ETCDMON_FUZZ_COUNTERS})
  endif()
  etcdmon_unity(${target})
  target_include_directories(${target} PUBLIC ${ETCDMON_INCLUDE_ROOTS})
  target_precompile_headers(${target} REUSE_FROM etcdmon_pch)
  target_link_libraries(${target} PUBLIC etcdmon_pch Boost::headers fmt::fmt tl::expected Threads::Threads)
  target_link_libraries(${target} PRIVATE ${arg_LIBS})

  etcdmon_allowed_modules(${name} deps)
  foreach(dep IN LISTS deps)
    if(EXISTS ${ETCDMON_FOLDER_${dep}}/CMakeLists.txt)
      target_link_libraries(${target} PUBLIC etcdmon_${dep})
    endif()
  endforeach()

  if(ETCDMON_TESTS AND tests)
    set(ETCDMON_TOGETHER ON)
    etcdmon_test(${name}_test SOURCES ${tests} LIBS ${target} ${arg_LIBS} ${arg_TEST_LIBS} re2 SIMULATIONS ${arg_SIMULATIONS})
  endif()
endfunction()

# etcdmon_contains(TARGET NAME ...): in release builds TARGET contains the archives libNAME.a, fmt and the C++ runtime
# (docs/adr/0013-libraries-on-demand.md). If an archive is not installed, all of them are shared libraries.
function(etcdmon_contains target)
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Release" OR ETCDMON_SANITIZE OR NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    return()
  endif()
  set(archives)
  foreach(name IN LISTS ARGN)
    find_library(ETCDMON_ARCHIVE_${name} lib${name}.a)
    if(NOT ETCDMON_ARCHIVE_${name} OR fmt_VERSION VERSION_GREATER_EQUAL 10)
      message(STATUS "lib${name}.a or fmt 9 is not installed: ${target} needs all shared libraries")
      return()
    endif()
    list(APPEND archives ${ETCDMON_ARCHIVE_${name}})
  endforeach()
  set_property(GLOBAL PROPERTY ETCDMON_RUNS_ELSEWHERE ON) # on systems with older libraries
  set_property(TARGET ${target} PROPERTY ETCDMON_ARCHIVES ${ARGN})
  # Debian has no archive of fmt.
  target_sources(${target} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/fmt_library.cpp ${PROJECT_SOURCE_DIR}/cmake/find_object.cpp)
  target_link_libraries(${target} PRIVATE ${archives})
  # The shared libraries that the modules name are then no longer needed.
  target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc -Wl,--as-needed)
endfunction()

# etcdmon_loads(SOURCE LIBRARY IMPORTED): SOURCE loads LIBRARY on demand, as ETCDMON_LIBRARY. The target `runtime_packages` lists its package with
# those of the linked libraries. On other systems than Linux, the module links the target IMPORTED instead.
function(etcdmon_loads source library imported)
  if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    get_filename_component(module ${CMAKE_CURRENT_SOURCE_DIR} NAME)
    target_link_libraries(etcdmon_${module} PRIVATE ${imported})
    return()
  endif()
  set_source_files_properties(${source} PROPERTIES COMPILE_DEFINITIONS ETCDMON_LIBRARY="${library}")
  set_property(GLOBAL APPEND PROPERTY ETCDMON_LOADED_LIBRARIES ${library})
  set_property(GLOBAL APPEND PROPERTY ETCDMON_LOADING_SOURCES ${CMAKE_CURRENT_SOURCE_DIR}/${source})
endfunction()

# etcdmon_contains_time_zones(TARGET): TARGET contains the time zone database of the build machine.
function(etcdmon_contains_time_zones target)
  set(ETCDMON_ZONEINFO /usr/share/zoneinfo CACHE PATH "The time zone database for the programs that contain one")
  set(folder ${PROJECT_SOURCE_DIR}/src/foundations/os/static)
  set(zones ${CMAKE_CURRENT_BINARY_DIR}/zones.cpp)
  # It runs in every build, and writes the file only if a zone has changed.
  add_custom_target(${target}_zones BYPRODUCTS ${zones} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DZONEINFO=${ETCDMON_ZONEINFO} -DSYSTEM=${CMAKE_SYSTEM_NAME} -DOUTPUT=${zones} -P ${folder}/zones.cmake)
  target_sources(${target} PRIVATE ${folder}/time_zones.cpp ${zones})
  set_source_files_properties(${folder}/time_zones.cpp ${zones} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# etcdmon_pkg_config(NAME DESCRIPTION): installs NAME.pc, for programs that find libNAME.so with pkg-config.
function(etcdmon_pkg_config name description)
  # Relative, so that `cmake --install --prefix` may choose another place.
  set(folder ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
  file(RELATIVE_PATH up /${folder} /)
  string(REGEX REPLACE "/$" "" up ${up})
  configure_file(${PROJECT_SOURCE_DIR}/cmake/library.pc.in ${name}.pc @ONLY)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.pc DESTINATION ${folder} COMPONENT library)
endfunction()

if(ETCDMON_TESTS)
  add_custom_target(week_tests)
endif()
# etcdmon_test(NAME SOURCES ... LIBS ... [LABEL unit|week|integration|ctl|chaos|e2e|toolchain] [TIMEOUT seconds] [SIMULATIONS ...])
# SIMULATIONS: filters for the slow cases of a program of unit tests. `make test` plays an eighth of them, and the label `week` all.
function(etcdmon_test name)
  cmake_parse_arguments(arg "" "LABEL;TIMEOUT" "SOURCES;LIBS;SIMULATIONS" ${ARGN})
  if(NOT arg_LABEL)
    set(arg_LABEL unit)
  endif()
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 60)
  endif()
  add_executable(${name} ${arg_SOURCES})
  etcdmon_unity(${name})
  target_precompile_headers(${name} REUSE_FROM etcdmon_pch_test)
  target_link_libraries(${name} PRIVATE etcdmon_pch_test etcdmon_folders ${arg_LIBS} GTest::gmock GTest::gtest_main)
  # `unit_tests`, `integration_tests`, …: all programs of a label.
  if(NOT TARGET ${arg_LABEL}_tests)
    add_custom_target(${arg_LABEL}_tests)
  endif()
  add_dependencies(${arg_LABEL}_tests ${name})
  # Starting a program costs more than most cases do, above all with sanitizers: those of a program of unit tests are one entry
  # of ctest, those of `integration` are dealt out to six.
  if(arg_LABEL MATCHES "^(unit|week)$")
    list(JOIN arg_SIMULATIONS ":" slow)
    add_test(NAME ${name} COMMAND ${name} --gtest_brief=1 --gtest_filter=*-${slow})
    set_tests_properties(${name} PROPERTIES LABELS ${arg_LABEL} TIMEOUT 1200 PROCESSORS 4)
    if(slow)
      foreach(part Sample Simulations)
        add_test(NAME ${name}.${part} COMMAND ${name} --gtest_brief=1 --gtest_filter=${slow})
        # A first run has no recorded times, and would start them last.
        set_tests_properties(${name}.${part} PROPERTIES LABELS week TIMEOUT 1200 PROCESSORS 4 COST 200)
      endforeach()
      set_tests_properties(${name}.Sample PROPERTIES LABELS unit ENVIRONMENT "GTEST_TOTAL_SHARDS=8;GTEST_SHARD_INDEX=7")
      add_dependencies(week_tests ${name})
    endif()
    return()
  endif()
  # Suites named Nightly take too long for every change.
  set(by_day "-*Nightly*")
  if(arg_LABEL STREQUAL integration)
    foreach(share RANGE 1 6)
      math(EXPR index "${share} - 1")
      add_test(NAME ${name}.${share} COMMAND ${name} --gtest_brief=1 --gtest_filter=${by_day})
      set_tests_properties(${name}.${share} PROPERTIES LABELS integration TIMEOUT 600 PROCESSORS 2
                           ENVIRONMENT "GTEST_TOTAL_SHARDS=6;GTEST_SHARD_INDEX=${index}")
    endforeach()
    add_test(NAME ${name}.Nightly COMMAND ${name} --gtest_brief=1 --gtest_filter=*Nightly*)
    set_tests_properties(${name}.Nightly PROPERTIES LABELS "integration;nightly" TIMEOUT 1800 PROCESSORS 2)
    return()
  endif()
  # Every other case is one ctest entry, and mostly waits for what its cluster does. scripts/test/ctest.sh hands out seven shares a core.
  if(arg_LABEL MATCHES "^(ctl|chaos|e2e)$")
    gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST TEST_FILTER "*Nightly*" TEST_LIST ${name}_NIGHTLY
                         PROPERTIES LABELS nightly TIMEOUT 900 PROCESSORS 4)
  endif()
  # Cases of `ctl` start programs without a pause: one at a time, beside those that wait, keeps the processor busy.
  set(lock)
  if(arg_LABEL STREQUAL ctl)
    set(lock RESOURCE_LOCK ctl)
  endif()
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST TEST_FILTER "${by_day}"
                       PROPERTIES LABELS ${arg_LABEL} TIMEOUT ${arg_TIMEOUT} PROCESSORS 2 ${lock})
endfunction()
include(GoogleTest)

# etcdmon_fuzz(NAME SOURCES ... LIBS ...): the libFuzzer program fuzz_NAME; its seeds are tests/fuzz/corpus/NAME/.
function(etcdmon_fuzz name)
  cmake_parse_arguments(arg "" "" "SOURCES;LIBS" ${ARGN})
  set(target fuzz_${name})
  add_executable(${target} ${arg_SOURCES})
  target_precompile_headers(${target} REUSE_FROM etcdmon_pch)
  target_link_libraries(${target} PRIVATE etcdmon_pch ${arg_LIBS})
  target_compile_options(${target} PRIVATE ${ETCDMON_FUZZ_COUNTERS})
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers ${target})
endfunction()
