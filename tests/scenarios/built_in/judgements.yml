# Rules on judgements: what is found here is what the judgement would find; how it comes to that has tests of its own
# (src/monitoring/collect/judge) and real clusters (tests/chaos). Each alert waits for its `for`, and outlives its finding for a while.
evaluation_interval: 1s

tests:
  - name: QuorumLost
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="QuorumLost", severity="critical"}', values: '0x9 1x14 0x15'}
    alert_rule_test:
      - {eval_time: 14s, alertname: QuorumLost}
      - {eval_time: 15s, alertname: QuorumLost, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 33s, alertname: QuorumLost, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 34s, alertname: QuorumLost}
  - name: NoLeader
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="NoLeader", severity="critical"}', values: '0x9 1x12 0x15'}
    alert_rule_test:
      - {eval_time: 12s, alertname: NoLeader}
      - {eval_time: 13s, alertname: NoLeader, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 31s, alertname: NoLeader, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 32s, alertname: NoLeader}
  - name: SplitBrain
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="SplitBrain", severity="critical"}', values: '0x9 1x9 0x35'}
    alert_rule_test:
      - {eval_time: 9s, alertname: SplitBrain}
      - {eval_time: 10s, alertname: SplitBrain, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 48s, alertname: SplitBrain, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 49s, alertname: SplitBrain}
  - name: LeaderDisputed
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="LeaderDisputed", severity="warning"}', values: '0x9 1x54 0x15'}
    alert_rule_test:
      - {eval_time: 54s, alertname: LeaderDisputed}
      - {eval_time: 55s, alertname: LeaderDisputed, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 73s, alertname: LeaderDisputed, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 74s, alertname: LeaderDisputed}
  - name: DataDivergence
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="DataDivergence", severity="critical"}', values: '0x9 1x9 0x305'}
    alert_rule_test:
      - {eval_time: 9s, alertname: DataDivergence}
      - {eval_time: 10s, alertname: DataDivergence, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 318s, alertname: DataDivergence, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 319s, alertname: DataDivergence}
  - name: AlarmCorrupt
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="AlarmCorrupt", severity="critical"}', values: '0x9 1x9 0x35'}
    alert_rule_test:
      - {eval_time: 9s, alertname: AlarmCorrupt}
      - {eval_time: 10s, alertname: AlarmCorrupt, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 48s, alertname: AlarmCorrupt, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 49s, alertname: AlarmCorrupt}
  - name: AlarmNospace
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="AlarmNospace", severity="critical"}', values: '0x9 1x9 0x35'}
    alert_rule_test:
      - {eval_time: 9s, alertname: AlarmNospace}
      - {eval_time: 10s, alertname: AlarmNospace, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 48s, alertname: AlarmNospace, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 49s, alertname: AlarmNospace}
  - name: ClusterIdMismatch
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="ClusterIdMismatch", severity="critical"}', values: '0x9 1x9 0x35'}
    alert_rule_test:
      - {eval_time: 9s, alertname: ClusterIdMismatch}
      - {eval_time: 10s, alertname: ClusterIdMismatch, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 48s, alertname: ClusterIdMismatch, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 49s, alertname: ClusterIdMismatch}
  - name: Partition
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="Partition", severity="warning"}', values: '0x9 1x19 0x25'}
    alert_rule_test:
      - {eval_time: 19s, alertname: Partition}
      - {eval_time: 20s, alertname: Partition, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 48s, alertname: Partition, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 49s, alertname: Partition}
  - name: MemberUnreachable
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MemberUnreachable", severity="warning"}', values: '0x9 1x69 0x15'}
    alert_rule_test:
      - {eval_time: 69s, alertname: MemberUnreachable}
      - {eval_time: 70s, alertname: MemberUnreachable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 88s, alertname: MemberUnreachable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 89s, alertname: MemberUnreachable}
  - name: MemberHung
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MemberHung", severity="warning"}', values: '0x9 1x69 0x15'}
    alert_rule_test:
      - {eval_time: 69s, alertname: MemberHung}
      - {eval_time: 70s, alertname: MemberHung, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 88s, alertname: MemberHung, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 89s, alertname: MemberHung}
  - name: BackendBusy
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="BackendBusy", severity="warning"}', values: '0x9 1x69 0x15'}
    alert_rule_test:
      - {eval_time: 69s, alertname: BackendBusy}
      - {eval_time: 70s, alertname: BackendBusy, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 88s, alertname: BackendBusy, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 89s, alertname: BackendBusy}
  - name: NotAuthorised
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="NotAuthorised", severity="warning"}', values: '0x9 1x69 0x35'}
    alert_rule_test:
      - {eval_time: 69s, alertname: NotAuthorised}
      - {eval_time: 70s, alertname: NotAuthorised, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 108s, alertname: NotAuthorised, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 109s, alertname: NotAuthorised}
  - name: MisAddressed
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MisAddressed", severity="warning"}', values: '0x9 1x69 0x35'}
    alert_rule_test:
      - {eval_time: 69s, alertname: MisAddressed}
      - {eval_time: 70s, alertname: MisAddressed, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 108s, alertname: MisAddressed, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 109s, alertname: MisAddressed}
  - name: EndpointUnusable
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="EndpointUnusable", severity="warning"}', values: '0x9 1x69 0x35'}
    alert_rule_test:
      - {eval_time: 69s, alertname: EndpointUnusable}
      - {eval_time: 70s, alertname: EndpointUnusable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 108s, alertname: EndpointUnusable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 109s, alertname: EndpointUnusable}
  - name: MetricsUnavailable
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MetricsUnavailable", severity="warning"}', values: '0x9 1x129 0x35'}
    alert_rule_test:
      - {eval_time: 129s, alertname: MetricsUnavailable}
      - {eval_time: 130s, alertname: MetricsUnavailable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 168s, alertname: MetricsUnavailable, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 169s, alertname: MetricsUnavailable}
  - name: ReadFailing
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="ReadFailing", severity="warning"}', values: '0x9 1x39 0x15'}
    alert_rule_test:
      - {eval_time: 39s, alertname: ReadFailing}
      - {eval_time: 40s, alertname: ReadFailing, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 58s, alertname: ReadFailing, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 59s, alertname: ReadFailing}
  - name: MemberListDisagreement
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MemberListDisagreement", severity="warning"}', values: '0x9 1x39 0x35'}
    alert_rule_test:
      - {eval_time: 39s, alertname: MemberListDisagreement}
      - {eval_time: 40s, alertname: MemberListDisagreement, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 78s, alertname: MemberListDisagreement, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 79s, alertname: MemberListDisagreement}
  - name: LeaderViewDisagreement
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="LeaderViewDisagreement", severity="warning"}', values: '0x9 1x39 0x35'}
    alert_rule_test:
      - {eval_time: 39s, alertname: LeaderViewDisagreement}
      - {eval_time: 40s, alertname: LeaderViewDisagreement, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 78s, alertname: LeaderViewDisagreement, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 79s, alertname: LeaderViewDisagreement}
  - name: RevisionDivergence
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="RevisionDivergence", severity="critical"}', values: '0x9 1x9 0x35'}
    alert_rule_test:
      - {eval_time: 9s, alertname: RevisionDivergence}
      - {eval_time: 10s, alertname: RevisionDivergence, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 48s, alertname: RevisionDivergence, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 49s, alertname: RevisionDivergence}
  - name: CrashLoop
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="CrashLoop", severity="warning"}', values: '0x9 1x9 0x245'}
    alert_rule_test:
      - {eval_time: 9s, alertname: CrashLoop}
      - {eval_time: 10s, alertname: CrashLoop, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 258s, alertname: CrashLoop, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 259s, alertname: CrashLoop}
  - name: MemberFlapping
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MemberFlapping", severity="warning"}', values: '0x9 1x9 0x125'}
    alert_rule_test:
      - {eval_time: 9s, alertname: MemberFlapping}
      - {eval_time: 10s, alertname: MemberFlapping, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 138s, alertname: MemberFlapping, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 139s, alertname: MemberFlapping}
  - name: NewConnectionsFailing
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="NewConnectionsFailing", severity="warning"}', values: '0x9 1x39 0x25'}
    alert_rule_test:
      - {eval_time: 39s, alertname: NewConnectionsFailing}
      - {eval_time: 40s, alertname: NewConnectionsFailing, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 68s, alertname: NewConnectionsFailing, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 69s, alertname: NewConnectionsFailing}
  - name: LearnerLagging
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="LearnerLagging", severity="warning"}', values: '0x9 1x309 0x65'}
    alert_rule_test:
      - {eval_time: 309s, alertname: LearnerLagging}
      - {eval_time: 310s, alertname: LearnerLagging, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 378s, alertname: LearnerLagging, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 379s, alertname: LearnerLagging}
  - name: LearnerNotPromoted
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="LearnerNotPromoted", severity="info"}', values: '0x9 1x3609 0x65'}
    alert_rule_test:
      - {eval_time: 3609s, alertname: LearnerNotPromoted}
      - {eval_time: 3610s, alertname: LearnerNotPromoted, exp_alerts: [{exp_labels: {severity: info, subject: infra1}}]}
      - {eval_time: 3678s, alertname: LearnerNotPromoted, exp_alerts: [{exp_labels: {severity: info, subject: infra1}}]}
      - {eval_time: 3679s, alertname: LearnerNotPromoted}
  - name: MajorityRemoved
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MajorityRemoved", severity="warning"}', values: '0x9 1x9 0x65'}
    alert_rule_test:
      - {eval_time: 9s, alertname: MajorityRemoved}
      - {eval_time: 10s, alertname: MajorityRemoved, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 78s, alertname: MajorityRemoved, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 79s, alertname: MajorityRemoved}
  - name: TokenKeysDiffer
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="TokenKeysDiffer", severity="warning"}', values: '0x9 1x69 0x65'}
    alert_rule_test:
      - {eval_time: 69s, alertname: TokenKeysDiffer}
      - {eval_time: 70s, alertname: TokenKeysDiffer, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 138s, alertname: TokenKeysDiffer, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 139s, alertname: TokenKeysDiffer}
  - name: RequestsRejected
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="RequestsRejected", severity="warning"}', values: '0x9 1x39 0x65'}
    alert_rule_test:
      - {eval_time: 39s, alertname: RequestsRejected}
      - {eval_time: 40s, alertname: RequestsRejected, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 108s, alertname: RequestsRejected, exp_alerts: [{exp_labels: {severity: warning}}]}
      - {eval_time: 109s, alertname: RequestsRejected}
  - name: a small rise of rejected requests is only a notice
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="RequestsRejected", severity="info"}', values: '1x120'}
    alert_rule_test:
      - {eval_time: 120s, alertname: RequestsRejected}
  - name: DataRolledBack
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="DataRolledBack", severity="warning"}', values: '0x9 1x9 0x65'}
    alert_rule_test:
      - {eval_time: 9s, alertname: DataRolledBack}
      - {eval_time: 10s, alertname: DataRolledBack, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 10s, alertname: DataLost}
      - {eval_time: 19s, alertname: DataRolledBack, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 20s, alertname: DataRolledBack}
  - name: DataLost
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="DataRolledBack", severity="critical"}', values: '0x9 1x9 0x65'}
    alert_rule_test:
      - {eval_time: 9s, alertname: DataLost}
      - {eval_time: 10s, alertname: DataLost, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 10s, alertname: DataRolledBack}
      - {eval_time: 19s, alertname: DataLost, exp_alerts: [{exp_labels: {severity: critical, subject: infra1}}]}
      - {eval_time: 20s, alertname: DataLost}
  - name: WatchesLost
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="WatchesLost", severity="warning"}', values: '0x9 1x69 0x65'}
    alert_rule_test:
      - {eval_time: 69s, alertname: WatchesLost}
      - {eval_time: 70s, alertname: WatchesLost, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 108s, alertname: WatchesLost, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 109s, alertname: WatchesLost}
  - name: MemberUnstarted
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MemberUnstarted", severity="warning"}', values: '0x9 1x309 0x35'}
    alert_rule_test:
      - {eval_time: 309s, alertname: MemberUnstarted}
      - {eval_time: 310s, alertname: MemberUnstarted, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 348s, alertname: MemberUnstarted, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 349s, alertname: MemberUnstarted}
  - name: VersionSkew
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="VersionSkew", severity="warning"}', values: '0x9 1x69 0x65'}
    alert_rule_test:
      - {eval_time: 69s, alertname: VersionSkew}
      - {eval_time: 70s, alertname: VersionSkew, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 138s, alertname: VersionSkew, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 139s, alertname: VersionSkew}
  - name: CertificateExpiry
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="CertificateExpiry", severity="warning"}', values: '0x9 1x9 0x405'}
    alert_rule_test:
      - {eval_time: 9s, alertname: CertificateExpiry}
      - {eval_time: 10s, alertname: CertificateExpiry, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
  - name: CertificateExpired
    interval: 1m
    input_series:
      - {series: 'etcdmon_member_certificate_expiry_timestamp_seconds{instance="infra1", where="client url"}', values: '600x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: CertificateExpired}
      - {eval_time: 10m, alertname: CertificateExpired, exp_alerts: [{exp_labels: {severity: critical, subject: infra1 client url}}]}
  - name: MonitorStalled
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MonitorStalled", severity="warning"}', values: '0x9 1x69 0x65'}
    alert_rule_test:
      - {eval_time: 69s, alertname: MonitorStalled}
      - {eval_time: 70s, alertname: MonitorStalled, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 138s, alertname: MonitorStalled, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 139s, alertname: MonitorStalled}
  - name: MonitorIsolated
    interval: 1s
    input_series:
      - {series: 'etcdmon_verdict{instance="infra1", check="MonitorIsolated", severity="warning"}', values: '0x9 1x39 0x15'}
    alert_rule_test:
      - {eval_time: 39s, alertname: MonitorIsolated}
      - {eval_time: 40s, alertname: MonitorIsolated, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 58s, alertname: MonitorIsolated, exp_alerts: [{exp_labels: {severity: warning, subject: infra1}}]}
      - {eval_time: 59s, alertname: MonitorIsolated}
