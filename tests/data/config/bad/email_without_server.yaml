# email_without_server.yaml:3: alerts.email.smtp_server: is required when the channel is enabled
alerts:
  email:
    enabled: true
    from: etcd-monitor@example.com
    to: [ops-team@example.com]
