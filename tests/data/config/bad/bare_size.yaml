# bare_size.yaml:4: monitoring.thresholds.max_db_size: 8192 has no unit; use 8192B for bytes, or 8192KiB, 8192MiB, 8192GiB
monitoring:
  thresholds:
    max_db_size: 8192
