# What every Windows program contains: the time zone database of the build machine, and the manifest.
etcdmon_contains_time_zones(etcdmon_os)

# An object file, because the linker does not take resources from an archive.
set(manifest ${CMAKE_CURRENT_LIST_DIR}/program.manifest)
file(CONFIGURE OUTPUT manifest.rc CONTENT "1 24 \"${manifest}\"\n")
add_custom_command(OUTPUT manifest.o COMMAND ${CMAKE_RC_COMPILER} --no-preprocess --target=pe-x86-64 manifest.rc manifest.o
                   DEPENDS ${manifest} VERBATIM)
add_custom_target(etcdmon_manifest DEPENDS manifest.o)
add_dependencies(etcdmon_os etcdmon_manifest)
target_link_options(etcdmon_os INTERFACE ${CMAKE_CURRENT_BINARY_DIR}/manifest.o)
