# Prometheus alerting rules for etcd-monitor's metrics. See docs/reference/prometheus.md for which groups to use.
#
# The links point to the address that Prometheus scrapes. To use another one:
#   sed -i 's|http://{{ $labels.instance }}|https://etcd-monitor.example.com|' etcd-monitor-rules.yml
groups:
  # Whether etcd-monitor works. Useful in addition to its own notifications, which it cannot send while it is down.
  - name: etcd-monitor
    rules:
      - alert: EtcdMonitorMissing
        # Each monitor that was scraped in the last week or is already missing, or one alert if there is none.
        expr: >-
          up == 0 and on (job, instance) (last_over_time(etcdmon_build_info[7d]) or ALERTS{alertname="EtcdMonitorMissing"})
          or on () absent(etcdmon_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus is not receiving data from etcd-monitor{{ with $labels.instance }} at {{ . }}{{ end }}.'
          description: Either its etcd clusters are not being monitored, or the scrape is failing. Run `systemctl status etcd-monitor` on its host, then check the Prometheus targets.

      - alert: EtcdMonitorDisappeared
        # A target that leaves service discovery has no `up`. Monitors are counted, since a new pod has a new address,
        # and only those that have run for 15 minutes, since a rolling update adds one.
        expr: >-
          max_over_time(count by (job, namespace, service) (etcdmon_build_info and etcdmon_build_info offset 15m)[1d:5m])
          > (count by (job, namespace, service) (etcdmon_build_info or up == 0 and on (job, instance) last_over_time(etcdmon_build_info[7d]))
          or 0 * count by (job, namespace, service) (last_over_time(etcdmon_build_info[1d])))
          and on () etcdmon_build_info
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus finds fewer monitors in {{ or $labels.service $labels.job }} than the {{ $value }} that it had before.'
          description: Check that the pods or hosts of etcd-monitor are running. If you have removed one on purpose, silence this alert for a day.

      - alert: EtcdMonitorRestarting
        # Each start resets the wait of EtcdMonitorMissing.
        expr: changes(process_start_time_seconds[30m]) >= 4 and on (job, instance) last_over_time(etcdmon_uptime_seconds[30m]) < 600
        labels: {severity: critical}
        annotations:
          summary: 'etcd-monitor at {{ $labels.instance }} has restarted {{ $value }} times in 30 minutes.'
          description: It may not run long enough to send an alert. Check its log and its memory limit.

      - alert: EtcdMonitorStalled
        expr: time() - etcdmon_cluster_view_timestamp_seconds > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'etcd-monitor has not evaluated {{ $labels.cluster }} for {{ $value | humanizeDuration }}.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/MonitorStalled'

      - alert: EtcdMonitorIsolated
        expr: rate(etcdmon_cluster_pulse_rounds_voided_total[5m]) > 0.5 * rate(etcdmon_cluster_pulse_rounds_total[5m])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'etcd-monitor cannot evaluate {{ $labels.cluster }}: the monitor itself is delayed or disconnected.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/MonitorIsolated'

      - alert: EtcdMonitorCannotNotify
        # A notification that is rejected, as by a revoked webhook, does not wait.
        expr: etcdmon_channel_broken == 1 or etcdmon_outbox_waiting > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: 'etcd-monitor has been unable to deliver notifications to {{ $labels.channel }} for 15 minutes.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/ChannelBroken'

      - alert: EtcdMonitorStateNotSaved
        expr: etcdmon_state_db_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: etcd-monitor cannot write its state. A restart would lose notifications.
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/StateNotSaved'

  # What etcd-monitor finds. Leave this group out if its own notifications reach you, or you will be notified twice.
  - name: etcd-clusters
    rules:
      - alert: EtcdMonitorDegraded
        # Such as a refused reload or a missing standby. The first group has the other two.
        expr: etcdmon_self_alert{rule!~"ChannelBroken|StateNotSaved"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'etcd-monitor at {{ $labels.instance }} reports {{ $labels.rule }} about itself.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/{{ $labels.rule }}'

      - alert: EtcdQuorumLost
        expr: etcdmon_cluster_has_quorum == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }} has lost quorum and cannot accept writes.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/QuorumLost'

      - alert: EtcdQuorumAtRisk
        # Voters in an unknown state may work.
        expr: >-
          etcdmon_cluster_failures_tolerated == 0 and etcdmon_cluster_voters > 2
          unless (etcdmon_cluster_unknown_voters > 0) + etcdmon_cluster_available_voters > etcdmon_cluster_quorum_size
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }} will lose quorum if one more member fails.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/QuorumAtRisk'

      - alert: EtcdMemberUnreachable
        # The member is down, or its state is unknown.
        expr: etcdmon_member_up == 0 unless ignoring (state) etcdmon_member_state{state="out_of_reach"}
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.member }} of {{ $labels.cluster }} is not responding to etcd-monitor.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/MemberUnreachable'

      - alert: EtcdMemberOutOfReach
        expr: etcdmon_member_state{state="out_of_reach"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.member }} of {{ $labels.cluster }} is up, but etcd-monitor cannot reach it.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/MemberUnreachable'

      - alert: EtcdRequestsFailing
        # The counters leave out the monitor's own requests. Below two requests a second, one failure is no meaningful rate.
        expr: >-
          sum without (code) (rate(etcdmon_member_request_errors_total[5m]))
          / (sum without (method) (rate(etcdmon_member_requests_total[5m])) >= 2) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.member }} of {{ $labels.cluster }} are failing.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/etcdHighNumberOfFailedGRPCRequests'

      - alert: EtcdAlarmActive
        expr: etcdmon_cluster_alarm == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.member }} of {{ $labels.cluster }} has raised the alarm {{ $labels.type }}.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/AlarmActive'

      # All other critical findings, such as members whose data differs.
      - alert: EtcdCriticalFinding
        expr: etcdmon_verdict{severity="critical",check!~"QuorumLost|Alarm.*|CertificateExpiry|Monitor.*"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.check }} ({{ $labels.subject }}).'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/{{ $labels.check }}'

      - alert: EtcdDatabaseNearQuota
        expr: etcdmon_member_db_size_bytes / etcdmon_member_db_quota_bytes > 0.85
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'The database of {{ $labels.member }} in {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota. At 100%, etcd rejects writes.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/QuotaSteps'

      - alert: EtcdCertificateExpiry
        expr: etcdmon_member_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The certificate {{ $labels.subject }} of {{ $labels.member }} in {{ $labels.cluster }} expires in {{ $value | humanizeDuration }}.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/CertificateExpiry'

      - alert: EtcdBackupOld
        expr: time() - etcdmon_cluster_last_backup_timestamp_seconds > 36 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The last backup of {{ $labels.cluster }} is {{ $value | humanizeDuration }} old.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/BackupAge'

      - alert: EtcdChangeLogStalled
        expr: etcdmon_cluster_change_log_whole == 0 and on (instance, cluster) etcdmon_cluster_has_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The change log of {{ $labels.cluster }} has stalled, or does not continue any backup.'
          runbook_url: 'http://{{ $labels.instance }}/docs/runbooks/ChangeLogStalled'
