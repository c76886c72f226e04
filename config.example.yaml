# An example configuration for etcd-monitor. Copy it to config.yaml, and enter your endpoints.
# To set another key, remove the # before it. Keys that you leave commented out use the defaults of the installed release.
# `etcd-monitor config check` validates the file. `etcd-monitor config docs` lists all keys, as does docs/reference/configuration.md.

clusters:
  - name: default
    endpoints: [127.0.0.1:2379]      # all members, as `config init` writes them; with TLS: https://etcd1:2379
    #dial_timeout: 5s
    #user: etcd-monitor              # if etcd requires a login
    #password_file: /run/secrets/etcd-password
    tls:
      #ca_file: /etc/etcd-monitor/ca.crt
      #cert_file: /etc/etcd-monitor/client.crt
      #key_file: /etc/etcd-monitor/client.key

monitoring:
  #health_check_interval: 30s
  #metrics_interval: 10s
  thresholds:
    #max_latency: 100ms
    #max_db_size: 8GiB               # or etcd's quota, if that is smaller
    #min_available_nodes: 2          # or the quorum, if that is larger
    #max_leader_changes: 3           # within an hour

# The API and the dashboard. Anyone who can reach the port can read them, until you add TLS and logins: docs/guide/security.md.
api:
  #host: 0.0.0.0
  #port: 8080

# Until a channel is enabled, alerts are only printed. `etcd-monitor doctor` tests the running monitor's. More: docs/guide/channels.md.
alerts:
  slack:
    #enabled: true
    #webhook_url_file: /run/secrets/slack-webhook-url
  pagerduty:
    #enabled: true
    #routing_key_file: /run/secrets/pagerduty-routing-key
    #min_severity: critical          # otherwise warnings page too
  email:
    #enabled: true
    #smtp_server: smtp.example.com
    #smtp_port: 587
    #username: etcd-monitor@example.com
    #password_file: /run/secrets/smtp-password
    #from: etcd-monitor@example.com
    #to: [ops-team@example.com, sre-team@example.com]

# Where alerts and the history are kept across restarts. For PostgreSQL, see docs/reference/history.md; for Redis, docs/reference/standby.md.
storage:
  #directory: /var/lib/etcd-monitor

# The monitor takes and verifies backups if they have a directory or a bucket: docs/guide/backups.md.
backup:
  #directory: /var/lib/etcd-monitor/backups

benchmark:
  #type: mixed
  #ops: 10000

logging:
  #level: info                       # debug, info, warn or error
  #format: console                   # or json
