find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
add_test(NAME Careless.Oracle COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/oracle_test.py)
set_tests_properties(Careless.Oracle PROPERTIES LABELS unit TIMEOUT 120)
# `make nightly PARTS=careless` plays random seeds.
add_test(NAME Careless.Seeds COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py $<TARGET_FILE:etcd-monitor> --gate
                                     --output=${CMAKE_CURRENT_BINARY_DIR}/transcripts)
set_tests_properties(Careless.Seeds PROPERTIES LABELS e2e TIMEOUT 300 PROCESSORS 2)
