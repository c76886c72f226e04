"""The dashboard of one cluster: what still works, who is affected, and why."""

import series
from board import Board, Line, Section, annotation, monitor_variable, query_variable
from panels import CRITICAL, GREY, INFO, OK, WARNING, Column, Format, Json, Limits, Text, graph, matrix, stat, table, timeline

CLUSTER = '{cluster="$cluster"}'
MEMBERS = '{cluster="$cluster",member=~"$members"}'
ID = "member, member_id"
NO_LEADER = "No leader"
SEVERITY = {"critical": ("critical", CRITICAL), "warning": ("warning", WARNING), "info": ("info", INFO)}


def _of(name: str) -> str:
    return series.cluster(name, CLUSTER)


def _each(name: str) -> str:
    return series.member(name, MEMBERS)


def _largest(name: str) -> str:
    return series.member(name, CLUSTER, "cluster")


def _rate(name: str) -> str:
    return series.rate(name, MEMBERS)


def _p99(name: str) -> str:
    return series.quantile(99, name, MEMBERS)


def _facts() -> Line:
    # While quorum is unknown, the monitor cannot tell whether there is a leader either.
    no_leader = f'label_replace({_of("has_leader")} == 0 and {_of("has_quorum")}, "member", "{NO_LEADER}", "", "")'
    return Line(4, [
        stat(Text("State", "Whether the cluster has quorum and is healthy. The findings below list any problems.", no_data="Unknown"),
             series.state(CLUSTER), Format(words=series.STATE)),
        stat(Text("Failures tolerated", "Number of voters that can fail without losing quorum. At 0, losing one voter stops the cluster.", "QuorumAtRisk",
                  "Unknown"),
             f"min(etcdmon_cluster_failures_tolerated{CLUSTER})", Format(limits=Limits(warning=1, low=True))),
        stat(Text("Leader", "The current leader.", "NoLeader", "Unknown"), f"{series.member('is_leader', CLUSTER)} == 1 or on () {no_leader}",
             Format(words={NO_LEADER: (NO_LEADER, CRITICAL)}), label="member"),
        stat(Text("Alerts", "Number of alerts that are firing in etcd-monitor."), 'max(etcdmon_alerts{cluster="$cluster",state="firing"})',
             Format(limits=Limits(warning=1)), link="${monitor}/ui/c/${cluster:percentencode}/alerts"),
        stat(Text("Quota usage", "Size of the largest member database, relative to its quota. Take action at 75 %: etcd rejects writes at 100 %.", "QuotaSteps",
                  "Unknown"),
             series.quota_share(CLUSTER), series.QUOTA_SHARE),
        stat(Text("Last backup", "Age of the newest valid snapshot.", "BackupAge", "Unknown: set backup_directory"),
             series.backup_age(CLUSTER), series.BACKUP_AGE),
        stat(Text("Certificate expiry", "Days until the first certificate expires. Renew it when 30 days are left.", "CertificateExpiry", "Unknown"),
             series.days_left(CLUSTER), series.DAYS_LEFT),
        stat(Text("Requests", "Requests started on all members, without the monitor's.", no_data="Unknown"), series.requests(CLUSTER), series.RATE),
    ])


def _findings() -> Json:
    return table(Text("Findings", "Current problems. Click a finding to open its runbook.", no_data="No findings"), [
        Column("", 'max by (severity, check, subject) (etcdmon_verdict{cluster="$cluster"})'),
        Column("Severity", label="severity", shown=Format(words=SEVERITY)),
        Column("Finding", label="check", links={"Runbook": "${monitor}/docs/runbooks/${__value.raw}"}),
        Column("Subject", label="subject"),
    ], sort="Severity")


def _links() -> Json:
    def in_state(state: str) -> str:
        return f'max by (from, to) (etcdmon_peer_link{{cluster="$cluster",state="{state}"}})'

    query = (f"-1 * {in_state('cut')} or -2 * {in_state('suspect')} or max by (from, to) (etcdmon_peer_link_rtt_seconds{CLUSTER})"
             f" or -3 * {in_state('unknown')} or 0 * {in_state('up')}")
    words = {-1: ("✕ cut", CRITICAL), -2: ("cut?", WARNING), -3: ("?", GREY), 0: ("up", OK)}
    return matrix(Text("Peer links", "Mean round-trip time between members, from row to column. Above 150 ms, elections become likely.",
                       "Partition", "Only available for clusters of 2 to 16 members"),
                  query, "from", "to", Format("s", Limits(warning=0.15), words))


def _members() -> Json:
    def value(name: str) -> str:
        return series.member(name, MEMBERS, ID)

    dashboard = "/d/etcd-monitor-member?var-datasource=${datasource}&var-cluster=${cluster:percentencode}&var-member=${__value.raw}&${__url_time_range}"
    return table(Text("Members", "Click a member's name for details. Only members that respond to the monitor have values."), [
        Column("", f"max by ({ID}) (etcdmon_member_info{MEMBERS})"),
        Column("", series.member("info", MEMBERS, f"{ID}, version")),
        Column("Member", label="member", links={"Member dashboard": dashboard}),
        Column("ID", label="member_id", links={"Open in etcd-monitor": "${monitor}/ui/c/${cluster:percentencode}/members/${__value.raw}"}),
        Column("State", series.member_state(MEMBERS, ID), shown=Format(words=series.MEMBER_STATE), no_value="unknown"),
        Column("Role", series.role(MEMBERS, ID), shown=Format(words=series.ROLE)),
        Column("Version", label="version"),
        Column("Database", value("db_size_bytes"), shown=series.BYTES),
        Column("Lag (entries)", value("lag_entries"), shown=Format(limits=Limits(warning=1000))),
        Column("Status latency", value("pulse_rtt_seconds"), shown=series.SECONDS),
        Column("WAL fsync p99", series.quantile(99, "wal_fsync", MEMBERS, ID), shown=Format("s", Limits(warning=0.5, critical=1))),
        Column("CPU cores", series.rate("cpu_seconds", MEMBERS, ID), shown=Format(decimals=2)),
        Column("Memory", value("resident_memory_bytes"), shown=series.BYTES),
    ], sort="Member")


def _latency() -> Section:
    # These gauges cover a minute. The monitor chooses their source, and omits a quantile that has too few samples.
    def quantiles(kind: str) -> "dict[str, str]":
        return {f"p{q}": _of(f"{kind}_latency_p{q}_seconds") for q in (50, 95, 99)}

    few = " With too few samples, only the median is shown."
    return Section("Latency", [
        Line(8, [
            graph(Text("Read latency", "Latency of linearizable reads, from etcd's metrics if available, otherwise from the monitor's probes."
                       " Take action if the median stays above 100 ms." + few, "HighLatency", "No successful requests"),
                  quantiles("read"), Format("s", Limits(warning=0.1))),
            graph(Text("Write latency", "A majority of members must persist each write. If writes are slow, check the disks first." + few,
                       "etcdGRPCRequestsSlow", "No successful requests"),
                  quantiles("write"), Format("s", Limits(critical=0.15))),
        ]),
        Line(8, [
            graph(Text("WAL fsync p99", "Good disks stay below 10 ms. Above 500 ms, elections become likely.", "etcdHighFsyncDurations"),
                  {"{{member}}": _p99("wal_fsync")}, Format("s", Limits(info=0.01, warning=0.5, critical=1))),
            graph(Text("Backend commit p99", "Good disks stay below 25 ms.", "etcdHighCommitDurations", "No commits"),
                  {"{{member}}": _p99("backend_commit")}, Format("s", Limits(info=0.025, warning=0.25))),
            graph(Text("Proposal commit duration p99", "Time of the monitor's write probe, which passes through Raft."
                       " With few probes, this is about the slowest one.",
                       no_data="No successful write probes"),
                  {"{{member}}": _p99("probe_write")}, series.SECONDS),
            graph(Text("Apply duration p99", "Time to apply a request. Expensive requests, such as large range reads, increase it.", "ApplyLag",
                       "Requires etcd 3.5 or later"),
                  {"{{member}}": _p99("apply")}, series.SECONDS),
        ])])


def _space_and_raft() -> Section:
    full_in = f"({_largest('db_quota_bytes')} - {_largest('db_size_bytes')}) / ({_largest('db_growth_bytes_per_second')} > 0)"
    return Section("Storage and Raft", [
        Line(8, [
            graph(Text("Database size", "Size of the largest member's database file, and how much of it is in use. Defragmentation reclaims the difference.",
                       "etcdDatabaseHighFragmentationRatio"),
                  {"file size": _largest("db_size_bytes"), "in use": _largest("db_size_in_use_bytes"), "quota": _largest("db_quota_bytes")}, series.BYTES),
            graph(Text("Time until the database is full", "Based on the last hour's growth. Take action below 4 hours.", "etcdExcessiveDatabaseGrowth",
                       "Not growing, or less than an hour of data"),
                  {"full in": full_in}, Format("s", Limits(warning=4 * series.HOUR, low=True))),
            graph(Text("Database growth", "Growth of the largest database over the last hour.", no_data="Not enough data yet"),
                  {"growth": _largest("db_growth_bytes_per_second")}, Format("Bps")),
            graph(Text("Keys", "A count that keeps growing suggests that keys are never deleted."), {"keys": f"max({_each('keys')})"}),
        ]),
        Line(8, [
            graph(Text("Raft term", "The term increases with each election.", "LeaderChanges"), {"term": _largest("raft_term")}, Format("none")),
            graph(Text("Leader changes", "Leader changes since the monitor started.", "LeaderChanges"),
                  {"changes": _of("leader_changes_total")}, Format("none")),
            graph(Text("Proposals", "Raft proposals per second. They fail during elections and without quorum."),
                  {"committed": f"max({_rate('proposals_committed')})", "applied": f"max({_rate('proposals_applied')})",
                   "failed": f"sum({_rate('proposals_failed')})"}, series.RATE),
        ]),
        Line(8, [
            graph(Text("Replication lag", "Entries behind the leader. A member that keeps lagging is slow or has a poor connection.", "RevisionStall"),
                  {"{{member}}": _each("lag_entries")}, Format(limits=Limits(warning=1000))),
            graph(Text("Pending proposals", "Writes waiting to be committed by a majority.", "PendingProposals"),
                  {"{{member}}": _each("proposals_pending")}, Format(limits=Limits(warning=5))),
            graph(Text("Late heartbeats", "Heartbeats that the leader sent too late, usually because of a slow disk or CPU starvation.", "HeartbeatFailures"),
                  {"{{member}}": _rate("heartbeat_failures")}, Format("suffix:/s", Limits(warning=0.1))),
        ])])


def _traffic(kind: str) -> "dict[str, str]":
    return {"{{member}} received": _rate(f"{kind}_receive_bytes"), "{{member}} sent": _rate(f"{kind}_send_bytes")}


def _load_and_hosts() -> Section:
    def share_of_errors(codes: str) -> str:
        errors = series.current(f'rate(etcdmon_member_request_errors_total{MEMBERS[:-1]},{codes}}}[$__rate_interval])', MEMBERS)
        # A request can fail in a later period than it started in.
        return f"clamp_max(sum(max by (member, code) ({errors})) / ({series.requests(MEMBERS)} > 0), 1)"

    return Section("Load and hosts", [
        Line(8, [
            graph(Text("Requests", "Requests started by method, without the monitor's."),
                  {"{{method}}": series.requests(MEMBERS, " by (method) ")}, series.RATE),
            graph(Text("Failed requests", "Share of requests that had a server-side error, or that the client canceled, usually after a timeout.",
                       "etcdHighNumberOfFailedGRPCRequests", "No client requests"),
                  {"all failures": share_of_errors('code!=""'), "canceled": share_of_errors('code="canceled"')},
                  Format("percentunit", Limits(warning=0.01, critical=0.05))),
            graph(Text("Watchers", "Slow watchers have fallen behind: their clients see changes late.", "SlowWatchers"),
                  {"watchers": f"sum({_each('watchers')})", "slow": f"sum({_each('slow_watchers')})"}),
            graph(Text("Peer round-trip time p99", "Round-trip time from each member to all its peers. Above 150 ms, elections become likely.",
                       "etcdMemberCommunicationSlow",
                       "Single-member cluster, or no samples yet"),
                  {"{{member}}": _p99("peer_rtt")}, Format("s", Limits(warning=0.15))),
        ]),
        Line(8, [
            graph(Text("Connected clients (estimate)", "Estimated from open file descriptors."), {"{{member}}": _each("client_connections")}),
            graph(Text("Client traffic", "Bytes exchanged with gRPC clients."), _traffic("client"), Format("Bps")),
            graph(Text("Peer traffic", "Bytes exchanged between members.", no_data="Single-member cluster"),
                  _traffic("peer"), Format("Bps")),
            graph(Text("Host traffic", "All network traffic of the members' hosts.",
                       no_data="Requires node_exporter: set node_exporter_url"), _traffic("host"), Format("Bps")),
        ]),
        Line(8, [
            graph(Text("CPU", "CPU cores used by etcd."), {"{{member}}": _rate("cpu_seconds")}),
            graph(Text("Memory", "Resident memory of etcd. It grows with the database size and the number of watchers."),
                  {"{{member}}": _each("resident_memory_bytes")}, series.BYTES),
            graph(Text("File descriptors", "Open file descriptors, relative to the limit. At 100 %, etcd cannot accept connections.", "FdHigh"),
                  {"{{member}}": f"{_each('open_fds')} / {_each('max_fds')}"}, Format("percentunit", Limits(warning=0.8, critical=0.9), maximum=1)),
            graph(Text("Free disk space", "Free space on the file system that holds the data directory.",
                       no_data="Requires node_exporter: set node_exporter_url"),
                  {"{{member}}": _each("disk_free_bytes")}, series.BYTES),
        ])])


def board(monitor_url: str) -> Board:
    return Board(
        uid="etcd-monitor-cluster", title="etcd cluster", description="One etcd cluster, as etcd-monitor sees it.",
        own_page="${monitor}/ui/c/${cluster:percentencode}",
        variables=[query_variable("cluster", "Cluster", "label_values(etcdmon_cluster_view_timestamp_seconds, cluster)"),
                   query_variable("members", "Members", f"label_values(etcdmon_member_info{CLUSTER}, member)", several=True),
                   monitor_variable(monitor_url, CLUSTER)],
        annotations=[annotation("Election", INFO, f"etcdmon_cluster_raft_term{CLUSTER}", "The Raft term increased."),
                     annotation("Alert", WARNING, 'etcdmon_alerts{cluster="$cluster",state="firing"}', "A new alert started firing."),
                     annotation("Restart", GREY, f"etcdmon_member_restarts_15m{CLUSTER}", "A member restarted.")],
        sections=[
            Section("", [_facts(), Line(7, [_findings(), _links()]), Line(7, [_members()]),
                         Line(6, [timeline(Text("Leadership and availability", "A member that is out of reach works, but the monitor cannot reach it."
                                                " A gap means that the state is unknown."),
                                           series.presence(MEMBERS), "{{member}}", series.PRESENCE)])]),
            _latency(), _space_and_raft(), _load_and_hosts()])
