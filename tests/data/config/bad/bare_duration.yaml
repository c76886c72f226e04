# bare_duration.yaml:3: monitoring.pulse_interval: 5 has no unit; use 5s for seconds, or 5ms, 5m, 5h
monitoring:
  pulse_interval: 5
