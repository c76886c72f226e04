# Only the tests of the oracle, the runner and the score. The cells need root and take minutes: `make matrix`.
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
add_test(NAME Matrix.Oracle COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/oracle_test.py)
add_test(NAME Matrix.Runner COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/run_test.py)
add_test(NAME Matrix.Score COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/score_test.py)
set_tests_properties(Matrix.Oracle Matrix.Runner Matrix.Score PROPERTIES LABELS unit TIMEOUT 120)
