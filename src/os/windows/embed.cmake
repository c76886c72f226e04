# What every Windows program contains: the time zone database of the build machine, and the manifest.
set(ETCDMON_ZONEINFO /usr/share/zoneinfo CACHE PATH "The time zone database for the Windows program")
file(GLOB_RECURSE zones RELATIVE ${ETCDMON_ZONEINFO} ${ETCDMON_ZONEINFO}/*)
list(FILTER zones INCLUDE REGEX "^[A-Z][^.]*$")
if(NOT Europe/Berlin IN_LIST zones)
  message(FATAL_ERROR "${ETCDMON_ZONEINFO} has no time zones: install tzdata, or set ETCDMON_ZONEINFO")
endif()
set(rows)
foreach(zone IN LISTS zones)
  set(path ${ETCDMON_ZONEINFO}/${zone})
  file(SHA1 ${path} digest) # so that a changed zone is compiled again
  string(APPEND rows ".asciz \"${zone}\"; .long 2f-1f; 1: .incbin \"${path}\"; 2: # ${digest}\n")
endforeach()
file(CONFIGURE OUTPUT time_zones.cpp @ONLY CONTENT [[
asm(R"(.section .rdata,"dr"
.globl etcdmon_time_zones
etcdmon_time_zones:
@rows@.byte 0
.text)");
]])
target_sources(etcdmon_os PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/time_zones.cpp)

# An object file, because the linker does not take resources from an archive.
set(manifest ${CMAKE_CURRENT_LIST_DIR}/program.manifest)
file(CONFIGURE OUTPUT manifest.rc CONTENT "1 24 \"${manifest}\"\n")
add_custom_command(OUTPUT manifest.o COMMAND ${CMAKE_RC_COMPILER} --no-preprocess --target=pe-x86-64 manifest.rc manifest.o
                   DEPENDS ${manifest} VERBATIM)
add_custom_target(etcdmon_manifest DEPENDS manifest.o)
add_dependencies(etcdmon_os etcdmon_manifest)
target_link_options(etcdmon_os INTERFACE ${CMAKE_CURRENT_BINARY_DIR}/manifest.o)
