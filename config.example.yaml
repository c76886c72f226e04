# etcd-monitor: every key, with its default. Copy this file to config.yaml and keep only the keys that you change.
#
# Lines that begin with `#key:` are not set by default.
# Durations and sizes need a unit: 300ms, 30s, 1h30m; 512KiB, 16MiB, 8GiB.
# Every secret (password, webhook_url, routing_key, the webhook's url) can be read from a file instead:
# password_file: /run/secrets/etcd-password. The file is read at startup and on reload (SIGHUP).
# Flags override environment variables (ETCD_MONITOR_ENDPOINTS, …), which override this file.
# `etcd-monitor config docs` explains every key, and shows which ones can be reloaded.

# The etcd clusters to watch. A single cluster can also be written as an `etcd:` section with the same keys.
clusters:
  - name: default                    # letters, digits, dots, dashes, underscores; --cluster-name
    # Initial members, as host:port or URL. One is enough to discover the others. --endpoints
    endpoints:
      - 127.0.0.1:2379
    # A domain whose SRV records list the endpoints, and the service name suffix in those records.
    discovery_srv: ""                # --discovery-srv
    discovery_srv_name: ""           # --discovery-srv-name
    # Where members serve /metrics, if not on their client URL (kubeadm: http://{host}:2381/metrics).
    # {host}, {port}, {name} and {id} are replaced for each member.
    metrics_url: ""                  # --metrics-url
    # node_exporter on the members' hosts, for disk space and network: http://{host}:9100/metrics
    node_exporter_url: ""            # --node-exporter-url
    data_dir: /var/lib/etcd          # the members' data directory; selects the file system in node_exporter's metrics
    # How etcd is run: systemd, kubeadm, k3s, rke2, talos, openshift, kops, docker or statefulset. Empty: detected if possible.
    distribution: ""                 # --distribution
    # Snapshot directory: the newest valid snapshot counts as the last backup (rule BackupAge). Or report each backup:
    # curl -X POST 'http://127.0.0.1:8080/api/v1/cluster/backup?cluster=NAME'
    backup_directory: ""             # /var/backups/etcd
    dial_timeout: 5s                 # 100ms to 5m; --dial-timeout
    tls:
      cert_file: ""                  # client certificate; --cert
      key_file: ""                   # its key; --key
      ca_file: ""                    # empty: the system CAs; --cacert
      server_name: ""                # name in the members' certificates; empty: the endpoint's host
      insecure_skip_verify: false    # accept any certificate; --insecure-skip-tls-verify
    # Credentials, if etcd authentication is enabled.
    user: ""                         # --user
    password: ""                     # --password, --password-file
    #password_file: /run/secrets/etcd-password
    # A second user, with the root role, for operations that the regular user is not allowed to perform (hash checks, backups, repairs).
    privileged:
      user: ""
      password: ""
      #password_file: /run/secrets/etcd-root-password
    # Thresholds for this cluster only; null: use monitoring.thresholds.
    thresholds:
      max_latency: null
      max_db_size: null
      min_available_nodes: null
      max_leader_changes: null
    rules: []                        # like alerts.rules, for this cluster only
    benchmark:
      interval: null                 # overrides benchmark.interval; 0: no benchmarks on this cluster
    # Objectives for this cluster only; null: use the top-level objectives.
    objectives:
      availability: null
      read_latency: null
      fast_reads: null
    # Repairs: defragmentation, and recovery from a full database. docs/repairs.md
    remediation:
      mode: off                      # off, observe, approve, or auto, which is experimental (docs/repairs.md)
      only_monitor: false            # true: no other monitor repairs this cluster; `auto` requires this or a shared Redis
      repairs: [defragment, recover_space]  # also move_leader, compact, promote and disarm
      cool_down: 6h                  # between repairs of the same kind, except recovery from a full database; 1m to 30 days
      max_per_day: 3                 # recovery from a full database counts, but is never blocked by this limit; 1 to 100
      defragment:
        min_free_percent: 45         # free space in a member's database file; 10 to 99
        min_size: 100MiB             # smaller files are ignored
        min_free: 0                  # 200MiB: also defragment if this much space is free; 0: off
        min_quota_percent: 0         # 80: also defragment at this percentage of the quota, if 10 % of the file is free; 0: off
        times: []                    # when a defragmentation can start: ["02:00-05:00"]; empty: at any time
        weekdays: []                 # [sat-sun]
        location: ""                 # time zone for times and weekdays: Europe/Berlin; empty: UTC
      compact:
        after: 24h                   # compact if no other program has done so for this long; 1m to 30 days
        keep: 1h                     # history to retain; 1s to 7 days
        min_revisions: 10000         # do not compact a shorter history
      move_leader:
        window: 10m                  # period over which the leader is compared with the other members; 1m to 1h
        min_slow_percent: 70         # percentage of the window in which another member must be much faster; 50 to 95

monitoring:
  pulse_interval: 1s                 # liveness check of each member; 0: off, otherwise 100ms to 1m; --pulse-interval
  health_check_interval: 30s         # full health check; 1s to 1h; --health-check-interval
  metrics_interval: 10s              # scrape of each member's /metrics; 1s to 1h; --metrics-interval
  election_timeout: 1s               # etcd's own --election-timeout; 50ms to 50s
  hash_check_interval: 6h            # compare the members' data; 0: off, otherwise 10s to 30 days
  latency_probe: true                # no-op writes, and additional probes for P95 and P99; --latency-probe
  write_probe: false                 # measure writes with a transaction, on every member at each health check; --write-probe
  max_body: 16MiB                    # larger /metrics pages are rejected; 64KiB to 1GiB; --max-body
  thresholds:
    max_latency: 100ms               # median linearizable read latency over one minute; --max-latency-ms
    max_db_size: 8GiB                # or etcd's quota, if that is smaller; --max-db-size-mb
    min_available_nodes: 2           # or quorum, if that is larger; --min-available-nodes
    max_leader_changes: 3            # within an hour; --max-leader-changes

api:
  host: 0.0.0.0                      # empty: every address, IPv6 and IPv4; --api-host
  port: 8080                         # 0: any free port; --api-port
  access_log: debug                  # log level for requests
  cors_origins: []                   # origins allowed to read the API: [https://example.org]; "*" allows all
  keys: false                        # allow /api/v1/kv to read the clusters' keys
  limits:
    max_connections: 1024
    max_streams: 500                 # clients of /api/v1/stream; part of max_connections
    max_header: 64KiB                # a token with 200 groups takes 12 KiB
    max_body: 64KiB
    max_bodies: 64MiB                # total size of all bodies in memory
    header_timeout: 5s               # for a header to arrive
    request_timeout: 30s             # from a request's first byte to its response
    idle_timeout: 1m                 # between requests on a connection
    write_timeout: 10s               # for a client to read 64 KiB
  tls:
    cert_file: ""                    # certificate with its chain (PEM); empty: plain HTTP; --api-cert
    key_file: ""                     # --api-key
    client_ca_file: ""               # request client certificates signed by these CAs
    client_cert_required: false      # reject clients without a certificate
    hsts: 365d                       # browsers then use only https for this host name, on every port; 0: off
  # Authentication and authorization: docs/security.md.
  auth:
    enabled: false                   # true: require authentication
    allow_plain_http: false          # accept passwords without TLS from other machines, behind a TLS-terminating proxy
    session: 12h                     # how long a browser stays logged in
    max_rate: 200                    # requests per second for each identity; 0: no limit
    max_address_rate: 500            # the same for each client address
    # `etcd-monitor user add` and `token create` save users and tokens in state.db; entries here take precedence.
    #   - name: ann
    #     password_hash: $scrypt$…   # `etcd-monitor user hash`; or password_hash_file
    #     roles: [operator]          # viewer, operator, admin, or a custom role
    users: []
    #   - name: prometheus
    #     hash: sha256:…             # `etcd-monitor token hash`
    #     roles: [viewer]
    tokens: []
    # Clients with certificates (api.tls.client_ca_file); the first matching entry applies:
    #   - name: scraper-*            # the common name
    #     roles: [viewer]
    certificates: []
    # OIDC issuers, for browser logins and service tokens.
    #   - url: https://login.example.com/realms/ops
    #     title: single sign-on      # on the login page
    #     audiences: [etcd-monitor]  # required audience of service tokens
    #     ca_file: ""                # empty: the system CAs
    #     groups_claim: groups       # or a path: realm_access.roles
    #     name_claim: sub            # name in the audit log, for example email
    #     roles: {sre: operator, platform: admin}
    #     client_id: etcd-monitor    # for browser logins; empty: none
    #     client_secret: ""          # or client_secret_file; empty: a public client
    #     scope: ""                  # empty: openid profile email, and groups if the issuer supports it
    #     keys_file: ""              # its public keys, PEM or JWK Set, instead of fetching them
    #     secret: ""                 # or secret_file: for tokens signed with HS256
    issuers: []
    #   - name: prod-oncall
    #     clusters: [prod-*]
    #     actions: [read, alert, operate]
    roles: []

alerts:
  # Overrides for built-in rules; `etcd-monitor rules docs` lists the rules and their thresholds:
  #   - name: etcdHighFsyncDurations
  #     info: off                    # thresholds for info, warning and critical; off: never
  #     warning: 200ms
  #     critical: 1s
  #     for: 5m                      # how long the condition must hold before it fires
  #     for_critical: 15m            # the same for a critical alert; by default, `for` does not shorten it
  #     keep_firing_for: 2m          # how long it keeps firing after the condition clears
  #   - name: KnownBadVersion
  #     enabled: false
  #   - name: VersionSkew
  #     severity: info               # one fixed severity
  # Your own rules, in PromQL, over any series in the members' /metrics:
  #   - alert: SlowDisk
  #     expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.05
  #     for: 5m
  #     keep_firing_for: 2m
  #     labels: {severity: critical, team: storage}
  #     annotations: {summary: "{{ $labels.member }} syncs in {{ $value | humanizeDuration }}"}
  rules: []
  # Prometheus rule files; re-read on every reload.
  rule_files: []                     # [/etc/etcd-monitor/rules/*.yml]
  # Public URL of this monitor, for links in notifications: https://etcd-monitor.example.com
  external_url: ""
  console:
    enabled: true                    # write alerts to the log
  # Which channels are notified, and how often: docs/routing.md.
  routing:
    channels: []                     # for alerts that do not match a route; empty: every enabled channel; [none]: no channel
    group_by: [alertname, cluster]   # alerts with the same values are sent together; ["..."]: no grouping
    group_wait: 0s                   # before a group's first notification
    group_interval: 30s              # between notifications for a group; a higher severity skips it
    repeat_interval: 4h              # reminders for unacknowledged alerts, except info alerts
    dedup_window: 5m                 # an alert that fires again within this window is not notified again
    # An alert uses the first matching route; missing settings are inherited. Up to three levels:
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
    default_inhibit_rules: true      # suppress symptom alerts, such as those caused by quorum loss
    # More inhibition rules:
    #   - source: [rule=Partition]
    #     target: [rule=HighLatency]
    #     equal: [cluster]
    inhibit_rules: []
    # Time intervals for the routes' mute_times and active_times:
    #   - name: night
    #     times: ["22:00-06:00"]
    #     weekdays: [mon-fri]
    #     days_of_month: [1-7, -1]   # -1: the last day
    #     months: [june-august]
    #     location: Europe/Berlin    # time zone; default: UTC. For the machine's time zone, use:
  #     local: true
    mute_times: []
  # Delivery failures and the daily digest. Channels: docs/channels.md.
  delivery:
    broken_after: 10m                # a channel that fails for this long is reported through the others
    give_up_after: 24h               # a notification that is undelivered for this long becomes a dead letter
    digest_at: "09:00"               # daily digest of info alerts, for chat and email channels without min_severity; off: none
    digest_location: ""              # time zone for digest_at: Europe/Berlin; empty: the machine's time zone
  # Posts regularly while every cluster is being checked, so that an external service notices when the monitor fails.
  heartbeat:
    enabled: false
    url: ""                          # https://hc-ping.com/…
    #url_file: /run/secrets/heartbeat-url
    blind_url: ""                    # used instead while no cluster can be reached; empty: url
    interval: 1m                     # 5s to 1h
    timeout: 10s
    ca_file: ""                      # empty: the system CAs
  email:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 30s                     # per attempt; 1s to 2m
    smtp_server: ""                  # smtp.example.com
    smtp_port: 587
    tls: auto                        # auto (implicit on 465, else STARTTLS), starttls, implicit, none
    ca_file: ""                      # empty: the system CAs
    insecure_skip_verify: false      # accept any certificate
    auth: auto                       # auto, plain, login
    username: ""                     # empty: no authentication
    password: ""
    #password_file: /run/secrets/smtp-password
    oauth2:                          # log in as username with XOAUTH2 instead of a password
      token_url: ""                  # https://login.microsoftonline.com/TENANT/oauth2/v2.0/token; empty: not used
      client_id: ""
      client_secret: ""              # or client_secret_file
      scope: ""                      # https://outlook.office365.com/.default
      ca_file: ""                    # for the token endpoint; empty: the system CAs
    hello: ""                        # name in EHLO; empty: the host name
    from: ""                         # etcd-monitor@example.com or "etcd monitor <etcd-monitor@example.com>"
    to: []                           # [ops-team@example.com, sre-team@example.com]
  slack:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    webhook_url: ""                  # https://hooks.slack.com/services/…
    #webhook_url_file: /run/secrets/slack-webhook-url
    bot_token: ""                    # instead of a webhook: messages are edited when alerts change
    channel: ""                      # with bot_token only; webhooks of Slack apps ignore it
    api_url: https://slack.com/api
    ca_file: ""                      # empty: the system CAs
  pagerduty:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    routing_key: ""                  # the service's integration key (Events API v2)
    #routing_key_file: /run/secrets/pagerduty-routing-key
    url: https://events.pagerduty.com/v2/enqueue
    changes: true                    # also send change events: members, versions, benchmarks, maintenance
    ca_file: ""                      # empty: the system CAs
  webhook:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    url: ""                          # where alerts are posted as JSON
    #url_file: /run/secrets/webhook-url
    format: etcd-monitor             # or alertmanager: Alertmanager's webhook payload, version 4
    # Custom body instead, as a Mustache template over the default fields (docs/channels.md):
    #   body: '{"text": "{{title}}"}'
    body: ""
    headers: []                      # ["X-Scope-OrgID: etcd"]
    username: ""                     # Basic authentication; empty: none
    password: ""
    signing_secret: ""               # whsec_…: signs requests according to Standard Webhooks
    previous_signing_secret: ""      # also signs, until all receivers have the new secret
    tls:
      ca_file: ""                    # empty: the system CAs
      cert_file: ""                  # client certificate
      key_file: ""
      insecure_skip_verify: false
  alertmanager:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    urls: []                         # every instance: [http://alertmanager-0:9093, http://alertmanager-1:9093]
    username: ""
    password: ""
    resend_every: 1m                 # 5s to 10m
    ca_file: ""                      # empty: the system CAs
  teams:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    webhook_url: ""                  # URL of a Teams workflow
    ca_file: ""                      # empty: the system CAs
  discord:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    webhook_url: ""
    ca_file: ""                      # empty: the system CAs
  telegram:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    bot_token: ""
    chat_id: ""
    api_url: https://api.telegram.org
    ca_file: ""                      # empty: the system CAs
  opsgenie:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    api_key: ""
    api_url: https://api.opsgenie.com  # shuts down on 2027-04-05; Jira Service Management: https://api.atlassian.com/jsm/ops/integration
    ca_file: ""                      # empty: the system CAs
  mattermost:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    webhook_url: ""                  # also works with Rocket.Chat
    channel: ""                      # empty: the webhook's default channel
    username: ""
    ca_file: ""                      # empty: the system CAs
  ntfy:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning, plus a digest of info alerts
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    url: https://ntfy.sh
    topic: ""
    token: ""
    ca_file: ""                      # empty: the system CAs
  exec:
    enabled: false
    min_severity: null               # less severe alerts are not sent: info, warning, critical; null: warning
    send_resolved: true              # also send when an alert resolves
    timeout: 15s                     # per attempt; 1s to 2m
    command: []                      # [/usr/local/bin/page-me, --urgent]: receives JSON on standard input

storage:
  # Directory for state.db and history.db. Empty: systemd's state directory, or else ./data if a channel is enabled.
  # Without either, both are in memory (at most a day and 32 MB of history) and are lost at a restart. --storage-directory
  directory: ""
  type: sqlite                       # history backend: sqlite (history.db) or postgres (docs/history.md)
  retention: 90d                     # for alerts and events
  audit: 365d                        # retention of the audit log
  history:                           # metrics over time
    enabled: true
    raw: 2d                          # retention of raw values; at least 2h
    minutes: 30d                     # retention of per-minute values; at least 2d
    hours: 730d                      # retention of hourly values
  postgres:                          # version 15 or newer; uses TimescaleDB if it is installed
    url: postgresql://127.0.0.1:5432/etcd_monitor    # user@host; TLS: ?sslmode=verify-full&sslrootcert=/etc/ssl/ca.pem
    password: ""
    #password_file: /run/secrets/postgres-password
    schema: etcd_monitor             # created if it is missing
    max_spool: 1GiB                  # history buffered on disk while PostgreSQL is unavailable

# High availability: docs/fleet.md.
fleet:
  enabled: false                     # true: start this configuration on two machines; needs storage.type: postgres
  name: ""                           # fleets that share a schema in PostgreSQL need different names

# The notification queue: docs/channels.md.
queue:
  type: sqlite                       # sqlite: in state.db; redis: shared by several monitors, each notification is sent once
  redis:
    url: redis://127.0.0.1:6379      # rediss://host:6379/0 for TLS and another database
    username: ""                     # ACL user; empty: the default user
    password: ""
    #password_file: /run/secrets/redis-password
    prefix: etcdmon                  # key prefix; monitors with the same prefix share the queue
    monitor: ""                      # unique name of this monitor; empty: generated and stored in state.db
    deliver_after: 30s               # if Redis is unavailable for longer, notifications are delivered without it
    tls:
      ca_file: ""                    # empty: the system CAs
      cert_file: ""                  # client certificate
      key_file: ""
      insecure_skip_verify: false

benchmark:
  type: mixed                        # write, read, mixed, …: `etcd-monitor bench --help`; --benchmark-type
  ops: 10000                         # operations, if neither a number nor a duration is given; --benchmark-ops
  slo:                               # null: 40000, 20000 and 100ms are displayed but not enforced
    read_rate: null                  # reads per second; --slo-read-rate
    write_rate: null                 # writes per second; --slo-write-rate
    p99: null                        # --slo-p99
  # Scheduled benchmarks, one cluster at a time, to detect performance regressions.
  interval: 0s                       # between benchmarks of a cluster; 0: off, otherwise 10m to 7 days
  duration: 1m                       # length of each run; 30s to 1h
  rate: 200                          # operations per second; 0: a closed loop with 10 clients

# Backups that the monitor takes, verifies and deletes: docs/backup-storage.md
backup:
  directory: ""                      # /var/lib/etcd-monitor/backups; empty: none; --backup-directory
  s3:                                # or a bucket of an S3-compatible service
    bucket: ""
    endpoint: ""                     # https://minio.example.com:9000; empty: AWS
    region: ""                       # empty: the endpoint's region, AWS_REGION, or else us-east-1
    addressing_style: auto           # path: https://endpoint/bucket; virtual: https://bucket.endpoint; auto: virtual for AWS
    prefix: ""                       # etcd/
    access_key: ""                   # empty: AWS_… variables, a web identity, the shared credentials file, or the container
    secret_key: ""
    #secret_key_file: /run/secrets/s3-secret-key
    session_token: ""                # for temporary credentials
    profile: ""                      # in the shared credentials file
    instance_credentials: false      # true: use only the EC2 instance's credentials
  scratch_directory: ""              # for test restores, and snapshots before upload or encryption; empty: see docs/backup-storage.md
  interval: 6h                       # between backups of a cluster; 0: only `etcd-monitor backup now`, otherwise 1m to 30 days
  keep_count: 28                     # per cluster; 0: no limit; the newest good backup is never deleted
  keep_for: 30d                      # 0: no limit, otherwise at least 1h; the longest gap between backups does not count
  keep_daily: null                   # keep the first backup of this many days, as part of keep_count; null: 14, or 0 if keep_count is small
  keep_weekly: null                  # the same for weeks; null: 4, or 0 if keep_count is small
  compression: none                  # none, gzip: NAME.db.gz, which releases before 0.4 ignore
  timeout: 1h                        # per backup or verification; 10s to 24h
  verify:                            # verify backups with a test restore
    enabled: true
    repeat_interval: 1d              # between verifications of older backups, one at a time; 0: never, otherwise at least 1h
    etcd_dir: []                     # directories with etcd, etcdctl and etcdutl: [/opt/etcd-3.5]; PATH is searched too; --backup-etcd-dir
  encryption:                        # encrypt backups with `age` before storing them; the monitor cannot decrypt them
    enabled: false
    recipients: []                   # public keys: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]
  on_deletion:                       # save deleted values before the next compaction: docs/backups.md
    enabled: null                    # null: only if the change log does not have the deletion; true: always; false: never
    max_per_hour: 4                  # per cluster, 1 to 60; mass deletions are counted separately
    keep_count: 6                    # in addition to backup.keep_count, 1 to 1000; mass deletions are counted separately
  changes:                           # the change log: restore keys or the cluster to any time; docs/backups.md
    enabled: null                    # null: true, unless on_deletion.enabled is false
    interval: 1m                     # a change is stored within this time; 1s to 1h
    keep_for: 7d                     # 1h to 365d
    max_size: 0                      # per cluster; 0: twelve times the largest backup, but at least 256 MB

# Key usage by prefix: docs/analysis.md
key_usage:                           # reads all values, Secrets included, only to measure their size; also counts when the size has changed much; waits while a cluster is slow or busy
  interval: 24h                      # between scans of a cluster's keys, from 10m to 7d; 0: never
  bytes_per_second: 4MiB             # maximum read rate; a scan also uses at most 10 % of one follower's time
  writes: true                       # sample the writes all day, with their values, which are never stored (docs/writes.md); off if interval is 0

# Service level objectives: docs/reports.md
objectives:
  availability: 99.9                 # percentage of time with quorum; 50 to 99.999
  read_latency: 150ms                # reads that take longer count as slow; 1ms to 1m
  fast_reads: 99                     # percentage of reads that must be fast; 50 to 99.999
  period: 30d                        # error budget period; 7 to 90 days

# Unusual values: docs/analysis.md
anomalies:
  metrics:                           # each series uses 5 KB of memory; []: none
    - wal_fsync_p99_seconds
    - probe_read_p50_seconds
    - peer_rtt_p99_seconds
    - requests_per_second
    - error_ratio
  alert_score: 9                     # threshold for the Anomaly alert; 8 finds more, with more false positives; 6.2 to 100

# Email reports, sent through the SMTP server in alerts.email: docs/reports.md
reports:
  schedule: off                      # daily, weekly (on Mondays) or monthly (on the first day)
  at: "08:00"
  location: ""                       # time zone for `at`: Europe/Berlin; empty: the process's time zone
  to: []                             # empty: the recipients of alerts.email

export:                              # pushes the contents of /metrics
  remote_write:                    # Prometheus, Mimir, VictoriaMetrics, Thanos
    enabled: false
    url: ""                          # http://host:9090/api/v1/write
    instance: ""                     # this monitor's instance label; empty: the host name
    headers: []                      # ["X-Scope-OrgID: ops"]
    username: ""                     # Basic authentication
    password: ""
    tls:
      ca_file: ""
      cert_file: ""
      key_file: ""
      insecure_skip_verify: false
    interval: 15s                    # between requests; 1s to 1h
    timeout: 10s                     # per request
  otlp:                            # OpenTelemetry over HTTP, as JSON
    enabled: false
    url: ""                          # http://host:4318/v1/metrics
    instance: ""                     # this monitor's instance label; empty: the host name
    headers: []                      # ["X-Scope-OrgID: ops"]
    username: ""                     # Basic authentication
    password: ""
    tls:
      ca_file: ""
      cert_file: ""
      key_file: ""
      insecure_skip_verify: false
    interval: 15s                    # between requests; 1s to 1h
    timeout: 10s                     # per request

logging:
  level: info                        # debug, info, warn, error; --log-level
  format: console                    # console: text; json: one object per line; --log-format
