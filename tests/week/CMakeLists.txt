# A week on call: simulated clusters and a manual clock, from observations to the texts that channels show. Takes seconds.
# The simulation is optimised, unlike other tests: it repeats hours thousands of times.
add_library(etcdmon_week STATIC claims_data.cpp claims_members.cpp claims_periods.cpp cluster.cpp faults.cpp generator.cpp inbox.cpp message_check.cpp page_check.cpp past.cpp
            problems.cpp sentences.cpp services.cpp simulation.cpp truth.cpp ${PROJECT_SOURCE_DIR}/src/monitoring/collect/testing/test_cluster.cpp)
etcdmon_unity(etcdmon_week)
target_include_directories(etcdmon_week PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_precompile_headers(etcdmon_week REUSE_FROM etcdmon_pch)
target_link_libraries(etcdmon_week PUBLIC etcdmon_pch etcdmon_app etcdmon_notify etcdmon_alert etcdmon_collect etcdmon_store
                      nlohmann_json::nlohmann_json re2 GTest::gtest)

etcdmon_test(week_test
             SOURCES cases_test.cpp events.cpp events_test.cpp known_failures.cpp network_cases_test.cpp on_call_test.cpp oracle_test.cpp overlap_test.cpp
                     pages_test.cpp random_test.cpp upgrade_test.cpp week_test.cpp
             LIBS etcdmon_week etcdmon_kit yaml-cpp
             LABEL week)
# It takes minutes of one core, so it starts first.
set_tests_properties(week_test PROPERTIES COST 300 TIMEOUT 2700)
