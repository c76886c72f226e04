# not_a_boolean.yaml:3: monitoring.write_probe: "yes" is not valid; use true or false
monitoring:
  write_probe: yes
