# promtool test rules etcd-monitor-rules_test.yml: each alert fires on its fault after its `for`, and not before or without the fault.
rule_files: [etcd-monitor-rules.yml]
evaluation_interval: 15s
tests:
  - name: a monitor that is missing
    interval: 15s
    input_series: []
    alert_rule_test:
      - {alertname: EtcdMonitorMissing, eval_time: 4m, exp_alerts: []}
      - alertname: EtcdMonitorMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Prometheus is not receiving data from etcd-monitor.
              description: Either its etcd clusters are not being monitored, or the scrape is failing. Run `systemctl status etcd-monitor` on its host, then check the Prometheus targets.

  - name: one of two monitors is missing, beside other targets
    interval: 1m
    input_series:
      - {series: 'up{job="monitors",instance="a:8080"}', values: 1x120}
      - {series: 'up{job="monitors",instance="b:8080"}', values: 1x5 0x120}
      - {series: 'up{job="monitors",instance="c:9100"}', values: 0x120}
      - {series: 'etcdmon_build_info{job="monitors",instance="a:8080"}', values: 1x120}
      - {series: 'etcdmon_build_info{job="monitors",instance="b:8080"}', values: 1x5 stale}
    alert_rule_test:
      - {alertname: EtcdMonitorMissing, eval_time: 10m, exp_alerts: []}
      - alertname: EtcdMonitorMissing
        eval_time: 11m
        exp_alerts: &b
          - exp_labels: {severity: critical, job: monitors, instance: 'b:8080'}
            exp_annotations:
              summary: Prometheus is not receiving data from etcd-monitor at b:8080.
              description: Either its etcd clusters are not being monitored, or the scrape is failing. Run `systemctl status etcd-monitor` on its host, then check the Prometheus targets.
      - {alertname: EtcdMonitorMissing, eval_time: 2h, exp_alerts: *b}

  - name: the only monitor is missing
    interval: 1m
    input_series:
      - {series: 'up{job="monitors",instance="a:8080"}', values: 1x5 0x100}
      - {series: 'etcdmon_build_info{job="monitors",instance="a:8080"}', values: 1x5 stale}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}

  - name: a monitor that does not work
    interval: 15s
    input_series:
      - {series: 'etcdmon_build_info{instance="m:8080"}', values: 1x100}
      - {series: 'etcdmon_cluster_view_timestamp_seconds{instance="m:8080",cluster="shop"}', values: 0x100}
      - {series: 'etcdmon_cluster_pulse_rounds_total{instance="m:8080",cluster="shop"}', values: 0+15x100}
      - {series: 'etcdmon_cluster_pulse_rounds_voided_total{instance="m:8080",cluster="shop"}', values: 0+9x100}
      - {series: 'etcdmon_outbox_waiting{instance="m:8080",channel="slack"}', values: 2x100}
      - {series: 'etcdmon_outbox_waiting{instance="m:8080",channel="email"}', values: 0x100}
      - {series: 'etcdmon_state_db_failing{instance="m:8080"}', values: 1x100}
    alert_rule_test:
      - {alertname: EtcdMonitorMissing, eval_time: 20m, exp_alerts: []}
      - {alertname: EtcdMonitorStalled, eval_time: 2m, exp_alerts: []}
      - alertname: EtcdMonitorStalled
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: etcd-monitor has not evaluated shop for 4m 0s.
              runbook_url: http://m:8080/docs/runbooks/MonitorStalled
      - alertname: EtcdMonitorIsolated
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: 'etcd-monitor cannot evaluate shop: the monitor itself is delayed or disconnected.'
              runbook_url: http://m:8080/docs/runbooks/MonitorIsolated
      - {alertname: EtcdMonitorCannotNotify, eval_time: 14m, exp_alerts: []}
      - alertname: EtcdMonitorCannotNotify
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', channel: slack}
            exp_annotations:
              summary: etcd-monitor has been unable to deliver notifications to slack for 15 minutes.
              runbook_url: http://m:8080/docs/runbooks/ChannelBroken
      - alertname: EtcdMonitorStateNotSaved
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080'}
            exp_annotations:
              summary: etcd-monitor cannot write its state. A restart would lose notifications.
              runbook_url: http://m:8080/docs/runbooks/StateNotSaved

  - name: a voter in an unknown state is not down
    interval: 1m
    input_series:
      - {series: 'etcdmon_cluster_failures_tolerated{instance="m:8080",cluster="shop"}', values: 0x90}
      - {series: 'etcdmon_cluster_voters{instance="m:8080",cluster="shop"}', values: 3x90}
      - {series: 'etcdmon_cluster_quorum_size{instance="m:8080",cluster="shop"}', values: 2x90}
      - {series: 'etcdmon_cluster_available_voters{instance="m:8080",cluster="shop"}', values: 2x90}
      - {series: 'etcdmon_cluster_unknown_voters{instance="m:8080",cluster="shop"}', values: 1x90}
    alert_rule_test:
      - {alertname: EtcdQuorumAtRisk, eval_time: 80m, exp_alerts: []}

  - name: a member that only the monitor cannot reach is not reported with those that are down
    interval: 1m
    input_series:
      - {series: 'etcdmon_member_up{instance="m:8080",cluster="shop",member="s2"}', values: 0x10}
      - {series: 'etcdmon_member_up{instance="m:8080",cluster="shop",member="s3"}', values: 0x10}
      - {series: 'etcdmon_member_state{instance="m:8080",cluster="shop",member="s2",state="out_of_reach"}', values: 1x10}
      - {series: 'etcdmon_member_state{instance="m:8080",cluster="shop",member="s3",state="down"}', values: 1x10}
    alert_rule_test:
      - {alertname: EtcdMemberOutOfReach, eval_time: 1m, exp_alerts: []}
      - alertname: EtcdMemberOutOfReach
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s2, state: out_of_reach}
            exp_annotations:
              summary: s2 of shop is up, but etcd-monitor cannot reach it.
              runbook_url: http://m:8080/docs/runbooks/MemberUnreachable
      - alertname: EtcdMemberUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s3}
            exp_annotations:
              summary: s3 of shop is not responding to etcd-monitor.
              runbook_url: http://m:8080/docs/runbooks/MemberUnreachable

  - name: requests fail on s1; s2 has too few; those of s3 are canceled; the counters of s4 begin again
    interval: 1m
    input_series:
      - {series: 'etcdmon_member_requests_total{instance="m:8080",cluster="shop",member="s1",method="range"}', values: 0+400x30}
      - {series: 'etcdmon_member_requests_total{instance="m:8080",cluster="shop",member="s1",method="put"}', values: 0+200x30}
      - {series: 'etcdmon_member_request_errors_total{instance="m:8080",cluster="shop",member="s1",code="unavailable"}', values: 0+20x30}
      - {series: 'etcdmon_member_request_errors_total{instance="m:8080",cluster="shop",member="s1",code="other"}', values: 0+10x30}
      - {series: 'etcdmon_member_requests_total{instance="m:8080",cluster="shop",member="s2",method="put"}', values: 0+60x30}
      - {series: 'etcdmon_member_request_errors_total{instance="m:8080",cluster="shop",member="s2",code="other"}', values: 0+30x30}
      - {series: 'etcdmon_member_requests_total{instance="m:8080",cluster="shop",member="s3",method="put"}', values: 0+600x30}
      - {series: 'etcdmon_member_request_errors_total{instance="m:8080",cluster="shop",member="s3",code="canceled"}', values: 0+60x30}
      - {series: 'etcdmon_member_requests_total{instance="m:8080",cluster="shop",member="s4",method="put"}', values: 9000+600x4 0+600x25}
      - {series: 'etcdmon_member_request_errors_total{instance="m:8080",cluster="shop",member="s4",code="other"}', values: 5000x4 0x25}
    alert_rule_test:
      - {alertname: EtcdRequestsFailing, eval_time: 10m, exp_alerts: []}
      - alertname: EtcdRequestsFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s1}
            exp_annotations:
              summary: 5% of the requests to s1 of shop are failing.
              runbook_url: http://m:8080/docs/runbooks/etcdHighNumberOfFailedGRPCRequests
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s3}
            exp_annotations:
              summary: 10% of the requests to s3 of shop are failing.
              runbook_url: http://m:8080/docs/runbooks/etcdHighNumberOfFailedGRPCRequests

  - name: a cluster with every fault
    interval: 15s
    input_series:
      - {series: 'etcdmon_cluster_has_quorum{instance="m:8080",cluster="shop"}', values: 0x100}
      - {series: 'etcdmon_cluster_failures_tolerated{instance="m:8080",cluster="shop"}', values: 0x300}
      - {series: 'etcdmon_cluster_voters{instance="m:8080",cluster="shop"}', values: 3x300}
      - {series: 'etcdmon_member_up{instance="m:8080",cluster="shop",member="s1",member_id="a1"}', values: 1x100}
      - {series: 'etcdmon_member_up{instance="m:8080",cluster="shop",member="s3",member_id="a3"}', values: 0x100}
      - {series: 'etcdmon_cluster_alarm{instance="m:8080",cluster="shop",member="s1",member_id="a1",type="NOSPACE"}', values: 1x100}
      - {series: 'etcdmon_verdict{instance="m:8080",cluster="shop",check="DataDivergence",severity="critical",subject="s1"}', values: 1x100}
      - {series: 'etcdmon_verdict{instance="m:8080",cluster="shop",check="QuorumLost",severity="critical",subject=""}', values: 1x100}
      - {series: 'etcdmon_verdict{instance="m:8080",cluster="shop",check="MemberUnreachable",severity="warning",subject="s3"}', values: 1x100}
      - {series: 'etcdmon_member_db_size_bytes{instance="m:8080",cluster="shop",member="s1",member_id="a1"}', values: 90x100}
      - {series: 'etcdmon_member_db_quota_bytes{instance="m:8080",cluster="shop",member="s1",member_id="a1"}', values: 100x100}
      - {series: 'etcdmon_member_certificate_expiry_timestamp_seconds{instance="m:8080",cluster="shop",member="s1",member_id="a1",where="client",subject="CN=s1"}', values: 87000x100}
      - {series: 'etcdmon_cluster_last_backup_timestamp_seconds{instance="m:8080",cluster="shop"}', values: -172200x100}
    alert_rule_test:
      - alertname: EtcdQuorumLost
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: shop has lost quorum and cannot accept writes.
              runbook_url: http://m:8080/docs/runbooks/QuorumLost
      - {alertname: EtcdQuorumAtRisk, eval_time: 59m, exp_alerts: []}
      - alertname: EtcdQuorumAtRisk
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: shop will lose quorum if one more member fails.
              runbook_url: http://m:8080/docs/runbooks/QuorumAtRisk
      - {alertname: EtcdMemberUnreachable, eval_time: 1m, exp_alerts: []}
      - alertname: EtcdMemberUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s3, member_id: a3}
            exp_annotations:
              summary: s3 of shop is not responding to etcd-monitor.
              runbook_url: http://m:8080/docs/runbooks/MemberUnreachable
      - alertname: EtcdAlarmActive
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop, member: s1, member_id: a1, type: NOSPACE}
            exp_annotations:
              summary: s1 of shop has raised the alarm NOSPACE.
              runbook_url: http://m:8080/docs/runbooks/AlarmActive
      - alertname: EtcdCriticalFinding
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop, check: DataDivergence, subject: s1}
            exp_annotations:
              summary: 'shop: DataDivergence (s1).'
              runbook_url: http://m:8080/docs/runbooks/DataDivergence
      - alertname: EtcdDatabaseNearQuota
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'm:8080', cluster: shop, member: s1, member_id: a1}
            exp_annotations:
              summary: The database of s1 in shop uses 90% of its quota. At 100%, etcd rejects writes.
              runbook_url: http://m:8080/docs/runbooks/QuotaSteps
      - alertname: EtcdCertificateExpiry
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop, member: s1, member_id: a1, where: client, subject: CN=s1}
            exp_annotations:
              summary: The certificate CN=s1 of s1 in shop expires in 1d 0h 0m 0s.
              runbook_url: http://m:8080/docs/runbooks/CertificateExpiry
      - alertname: EtcdBackupOld
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: The last backup of shop is 2d 0h 0m 0s old.
              runbook_url: http://m:8080/docs/runbooks/BackupAge

  - name: a healthy cluster of one member
    interval: 15s
    input_series:
      - {series: 'etcdmon_build_info{instance="m:8080"}', values: 1x100}
      - {series: 'etcdmon_cluster_has_quorum{instance="m:8080",cluster="one"}', values: 1x100}
      - {series: 'etcdmon_cluster_failures_tolerated{instance="m:8080",cluster="one"}', values: 0x100}
      - {series: 'etcdmon_cluster_voters{instance="m:8080",cluster="one"}', values: 1x100}
    promql_expr_test:
      - {expr: 'count(ALERTS)', eval_time: 20m, exp_samples: []}

  - name: the change log stalls
    interval: 1m
    input_series:
      - {series: 'etcdmon_cluster_change_log_whole{instance="m:8080",cluster="shop"}', values: 0x20}
      - {series: 'etcdmon_cluster_has_leader{instance="m:8080",cluster="shop"}', values: 1x20}
      - {series: 'etcdmon_cluster_change_log_whole{instance="m:8080",cluster="down"}', values: 0x20}
      - {series: 'etcdmon_cluster_has_leader{instance="m:8080",cluster="down"}', values: 0x20}
    alert_rule_test:
      - {alertname: EtcdChangeLogStalled, eval_time: 14m, exp_alerts: []}
      - alertname: EtcdChangeLogStalled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'm:8080', cluster: shop}
            exp_annotations:
              summary: The change log of shop has stalled, or does not continue any backup.
              runbook_url: http://m:8080/docs/runbooks/ChangeLogStalled
