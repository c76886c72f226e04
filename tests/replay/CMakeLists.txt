# Replays the recordings in tests/data/stories.
etcdmon_test(replay_test SOURCES check_test.cpp known_differences.cpp lead_test.cpp moved_story.cpp pair_test.cpp reader.cpp reader_test.cpp replay.cpp
             replay_test.cpp sequences_test.cpp stories.cpp timeline.cpp ${PROJECT_SOURCE_DIR}/src/monitoring/collect/testing/test_cluster.cpp
             LIBS etcdmon_app nlohmann_json::nlohmann_json yaml-cpp ZLIB::ZLIB
             SIMULATIONS Stories/* Pairs/* Sequences.*)
target_include_directories(replay_test PRIVATE ${PROJECT_SOURCE_DIR}/tests)

find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
add_test(NAME Replay.Recordings COMMAND Python3::Interpreter -B ${PROJECT_SOURCE_DIR}/tests/matrix/recording_test.py)
set_tests_properties(Replay.Recordings PROPERTIES LABELS unit TIMEOUT 120)
