#include "insight/report/report.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "base/units.hpp"
#include "insight/incident/times.hpp"
#include "insight/report/parts.hpp"

namespace etcdmon::insight {

namespace {

constexpr std::size_t kMostIncidents = 30;
// With fewer, a single slow read could break the objective.
constexpr std::int64_t kLeastJudgedReads = 100;

std::string state_of(const ReportFacts::Cluster& cluster) {
  if (!cluster.view || !cluster.view->assessment.healthy) return "unknown";
  return *cluster.view->assessment.healthy ? "healthy" : "unhealthy";
}

// The objective counts whole seconds, so its sum differs a little from that of the incidents. The
// report gives an outage one length, that of its incident.
std::string describe_downtime(Duration counted, Duration in_incidents, Duration known) {
  constexpr std::chrono::seconds kRounding{10};
  if (in_incidents < std::chrono::seconds(1))
    return fmt::format("unavailable for {} of {}", human_duration(counted), human_duration(known));
  auto text =
      fmt::format("unavailable for {} of {}", exact_duration(in_incidents), human_duration(known));
  if (counted - in_incidents >= kRounding)
    text +=
        fmt::format(", and for {} outside of incidents", human_duration(counted - in_incidents));
  return text;
}

ObjectiveResult availability_of(const ReportFacts::Cluster& cluster, const LevelCounts& counts,
                                const ReportFacts& facts, Duration in_incidents) {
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
    result.evidence = describe_downtime(without_writes, in_incidents, known);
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
    // As for the availability, the reads that were not measured may have been fast.
    const auto period = facts.to - facts.from;
    const auto allowed = counts.reads_expected_in(period) * (1 - objective.fast_reads / 100);
    if (counts.reads < kLeastJudgedReads) return result;
    if (static_cast<double>(counts.slow) > allowed)
      result.is_met = false;
    else if (std::chrono::seconds(counts.good + counts.bad) >= period / 2)
      result.is_met =
          *result.actual_percent >= objective.fast_reads ? std::optional(true) : std::nullopt;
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

// The outages of two incidents may overlap.
void add_outages(const ReportFacts& facts, ClusterReport& report) {
  model::Outages all;
  for (const auto& incident : facts.incidents) {
    if (incident.cluster != report.name || !times_of(incident, facts.now).without_writes) continue;
    auto outages = incident.outages->ended;
    if (const auto since = incident.outages->ongoing_since) outages.push_back({*since, facts.now});
    for (const auto& [since, until] : outages) {
      if (until <= facts.from || since >= facts.to) continue;
      all.add({std::max(since, facts.from), std::min(until, facts.to)});
      report.has_blind_spot |= incident.has_blind_spot();
    }
  }
  report.without_writes = all.total(facts.now);
}

void add_losses(const ReportFacts& facts, ClusterReport& report) {
  for (const auto& incident : facts.incidents) {
    const auto& effect = incident.effect;
    if (incident.cluster != report.name || effect.rule != alert::kDataLost) continue;
    const auto end = effect.until ? effect.until : incident.ended_at;
    const auto until = std::min(end.value_or(facts.now), facts.to);
    const auto since = std::max(effect.since, facts.from);
    if (until <= since) continue;
    report.without_data += until - since;
    report.lacks_data = report.lacks_data || !end;
  }
}

std::vector<ClusterReport> report_clusters(const ReportFacts& facts) {
  std::vector<ClusterReport> clusters;
  for (const auto& cluster : facts.clusters) {
    auto& report = clusters.emplace_back();
    report.name = cluster.name;
    report.state = state_of(cluster);
    add_outages(facts, report);
    add_losses(facts, report);
    if (cluster.level == nullptr) continue;
    const auto counts = cluster.level->counts(facts.from, facts.to, facts.now);
    report.objectives = {availability_of(cluster, counts, facts, report.without_writes),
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
