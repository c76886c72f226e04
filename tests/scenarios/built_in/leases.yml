# Many leases expire at once.
evaluation_interval: 30s

tests:
  - name: three quarters of the clients stop renewing
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_lease_granted_total{instance="infra1"}', values: '40x20'}
      - {series: 'etcd_debugging_lease_revoked_total{instance="infra1"}', values: '0x9 30x10'}
      - {series: 'etcd_debugging_server_lease_expired_total{instance="infra1"}', values: '0x9 30x10'}
      - {series: 'etcd_debugging_lease_renewed_total{instance="infra1"}', values: '0+400x9 3700+100x10'}
    alert_rule_test:
      - {eval_time: 9m, alertname: LeasesExpired}
      - eval_time: 12m
        alertname: LeasesExpired
        exp_alerts: [{exp_labels: {severity: warning}, exp_annotations: {summary: 30 of 40 leases expired in test.}}]
      - {eval_time: 18m, alertname: LeasesExpired}

  - name: keys reach their time to live
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_lease_granted_total{instance="infra1"}', values: '40x20'}
      - {series: 'etcd_debugging_lease_revoked_total{instance="infra1"}', values: '0x9 30x10'}
      - {series: 'etcd_debugging_server_lease_expired_total{instance="infra1"}', values: '0x9 30x10'}
      - {series: 'etcd_debugging_lease_renewed_total{instance="infra1"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 12m, alertname: LeasesExpired}
