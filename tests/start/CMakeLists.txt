# The gate has one case for each kind of fix.
set(command /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/causes_test.py $<TARGET_FILE:etcd-monitor>)
add_test(NAME Start.Fixes COMMAND ${command} removed grown_by_editing_the_settings only_member_has_a_damaged_wal tokens_differ
                                             settings_were_copied certificates_lack_the_address others_were_rolled_back)
# `--fix` inspects all hosts before each step, which takes so many processes that tests beside it miss their times.
set_tests_properties(Start.Fixes PROPERTIES LABELS e2e TIMEOUT 900 PROCESSORS 8)
add_test(NAME Start.Census COMMAND ${command} config_init_and_check_count_the_members)
set_tests_properties(Start.Census PROPERTIES LABELS e2e TIMEOUT 180)
add_test(NAME Start.CausesNightly COMMAND ${command})
set_tests_properties(Start.CausesNightly PROPERTIES LABELS nightly TIMEOUT 1800 PROCESSORS 2)
