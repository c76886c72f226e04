# The rules that the mixin does not have.
evaluation_interval: 1m

tests:
  - name: one voter of three is unreachable
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x70'}
      - {series: 'up{instance="infra2"}', values: '1x70'}
      - {series: 'up{instance="infra3"}', values: '1x4 0x66'}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorumAtRisk}
      - {eval_time: 10m, alertname: QuorumAtRisk, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 64m, alertname: QuorumAtRisk, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 65m, alertname: QuorumAtRisk, exp_alerts: [{exp_labels: {severity: critical}}]}
      - {eval_time: 20m, alertname: AvailableNodes}

  - name: two voters can afford no loss, and that is how they were built
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x40'}
      - {series: 'up{instance="infra2"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorumAtRisk, exp_alerts: [{exp_labels: {severity: info}}]}

  - name: two of three are unreachable
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x40'}
      - {series: 'up{instance="infra2"}', values: '1x4 0x40'}
      - {series: 'up{instance="infra3"}', values: '1x4 0x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: AvailableNodes}
      - eval_time: 6m
        alertname: AvailableNodes
        exp_alerts: [{exp_labels: {severity: critical}, exp_annotations: {summary: 'The cluster test is down: only 1 of its 3 members is up, and 2 are needed.'}}]
      - {eval_time: 8m, alertname: QuorumLost, exp_alerts: [{exp_labels: {severity: critical}}]}
      - {eval_time: 20m, alertname: QuorumAtRisk}

  - name: etcd has raised an alarm
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_server_alarms{instance="infra1", alarm_type="NOSPACE"}', values: '0x4 1x20'}
      - {series: 'up{instance="infra2"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: AlarmActive}
      - {eval_time: 6m, alertname: AlarmActive, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 6m, alertname: AlarmNospace, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 6m, alertname: AlarmCorrupt}

  - name: a follower falls behind, and one does not apply what was committed
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_applied_total{instance="infra1"}', values: '100000+1000x40'}
      - {series: 'etcd_server_proposals_committed_total{instance="infra1"}', values: '100000+1000x40'}
      - {series: 'etcd_server_proposals_applied_total{instance="infra2"}', values: '95000+1000x40'}
      - {series: 'etcd_server_proposals_committed_total{instance="infra2"}', values: '100000+1000x40'}
      - {series: 'etcd_server_proposals_applied_total{instance="infra3"}', values: '99000+1000x40'}
      - {series: 'etcd_server_proposals_committed_total{instance="infra3"}', values: '100500+1000x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RevisionStall, exp_alerts: [{exp_labels: {severity: warning, subject: infra2}}]}
      - eval_time: 5m
        alertname: ApplyLag
        exp_alerts:
          - {exp_labels: {severity: critical, subject: infra2}}
          - {exp_labels: {severity: warning, subject: infra3}}

  - name: proposals, heartbeats, watchers and descriptors
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_pending{instance="infra1"}', values: '6x40'}
      - {series: 'etcd_server_proposals_pending{instance="infra2"}', values: '5x40'}
      - {series: 'etcd_server_heartbeat_send_failures_total{instance="infra1"}', values: '0+20x40'}
      - {series: 'etcd_server_heartbeat_send_failures_total{instance="infra2"}', values: '0 1x40'}
      - {series: 'etcd_debugging_mvcc_slow_watcher_total{instance="infra1"}', values: '0 3x40'}
      - {series: 'etcd_debugging_mvcc_pending_events_total{instance="infra1"}', values: '0 900x40'}
      - {series: 'etcd_debugging_mvcc_slow_watcher_total{instance="infra2"}', values: '3x40'}
      - {series: 'etcd_debugging_mvcc_pending_events_total{instance="infra2"}', values: '0x40'}
      - {series: 'process_open_fds{instance="infra1"}', values: '850x40'}
      - {series: 'process_max_fds{instance="infra1"}', values: '1000x40'}
      - {series: 'process_open_fds{instance="infra2"}', values: '950x40'}
      - {series: 'process_max_fds{instance="infra2"}', values: '1000x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: PendingProposals}
      - {eval_time: 5m, alertname: PendingProposals, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 10m, alertname: HeartbeatFailures, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 2m, alertname: SlowWatchers}
      - {eval_time: 3m, alertname: SlowWatchers, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - eval_time: 2m
        alertname: FdHigh
        exp_alerts:
          - {exp_labels: {severity: warning, subject: infra1}}
          - {exp_labels: {severity: critical, subject: infra2}}

  - name: no compaction
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_current_revision{instance="infra1"}', values: '1+1000x200'}
      - {series: 'etcd_debugging_mvcc_compact_revision{instance="infra1"}', values: '0x150 140000x50'}
    alert_rule_test:
      - {eval_time: 119m, alertname: CompactionStalled}
      - {eval_time: 125m, alertname: CompactionStalled, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 155m, alertname: CompactionStalled}

  - name: a defragmentation holds up what is to be applied, and ends
    interval: 10s
    input_series:
      - {series: 'etcd_disk_defrag_inflight{instance="infra1"}', values: '0x5 1x20 0x20'}
      - {series: 'etcd_server_proposals_applied_total{instance="infra1"}', values: '100000x25 200000x20'}
      - {series: 'etcd_server_proposals_committed_total{instance="infra1"}', values: '100000x5 104500x20 200000x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: ApplyLag}
      - {eval_time: 5m, alertname: ApplyLag}

  - name: a defragmentation does not end
    interval: 10s
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x90'}
      - {series: 'etcdmon_verdict{instance="infra1", check="Defragmenting", severity="info"}', values: '0x5 1x80'}
    alert_rule_test:
      - {eval_time: 1m, alertname: DefragInProgress}
      - {eval_time: 3m, alertname: DefragInProgress, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}

  - name: releases with faults
    interval: 1m
    input_series:
      - {series: 'etcd_server_version{instance="infra1", server_version="3.5.2"}', values: '1x20'}
      - {series: 'etcd_server_version{instance="infra2", server_version="3.5.37"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: KnownBadVersion, exp_alerts: [{exp_labels: {severity: warning, subject: etcd 3.5.2}}]}

  - name: reads are slow, and the leader changes often
    interval: 1m
    input_series:
      - {series: 'etcdmon_member_probe_read_p50_seconds{instance="infra1"}', values: '0.05x4 0.15x40'}
      - {series: 'etcd_server_is_leader{instance="infra1"}', values: '1 1 0 1 0 1x30'}
      - {series: 'etcd_server_is_leader{instance="infra2"}', values: '0 0 1 0 1 0x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: HighLatency}
      - {eval_time: 6m, alertname: HighLatency, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 4m, alertname: LeaderChanges}
      - eval_time: 6m
        alertname: LeaderChanges
        exp_alerts: [{exp_labels: {severity: warning}, exp_annotations: {summary: The leader of test has changed 4 times within 3 minutes.}}]
      - {eval_time: 8m, alertname: LeaderChanges}

  - name: heartbeats were late for two minutes, and are late for long
    interval: 1m
    input_series:
      - {series: 'etcd_server_heartbeat_send_failures_total{instance="infra1"}', values: '0x3 100 200x30'}
      - {series: 'etcd_server_heartbeat_send_failures_total{instance="infra2"}', values: '0x3 100+100x9 1000x20'}
    alert_rule_test:
      - {eval_time: 7m, alertname: HeartbeatFailures, exp_alerts: [{exp_labels: {severity: warning, subject: infra2}}]}
      - {eval_time: 13m, alertname: HeartbeatFailures, exp_alerts: [{exp_labels: {severity: warning, subject: infra2}}]}
      - {eval_time: 15m, alertname: HeartbeatFailures}

  - name: a member knows no leader, while another leads
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x40'}
      - {series: 'up{instance="infra2"}', values: '1x40'}
      - {series: 'etcd_server_has_leader{instance="infra3"}', values: '1x2 0x8 1x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: PartitionSuspected}
      - {eval_time: 10m, alertname: PartitionSuspected, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 15m, alertname: PartitionSuspected}
