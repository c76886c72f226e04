# A week on call: simulated clusters and a manual clock, from observations to the texts that channels show. Takes seconds.
# The simulation is optimised, unlike other tests: it repeats hours thousands of times.
add_library(etcdmon_week STATIC claims_data.cpp claims_members.cpp claims_periods.cpp cluster.cpp faults.cpp generator.cpp inbox.cpp known_failures.cpp last_word.cpp
            message_check.cpp page_check.cpp past.cpp
            problems.cpp sentences.cpp services.cpp simulation.cpp truth.cpp ${PROJECT_SOURCE_DIR}/src/monitoring/collect/testing/test_cluster.cpp)
etcdmon_unity(etcdmon_week)
target_include_directories(etcdmon_week PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_precompile_headers(etcdmon_week REUSE_FROM etcdmon_pch)
target_link_libraries(etcdmon_week PUBLIC etcdmon_pch etcdmon_app etcdmon_notify etcdmon_alert etcdmon_collect etcdmon_store
                      etcdmon_folders nlohmann_json::nlohmann_json re2 yaml-cpp GTest::gtest)

etcdmon_test(week_test
             SOURCES cases_test.cpp events.cpp events_test.cpp last_word_test.cpp network_cases_test.cpp on_call_test.cpp oracle_test.cpp
                     overlap_test.cpp pages_test.cpp upgrade_test.cpp week_test.cpp
             LIBS etcdmon_week etcdmon_kit
             LABEL week)

# Not an etcdmon_test(): the linker would take the templates of all libraries from its unoptimised code, which doubles the time of a sequence.
add_executable(week_random_test random_test.cpp)
target_precompile_headers(week_random_test REUSE_FROM etcdmon_pch)
target_link_libraries(week_random_test PRIVATE etcdmon_week GTest::gtest_main)
add_dependencies(week_tests week_random_test)
add_test(NAME week_random_test COMMAND week_random_test --gtest_brief=1)
# It takes minutes of one core, so it starts first.
set_tests_properties(week_random_test PROPERTIES LABELS week PROCESSORS 4 COST 300 TIMEOUT 2700)
