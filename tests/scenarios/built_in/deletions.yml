# A sudden fall in the number of keys.
evaluation_interval: 30s

tests:
  - name: nearly all keys are deleted
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_keys_total{instance="infra1"}', values: '501x9 1x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: KeysDeleted}
      - eval_time: 10m
        alertname: KeysDeleted
        exp_alerts: [{exp_labels: {severity: warning}, exp_annotations: {summary: 500 of 501 keys were deleted from test.}}]
      - {eval_time: 30m, alertname: KeysDeleted}

  - name: a queue fills and drains
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_keys_total{instance="infra1"}', values: '100+900x3 100+900x3 100+900x3'}
    alert_rule_test:
      - {eval_time: 10m, alertname: KeysDeleted}

  - name: leases expire
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_keys_total{instance="infra1"}', values: '501x9 1x5'}
      - {series: 'etcd_debugging_lease_granted_total{instance="infra1"}', values: '500x15'}
      - {series: 'etcd_debugging_lease_revoked_total{instance="infra1"}', values: '0x9 500x5'}
    alert_rule_test:
      - {eval_time: 11m, alertname: KeysDeleted}
