# What a cluster, a network or an operator can do to a monitor. One file a subject; each case is a cluster of its own. Those that wait longest come first.
etcdmon_test(chaos_test
             SOURCES latency_test.cpp network_test.cpp members_test.cpp path_test.cpp trouble_test.cpp tls_test.cpp endpoints_test.cpp dns_test.cpp
                     control_test.cpp delivery_test.cpp busy_data_test.cpp
             LIBS etcdmon_kit_monitor nlohmann_json::nlohmann_json LABEL chaos TIMEOUT 240)
add_dependencies(chaos_test etcd-monitor)
