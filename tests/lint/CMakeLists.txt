find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)
add_test(NAME Lint.FindsItsSamples COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/lint_test.py)
add_test(NAME KnownFaults.AreCompleteAndDocumented COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/known_faults_test.py)
add_test(NAME Grafana.DashboardsAreCurrent COMMAND Python3::Interpreter ${CMAKE_SOURCE_DIR}/deploy/grafana/generate.py --check)
set(if_promtool ${CMAKE_CURRENT_SOURCE_DIR}/if-promtool.sh)
add_test(NAME Grafana.Panels COMMAND ${if_promtool} ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/deploy/grafana/panels_test.py)
add_test(NAME Prometheus.AlertRules COMMAND ${if_promtool} promtool test rules etcd-monitor-rules_test.yml
         WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}/deploy/prometheus)
set_tests_properties(Grafana.Panels Prometheus.AlertRules PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(Lint.FindsItsSamples KnownFaults.AreCompleteAndDocumented Grafana.DashboardsAreCurrent Grafana.Panels Prometheus.AlertRules
                     PROPERTIES LABELS unit TIMEOUT 60)
