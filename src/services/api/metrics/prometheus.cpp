#include "api/metrics/prometheus.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "api/metrics/member_counters.hpp"
#include "api/rest/common.hpp"
#include "model/periods.hpp"

namespace etcdmon::api {

namespace {

using metrics::Kind;
using model::ClusterView;
using model::QuorumAssessment;
using Labelled = ClusterExposition::Labelled;
using Clusters = std::span<const Labelled>;

// A family with one sample for each cluster.
struct ClusterRow {
  std::string_view name;
  std::string_view help;
  Kind kind;
  std::optional<double> (*read)(const ClusterView&);
};

// A family with one sample for each member.
struct MemberRow {
  std::string_view name;
  std::string_view help;
  Kind kind;
  std::optional<double> (*read)(const ClusterView&, std::size_t member);
};

// A family with several samples for each cluster, or with additional labels.
struct FreeRow {
  std::string_view name;
  std::string_view help;
  Kind kind;
  void (*write)(ExpositionWriter&, const Labelled&);
};

template <class T>
std::optional<double> number(T value) {
  return static_cast<double>(value);
}
std::optional<double> number(Duration time) {
  return rest::seconds(time);
}
std::optional<double> number(WallTime time) {
  return rest::seconds(time.time_since_epoch());
}
template <class T>
std::optional<double> number(const std::optional<T>& value) {
  return value ? number(*value) : std::nullopt;
}
template <class T>
std::optional<double> of_change_log(const ClusterView& view, T model::ChangeLogFacts::* field) {
  return view.changes ? number((*view.changes).*field) : std::nullopt;
}
std::optional<double> if_known(const ClusterView& view, int QuorumAssessment::* field) {
  const auto& quorum = view.assessment.quorum;
  return number(quorum.if_known(quorum.*field));
}
std::optional<double> from_ms(const std::optional<double>& value) {
  if (!value) return std::nullopt;
  return *value / 1000.0;
}

bool is_not_responding(const model::MemberView& member) {
  return member.values.get(model::Metric::kUp) == 0.0;
}

// Over five minutes. The last rates of a member that does not respond are not current.
std::optional<double> total_of_responding(const ClusterView& view, model::Metric metric) {
  if (std::ranges::none_of(view.members, is_not_responding)) return view.metrics.totals.get(metric);
  auto members = view.members;
  std::erase_if(members, is_not_responding);
  return model::total_in(model::Period::kRules, members, metric);
}

constexpr std::array kClusterRows = std::to_array<ClusterRow>({
    {"etcdmon_cluster_healthy", "1 if the cluster is healthy, 0 if it is not.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.assessment.healthy); }},
    {"etcdmon_cluster_has_quorum", "1 if the cluster has quorum, 0 if it has lost it.",
     Kind::kGauge, [](const ClusterView& v) { return number(v.assessment.quorum.has_quorum); }},
    {"etcdmon_cluster_has_leader", "1 if the members agree on one leader, 0 if not.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.assessment.leader.leader.has_value()); }},
    {"etcdmon_cluster_leader_disputed", "1 if two members claim to be the leader.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.assessment.leader.disputed); }},
    {"etcdmon_cluster_split_brain",
     "1 if two leaders were seen to serve requests at the same time.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.assessment.leader.split_brain); }},
    {"etcdmon_cluster_partitioned", "1 if a network partition separates members.", Kind::kGauge,
     [](const ClusterView& v) { return number(model::is_cut(v.assessment.partition)); }},
    {"etcdmon_cluster_voters", "Voting members, including those that have not started yet.",
     Kind::kGauge, [](const ClusterView& v) { return if_known(v, &QuorumAssessment::voters); }},
    {"etcdmon_cluster_learners", "Learners: members without a vote.", Kind::kGauge,
     [](const ClusterView& v) { return if_known(v, &QuorumAssessment::learners); }},
    {"etcdmon_cluster_available_voters", "Voting members that are available.", Kind::kGauge,
     [](const ClusterView& v) { return if_known(v, &QuorumAssessment::available); }},
    {"etcdmon_cluster_unknown_voters", "Voting members that are not known to be up or down.",
     Kind::kGauge, [](const ClusterView& v) { return if_known(v, &QuorumAssessment::unknown); }},
    {"etcdmon_cluster_quorum_size", "Voting members that are needed for quorum.", Kind::kGauge,
     [](const ClusterView& v) { return if_known(v, &QuorumAssessment::quorum_size); }},
    {"etcdmon_cluster_failures_tolerated", "Voting members that can fail before quorum is lost.",
     Kind::kGauge,
     [](const ClusterView& v) { return if_known(v, &QuorumAssessment::failures_tolerated); }},
    {"etcdmon_cluster_leader_changes_total", "Leader changes since this monitor started.",
     Kind::kCounter, [](const ClusterView& v) { return number(v.assessment.leader.changes); }},
    {"etcdmon_cluster_raft_term", "Raft term of the leader.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.assessment.leader.term); }},
    {"etcdmon_cluster_requests_per_second",
     "Requests across all members in the last five minutes, without the monitor's.", Kind::kGauge,
     [](const ClusterView& v) { return total_of_responding(v, model::Metric::kRequestRate); }},
    {"etcdmon_cluster_error_ratio",
     "Fraction of requests that had a server-side error or were canceled in the last five minutes, "
     "0 to 1.",
     Kind::kGauge,
     [](const ClusterView& v) { return total_of_responding(v, model::Metric::kErrorRatio); }},
    {"etcdmon_cluster_read_latency_p50_seconds", "Median read latency over six scrape intervals.",
     Kind::kGauge, [](const ClusterView& v) { return from_ms(v.metrics.read_latency_p50_ms); }},
    {"etcdmon_cluster_read_latency_p95_seconds",
     "95th percentile of read latency over six scrape intervals.", Kind::kGauge,
     [](const ClusterView& v) { return from_ms(v.metrics.read_latency_p95_ms); }},
    {"etcdmon_cluster_read_latency_p99_seconds",
     "99th percentile of read latency over six scrape intervals.", Kind::kGauge,
     [](const ClusterView& v) { return from_ms(v.metrics.read_latency_p99_ms); }},
    {"etcdmon_cluster_write_latency_p50_seconds", "Median write latency over six scrape intervals.",
     Kind::kGauge, [](const ClusterView& v) { return from_ms(v.metrics.write_latency_p50_ms); }},
    {"etcdmon_cluster_write_latency_p95_seconds",
     "95th percentile of write latency over six scrape intervals.", Kind::kGauge,
     [](const ClusterView& v) { return from_ms(v.metrics.write_latency_p95_ms); }},
    {"etcdmon_cluster_write_latency_p99_seconds",
     "99th percentile of write latency over six scrape intervals.", Kind::kGauge,
     [](const ClusterView& v) { return from_ms(v.metrics.write_latency_p99_ms); }},
    {"etcdmon_cluster_db_size_bytes", "Database size of the largest member.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.metrics.db_size); }},
    {"etcdmon_cluster_db_size_in_use_bytes", "Part of the largest database file that is in use.",
     Kind::kGauge, [](const ClusterView& v) { return number(v.metrics.db_size_in_use); }},
    {"etcdmon_cluster_db_quota_bytes", "Database size at which etcd refuses writes.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.metrics.db_quota); }},
    {"etcdmon_cluster_db_growth_bytes_per_second", "Growth of the largest database.", Kind::kGauge,
     [](const ClusterView& v) { return v.metrics.db_growth_rate; }},
    {"etcdmon_cluster_last_backup_timestamp_seconds",
     "Time of the last valid backup, as a Unix timestamp; absent if it is unknown.", Kind::kGauge,
     [](const ClusterView& v) { return number(v.backup.last); }},
    {"etcdmon_cluster_change_log_whole",
     "1 if changes are being stored and continue a backup; absent if the change log is off.",
     Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::is_whole); }},
    {"etcdmon_cluster_change_log_lag_seconds",
     "Changes of this many seconds may not be stored yet.", Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::lag); }},
    {"etcdmon_cluster_change_log_lag_revisions", "Revisions that the capture has not received yet.",
     Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::lag_revisions); }},
    {"etcdmon_cluster_change_log_start_timestamp_seconds",
     "Start of the newest time without a gap that can be restored, as a Unix timestamp.",
     Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::covered_from); }},
    {"etcdmon_cluster_change_log_end_timestamp_seconds",
     "Latest time that can be restored, as a Unix timestamp; does not advance while nothing is "
     "written.",
     Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::covered_until); }},
    {"etcdmon_cluster_change_log_gaps", "Gaps between the times that the change log covers.",
     Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::gaps); }},
    {"etcdmon_cluster_change_log_size_bytes", "Size of the stored changes.", Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::bytes); }},
    {"etcdmon_cluster_change_log_max_size_bytes", "Room for the stored changes.", Kind::kGauge,
     [](const ClusterView& v) { return of_change_log(v, &model::ChangeLogFacts::max_bytes); }},
    {"etcdmon_cluster_pulse_rounds_total", "Rounds of Status calls to all members.", Kind::kCounter,
     [](const ClusterView& v) { return number(v.observation.pulse_rounds); }},
    {"etcdmon_cluster_pulse_rounds_voided_total",
     "Rounds discarded because the monitor itself was delayed or disconnected.", Kind::kCounter,
     [](const ClusterView& v) { return number(v.observation.voided_rounds); }},
    {"etcdmon_cluster_missed_ticks_total",
     "Rounds skipped because the previous one was still running.", Kind::kCounter,
     [](const ClusterView& v) { return number(v.observation.missed_ticks); }},
    {"etcdmon_cluster_loop_lag_seconds", "Delay of the last round's start.", Kind::kGauge,
     [](const ClusterView& v) { return std::optional(rest::seconds(v.observation.loop_lag)); }},
    {"etcdmon_cluster_view_timestamp_seconds",
     "Time of the last evaluation of the cluster, as a Unix timestamp.", Kind::kGauge,
     [](const ClusterView& v) {
       return std::optional(rest::seconds(v.observation.at.wall.time_since_epoch()));
     }},
});

const model::MemberAssessment* judged(const ClusterView& view, std::size_t member) {
  const auto& members = view.assessment.members;
  return member < members.size() ? &members[member] : nullptr;
}

const model::MemberView* measured(const ClusterView& view, std::size_t member) {
  return member < view.members.size() ? &view.members[member] : nullptr;
}

constexpr std::array kMemberRows = std::to_array<MemberRow>({
    {"etcdmon_member_healthy", "1 if the member is healthy, 0 if it is not.", Kind::kGauge,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = judged(v, i);
       return member != nullptr ? number(member->healthy) : std::nullopt;
     }},
    {"etcdmon_member_missed_pulses", "Consecutive failed Status calls.", Kind::kGauge,
     [](const ClusterView& v, std::size_t i) { return number(v.observation.members[i].missed); }},
    {"etcdmon_member_pulse_rtt_seconds", "Round-trip time of the last successful Status call.",
     Kind::kGauge,
     [](const ClusterView& v, std::size_t i) {
       const auto& status = v.observation.members[i].status;
       return status ? std::optional(rest::seconds(status->rtt())) : std::nullopt;
     }},
    {"etcdmon_member_lag_entries",
     "Raft entries that the leader has applied and the member has not.", Kind::kGauge,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = judged(v, i);
       return member != nullptr ? number(member->lag) : std::nullopt;
     }},
    {"etcdmon_member_restarts_15m", "Restarts of the member in the last 15 minutes.", Kind::kGauge,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = judged(v, i);
       return member != nullptr ? number(member->restarts_15m) : std::nullopt;
     }},
    {"etcdmon_member_connects_total", "Connections opened to the member.", Kind::kCounter,
     [](const ClusterView& v, std::size_t i) {
       return number(v.observation.members[i].connection.connects);
     }},
    {"etcdmon_member_scrapes_total", "Successful scrapes of the member's /metrics.", Kind::kCounter,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = measured(v, i);
       return member != nullptr ? number(member->scrapes) : std::nullopt;
     }},
    {"etcdmon_member_scrape_failures_total", "Failed scrapes of the member's /metrics.",
     Kind::kCounter,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = measured(v, i);
       return member != nullptr ? number(member->scrape_failures) : std::nullopt;
     }},
    {"etcdmon_member_malformed_lines_total",
     "Lines of the member's /metrics that could not be parsed.", Kind::kCounter,
     [](const ClusterView& v, std::size_t i) {
       const auto* member = measured(v, i);
       return member != nullptr ? number(member->malformed_lines) : std::nullopt;
     }},
});

void write_member_info(ExpositionWriter& out, const Labelled& cluster) {
  const auto& members = cluster.view->observation.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (cluster.members[i].empty()) continue;
    std::string labels = cluster.members[i];
    append_label(labels, "endpoint", members[i].endpoint);
    append_label(labels, "version", members[i].status ? members[i].status->version : "");
    out.sample(labels, std::uint64_t{1});
  }
}

template <class Name>
void write_judged_label(ExpositionWriter& out, const Labelled& cluster, std::string_view label,
                        const Name& name) {
  for (std::size_t i = 0; i < cluster.members.size(); ++i) {
    const auto* member = judged(*cluster.view, i);
    if (member == nullptr || cluster.members[i].empty()) continue;
    std::string labels = cluster.members[i];
    append_label(labels, label, name(*member));
    out.sample(labels, std::uint64_t{1});
  }
}

void write_reach(ExpositionWriter& out, const Labelled& cluster) {
  write_judged_label(out, cluster, "reach",
                     [](const model::MemberAssessment& member) { return name_of(member.reach); });
}

void write_member_states(ExpositionWriter& out, const Labelled& cluster) {
  write_judged_label(out, cluster, "state", [](const model::MemberAssessment& member) {
    return name_of(member.state.kind);
  });
}

void write_verdicts(ExpositionWriter& out, const Labelled& cluster) {
  for (const auto& verdict : cluster.view->assessment.verdicts) {
    std::string labels = cluster.labels;
    append_label(labels, "check", name_of(verdict.check));
    append_label(labels, "severity", name_of(verdict.severity));
    append_label(labels, "subject", verdict.subject);
    out.sample(labels, std::uint64_t{1});
  }
}

void write_alarms(ExpositionWriter& out, const Labelled& cluster) {
  const auto& alarms = cluster.view->assessment.alarms;
  if (!alarms) return;
  for (const auto& alarm : *alarms) {
    std::string labels = cluster.labels;
    append_label(labels, "member_id", to_hex(alarm.member));
    append_label(labels, "member", rest::name_in(*cluster.view, alarm.member));
    append_label(labels, "type", rest::name_of(alarm.type));
    out.sample(labels, std::uint64_t{1});
  }
}

void write_alerts(ExpositionWriter& out, const Labelled& cluster) {
  for (const auto state : {model::AlertState::kPending, model::AlertState::kFiring}) {
    std::string labels = cluster.labels;
    append_label(labels, "state", name_of(state));
    const auto count = std::ranges::count(
        *cluster.view->alerts, state, [](const model::AlertPtr& alert) { return alert->state; });
    out.sample(labels, static_cast<std::uint64_t>(count));
  }
}

void write_partition(ExpositionWriter& out, const Labelled& cluster) {
  std::string labels = cluster.labels;
  append_label(labels, "kind", name_of(cluster.view->assessment.partition.kind));
  out.sample(labels, std::uint64_t{1});
}

// The number of links is the square of the number of members. Larger clusters have no link
// families.
constexpr std::size_t kMaxLinkedMembers = 16;

template <class Write>
void each_link(const Labelled& cluster, const Write& write) {
  const auto& peers = cluster.view->assessment.peers;
  const auto size = peers.members.size();
  if (size > kMaxLinkedMembers) return;
  for (std::size_t from = 0; from < size; ++from) {
    for (std::size_t to = 0; to < size; ++to) {
      if (from == to) continue;
      std::string labels = cluster.labels;
      append_label(labels, "from_id", to_hex(peers.members[from]));
      append_label(labels, "from", peers.names[from]);
      append_label(labels, "to_id", to_hex(peers.members[to]));
      append_label(labels, "to", peers.names[to]);
      write(labels, from, to);
    }
  }
}

void write_links(ExpositionWriter& out, const Labelled& cluster) {
  const auto& peers = cluster.view->assessment.peers;
  each_link(cluster, [&](std::string& labels, std::size_t from, std::size_t to) {
    append_label(labels, "state", name_of(peers.at(from, to)));
    out.sample(labels, std::uint64_t{1});
  });
}

void write_link_rtts(ExpositionWriter& out, const Labelled& cluster) {
  const auto& peers = cluster.view->assessment.peers;
  each_link(cluster, [&](std::string& labels, std::size_t from, std::size_t to) {
    const auto rtt = peers.rtt_ms[from * peers.members.size() + to];
    if (rtt) out.sample(labels, *rtt / 1000.0);
  });
}

void write_certificates(ExpositionWriter& out, const Labelled& cluster) {
  const auto& members = cluster.view->observation.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (cluster.members[i].empty()) continue;
    for (const auto& certificate : members[i].certificates) {
      std::string labels = cluster.members[i];
      append_label(labels, "where", certificate.where);
      append_label(labels, "subject", certificate.subject);
      out.sample(labels, rest::seconds(certificate.not_after.time_since_epoch()));
    }
  }
}

constexpr std::array kFreeRows = std::to_array<FreeRow>({
    {"etcdmon_verdict", "1 for each current finding of a check.", Kind::kGauge, write_verdicts},
    {"etcdmon_cluster_alarm", "1 for each active etcd alarm.", Kind::kGauge, write_alarms},
    {"etcdmon_cluster_partition",
     "1 for the current kind of network partition; kind=\"none\" if there is none.", Kind::kGauge,
     write_partition},
    {"etcdmon_alerts", "Alerts by state.", Kind::kGauge, write_alerts},
    {"etcdmon_member_info", "1 for each member, with its endpoint and version as labels.",
     Kind::kGauge, write_member_info},
    {"etcdmon_member_reach", "1 for the current reachability of the member.", Kind::kGauge,
     write_reach},
    {"etcdmon_member_state", "1 for the current state of the member.", Kind::kGauge,
     write_member_states},
    {"etcdmon_member_certificate_expiry_timestamp_seconds",
     "Expiry time of a certificate that the member uses, as a Unix timestamp.", Kind::kGauge,
     write_certificates},
    {"etcdmon_peer_link", "1 for the current state of the network link between two members.",
     Kind::kGauge, write_links},
    {"etcdmon_peer_link_rtt_seconds", "Mean round-trip time between two members.", Kind::kGauge,
     write_link_rtts},
});

constexpr std::size_t kClustersOfPart = 64;

const std::vector<std::string>& member_metric_names() {
  static const auto kNames = [] {
    std::vector<std::string> names;
    for (const auto& metric : model::metric_definitions())
      names.push_back("etcdmon_member_" + std::string(metric.name));
    return names;
  }();
  return kNames;
}

Kind kind_of(std::string_view name) {
  return name.ends_with("_total") ? Kind::kCounter : Kind::kGauge;
}

// Prometheus computes these from the counters and histograms, over any range.
constexpr std::array kWithoutGauge = {
    model::Metric::kRangeRequestRate,  model::Metric::kPutRequestRate,
    model::Metric::kDeleteRequestRate, model::Metric::kTxnRequestRate,
    model::Metric::kLeaseRequestRate,  model::Metric::kOtherRequestRate,
    model::Metric::kUnavailableRatio,  model::Metric::kDeadlineExceededRatio,
    model::Metric::kCanceledRatio,     model::Metric::kResourceExhaustedRatio,
    model::Metric::kOtherErrorRatio,   model::Metric::kProbeReadSamples,
    model::Metric::kProbeWriteSamples};

// Rules read the median of requests over a shorter time than the other quantiles. An output must
// not mix them. Only Period::kNow leaves out the last values of a member that does not respond.
model::Period exported_period(model::MetricWindow window, const model::MemberView& member) {
  const bool is_of_requests = window == model::MetricWindow::kRequestQuantile ||
                              window == model::MetricWindow::kProbeQuantile;
  return is_of_requests || is_not_responding(member) ? model::Period::kNow : model::Period::kRules;
}

std::string_view help_on_period(model::MetricWindow window) {
  switch (window) {
    case model::MetricWindow::kNone:
      break;
    case model::MetricWindow::kRate:
    case model::MetricWindow::kQuantile:
      return " Covers five minutes.";
    case model::MetricWindow::kRequestRate:
      return " Covers five minutes, without the monitor's requests.";
    case model::MetricWindow::kRequestQuantile:
      return " Covers six scrape intervals.";
    case model::MetricWindow::kProbeQuantile:
      return " Covers six scrape intervals, and at least a minute.";
  }
  return {};
}

// The writer keeps a reference to the text until the family has a sample.
const std::vector<std::string>& metric_helps() {
  static const auto kHelps = [] {
    std::vector<std::string> helps;
    for (const auto& metric : model::metric_definitions())
      helps.emplace_back(metric.help).append(help_on_period(metric.window));
    return helps;
  }();
  return kHelps;
}

void append_metric(ExpositionWriter& writer, const model::MetricDefinition& doc,
                   Clusters clusters) {
  if (std::ranges::count(kWithoutGauge, doc.metric) > 0) return;
  for (const auto& cluster : clusters) {
    for (std::size_t i = 0; i < cluster.members.size(); ++i) {
      const auto* member = measured(*cluster.view, i);
      if (member == nullptr || cluster.members[i].empty()) continue;
      const auto value = model::value_in(exported_period(doc.window, *member), *member, doc.metric);
      if (value) writer.sample(cluster.members[i], *value);
    }
  }
}

std::string member_labels(const std::string& cluster, const model::MemberFacts& facts) {
  std::string labels = cluster;
  append_label(labels, "member_id", facts.entry.id.none() ? "" : to_hex(facts.entry.id));
  append_label(labels, "member", rest::display_name(facts));
  return labels;
}

}  // namespace

ClusterExposition::ClusterExposition(std::vector<model::ClusterViewPtr> views) {
  for (auto& view : views) {
    if (!view) continue;
    Labelled cluster;
    append_label(cluster.labels, "cluster", view->cluster);
    for (const auto& [name, value] : *view->labels) append_label(cluster.labels, name, value);
    for (const auto& facts : view->observation.members) {
      auto labels = member_labels(cluster.labels, facts);
      // Two endpoints that were never reached can have the same labels, but a series must be
      // unique.
      const bool known = std::ranges::find(cluster.members, labels) != cluster.members.end();
      cluster.members.push_back(known ? std::string() : std::move(labels));
    }
    cluster.view = std::move(view);
    clusters_.push_back(std::move(cluster));
  }
}

std::size_t ClusterExposition::parts_of_family() const {
  return clusters_.size() / kClustersOfPart + 1;
}

std::size_t ClusterExposition::parts() const {
  return parts_of_family() * (kClusterRows.size() + kFreeRows.size() + kMemberRows.size() +
                              model::kMetricCount + count_counter_families());
}

void ClusterExposition::append(ExpositionWriter& writer, std::size_t part) const {
  auto family = part / parts_of_family();
  const auto first = part % parts_of_family() * kClustersOfPart;
  const auto clusters =
      Clusters(clusters_).subspan(first, std::min(kClustersOfPart, clusters_.size() - first));
  if (family < kClusterRows.size()) {
    const auto& row = kClusterRows[family];
    if (first == 0) writer.family(row.name, row.help, row.kind);
    for (const auto& cluster : clusters) {
      if (const auto value = row.read(*cluster.view)) writer.sample(cluster.labels, *value);
    }
    return;
  }
  family -= kClusterRows.size();
  if (family < kFreeRows.size()) {
    const auto& row = kFreeRows[family];
    if (first == 0) writer.family(row.name, row.help, row.kind);
    for (const auto& cluster : clusters) row.write(writer, cluster);
    return;
  }
  family -= kFreeRows.size();
  if (family < kMemberRows.size()) {
    const auto& row = kMemberRows[family];
    if (first == 0) writer.family(row.name, row.help, row.kind);
    for (const auto& cluster : clusters) {
      for (std::size_t i = 0; i < cluster.members.size(); ++i) {
        if (cluster.members[i].empty()) continue;
        if (const auto value = row.read(*cluster.view, i)) {
          writer.sample(cluster.members[i], *value);
        }
      }
    }
    return;
  }
  family -= kMemberRows.size();
  if (family < count_counter_families()) {
    if (first == 0) begin_counter_family(writer, family);
    append_counter_samples(writer, family, clusters);
    return;
  }
  family -= count_counter_families();
  const auto& metric = model::metric_definitions()[family];
  if (first == 0)
    writer.family(member_metric_names()[family], metric_helps()[family], kind_of(metric.name));
  append_metric(writer, metric, clusters);
}

void append_build(ExpositionWriter& writer, std::string_view version, std::string_view build,
                  double uptime_seconds) {
  std::string labels;
  append_label(labels, "version", version);
  append_label(labels, "build", build);
  writer.family("etcdmon_build_info", "1, with the version and build of this monitor as labels.",
                Kind::kGauge);
  writer.sample(labels, std::uint64_t{1});
  writer.family("etcdmon_uptime_seconds", "Time since this monitor started.", Kind::kGauge);
  writer.sample({}, uptime_seconds);
}

void append_http_counts(ExpositionWriter& writer, const net::HttpServerCounts& counts) {
  writer.family("etcdmon_http_responses_total", "API responses by status class.", Kind::kCounter);
  for (std::size_t digit = 1; digit < counts.responses.size(); ++digit) {
    std::string labels;
    append_label(labels, "code", std::to_string(digit) + "xx");
    writer.sample(labels, counts.responses[digit]);
  }
  const auto single = [&](std::string_view name, std::string_view help, Kind kind,
                          std::uint64_t value) {
    writer.family(name, help, kind);
    writer.sample({}, value);
  };
  single("etcdmon_http_connections_total", "Connections accepted by the API.", Kind::kCounter,
         counts.connections);
  single("etcdmon_http_connections_open", "Open API connections.", Kind::kGauge,
         counts.connections_open);
  single("etcdmon_http_connections_refused_total",
         "Connections refused because too many were open.", Kind::kCounter,
         counts.connections_refused);
  single("etcdmon_http_accept_failures_total", "Connections that could not be accepted.",
         Kind::kCounter, counts.accept_failures);
  single("etcdmon_http_timeouts_total", "Requests that timed out.", Kind::kCounter,
         counts.timeouts);
  single("etcdmon_http_sent_bytes_total", "Bytes sent by the API.", Kind::kCounter,
         counts.bytes_sent);
}

}  // namespace etcdmon::api
