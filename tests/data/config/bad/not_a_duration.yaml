# not_a_duration.yaml:3: monitoring.metrics_interval: "often" is not a duration; use a number with a unit, such as 300ms, 30s or 1h30m
monitoring:
  metrics_interval: often
