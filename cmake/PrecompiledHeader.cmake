# etcdmon_compile_header(TARGET): compiles the inline functions of TARGET's precompiled header once, into a library that TARGET links,
# instead of in every source that calls them. A build without optimisation takes a quarter less time; an optimised one takes longer,
# since it needs them for inlining. Only clang can do it, and only the linkers of Linux ignore what unused functions refer to.
function(etcdmon_compile_header target)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang" OR NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    return()
  endif()
  target_compile_options(${target} PRIVATE -Xclang=-fmodules-codegen -Xclang=-fmodules-debuginfo)
  set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.pch)
  set(object ${CMAKE_CURRENT_BINARY_DIR}/${target}_functions.o)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" config)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${config}}")
  add_custom_command(OUTPUT ${object}
    COMMAND ${CMAKE_CXX_COMPILER} ${flags} -std=c++${CMAKE_CXX_STANDARD} "$<TARGET_PROPERTY:${target},COMPILE_OPTIONS>" -ffunction-sections -c ${header} -o ${object}
    DEPENDS ${target}
    COMMENT "Compiling the functions of the header of ${target}"
    COMMAND_EXPAND_LISTS VERBATIM)
  add_library(${target}_functions STATIC ${object})
  set_target_properties(${target}_functions PROPERTIES LINKER_LANGUAGE CXX)
  # Some of the functions need libraries that no program of ours links. The linker drops what nothing calls.
  target_link_libraries(${target} INTERFACE ${target}_functions -Wl,--gc-sections)
endfunction()
