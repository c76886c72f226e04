#include "insight/report/reported_alerts.hpp"

#include "insight/report/report.hpp"

namespace etcdmon::insight {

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

}  // namespace etcdmon::insight
