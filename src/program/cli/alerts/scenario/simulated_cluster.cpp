#include "cli/alerts/scenario/simulated_cluster.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "collect/scrape/derive.hpp"
#include "promql/template.hpp"

namespace etcdmon::cli::scenario {

namespace {

using namespace std::chrono_literals;
using promql::Step;

constexpr std::string_view kOwnPrefix = "etcdmon_member_";
constexpr std::string_view kVerdict = "etcdmon_verdict";
constexpr std::string_view kBackup = "etcdmon_cluster_last_backup_timestamp_seconds";
constexpr std::string_view kCertificate = "etcdmon_member_certificate_expiry_timestamp_seconds";
constexpr std::string_view kAlarms = "etcd_debugging_server_alarms";
constexpr std::string_view kVersion = "etcd_server_version";
constexpr std::string_view kActivePeers = "etcd_network_active_peers";
// No real check reports it.
constexpr const char* kNewestVersion = "3.8.0";
// Far enough back that past times are not negative.
constexpr SteadyTime kBegin{1'000h};

const Error kRefused{ErrorCode::kUnavailable, "connect: connection refused", Cause::kRefused};
const Error kNoAnswer{ErrorCode::kDeadlineExceeded, "no response in time", Cause::kTimeout};

std::string taken_label(promql::Labels& labels, const char* name) {
  const auto found = labels.extract(name);
  return found.empty() ? std::string() : found.mapped();
}

std::string label_in(const promql::Labels& labels, const char* name) {
  const auto found = labels.find(name);
  return found == labels.end() ? std::string() : found->second;
}

collect::MemberMetricsOptions metrics_options(std::chrono::milliseconds step) {
  collect::MemberMetricsOptions options;
  options.page_stale_after = 5 * step / 2;
  options.status_stale_after = 5 * step / 2;
  return options;
}

std::uint64_t whole(std::optional<double> value, std::uint64_t otherwise = 0) {
  return value && *value >= 0 ? static_cast<std::uint64_t>(*value) : otherwise;
}

// All reads take as long as their median.
void set_read_time(double seconds, model::MemberFacts& facts, model::MemberView& view) {
  constexpr double kLongest = 86'400;
  view.read_probe_median_1m_ms = seconds * 1e3;
  const std::chrono::duration<double> took(seconds > 0 ? std::min(seconds, kLongest) : 0);
  if (auto& read = facts.linearizable_read; read && read->ok())
    read->sent = read->finished - std::chrono::ceil<Duration>(took);
}

// A simulated member has no leases from before its start.
void answer_lease_list(collect::MemberMetrics& metrics, SteadyTime now) {
  if (!metrics.leases().take_turn(now)) return;
  const auto last = [&metrics](collect::Family family) {
    const auto column = metrics.digest().column(family);
    return column ? metrics.series().last(*column) : 0;
  };
  const double leases =
      last(collect::Family::kLeasesGranted) - last(collect::Family::kLeasesRevoked);
  metrics.leases().on_list(leases > 0 && leases < 1e9 ? std::llround(leases) : 0, now);
}

}  // namespace

SimulatedCluster::SimulatedCluster(Millis interval, Millis step)
    : interval_(interval),
      options_{.pulse_interval = std::chrono::milliseconds(step),
               .health_check_interval = std::chrono::milliseconds(step),
               .metrics_interval = std::chrono::milliseconds(step)} {
  seen_.cluster = "test";
  seen_.membership.cluster_id = ClusterId{1};
}

Result<std::unique_ptr<SimulatedCluster>> SimulatedCluster::make(const alert::scenario::Test& test,
                                                                 Millis step) {
  std::unique_ptr<SimulatedCluster> made(new SimulatedCluster(test.interval, step));
  for (const auto& input : test.input) {
    if (auto added = made->add(input); !added) return std::move(added).error();
  }
  std::ranges::sort(made->cast_, {}, &Member::name);
  for (std::size_t i = 0; i < made->cast_.size(); ++i) {
    auto& member = made->cast_[i];
    member.metrics =
        std::make_unique<collect::MemberMetrics>(metrics_options(std::chrono::milliseconds(step)));
    model::MemberEntry entry{MemberId{i + 1},
                             member.name,
                             {"http://" + member.name + ":2380"},
                             {"http://" + member.name + ":2379"},
                             made->value_of(member, "etcd_server_is_learner") == 1};
    made->seen_.membership.members.push_back(entry);
    auto& facts = made->seen_.members.emplace_back();
    facts.entry = std::move(entry);
    facts.endpoint = facts.entry.client_urls.front();
  }
  return made;
}

Result<void> SimulatedCluster::add(const alert::scenario::InputSeries& input) {
  ETCDMON_TRY(auto name, promql::parse_series_name(input.series));
  ETCDMON_TRY(auto steps, promql::parse_steps(input.values));
  auto instance = taken_label(name.labels, "instance");
  for (const auto* added : {"job", "member", "member_id", "cluster", "pod", "namespace"})
    name.labels.erase(added);
  Series series{std::move(name.metric), std::move(name.labels), std::move(steps)};
  if (instance.empty()) {
    of_all_.push_back(std::move(series));
    return {};
  }
  auto member = std::ranges::find(cast_, instance, &Member::name);
  if (member == cast_.end()) member = cast_.insert(cast_.end(), Member{instance, {}, {}});
  member->series.push_back(std::move(series));
  return {};
}

std::optional<double> SimulatedCluster::value_of(const Series& series) const {
  const auto index = static_cast<std::size_t>(at_ / interval_);
  if (index >= series.steps.size()) return std::nullopt;
  const auto& step = series.steps[index];
  return step.what == Step::What::kValue ? std::optional(step.value) : std::nullopt;
}

std::optional<double> SimulatedCluster::value_of(const Member& member,
                                                 std::string_view metric) const {
  const auto found = std::ranges::find(member.series, metric, &Series::metric);
  return found == member.series.end() ? std::nullopt : value_of(*found);
}

SteadyTime SimulatedCluster::since(const Series& series) const {
  auto first = static_cast<std::size_t>(at_ / interval_);
  const auto holds = [&](std::size_t index) {
    const auto& step = series.steps[index];
    return step.what == Step::What::kValue && step.value != 0;
  };
  while (first > 0 && holds(first - 1)) --first;
  return kBegin + static_cast<std::int64_t>(first) * std::chrono::milliseconds(interval_);
}

MemberId SimulatedCluster::leader() const {
  if (!has_quorum_) return {};
  MemberId first;
  for (std::size_t i = 0; i < cast_.size(); ++i) {
    if (!cast_[i].alive || seen_.members[i].entry.learner) continue;
    const MemberId id{i + 1};
    if (value_of(cast_[i], "etcd_server_is_leader") == 1) return id;
    if (first.none()) first = id;
  }
  return first;
}

std::string SimulatedCluster::page_of(const Member& member, MemberId id) const {
  std::string page;
  for (const auto& series : member.series) {
    const auto value = value_of(series);
    if (!value || series.metric == "up" || series.metric.starts_with("etcdmon_")) continue;
    page += fmt::format("{} {}\n", promql::text_of(series.metric, series.labels),
                        promql::go_number(*value));
  }
  const auto or_else = [&](std::string_view metric, double value) {
    if (!value_of(member, metric)) page += fmt::format("{} {}\n", metric, value);
  };
  or_else("etcd_server_has_leader", leader_.none() ? 0 : 1);
  or_else("etcd_server_is_leader", leader_ == id ? 1 : 0);
  or_else("process_start_time_seconds", 1);
  for (std::size_t i = 0; i < cast_.size(); ++i) {
    const MemberId peer{i + 1};
    const auto is_given = [&peer](const Series& series) {
      return series.metric == kActivePeers && label_in(series.labels, "Remote") == to_hex(peer);
    };
    if (peer == id || std::ranges::any_of(member.series, is_given)) continue;
    page += fmt::format("{}{{Local=\"{}\",Remote=\"{}\"}} {}\n", kActivePeers, to_hex(id),
                        to_hex(peer), cast_[i].alive ? 1 : 0);
  }
  return page;
}

void SimulatedCluster::answer(const Member& member, model::MemberFacts& facts) const {
  const auto now = seen_.at.steady;
  const auto get = [&](std::string_view metric) { return value_of(member, metric); };
  facts.connection.state = model::ConnectionFacts::State::kUp;
  facts.connection.connects = std::max<std::uint64_t>(facts.connection.connects, 1);
  facts.connection.failures = 0;
  facts.missed = 0;
  ++facts.answers;
  facts.pulse = model::ProbeOutcome{now - 4ms, now - 2ms, {}};
  model::StatusSample status;
  status.sent = now - 4ms;
  status.received = now - 2ms;
  status.cluster_id = *seen_.membership.cluster_id;
  status.member_id = facts.entry.id;
  status.version = kNewestVersion;
  for (const auto& series : member.series) {
    if (series.metric == kVersion && value_of(series) == 1)
      status.version = label_in(series.labels, "server_version");
  }
  status.leader = get("etcd_server_has_leader") == 0 ? MemberId{} : leader_;
  status.raft_term = term_;
  status.raft_applied_index = whole(get("etcd_server_proposals_applied_total"), 100);
  status.raft_index =
      whole(get("etcd_server_proposals_committed_total"), status.raft_applied_index);
  status.revision =
      static_cast<std::int64_t>(whole(get("etcd_debugging_mvcc_current_revision"), 1));
  status.db_size = whole(get("etcd_mvcc_db_total_size_in_bytes"));
  const auto used = get("etcd_mvcc_db_total_size_in_use_in_bytes");
  if (used) status.db_size_in_use = whole(used);
  facts.serializable_read = model::ProbeOutcome{now - 2ms, now - 1ms, {}};
  const bool reads = has_quorum_ && !status.leader.none();
  facts.linearizable_read =
      model::ProbeOutcome{now - 2ms, now - 1ms, reads ? std::nullopt : std::optional(kNoAnswer)};
  facts.local_members =
      std::make_shared<const std::vector<model::MemberEntry>>(seen_.membership.members);
  facts.local_members_at = now;
  facts.status = std::move(status);
  facts.certificates.clear();
  for (const auto& series : member.series) {
    const auto expires = series.metric == kCertificate ? value_of(series) : std::nullopt;
    if (!expires) continue;
    facts.certificates.push_back(
        {.where = label_in(series.labels, "where"),
         .subject = label_in(series.labels, "subject"),
         .not_after = WallTime{} + std::chrono::seconds(std::llround(*expires))});
  }
}

void SimulatedCluster::ask(Member& member, model::MemberFacts& facts) {
  const auto now = seen_.at.steady;
  if (!member.alive) {
    if (facts.connection.state == model::ConnectionFacts::State::kUp)
      facts.connection.last_ended = now;
    facts.connection.state = model::ConnectionFacts::State::kDown;
    facts.connection.last_error = kRefused;
    ++facts.connection.failures;
    ++facts.missed;
    facts.pulse = model::ProbeOutcome{now - 2ms, now - 1ms, kRefused};
    facts.scrape = facts.pulse;
    member.metrics->on_failure();
    return;
  }
  answer(member, facts);
  member.metrics->on_page(page_of(member, facts.entry.id), now, seen_.at.wall, 3ms);
  answer_lease_list(*member.metrics, now);
  facts.metrics = member.metrics->facts();
  facts.scrape = model::ProbeOutcome{now - 3ms, now, {}};
}

void SimulatedCluster::list_alarms() {
  seen_.alarms.emplace();
  seen_.alarms_at = seen_.at.steady;
  for (std::size_t i = 0; i < cast_.size(); ++i) {
    for (const auto& series : cast_[i].series) {
      if (series.metric != kAlarms || value_of(series).value_or(0) == 0) continue;
      const auto type = label_in(series.labels, "alarm_type");
      seen_.alarms->push_back({MemberId{i + 1}, type == "NOSPACE"   ? model::AlarmType::kNospace
                                                : type == "CORRUPT" ? model::AlarmType::kCorrupt
                                                                    : model::AlarmType::kUnknown});
    }
  }
}

// Findings that the test file contains.
void SimulatedCluster::apply_given_values(std::size_t i) {
  const bool cluster = i == cast_.size();
  for (const auto& series : cluster ? of_all_ : cast_[i].series) {
    const auto value = value_of(series);
    if (!value) continue;
    if (series.metric == kBackup)
      given_.backup.last = WallTime{} + std::chrono::seconds(std::llround(*value));
    if (!cluster && series.metric.starts_with(kOwnPrefix)) {
      const auto metric = model::parse_metric(series.metric.substr(kOwnPrefix.size()));
      if (metric) views_[i].values.set(*metric, *value);
      if (metric == model::Metric::kProbeReadP50)
        set_read_time(*value, seen_.members[i], views_[i]);
    }
    if (series.metric != kVerdict || *value == 0) continue;
    const auto severity = label_in(series.labels, "severity");
    given_.given_verdicts.push_back(
        {.check = model::parse_check(label_in(series.labels, "check")).value_or(model::Check{}),
         .severity = severity == "critical" ? model::Severity::kCritical
                     : severity == "info"   ? model::Severity::kInfo
                                            : model::Severity::kWarning,
         .member = cluster ? MemberId{} : MemberId{i + 1},
         .subject = cluster ? std::string() : cast_[i].name,
         .summary = label_in(series.labels, "check"),
         .since = since(series)});
  }
}

evaluation::Input SimulatedCluster::look(Millis at) {
  at_ = at;
  seen_.at = {kBegin + std::chrono::milliseconds(at), WallTime{} + std::chrono::milliseconds(at)};
  int voters = 0;
  int alive = 0;
  for (std::size_t i = 0; i < cast_.size(); ++i) {
    cast_[i].alive = value_of(cast_[i], "up").value_or(1) != 0;
    const bool votes = !seen_.members[i].entry.learner;
    voters += votes ? 1 : 0;
    alive += votes && cast_[i].alive ? 1 : 0;
  }
  has_quorum_ = alive > voters / 2;
  const auto before = std::exchange(leader_, leader());
  if (leader_ != before) ++term_;
  for (std::size_t i = 0; i < cast_.size(); ++i) ask(cast_[i], seen_.members[i]);
  list_alarms();
  ++seen_.pulse_rounds;
  seen_.last_health_check = seen_.at.steady;
  seen_.last_health_check_wall = seen_.at.wall;
  if (has_quorum_) seen_.membership.confirmed_at = seen_.at.steady;

  given_.given_verdicts.clear();
  views_.clear();
  for (std::size_t i = 0; i < cast_.size(); ++i)
    views_.push_back(cast_[i].metrics->view(seen_.at, seen_.members[i].status));
  for (std::size_t i = 0; i <= cast_.size(); ++i) apply_given_values(i);
  return {.monitoring = options_,
          .seen = seen_,
          .views = views_,
          .reports = std::make_shared<const evaluation::Reports>(given_)};
}

}  // namespace etcdmon::cli::scenario
