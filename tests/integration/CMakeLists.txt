# Our adapters against the real thing: every version of etcd that is installed, databases, and peers that misbehave.
# net's own test servers stand beside its unit tests.
etcdmon_test(integration_test
             SOURCES etcd_client_test.cpp etcd_operations_test.cpp watch_test.cpp api_server_test.cpp rpc_descriptors_test.cpp rpc_peer_test.cpp
                     outbox_contract_test.cpp state_store_test.cpp redis_outbox_test.cpp redis_locks_test.cpp damaged_files_test.cpp full_disk_test.cpp
                     snapshot_directory_test.cpp
                     postgres_history_test.cpp email_test.cpp alertmanager_test.cpp channels_test.cpp worker_test.cpp
                     push_test.cpp client_library_test.cpp repair_steps_test.cpp
                     ${PROJECT_SOURCE_DIR}/src/foundations/net/testing/tls_peer.cpp
             LIBS etcdmon_kit etcdmon_client etcdmon_repair etcdmon_backup etcdmon_api etcdmon_notify etcdmon_store etcdmon_config etcdmon_etcd etcdmon_wire
                  etcdmon_rpc etcdmon_net etcdmon_model nlohmann_json::nlohmann_json OpenSSL::SSL OpenSSL::Crypto
             LABEL integration)
# Counts what its program allocates.
etcdmon_test(bench_run_test SOURCES bench_run_test.cpp LIBS etcdmon_kit etcdmon_bench LABEL integration)
etcdmon_test(busiest_client_test SOURCES busiest_client_test.cpp LIBS etcdmon_kit etcdmon_alert LABEL integration)
etcdmon_test(key_usage_test SOURCES key_usage_test.cpp
             LIBS etcdmon_kit etcdmon_prefixes etcdmon_insight etcdmon_etcd etcdmon_wire etcdmon_net LABEL integration)

# Hundreds of starts of both programs in a case, each of them half a second with the sanitizers: a label of their own, for
# the program as it is shipped.
etcdmon_test(ctl_program_test SOURCES ctl_differential_test.cpp ctl_commands_test.cpp ctl_delete_test.cpp ctl_input_test.cpp
             LIBS etcdmon_kit nlohmann_json::nlohmann_json LABEL ctl TIMEOUT 600)
add_dependencies(ctl_program_test etcd-monitor)
