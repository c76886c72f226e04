#include "insight/report/report.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "insight/incident/recorded_cause.hpp"
#include "insight/incident/times.hpp"
#include "model/etcd_release.hpp"
#include "model/forecast.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

using namespace std::chrono_literals;
using model::Metric;

namespace {

// Incidents of a period, with the times until they were detected, acknowledged and resolved.

// Incidents of info alerts are left out: these also fire on healthy clusters.
bool is_reported(const model::Incident& incident, const ReportFacts& facts) {
  const bool is_wanted = std::ranges::find(facts.clusters, incident.cluster,
                                           &ReportFacts::Cluster::name) != facts.clusters.end();
  const bool is_earlier = incident.ended_at && *incident.ended_at < facts.from;
  return is_wanted && !is_earlier && incident.started_at < facts.to &&
         incident.severity != model::Severity::kInfo;
}

std::string cause_in_report(const model::Incident& incident) {
  if (!incident.analysis || !incident.analysis->cause.is_known()) return {};
  const auto& cause = incident.analysis->cause;
  const bool outlasts_cause = !incident.ended_at && end_of_cause(incident);
  return fmt::format("{}{}: {}", label_of(cause.certainty), outlasts_cause ? " (ended)" : "",
                     cause.text);
}

// The newest first.
std::vector<IncidentReport> report_incidents(const ReportFacts& facts) {
  std::vector<IncidentReport> reports;
  for (const auto& incident : facts.incidents) {
    if (!is_reported(incident, facts)) continue;
    const auto times = times_of(incident, facts.now);
    reports.push_back({.id = incident.id,
                       .cluster = incident.cluster,
                       .title = incident.title,
                       .severity = incident.severity,
                       .started = times.began,
                       .detected = times.detected,
                       .acknowledged = times.acknowledged,
                       .resolved = times.resolved,
                       .alerts = incident.alerts.size(),
                       .cause = cause_in_report(incident)});
  }
  std::ranges::sort(reports, std::greater(), &IncidentReport::started);
  return reports;
}

// Rules with many alerts, and the setting that would have avoided most of them.

constexpr std::size_t kLeastAlerts = 5;
constexpr std::size_t kMostRules = 5;
// A proposal must avoid at least this share of the alerts.
constexpr double kWorthIt = 0.7;
// Longer waits would hide real problems.
constexpr std::array<std::chrono::seconds, 5> kSteps{1min, 2min, 5min, 10min, 15min};

std::size_t count_within(const std::vector<Duration>& spans, Duration longest) {
  return static_cast<std::size_t>(
      std::ranges::count_if(spans, [longest](Duration span) { return span <= longest; }));
}

bool avoids_enough(std::size_t avoided, std::size_t count) {
  return static_cast<double>(avoided) >= kWorthIt * static_cast<double>(count);
}

// An alert that ends soon would not have fired with a longer `for`.
bool propose_wait(const RuleAlerts& alerts, std::chrono::seconds wait, NoisyRule& rule) {
  for (const auto step : kSteps) {
    const auto avoided = count_within(alerts.lasted, step);
    if (!avoids_enough(avoided, rule.alerts)) continue;
    rule.proposal = fmt::format("for: {}", format_duration(wait + step));
    rule.reason = fmt::format("{} of {} alerts would not have fired", avoided, rule.alerts);
    return true;
  }
  return false;
}

// An alert that comes back soon would have been one with a longer `keep_firing_for`.
bool propose_keep(const RuleAlerts& alerts, NoisyRule& rule) {
  for (const auto step : kSteps) {
    const auto joined = count_within(alerts.pauses, step);
    if (!avoids_enough(joined, rule.alerts)) continue;
    rule.proposal = fmt::format("keep_firing_for: {}", format_duration(step + 1min));
    rule.reason =
        fmt::format("{} of {} alerts would have merged with the previous one", joined, rule.alerts);
    return true;
  }
  return false;
}

void propose(const RuleAlerts& alerts, const ReportFacts& facts, NoisyRule& rule) {
  const auto cluster = std::ranges::find(facts.clusters, rule.cluster, &ReportFacts::Cluster::name);
  const auto wait = cluster->waits.find(rule.rule);
  const bool may_wait = !alerts.has_critical && wait != cluster->waits.end();
  if ((may_wait && propose_wait(alerts, wait->second, rule)) || propose_keep(alerts, rule)) return;
  rule.reason = alerts.has_critical
                    ? "critical alerts should not be delayed: use the runbook to find the cause"
                    : "the problems are persistent: use the runbook to find the cause";
}

// The noisiest first. Info alerts do not count: they wait for the daily digest.
std::vector<NoisyRule> report_noisy_rules(const ReportFacts& facts) {
  std::vector<NoisyRule> noisy;
  for (const auto& [cluster, rules] : facts.alerts.rules()) {
    for (const auto& [name, alerts] : rules) {
      if (alerts.count >= kLeastAlerts)
        noisy.push_back({.cluster = cluster, .rule = name, .alerts = alerts.count});
    }
  }
  std::ranges::stable_sort(noisy, std::greater(), &NoisyRule::alerts);
  if (noisy.size() > kMostRules) noisy.resize(kMostRules);
  for (auto& rule : noisy) {
    const auto& alerts = facts.alerts.rules().at(rule.cluster).at(rule.rule);
    rule.median = median_of(alerts.lasted);
    propose(alerts, facts, rule);
  }
  return noisy;
}

// How full databases, disks and tables of descriptors are, and when they will be full.

struct Limited {
  std::string_view what;
  Metric used;
  Metric limit;
  bool is_free;  ///< `used` is the part that is left
  std::string_view unit;
  std::optional<model::LimitForecast> model::Forecasts::* forecast;
  std::string_view participle;
  std::string_view source;
};
constexpr std::array<Limited, 3> kLimited{
    {{"database", Metric::kDbSize, Metric::kDbQuota, false, "bytes", &model::Forecasts::db_full,
      "full", "db_size_bytes and db_quota_bytes of etcd"},
     {"disk", Metric::kDiskFree, Metric::kDiskTotal, true, "bytes", &model::Forecasts::disk_full,
      "full", "disk_free_bytes and disk_total_bytes of node_exporter"},
     {"file descriptors", Metric::kOpenFds, Metric::kMaxFds, false, "descriptors",
      &model::Forecasts::fd_limit, "used up", "open_fds and max_fds of etcd"}}};

std::vector<CapacityReport> report_capacity(const ReportFacts& facts) {
  std::vector<CapacityReport> all;
  for (const auto& cluster : facts.clusters) {
    if (!cluster.view) continue;
    const auto& view = *cluster.view;
    for (const auto& kind : kLimited) {
      std::optional<CapacityReport> fullest;
      for (std::size_t i = 0; i < view.members.size(); ++i) {
        const auto used = view.members[i].values.get(kind.used);
        const auto limit = view.members[i].values.get(kind.limit);
        if (!used || !limit || *limit <= 0) continue;
        CapacityReport member{.cluster = cluster.name,
                              .what = std::string(kind.what),
                              .member = view.observation.members[i].entry.name,
                              .used = kind.is_free ? *limit - *used : *used,
                              .limit = *limit,
                              .unit = std::string(kind.unit),
                              .source = std::string(kind.source)};
        if (!fullest || member.percent() > fullest->percent()) fullest = std::move(member);
      }
      if (!fullest) continue;
      if (const auto& forecast = view.forecasts.*kind.forecast)
        fullest->forecast = model::describe(*forecast, facts.now, kind.participle);
      all.push_back(*std::move(fullest));
    }
  }
  return all;
}

// Versions, certificates and backups that need work.

constexpr std::chrono::days kCertificateSoon{60};
constexpr std::chrono::hours kBackupOld{36};

void add_versions(const model::ClusterView& view, std::vector<PendingWork>& work) {
  std::map<std::string, std::vector<std::string>> members;
  for (const auto& member : view.observation.members) {
    if (member.status && !member.entry.id.none())
      members[member.status->version].push_back(member.entry.name);
  }
  const auto traits = model::traits_of(view.observation);
  for (auto& [version, names] : members) {
    std::ranges::sort(names);
    const auto release = model::parse_release(version);
    if (!release) continue;
    if (model::faults_of(*release, traits).empty()) continue;
    work.push_back({.cluster = view.cluster,
                    .subject = fmt::format("etcd {} on {}", version, model::join_names(names)),
                    .text = model::describe_faults(*release, traits),
                    .source = "etcd's changelog, as of this release of the monitor"});
  }
  if (members.size() > 1) {
    work.push_back({.cluster = view.cluster,
                    .subject = "mixed versions",
                    .text = "The members run different versions. Finish the upgrade.",
                    .source = "etcd's Status"});
  }
}

void add_certificates(const model::ClusterView& view, WallTime now,
                      std::vector<PendingWork>& work) {
  // Members may share one.
  std::set<std::tuple<std::string, std::string, WallTime>> known;
  for (const auto& member : view.observation.members) {
    for (const auto& certificate : member.certificates) {
      if (certificate.not_after - now > kCertificateSoon) continue;
      if (!known.emplace(certificate.where, certificate.subject, certificate.not_after).second)
        continue;
      const auto left = certificate.not_after - now;
      work.push_back({.cluster = view.cluster,
                      .subject = certificate.where == model::CertificateFacts::kAuthority
                                     ? "CA certificate " + certificate.subject
                                     : fmt::format("certificate of {} ({})", member.entry.name,
                                                   certificate.where),
                      .text = left > Duration(0)
                                  ? fmt::format("Renew it: it expires in {}.", human_duration(left))
                                  : "Renew it: it has expired.",
                      .due = certificate.not_after,
                      .source = "TLS handshake with the member"});
    }
  }
}

void add_backup(const model::ClusterView& view, WallTime now, std::vector<PendingWork>& work) {
  const auto& backup = view.backup;
  std::string text;
  if (!backup.last) {
    text = "No backup is known. Configure the monitor to make backups, or report yours to its API.";
  } else if (now - *backup.last > kBackupOld) {
    text = fmt::format("The newest backup is {} old. Find out why there is no newer one.",
                       human_duration(now - *backup.last));
  }
  if (text.empty()) return;
  work.push_back({.cluster = view.cluster,
                  .subject = "backup",
                  .text = std::move(text),
                  .source = backup.source.empty() ? "the monitor's settings" : backup.source});
}

// The most urgent first.
std::vector<PendingWork> report_work(const ReportFacts& facts) {
  std::vector<PendingWork> work;
  for (const auto& cluster : facts.clusters) {
    if (!cluster.view) continue;
    add_certificates(*cluster.view, facts.now, work);
    add_versions(*cluster.view, work);
    add_backup(*cluster.view, facts.now, work);
  }
  std::ranges::stable_sort(
      work, {}, [](const PendingWork& item) { return item.due.value_or(WallTime::max()); });
  return work;
}

constexpr std::size_t kMostIncidents = 30;
// With fewer, a single slow read could break the objective.
constexpr std::int64_t kLeastJudgedReads = 100;

std::string state_of(const ReportFacts::Cluster& cluster) {
  if (!cluster.view || !cluster.view->assessment.healthy) return "unknown";
  return *cluster.view->assessment.healthy ? "healthy" : "unhealthy";
}

ObjectiveResult availability_of(const ReportFacts::Cluster& cluster, const LevelCounts& counts,
                                const ReportFacts& facts) {
  const auto& objective = cluster.objective;
  const std::chrono::seconds known(counts.good + counts.bad);
  const auto unknown = std::max(Duration(0), facts.to - facts.from - known);
  ObjectiveResult result{
      .name = "availability",
      .required = fmt::format("available {} % of the time", objective.availability),
      .target_percent = objective.availability,
      .actual_percent = counts.quorum_percent(),
      .evidence = "not measured",
      .budget_left_percent =
          availability_budget(*cluster.level, objective, facts.now).left_percent(),
      .budget_period = objective.period,
      .writes_percent = counts.writes_percent()};
  // Time that is unknown may have been good, so it breaks no promise.
  const auto allowed = (facts.to - facts.from) * (1 - objective.availability / 100);
  const std::chrono::seconds without_writes(counts.without_writes());
  if (without_writes > allowed)
    result.is_met = false;
  else if (known >= (facts.to - facts.from) / 2)
    result.is_met = true;
  if (known.count() > 0) {
    result.evidence = fmt::format("unavailable for {} of {}", human_duration(without_writes),
                                  human_duration(known));
    if (counts.read_only > 0)
      result.evidence += fmt::format("; of that, {} with quorum, but an alarm refused writes",
                                     human_duration(std::chrono::seconds(counts.read_only)));
    if (unknown >= std::chrono::minutes(1))
      result.evidence += fmt::format("; {} not measured", human_duration(unknown));
  }
  return result;
}

ObjectiveResult latency_of(const ReportFacts::Cluster& cluster, const LevelCounts& counts,
                           const ReportFacts& facts) {
  const auto& objective = cluster.objective;
  ObjectiveResult result{
      .name = "read latency",
      .required = fmt::format("{} % of reads within {}", objective.fast_reads,
                              human_duration(objective.read_latency)),
      .target_percent = objective.fast_reads,
      .actual_percent = counts.fast_percent(),
      .evidence = "not measured",
      .budget_left_percent = latency_budget(*cluster.level, objective, facts.now).left_percent(),
      .budget_period = objective.period};
  if (counts.reads > 0) {
    result.evidence =
        fmt::format("{} of {} reads took longer", human_number(static_cast<double>(counts.slow)),
                    human_number(static_cast<double>(counts.reads)));
    if (counts.reads >= kLeastJudgedReads)
      result.is_met = *result.actual_percent >= objective.fast_reads;
  }
  return result;
}

std::vector<BackupReport> report_backups(const ReportFacts& facts) {
  std::vector<BackupReport> backups;
  for (const auto& cluster : facts.clusters) {
    auto& report = backups.emplace_back();
    report.cluster = cluster.name;
    report.counts = cluster.backups;
    if (cluster.view) report.newest = cluster.view->backup;
    if (!report.newest.last) continue;
    // The newest backup may be that of another program.
    const Duration age = std::max(Duration(0), facts.now - *report.newest.last);
    report.loss = std::min(age, cluster.recovery_point.value_or(age));
  }
  return backups;
}

std::vector<ClusterReport> report_clusters(const ReportFacts& facts) {
  std::vector<ClusterReport> clusters;
  for (const auto& cluster : facts.clusters) {
    auto& report = clusters.emplace_back();
    report.name = cluster.name;
    report.state = state_of(cluster);
    if (cluster.level == nullptr) continue;
    const auto counts = cluster.level->counts(facts.from, facts.to, facts.now);
    report.objectives = {availability_of(cluster, counts, facts),
                         latency_of(cluster, counts, facts)};
  }
  return clusters;
}

}  // namespace

ReportedAlerts::ReportedAlerts(const ReportFacts& facts) : from_(facts.from), to_(facts.to) {
  for (const auto& cluster : facts.clusters) rules_.try_emplace(cluster.name);
}

void ReportedAlerts::visit(const store::AlertChange& change) {
  using What = model::AlertEvent::What;
  const auto cluster = rules_.find(change.cluster);
  if (cluster == rules_.end() || change.at < from_ || change.at >= to_ ||
      change.severity == model::Severity::kInfo)
    return;
  auto& rule = cluster->second[std::string(change.rule)];
  rule.has_critical = rule.has_critical || change.severity == model::Severity::kCritical;
  if (change.what == What::kFiring) ++rule.count;
  if (change.what != What::kResolved || !change.firing_since) return;
  rule.lasted.push_back(change.at - *change.firing_since);
  const auto [before, is_first] = ended_.try_emplace(std::string(change.alert_id));
  if (!is_first) rule.pauses.push_back(*change.firing_since - before->second);
  before->second = change.at;
}

Duration median_of(std::vector<Duration> spans) {
  if (spans.empty()) return Duration(0);
  const auto middle = spans.begin() + static_cast<std::ptrdiff_t>(spans.size() / 2);
  std::ranges::nth_element(spans, middle);
  return *middle;
}

Report make_report(const ReportFacts& facts) {
  Report report{.from = facts.from,
                .to = facts.to,
                .made_at = facts.now,
                .monitor = facts.monitor,
                .clusters = report_clusters(facts),
                .incidents = report_incidents(facts),
                .noisy_rules = report_noisy_rules(facts),
                .capacity = report_capacity(facts),
                .work = report_work(facts),
                .backups = report_backups(facts)};
  if (report.incidents.size() > kMostIncidents) {
    report.more_incidents = report.incidents.size() - kMostIncidents;
    report.incidents.resize(kMostIncidents);
  }
  return report;
}

}  // namespace etcdmon::insight
