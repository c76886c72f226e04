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

  - name: clients do not come back after an outage
    interval: 1m
    input_series:
      - {series: 'up{instance="infra1"}', values: '1x9 0 1x14'}
      - {series: 'etcd_debugging_lease_renewed_total{instance="infra1"}', values: '0+12x9 108x7 120+12x7'}
      - {series: 'etcd_debugging_mvcc_watcher_total{instance="infra1"}', values: '2x9 0x7 2x7'}
    alert_rule_test:
      - {eval_time: 11m, alertname: ClientsMissing}
      - eval_time: 16m
        alertname: ClientsMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 'Clients of test have not come back after the outage: renewals of leases fell from 12 to 0 a minute; watches fell from 2 to 0.'}
      - {eval_time: 22m, alertname: ClientsMissing}
