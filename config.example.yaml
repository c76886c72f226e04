# etcd-monitor: every key, with its default. Copy it to config.yaml and keep what you change.
#
# Lines that begin with `#key:` are not set by default.
# Durations and sizes need a unit: 300ms, 30s, 1h30m; 512KiB, 16MiB, 8GiB.
# Every secret (password, webhook_url, routing_key, url of the webhook) may be in a file instead:
# password_file: /run/secrets/etcd-password. The file is read at start and on reload (SIGHUP).
# Flags override environment variables (ETCD_MONITOR_ENDPOINTS, …), which override this file.
# `etcd-monitor config docs` explains every key, and which ones a reload applies.

# The etcd clusters to watch. A single one may also be written as a section `etcd:` with the same keys.
clusters:
  - name: default                    # letters, digits, dots, dashes, underscores; --cluster-name
    # Members to start from, as host:port or URL; the others are found from any one. --endpoints
    endpoints:
      - 127.0.0.1:2379
    # A domain whose SRV records name the endpoints, and the suffix of the service's name in them.
    discovery_srv: ""                # --discovery-srv
    discovery_srv_name: ""           # --discovery-srv-name
    # Where members serve /metrics, if not on their client URL (kubeadm: http://{host}:2381/metrics).
    # {host}, {port}, {name} and {id} are replaced for each member.
    metrics_url: ""                  # --metrics-url
    # node_exporter on the members' hosts, for disk space and network: http://{host}:9100/metrics
    node_exporter_url: ""            # --node-exporter-url
    data_dir: /var/lib/etcd          # the members' data directory: the disk that node_exporter reports
    # How etcd is run: systemd, kubeadm, k3s, rke2, talos, openshift, kops, docker or statefulset. Empty: detected if possible.
    distribution: ""                 # --distribution
    # Directory of its snapshots: the newest valid one is the last backup (rule BackupAge). Or report each backup:
    # curl -X POST 'http://127.0.0.1:8080/api/v1/cluster/backup?cluster=NAME'
    backup_directory: ""             # /var/backups/etcd
    dial_timeout: 5s                 # 100ms to 5m; --dial-timeout
    tls:
      cert_file: ""                  # client certificate; --cert
      key_file: ""                   # its key; --key
      ca_file: ""                    # empty: the system's authorities; --cacert
      server_name: ""                # name in the members' certificates; empty: the endpoint's host
      insecure_skip_verify: false    # accept any certificate; --insecure-skip-tls-verify
    # Login, if etcd's authentication is on.
    user: ""                         # --user
    password: ""                     # --password, --password-file
    #password_file: /run/secrets/etcd-password
    # A second login, with the root role, for what the ordinary user may not do (hash checks, backups, repairs).
    privileged:
      user: ""
      password: ""
      #password_file: /run/secrets/etcd-root-password
    # Thresholds for this cluster only; null: those of monitoring.thresholds.
    thresholds:
      max_latency: null
      max_db_size: null
      min_available_nodes: null
      max_leader_changes: null
    rules: []                        # as alerts.rules, for this cluster only
    benchmark:
      interval: null                 # instead of benchmark.interval; 0: no benchmarks on this cluster
    # Objectives for this cluster only; null: those of objectives.
    objectives:
      availability: null
      read_latency: null
      fast_reads: null
    # Repairs: defragmentation, and recovery from a full database. docs/repairs.md
    remediation:
      mode: off                      # off, observe, approve, or auto, which is experimental (docs/repairs.md)
      only_monitor: false            # true: no other monitor repairs this cluster; `auto` needs it, or a shared Redis
      repairs: [defragment, recover_space]  # also move_leader, compact, promote and disarm
      cool_down: 6h                  # between two repairs of the same kind, except of a full database; 1m to 30 days
      max_per_day: 3                 # those of a full database count, but have no limit; 1 to 100
      defragment:
        min_free_percent: 45         # free space of a member's database file; 10 to 99
        min_size: 100MiB             # smaller files are ignored
        min_free: 0                  # 200MiB: this much free space is also enough; 0: no such limit
        min_quota_percent: 0         # 80: also if the file fills this share of the quota, with 10 % of it free; 0: no such limit
        times: []                    # when one may begin: ["02:00-05:00"]; empty: at any time
        weekdays: []                 # [sat-sun]
        location: ""                 # time zone of both: Europe/Berlin; empty: UTC
      compact:
        after: 24h                   # without a compaction by another program; 1m to 30 days
        keep: 1h                     # history that is kept; 1s to 7 days
        min_revisions: 10000         # a shorter history is ignored
      move_leader:
        window: 10m                  # over which the leader is compared with the other members; 1m to 1h
        min_slow_percent: 70         # share of it in which another member was much faster; 50 to 95

monitoring:
  pulse_interval: 1s                 # liveness check of each member; 0 is off, else 100ms to 1m; --pulse-interval
  health_check_interval: 30s         # full health check; 1s to 1h; --health-check-interval
  metrics_interval: 10s              # /metrics of each member; 1s to 1h; --metrics-interval
  election_timeout: 1s               # etcd's own --election-timeout; 50ms to 50s
  hash_check_interval: 6h            # compare the members' data; 0 is off, else 10s to 30 days
  latency_probe: true                # measure write latency every 6 s by a write that changes nothing; --latency-probe
  write_probe: false                 # the same with a transaction, on every member at each health check; --write-probe
  max_body: 16MiB                    # larger /metrics pages are refused; 64KiB to 1GiB; --max-body
  thresholds:
    max_latency: 100ms               # median of the linearizable read over one minute; --max-latency-ms
    max_db_size: 8GiB                # or etcd's quota, if that is smaller; --max-db-size-mb
    min_available_nodes: 2           # or quorum, if that is more; --min-available-nodes
    max_leader_changes: 3            # within an hour; --max-leader-changes

api:
  host: 0.0.0.0                      # empty: every address, IPv6 and IPv4; --api-host
  port: 8080                         # 0 takes any free one; --api-port
  access_log: debug                  # log level of requests
  cors_origins: []                   # sites whose pages may read the API: [https://example.org]; "*" is every site
  keys: false                        # allow /api/v1/kv to read the clusters' keys
  limits:
    max_connections: 1024
    max_streams: 500                 # clients of /api/v1/stream; part of max_connections
    max_header: 64KiB                # a token with 200 groups has 12 KiB
    max_body: 64KiB
    max_bodies: 64MiB                # sum of all bodies in memory
    header_timeout: 5s               # for a header to arrive
    request_timeout: 30s             # from a request's first byte to its answer
    idle_timeout: 1m                 # between two requests of a connection
    write_timeout: 10s               # for a client to take 64 KiB
  tls:
    cert_file: ""                    # certificate with its chain (PEM); empty: plain HTTP; --api-cert
    key_file: ""                     # --api-key
    client_ca_file: ""               # ask clients for certificates of these authorities
    client_cert_required: false      # refuse clients without one
    hsts: 365d                       # browsers then use only https for this host name, on every port; 0: off
  # Authentication and authorization: docs/security.md.
  auth:
    enabled: false                   # true: answer only authenticated clients
    allow_plain_http: false          # accept passwords without TLS from other machines, behind a proxy that encrypts
    session: 12h                     # how long a browser stays logged in
    max_rate: 200                    # requests a second of one identity; 0: no limit
    max_address_rate: 500            # of one address
    # `etcd-monitor user add` and `token create` save users and tokens in state.db; entries here take precedence.
    #   - name: ann
    #     password_hash: $scrypt$…   # `etcd-monitor user hash`; or password_hash_file
    #     roles: [operator]          # viewer, operator, admin, or one of yours
    users: []
    #   - name: prometheus
    #     hash: sha256:…             # `etcd-monitor token hash`
    #     roles: [viewer]
    tokens: []
    # Clients with certificates (api.tls.client_ca_file); the first matching entry applies:
    #   - name: scraper-*            # the common name
    #     roles: [viewer]
    certificates: []
    # OIDC issuers, for browser logins and tokens of programs.
    #   - url: https://login.example.com/realms/ops
    #     title: single sign-on      # on the login page
    #     audiences: [etcd-monitor]  # required audience of programs' tokens
    #     ca_file: ""                # empty: the system's authorities
    #     groups_claim: groups       # or a path: realm_access.roles
    #     name_claim: sub            # name in the audit log, for example email
    #     roles: {sre: operator, platform: admin}
    #     client_id: etcd-monitor    # for browser logins; empty: none
    #     client_secret: ""          # or client_secret_file; empty: a public client
    #     scope: ""                  # empty: openid profile email, and groups if the issuer has it
    #     keys_file: ""              # its public keys, PEM or JWK Set, instead of fetching them
    #     secret: ""                 # or secret_file: for tokens signed with HS256
    issuers: []
    #   - name: prod-oncall
    #     clusters: [prod-*]
    #     actions: [read, alert, operate]
    roles: []

alerts:
  # Changes to built-in rules; `etcd-monitor rules docs` lists them with their limits:
  #   - name: etcdHighFsyncDurations
  #     info: off                    # limits for info, warning and critical; off: never
  #     warning: 200ms
  #     critical: 1s
  #     for: 5m                      # how long the condition must hold before it fires
  #     for_critical: 15m            # the same for a critical alert; by default not sooner than without `for`
  #     keep_firing_for: 2m          # how long it fires after the condition ended
  #   - name: KnownBadVersion
  #     enabled: false
  #   - name: VersionSkew
  #     severity: info               # one fixed severity
  # Your own rules, in PromQL, over all series of the members' /metrics:
  #   - alert: SlowDisk
  #     expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.05
  #     for: 5m
  #     keep_firing_for: 2m
  #     labels: {severity: critical, team: storage}
  #     annotations: {summary: "{{ $labels.member }} syncs in {{ $value | humanizeDuration }}"}
  rules: []
  # Rule files in Prometheus' format; read again at every reload.
  rule_files: []                     # [/etc/etcd-monitor/rules/*.yml]
  # Public URL of this monitor, for links in messages: https://etcd-monitor.example.com
  external_url: ""
  console:
    enabled: true                    # alerts in the log
  # Which channels are notified, and how often: docs/routing.md.
  routing:
    channels: []                     # for alerts that match no route; empty: every enabled channel; [none]: no channel
    group_by: [alertname, cluster]   # alerts that share these share a message; ["..."]: each has its own
    group_wait: 0s                   # before a group's first message
    group_interval: 30s              # between messages of a group; a higher severity skips it
    repeat_interval: 4h              # reminder of alerts that are not acknowledged; not for info
    dedup_window: 5m                 # an alert that fires again within it causes no new message
    # The first matching route takes the alert; missing settings are inherited. Up to three levels:
    #   - name: page
    #     match: [severity=critical]
    #     channels: [pagerduty]
    #     escalate_after: 15m
    #     escalate_to: [email]
    #     continue: true             # also try the following routes
    #   - name: test
    #     match: ["cluster=~test.*"]
    #     channels: [slack]
    #     mute_times: [night]
    #     active_times: []           # notify only at these times
    routes: []
    default_inhibit_rules: true      # do not notify of consequences, for example of a lost quorum
    # More inhibition rules:
    #   - source: [rule=Partition]
    #     target: [rule=HighLatency]
    #     equal: [cluster]
    inhibit_rules: []
    # Times for mute_times and active_times of routes:
    #   - name: night
    #     times: ["22:00-06:00"]
    #     weekdays: [mon-fri]
    #     days_of_month: [1-7, -1]   # -1: the last one
    #     months: [june-august]
    #     location: Europe/Berlin    # time zone; else UTC, or that of the machine:
  #     local: true
    mute_times: []
  # Notifications that a channel does not accept. Channels: docs/channels.md.
  delivery:
    broken_after: 10m                # after failing this long, a channel is reported through the others
    give_up_after: 24h               # a notification that was not accepted for this long becomes a dead letter
    digest_at: "09:00"               # daily message with the info alerts, to chat and mail without min_severity; off: none
    digest_location: ""              # time zone of digest_at: Europe/Berlin; empty: that of this machine
  # Posts regularly while every cluster is being checked, so that an outside service notices when the monitor fails.
  heartbeat:
    enabled: false
    url: ""                          # https://hc-ping.com/…
    #url_file: /run/secrets/heartbeat-url
    blind_url: ""                    # used instead while no cluster can be reached; empty: url
    interval: 1m                     # 5s to 1h
    timeout: 10s
  email:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 30s                     # for one attempt; 1s to 2m
    smtp_server: ""                  # smtp.example.com
    smtp_port: 587
    tls: auto                        # auto (implicit on 465, else STARTTLS), starttls, implicit, none
    ca_file: ""                      # empty: the system's authorities
    insecure_skip_verify: false      # accept any certificate
    auth: auto                       # auto, plain, login
    username: ""                     # empty: no login
    password: ""
    #password_file: /run/secrets/smtp-password
    oauth2:                          # log in as username with XOAUTH2 instead of a password
      token_url: ""                  # https://login.microsoftonline.com/TENANT/oauth2/v2.0/token; empty: not used
      client_id: ""
      client_secret: ""              # or client_secret_file
      scope: ""                      # https://outlook.office365.com/.default
      ca_file: ""                    # of the token endpoint; empty: the system's authorities
    hello: ""                        # name in EHLO; empty: this host's
    from: ""                         # etcd-monitor@example.com or "etcd monitor <etcd-monitor@example.com>"
    to: []                           # [ops-team@example.com, sre-team@example.com]
  slack:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    webhook_url: ""                  # https://hooks.slack.com/services/…
    #webhook_url_file: /run/secrets/slack-webhook-url
    bot_token: ""                    # instead of a webhook: messages are edited when alerts change
    channel: ""                      # with bot_token only; webhooks of Slack apps ignore it
    api_url: https://slack.com/api
  pagerduty:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    routing_key: ""                  # integration key of the service (Events API v2)
    #routing_key_file: /run/secrets/pagerduty-routing-key
    url: https://events.pagerduty.com/v2/enqueue
    changes: true                    # also send change events: members, versions, benchmarks, maintenance
  webhook:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    url: ""                          # where alerts are posted as JSON
    #url_file: /run/secrets/webhook-url
    format: etcd-monitor             # or alertmanager: the body of its webhook, version 4
    # Custom body instead, as a Mustache template over the default fields (docs/channels.md):
    #   body: '{"text": "{{title}}"}'
    body: ""
    headers: []                      # ["X-Scope-OrgID: etcd"]
    username: ""                     # Basic authentication; empty: none
    password: ""
    signing_secret: ""               # whsec_…: signs requests as Standard Webhooks says
    previous_signing_secret: ""      # also signs, until all receivers know the new one
    tls:
      ca_file: ""                    # empty: the system's authorities
      cert_file: ""                  # client certificate
      key_file: ""
      insecure_skip_verify: false
  alertmanager:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    urls: []                         # every instance: [http://alertmanager-0:9093, http://alertmanager-1:9093]
    username: ""
    password: ""
    resend_every: 1m                 # 5s to 10m
  teams:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    webhook_url: ""                  # of a workflow
  discord:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    webhook_url: ""
  telegram:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    bot_token: ""
    chat_id: ""
    api_url: https://api.telegram.org
  opsgenie:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    api_key: ""
    api_url: https://api.opsgenie.com  # ends on 2027-04-05; Jira Service Management: https://api.atlassian.com/jsm/ops/integration
  mattermost:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    webhook_url: ""                  # also of Rocket.Chat
    channel: ""                      # empty: the webhook's own
    username: ""
  ntfy:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, and a digest of the infos
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    url: https://ntfy.sh
    topic: ""
    token: ""
  exec:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # for one attempt; 1s to 2m
    command: []                      # [/usr/local/bin/page-me, --urgent]: gets JSON on standard input

storage:
  # Directory of state.db and history.db. Empty: systemd's state directory, else ./data if a channel is enabled,
  # else nothing is kept over a restart. --storage-directory
  directory: ""
  type: sqlite                       # of the history: sqlite (history.db) or postgres (docs/history.md)
  retention: 90d                     # of alerts and events
  audit: 365d                        # retention of the audit log
  history:                           # metrics over time
    enabled: true
    raw: 2d                          # raw values; at least 2h
    minutes: 30d                     # values per minute; at least 2d
    hours: 730d                      # values per hour
  postgres:                          # version 15 or newer; uses TimescaleDB if it is installed
    url: postgresql://127.0.0.1:5432/etcd_monitor    # user@host; TLS: ?sslmode=verify-full&sslrootcert=/etc/ssl/ca.pem
    password: ""
    #password_file: /run/secrets/postgres-password
    schema: etcd_monitor             # created if it is missing
    max_spool: 1GiB                  # size of the history that waits on disk while it is unavailable

# Several monitors: docs/fleet.md.
fleet:
  enabled: false                     # true: start this configuration on two machines; needs storage.type: postgres
  name: ""                           # fleets that share a schema in PostgreSQL need different names

# Where notifications wait to be sent: docs/channels.md.
queue:
  type: sqlite                       # sqlite: in state.db; redis: shared by several monitors, each notification is sent once
  redis:
    url: redis://127.0.0.1:6379      # rediss://host:6379/0 for TLS and another database
    username: ""                     # ACL user; empty: the default user
    password: ""
    #password_file: /run/secrets/redis-password
    prefix: etcdmon                  # of every key; monitors with the same prefix share the queue
    monitor: ""                      # unique name of this monitor; empty: generated and kept in state.db
    deliver_after: 30s               # unavailable for longer: notifications are delivered without it
    tls:
      ca_file: ""                    # empty: the system's authorities
      cert_file: ""                  # client certificate
      key_file: ""
      insecure_skip_verify: false

benchmark:
  type: mixed                        # write, read, mixed, …: `etcd-monitor bench --help`; --benchmark-type
  ops: 10000                         # operations, if neither a number nor a duration is given; --benchmark-ops
  slo:                               # null: 40000, 20000 and 100ms are displayed but not enforced
    read_rate: null                  # reads a second; --slo-read-rate
    write_rate: null                 # writes a second; --slo-write-rate
    p99: null                        # --slo-p99
  # Scheduled benchmarks, one cluster after the other, to find out whether one became slower.
  interval: 0s                       # between two benchmarks of a cluster; 0: none, else 10m to 7 days
  duration: 1m                       # how long each measures; 30s to 1h
  rate: 200                          # operations a second; 0: a closed loop with 10 clients

# Backups that the monitor makes, verifies and deletes: docs/backup-storage.md
backup:
  directory: ""                      # /var/lib/etcd-monitor/backups; empty: none; --backup-directory
  s3:                                # or a bucket of an S3-compatible service
    bucket: ""
    endpoint: ""                     # https://minio.example.com:9000; empty: AWS
    region: ""                       # empty: that of the endpoint, else us-east-1
    addressing_style: auto           # path: https://endpoint/bucket; virtual: https://bucket.endpoint; auto: virtual for AWS
    prefix: ""                       # etcd/
    access_key: ""                   # empty: AWS_… variables, a web identity, the shared credentials file, or the container
    secret_key: ""
    #secret_key_file: /run/secrets/s3-secret-key
    session_token: ""                # of temporary credentials
    profile: ""                      # in the shared credentials file
    instance_credentials: false      # true: those of the EC2 instance, and no others
  scratch_directory: ""              # for restored and, with s3, unfinished backups; empty: directory, else /tmp
  interval: 6h                       # between two backups of a cluster; 0: only `etcd-monitor backup now`, else 1m to 30 days
  keep_count: 28                     # of each cluster; 0: no limit; the newest good one is never deleted
  keep_for: 30d                      # 0: no limit, else at least 1h; the longest time without a backup does not count
  keep_daily: null                   # days of which the first backup is kept, within keep_count; null: 14, or 0 if keep_count is small
  keep_weekly: null                  # the same for weeks; null: 4, or 0 if keep_count is small
  compression: none                  # none, gzip: NAME.db.gz, which releases before 0.4 ignore
  timeout: 1h                        # for one backup or verification; 10s to 24h
  verify:                            # by restoring them
    enabled: true
    repeat_interval: 1d              # between two verifications of older backups, one at a time; 0: never, else at least 1h
    etcd_dir: []                     # with etcd, etcdctl and etcdutl: [/opt/etcd-3.5]; PATH is searched too; --backup-etcd-dir
  encryption:                        # with the program `age`, before they are stored; the monitor cannot read them later
    enabled: false
    recipients: []                   # public keys: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]

# What fills the databases: docs/analysis.md
key_usage:                           # reads all values, Secrets included, only to measure them; never from a cluster that is unhealthy, slow or busy
  interval: 24h                      # between two counts of all keys of a cluster, from 10m to 7d; 0: never
  bytes_per_second: 4MiB             # maximum rate of reading; a count also takes at most a tenth of the time of one follower

# What the clusters promise to their users: docs/reports.md
objectives:
  availability: 99.9                 # percentage of the time with quorum; 50 to 99.999
  read_latency: 150ms                # reads that take longer are slow; 1ms to 1m
  fast_reads: 99                     # percentage of the reads that must be fast; 50 to 99.999
  period: 30d                        # of the error budgets; 7 to 90 days

# Unusual values: docs/analysis.md
anomalies:
  metrics:                           # each series needs 5 KB of memory; []: none
    - wal_fsync_p99_seconds
    - probe_read_p50_seconds
    - peer_rtt_p99_seconds
    - requests_per_second
    - error_ratio
  alert_score: 9                     # of the alert Anomaly; 8 finds more, with more false alerts; 6.2 to 100

# Reports by mail, through the server of alerts.email: docs/reports.md
reports:
  schedule: off                      # daily, weekly (on Mondays) or monthly (on the first day)
  at: "08:00"
  location: ""                       # time zone of `at`: Europe/Berlin; empty: that of this process
  to: []                             # empty: the recipients of alerts.email

export:                              # sends the contents of /metrics
  remote_write:                    # Prometheus, Mimir, VictoriaMetrics, Thanos
    enabled: false
    url: ""                          # http://host:9090/api/v1/write
    instance: ""                     # label of this monitor; empty: the host's name
    headers: []                      # ["X-Scope-OrgID: ops"]
    username: ""                     # Basic authentication
    password: ""
    tls:
      ca_file: ""
      cert_file: ""
      key_file: ""
      insecure_skip_verify: false
    interval: 15s                    # between two requests; 1s to 1h
    timeout: 10s                     # for one request
  otlp:                            # OpenTelemetry over HTTP, as JSON
    enabled: false
    url: ""                          # http://host:4318/v1/metrics
    instance: ""                     # label of this monitor; empty: the host's name
    headers: []                      # ["X-Scope-OrgID: ops"]
    username: ""                     # Basic authentication
    password: ""
    tls:
      ca_file: ""
      cert_file: ""
      key_file: ""
      insecure_skip_verify: false
    interval: 15s                    # between two requests; 1s to 1h
    timeout: 10s                     # for one request

logging:
  level: info                        # debug, info, warn, error; --log-level
  format: console                    # console: text; json: one object a line; --log-format
