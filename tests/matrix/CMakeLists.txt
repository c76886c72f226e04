# Only the oracle's own tests. The cells need root and take minutes: `make matrix`.
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
add_test(NAME Matrix.Oracle COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/oracle_test.py)
set_tests_properties(Matrix.Oracle PROPERTIES LABELS unit TIMEOUT 120)
