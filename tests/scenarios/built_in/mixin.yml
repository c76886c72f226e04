# The alerts of etcd's mixin, on what brings them about.
evaluation_interval: 1m

tests:
  - name: one member after the other goes
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x3 0x40'}
      - {series: 'up{instance="infra2"}', values: '1x5 0x40'}
      - {series: 'up{instance="infra3"}', values: '1x9 0x40'}
    alert_rule_test:
      - {eval_time: 8m, alertname: etcdInsufficientMembers}
      - eval_time: 9m
        alertname: etcdInsufficientMembers
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'The cluster test is down: only 1 of its 3 members is up, and 2 are needed.'}
      - eval_time: 11m
        alertname: etcdInsufficientMembers
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'The cluster test is down: no member is up.'}
      - {eval_time: 23m, alertname: etcdMembersDown}
      - eval_time: 24m
        alertname: etcdMembersDown
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "infra1, infra2 and infra3 of test are down."}

  - name: a learner counts on neither side
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x20'}
      - {series: 'up{instance="infra2"}', values: '1x20'}
      - {series: 'up{instance="infra3"}', values: '0x20'}
      - {series: 'up{instance="infra4"}', values: '1x20'}
      - {series: 'etcd_server_is_learner{instance="infra4"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 15m, alertname: etcdInsufficientMembers}

  - name: the leader changes four times, and three times
    interval: 1m
    input_series:
      - {series: 'etcd_server_is_leader{instance="infra1"}', values: '1 1 0 0 0 1 1 1 0 0 0 1x30'}
      - {series: 'etcd_server_is_leader{instance="infra2"}', values: '0 0 1 1 1 0 0 0 1 1 1 0x30'}
    alert_rule_test:
      - {eval_time: 15m, alertname: etcdHighNumberOfLeaderChanges}
      - eval_time: 16m
        alertname: etcdHighNumberOfLeaderChanges
        exp_alerts: [{exp_labels: {severity: warning}, exp_annotations: {summary: The leader of test has changed 4 times within 9 minutes.}}]
      - {eval_time: 22m, alertname: etcdHighNumberOfLeaderChanges}

  - name: a member without a leader
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{instance="infra1"}', values: '1x20'}
      - {series: 'etcd_server_has_leader{instance="infra2"}', values: '1 1 0x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: etcdNoLeader}
      - {eval_time: 3m, alertname: etcdNoLeader, exp_alerts: [{exp_labels: {severity: critical, subject: infra2}}]}

  - name: requests fail
    interval: 1m
    input_series:
      - {series: 'grpc_server_started_total{instance="infra1", grpc_method="Put", grpc_type="unary"}', values: '0+1000x40'}
      - {series: 'grpc_server_handled_total{instance="infra1", grpc_method="Put", grpc_type="unary", grpc_code="OK"}', values: '0+980x40'}
      - {series: 'grpc_server_handled_total{instance="infra1", grpc_method="Put", grpc_type="unary", grpc_code="Unavailable"}', values: '0+20x40'}
      - {series: 'grpc_server_started_total{instance="infra2", grpc_method="Put", grpc_type="unary"}', values: '0+1000x40'}
      - {series: 'grpc_server_handled_total{instance="infra2", grpc_method="Put", grpc_type="unary", grpc_code="OK"}', values: '0+900x40'}
      - {series: 'grpc_server_handled_total{instance="infra2", grpc_method="Put", grpc_type="unary", grpc_code="Internal"}', values: '0+100x40'}
      - {series: 'grpc_server_started_total{instance="infra3", grpc_method="Put", grpc_type="unary"}', values: '0+1000x40'}
      - {series: 'grpc_server_handled_total{instance="infra3", grpc_method="Put", grpc_type="unary", grpc_code="OK"}', values: '0+1000x40'}
      - {series: 'grpc_server_handled_total{instance="infra3", grpc_method="Watch", grpc_type="bidi_stream", grpc_code="Canceled"}', values: '0+1000x40'}
      - {series: 'grpc_server_handled_total{instance="infra3", grpc_method="LeaseKeepAlive", grpc_type="bidi_stream", grpc_code="Unavailable"}', values: '0+1000x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: etcdHighNumberOfFailedGRPCRequests}
      - {eval_time: 7m, alertname: etcdHighNumberOfFailedGRPCRequests, exp_alerts: [{exp_labels: {severity: critical, subject: infra2}}]}
      - eval_time: 12m
        alertname: etcdHighNumberOfFailedGRPCRequests
        exp_alerts:
          - {exp_labels: {severity: warning, subject: infra1}}
          - {exp_labels: {severity: critical, subject: infra2}}

  - name: clients give up waiting for a lock
    interval: 1m
    input_series:
      - {series: 'grpc_server_started_total{instance="infra1", grpc_method="Put", grpc_type="unary"}', values: '0+780x20'}
      - {series: 'grpc_server_handled_total{instance="infra1", grpc_method="Put", grpc_type="unary", grpc_code="OK"}', values: '0+780x20'}
      - {series: 'grpc_server_started_total{instance="infra1", grpc_method="Lock", grpc_type="unary"}', values: '0+220x20'}
      - {series: 'grpc_server_handled_total{instance="infra1", grpc_method="Lock", grpc_type="unary", grpc_code="Canceled"}', values: '0+220x20'}
    alert_rule_test:
      - eval_time: 7m
        alertname: etcdHighNumberOfFailedGRPCRequests
        exp_alerts:
          - exp_labels: {severity: critical, subject: infra1}
            exp_annotations: {summary: '22 % of the requests to infra1 of test are failing, mostly Lock requests.'}

  - name: requests are slow
    interval: 1m
    input_series:
      - {series: 'grpc_server_handling_seconds_bucket{instance="infra1", grpc_service="etcdserverpb.KV", grpc_method="Range", grpc_type="unary", le="0.1"}', values: '0+900x40'}
      - {series: 'grpc_server_handling_seconds_bucket{instance="infra1", grpc_service="etcdserverpb.KV", grpc_method="Range", grpc_type="unary", le="0.25"}', values: '0+1000x40'}
      - {series: 'grpc_server_handling_seconds_bucket{instance="infra1", grpc_service="etcdserverpb.KV", grpc_method="Range", grpc_type="unary", le="+Inf"}', values: '0+1000x40'}
      - {series: 'grpc_server_handling_seconds_count{instance="infra1", grpc_service="etcdserverpb.KV", grpc_method="Range", grpc_type="unary"}', values: '0+1000x40'}
      - {series: 'grpc_server_handling_seconds_sum{instance="infra1", grpc_service="etcdserverpb.KV", grpc_method="Range", grpc_type="unary"}', values: '0+90x40'}
    alert_rule_test:
      - {eval_time: 9m, alertname: etcdGRPCRequestsSlow}
      - {eval_time: 12m, alertname: etcdGRPCRequestsSlow, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}

  - name: a peer is slow
    interval: 1m
    input_series:
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{instance="infra1", To="2", le="0.1"}', values: '0+10x40'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{instance="infra1", To="2", le="0.4"}', values: '0+20x40'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{instance="infra1", To="2", le="+Inf"}', values: '0+20x40'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_count{instance="infra1", To="2"}', values: '0+20x40'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_sum{instance="infra1", To="2"}', values: '0+3x40'}
      - {series: 'up{instance="infra2"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 9m, alertname: etcdMemberCommunicationSlow}
      - {eval_time: 12m, alertname: etcdMemberCommunicationSlow, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}

  - name: proposals fail
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_failed_total{instance="infra1"}', values: '0+400x40'}
      - {series: 'etcd_server_proposals_failed_total{instance="infra2"}', values: '0+200x40'}
    alert_rule_test:
      - {eval_time: 14m, alertname: etcdHighNumberOfFailedProposals}
      - {eval_time: 17m, alertname: etcdHighNumberOfFailedProposals, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}

  - name: disks are slow
    interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra1", le="0.5"}', values: '0+90x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra1", le="0.8"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra1", le="+Inf"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_count{instance="infra1"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_sum{instance="infra1"}', values: '0+50x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra2", le="1"}', values: '0+90x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra2", le="4"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra2", le="+Inf"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_count{instance="infra2"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_sum{instance="infra2"}', values: '0+50x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra3", le="0.008"}', values: '0+90x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra3", le="0.016"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="infra3", le="+Inf"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_count{instance="infra3"}', values: '0+100x40'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_sum{instance="infra3"}', values: '0+1x40'}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{instance="infra3", le="0.2"}', values: '0+90x40'}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{instance="infra3", le="0.4"}', values: '0+100x40'}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{instance="infra3", le="+Inf"}', values: '0+100x40'}
      - {series: 'etcd_disk_backend_commit_duration_seconds_count{instance="infra3"}', values: '0+100x40'}
      - {series: 'etcd_disk_backend_commit_duration_seconds_sum{instance="infra3"}', values: '0+9x40'}
    alert_rule_test:
      - {eval_time: 9m, alertname: etcdHighFsyncDurations}
      - eval_time: 12m
        alertname: etcdHighFsyncDurations
        exp_alerts:
          - {exp_labels: {severity: warning, subject: infra1}}
          - {exp_labels: {severity: critical, subject: infra2}}
      - eval_time: 12m
        alertname: FsyncSlow
        exp_alerts:
          - {exp_labels: {severity: info, subject: infra1}}
          - {exp_labels: {severity: info, subject: infra2}}
          - {exp_labels: {severity: info, subject: infra3}}
      - {eval_time: 12m, alertname: etcdHighCommitDurations, exp_alerts: [{exp_labels: {severity: warning, subject: infra3}}]}
      - {eval_time: 12m, alertname: CommitSlow, exp_alerts: [{exp_labels: {severity: info, subject: infra3}}]}

  - name: databases fill, grow and are full of holes
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_bytes{instance="infra1"}', values: '1930000000x90'}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{instance="infra1"}', values: '1900000000x90'}
      - {series: 'etcd_server_quota_backend_bytes{instance="infra1"}', values: '2000000000x90'}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{instance="infra2"}', values: '300000000+8000000x90'}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{instance="infra2"}', values: '300000000+8000000x90'}
      - {series: 'etcd_server_quota_backend_bytes{instance="infra2"}', values: '2000000000x90'}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{instance="infra3"}', values: '1000000000x90'}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{instance="infra3"}', values: '300000000x90'}
      - {series: 'etcd_server_quota_backend_bytes{instance="infra3"}', values: '2000000000x90'}
    alert_rule_test:
      - {eval_time: 9m, alertname: etcdDatabaseQuotaLowSpace}
      - {eval_time: 11m, alertname: etcdDatabaseQuotaLowSpace, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 85m, alertname: etcdExcessiveDatabaseGrowth, exp_alerts: [{exp_labels: {severity: warning, subject: infra2}}]}
      - eval_time: 11m
        alertname: etcdDatabaseHighFragmentationRatio
        exp_alerts:
          - exp_labels: {severity: warning, subject: infra3}
            exp_annotations: {description: A defragmentation returns the rest to the file system.}
      - {eval_time: 5m, alertname: QuotaSteps, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 5m, alertname: DatabaseSize, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
