# Tests of the program as users run it.
add_test(NAME InstalledLibrary
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed_library_test.sh ${PROJECT_BINARY_DIR})
set_tests_properties(InstalledLibrary PROPERTIES LABELS e2e TIMEOUT 480 PROCESSORS 4)
get_property(runs_elsewhere GLOBAL PROPERTY ETCDMON_RUNS_ELSEWHERE)
if(runs_elsewhere)
  add_test(NAME OldGlibc COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old_glibc_test.sh $<TARGET_FILE:etcd-monitor>)
  set_tests_properties(OldGlibc PROPERTIES LABELS e2e TIMEOUT 60)
endif()
add_test(NAME FetchContent COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fetch_content_test.sh)
set_tests_properties(FetchContent PROPERTIES LABELS e2e TIMEOUT 120)
etcdmon_test(e2e_test
             SOURCES binary_test.cpp demo_test.cpp health_test.cpp delivery_test.cpp bench_test.cpp history_test.cpp alerts_command_test.cpp queue_test.cpp full_disk_test.cpp
                     storm_test.cpp alert_stories_test.cpp access_test.cpp commands_test.cpp config_check_test.cpp next_step_test.cpp
                     anomalies_test.cpp explain_command_test.cpp member_command_test.cpp check_upgrade_test.cpp installations_test.cpp
                     released.cpp released_schema.cpp released_interface_test.cpp released_data_test.cpp downgrade_test.cpp
             LIBS etcdmon_kit etcdmon_store etcdmon_alert etcdmon_api etcdmon_snapshot nlohmann_json::nlohmann_json LABEL e2e TIMEOUT 240)
add_dependencies(e2e_test etcd-monitor etcdmon etcdmon_client_library) # InstalledLibrary installs them

# Debian's own Python has the packages that install-deps.sh installs; PATH may find another one first.
add_test(NAME NodeTools COMMAND ${PROJECT_SOURCE_DIR}/scripts/fetch/node-tools.sh ${PROJECT_BINARY_DIR}/node)
set_tests_properties(NodeTools PROPERTIES FIXTURES_SETUP node_tools LABELS e2e TIMEOUT 600)
add_test(NAME Contract COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/contract_test.py
         $<TARGET_FILE:etcd-monitor> ${PROJECT_BINARY_DIR}/node)
set_tests_properties(Contract PROPERTIES FIXTURES_REQUIRED node_tools LABELS e2e TIMEOUT 120 PROCESSORS 2)

# `make test` also runs on systems without Debian's Python.
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
# `make test` has no second try, so nothing runs beside its cluster.
add_test(NAME MainJobs COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/main_jobs_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(MainJobs PROPERTIES LABELS main-jobs TIMEOUT 600 RUN_SERIAL ON)

add_test(NAME ExplainLog COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/explain_log_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(ExplainLog PROPERTIES LABELS e2e TIMEOUT 120 PROCESSORS 2)

add_test(NAME SplitBrain COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/split_brain_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(SplitBrain PROPERTIES LABELS e2e TIMEOUT 240 COST 60)

add_test(NAME RunbookMoves COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/runbook_moves_test.py)
set_tests_properties(RunbookMoves PROPERTIES LABELS e2e TIMEOUT 120)

add_test(NAME FrozenMember COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/frozen_member_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(FrozenMember PROPERTIES LABELS e2e TIMEOUT 120)

add_test(NAME WrongPort COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/wrong_port_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(WrongPort PROPERTIES LABELS e2e TIMEOUT 120)
add_test(NAME PeerPort COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/peer_port_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(PeerPort PROPERTIES LABELS e2e TIMEOUT 120)
add_test(NAME RootStatus COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/root_status_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(RootStatus PROPERTIES LABELS e2e TIMEOUT 120)
add_test(NAME LostData COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/lost_data_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(LostData PROPERTIES LABELS e2e TIMEOUT 240)

foreach(part Files Undelete Deletions Dependents ClusterChecks SavedHistory Excerpts BusyCluster Room Interruptions InterruptionsNightly)
  add_test(NAME CtlFiles.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ctl_files_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(CtlFiles.${part} PROPERTIES LABELS e2e TIMEOUT 480)
endforeach()
add_test(NAME CtlFiles.AllVersionsNightly COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ctl_files_test.py $<TARGET_FILE:etcd-monitor>
         --all-versions Files Undelete Deletions Dependents ClusterChecks SavedHistory Excerpts BusyCluster Room)
set_tests_properties(CtlFiles.InterruptionsNightly CtlFiles.AllVersionsNightly PROPERTIES LABELS nightly TIMEOUT 900)

foreach(part ChangeLog TypedAgain DamagedLog SecuredLog DoubtfulLog LongLog Revert Period RevertInterruptions Nightly)
  add_test(NAME CtlPast.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ctl_past_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(CtlPast.${part} PROPERTIES LABELS e2e TIMEOUT 240)
endforeach()
set_tests_properties(CtlPast.Nightly PROPERTIES LABELS nightly TIMEOUT 900)

# The commands that `ctl revert` prints, typed on a real API server.
add_test(NAME GetKubernetes COMMAND ${PROJECT_SOURCE_DIR}/scripts/fetch/get-kubernetes.sh)
set_tests_properties(GetKubernetes PROPERTIES FIXTURES_SETUP kubernetes LABELS e2e TIMEOUT 600)
add_test(NAME RevertObjects COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/revert_objects_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(RevertObjects PROPERTIES FIXTURES_REQUIRED kubernetes LABELS e2e TIMEOUT 400 PROCESSORS 2 COST 60)

foreach(part Secured Flags Expected Shares Objects)
  add_test(NAME NoticedDeletions.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/noticed_deletions_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(NoticedDeletions.${part} PROPERTIES LABELS e2e TIMEOUT 300)
endforeach()

foreach(part Restarts Restored Members Secured Survivor Room Costs SmallVolume SharedDisk Unwritable StorageNightly SameIdNightly RequestsNightly)
  add_test(NAME ChangeCapture.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/change_capture_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(ChangeCapture.${part} PROPERTIES LABELS e2e TIMEOUT 300)
endforeach()
set_tests_properties(ChangeCapture.Room ChangeCapture.StorageNightly ChangeCapture.SameIdNightly ChangeCapture.RequestsNightly
                     PROPERTIES LABELS nightly TIMEOUT 600)

add_test(NAME RecordedCauses COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/recorded_causes_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(RecordedCauses PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME DefaultAccess COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/default_access_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(DefaultAccess PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME SelfRules COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/self_rules_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(SelfRules PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME Doctor COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/doctor_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Doctor PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME RejectedClient COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/rejected_client_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(RejectedClient PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME MemberChanges COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/member_changes_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(MemberChanges PROPERTIES LABELS nightly TIMEOUT 300)

add_test(NAME TeamChannels COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/team_channels_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(TeamChannels PROPERTIES LABELS e2e TIMEOUT 400)

add_test(NAME LostInputs COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/lost_inputs_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(LostInputs PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME ServiceCommands COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/service_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(ServiceCommands PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME UnusableState COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/unusable_state_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(UnusableState PROPERTIES LABELS e2e TIMEOUT 300)

add_test(NAME KeyCount COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/key_count_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(KeyCount PROPERTIES LABELS e2e TIMEOUT 300)

foreach(part Sampling HistoryNightly ClientsNightly)
  add_test(NAME Writes.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/writes_test.py $<TARGET_FILE:etcd-monitor> ${part})
endforeach()
set_tests_properties(Writes.Sampling PROPERTIES LABELS e2e TIMEOUT 300)
set_tests_properties(Writes.HistoryNightly Writes.ClientsNightly PROPERTIES LABELS nightly TIMEOUT 900)

add_test(NAME Top COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/top_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Top PROPERTIES LABELS e2e TIMEOUT 120 PROCESSORS 2)

add_test(NAME Report COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/report_test.py $<TARGET_FILE:etcd-monitor>)
# It waits for two minutes, so it starts first: the other tests run meanwhile.
set_tests_properties(Report PROPERTIES LABELS e2e TIMEOUT 300 PROCESSORS 2 COST 200)

add_test(NAME CommandLine COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/command_line_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(CommandLine PROPERTIES LABELS e2e TIMEOUT 480 PROCESSORS 2)

add_test(NAME ReleasedCommands COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/released_commands_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(ReleasedCommands PROPERTIES LABELS e2e TIMEOUT 400 PROCESSORS 2)

add_test(NAME ManPages COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/man_pages_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(ManPages PROPERTIES LABELS e2e TIMEOUT 240)

# The dashboard in a real browser; `make nightly` runs all of its tests.
add_test(NAME Dashboard COMMAND ${PROJECT_SOURCE_DIR}/ui/test.sh --gate $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Dashboard PROPERTIES LABELS e2e TIMEOUT 1300 PROCESSORS 4)

# The first run installs Grafana's libraries from npm.
add_test(NAME Grafana.Rendering COMMAND /usr/bin/python3 -B ${PROJECT_SOURCE_DIR}/tests/grafana/render_test.py ${PROJECT_BINARY_DIR}/node-grafana)
set_tests_properties(Grafana.Rendering PROPERTIES LABELS e2e TIMEOUT 900 PROCESSORS 4)

# The pages for newcomers. Their many single commands run at night.
foreach(part Pages TaskMaster Summary)
  add_test(NAME Guides.${part} COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/guides_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Guides.${part} PROPERTIES LABELS e2e TIMEOUT 120)
endforeach()
set_tests_properties(Guides.Summary PROPERTIES LABELS nightly TIMEOUT 600)

# The demo's next steps, the first errors, and the bundle.
foreach(part Demo Secured)
  add_test(NAME FirstHour.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/first_hour_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(FirstHour.${part} PROPERTIES LABELS e2e TIMEOUT 300 PROCESSORS 2 COST 60)
endforeach()

# Every backup is restored, also on clusters whose members are all lost.
foreach(part Restore Failures Renamed Encryption Compression BadDays Proof)
  add_test(NAME Backups.${part} COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/backup_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Backups.${part} PROPERTIES LABELS e2e TIMEOUT 300 PROCESSORS 2)
endforeach()
add_test(NAME Backups.Inspection COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/inspection_test.py)
set_tests_properties(Backups.Inspection PROPERTIES LABELS unit TIMEOUT 120)
# They wait for their clusters, so they start early. `make nightly` runs them on all versions of etcd.
add_test(NAME Backups.RestorePlan COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/restore_plan_test.py $<TARGET_FILE:etcd-monitor> --newest)
set_tests_properties(Backups.RestorePlan PROPERTIES LABELS e2e TIMEOUT 900 PROCESSORS 2 COST 200)
add_test(NAME Backups.RestoreScriptsNightly COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/restore_plan_test.py $<TARGET_FILE:etcd-monitor> --nightly)
set_tests_properties(Backups.RestoreScriptsNightly PROPERTIES LABELS nightly TIMEOUT 1500)
add_test(NAME Backups.RestorePlanNightly COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/restore_plan_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Backups.RestorePlanNightly PROPERTIES LABELS nightly TIMEOUT 1500)
foreach(part Restored Gap TypedTimes NewMachine)
  add_test(NAME AfterRestore.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/after_restore_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(AfterRestore.${part} PROPERTIES LABELS e2e TIMEOUT 240)
endforeach()
add_test(NAME AfterRestore.DisasterNightly COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/disaster_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(AfterRestore.DisasterNightly PROPERTIES LABELS nightly TIMEOUT 900)
add_test(NAME Backups.PointInTime COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/point_in_time_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Backups.PointInTime PROPERTIES LABELS e2e TIMEOUT 600 COST 60)
add_test(NAME Backups.PointInTimeNightly COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/point_in_time_test.py $<TARGET_FILE:etcd-monitor> --nightly)
set_tests_properties(Backups.PointInTimeNightly PROPERTIES LABELS nightly TIMEOUT 1500)
set_tests_properties(Backups.BadDays Backups.Encryption PROPERTIES LABELS nightly TIMEOUT 900)

foreach(part Credentials Uploads SeaweedFsNightly)
  add_test(NAME Bucket.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bucket_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Bucket.${part} PROPERTIES LABELS e2e TIMEOUT 300)
endforeach()
set_tests_properties(Bucket.Uploads Bucket.SeaweedFsNightly PROPERTIES LABELS nightly TIMEOUT 900)
add_test(NAME Bucket.GetSeaweedFs COMMAND ${PROJECT_SOURCE_DIR}/scripts/fetch/get-seaweedfs.sh)
set_tests_properties(Bucket.GetSeaweedFs PROPERTIES FIXTURES_SETUP seaweedfs LABELS nightly TIMEOUT 600)
set_tests_properties(Bucket.SeaweedFsNightly PROPERTIES FIXTURES_REQUIRED seaweedfs PROCESSORS 2)

# A standby that takes over. `make nightly` runs the other bad days.
foreach(part TakeOver Pair NamedChannels Answers DefaultAccess Logins BadDays)
  add_test(NAME Fleet.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fleet_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Fleet.${part} PROPERTIES LABELS e2e TIMEOUT 240 PROCESSORS 2 COST 60)
endforeach()
set_tests_properties(Fleet.BadDays PROPERTIES LABELS nightly TIMEOUT 900)
foreach(part SharedRedis FormerOwner ReadOnlyDatabase BadDaysNightly RepairsNightly)
  add_test(NAME Fleet.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fleet_days_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Fleet.${part} PROPERTIES LABELS e2e TIMEOUT 240 PROCESSORS 2)
endforeach()
foreach(part Names HandOver UnusableState WithoutDatabaseNightly IsolationNightly)
  add_test(NAME Fleet.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fleet_lease_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Fleet.${part} PROPERTIES LABELS e2e TIMEOUT 240 PROCESSORS 2)
endforeach()
foreach(part OlderDatabase KnownToOneMonitor MergesNightly)
  add_test(NAME Fleet.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fleet_ledger_test.py $<TARGET_FILE:etcd-monitor> ${part})
  set_tests_properties(Fleet.${part} PROPERTIES LABELS e2e TIMEOUT 240 PROCESSORS 2)
endforeach()
set_tests_properties(Fleet.MergesNightly Fleet.BadDaysNightly Fleet.RepairsNightly Fleet.WithoutDatabaseNightly Fleet.IsolationNightly PROPERTIES LABELS nightly TIMEOUT 1800)

# Two repairs of real clusters, side by side; `make nightly` runs all of them on all versions of etcd.
add_test(NAME FollowedSteps COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/followed_steps_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(FollowedSteps PROPERTIES LABELS e2e TIMEOUT 240 COST 40)

foreach(part approves_a_defragmentation killed_monitor_continues)
  add_test(NAME Repairs.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/repairs_test.py
           $<TARGET_FILE:etcd-monitor> --newest -k ${part})
  # They wait for a minute, so they start early.
  set_tests_properties(Repairs.${part} PROPERTIES LABELS e2e TIMEOUT 240 COST 100)
endforeach()
foreach(part RepairNow RepairNowNightly)
  add_test(NAME ${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/repair_now_test.py $<TARGET_FILE:etcd-monitor> ${part})
endforeach()
set_tests_properties(RepairNow PROPERTIES LABELS e2e TIMEOUT 240 COST 60)
set_tests_properties(RepairNowNightly PROPERTIES LABELS nightly TIMEOUT 1200)
foreach(part rolling_restart other_losses)
  add_test(NAME Maintenance.${part} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/maintenance_test.py $<TARGET_FILE:etcd-monitor> -k ${part})
  set_tests_properties(Maintenance.${part} PROPERTIES LABELS e2e TIMEOUT 240)
endforeach()
# $ETCDMON_FAULTS_MINUTES has its duration; scripts/test/nightly.sh sets it.
add_test(NAME Repairs.RandomFaults COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/random_faults_test.py $<TARGET_FILE:etcd-monitor>)
set_tests_properties(Repairs.RandomFaults PROPERTIES LABELS nightly TIMEOUT 4800 PROCESSORS 2 COST 4000)
