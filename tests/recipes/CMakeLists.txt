# For commands_test.py, which needs root and is part of the nightly tests.
add_executable(print_next_steps EXCLUDE_FROM_ALL print_next_steps.cpp)
target_precompile_headers(print_next_steps REUSE_FROM etcdmon_pch)
target_link_libraries(print_next_steps PRIVATE etcdmon_pch etcdmon_app)
