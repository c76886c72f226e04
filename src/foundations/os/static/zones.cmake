# cmake -DZONEINFO=FOLDER -DSYSTEM=Linux|Windows -DOUTPUT=FILE -P zones.cmake: writes the source that embeds the zones for time_zones.cpp.
cmake_minimum_required(VERSION 3.25)
file(GLOB_RECURSE zones RELATIVE ${ZONEINFO} ${ZONEINFO}/*)
list(FILTER zones INCLUDE REGEX "^[A-Z][^.]*$")
if(NOT Europe/Berlin IN_LIST zones)
  message(FATAL_ERROR "${ZONEINFO} has no time zones: install tzdata, or set ETCDMON_ZONEINFO")
endif()
set(rows)
foreach(zone IN LISTS zones)
  set(path ${ZONEINFO}/${zone})
  file(SHA1 ${path} digest) # so that a changed zone is compiled again
  string(APPEND rows ".asciz \"${zone}\"; .long 2f-1f; 1: .incbin \"${path}\"; 2: /* ${digest} */\n")
endforeach()
set(section .rodata)
if(SYSTEM STREQUAL Windows)
  set(section [[.rdata,"dr"]])
endif()
file(CONFIGURE OUTPUT ${OUTPUT} @ONLY CONTENT [[
asm(R"(.section @section@
.globl etcdmon_time_zones
etcdmon_time_zones:
@rows@.byte 0
.text)");
]])
