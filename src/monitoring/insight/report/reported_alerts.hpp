// insight/report/reported_alerts.hpp: sums up the alert history for a report.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "store/alert_changes.hpp"

namespace etcdmon::insight {

struct ReportFacts;

/// The alerts of a rule in the period of the report.
struct RuleAlerts {
  std::size_t count = 0;  ///< that fired
  bool has_critical = false;
  std::vector<Duration> lasted{};  ///< of those that have ended
  std::vector<Duration> pauses{};  ///< between two alerts with the same id
};

/// Keeps some bytes of each alert, so that a report may cover years. Info alerts do not count: they
/// wait for the daily digest.
class ReportedAlerts final : public store::AlertChangeVisitor {
 public:
  ReportedAlerts() = default;
  /// For the period and the clusters of `facts`.
  explicit ReportedAlerts(const ReportFacts& facts);

  /// Oldest first.
  void visit(const store::AlertChange& change) override;

  using Rules = std::map<std::string, RuleAlerts, std::less<>>;
  /// By cluster and name of the rule.
  const std::map<std::string, Rules, std::less<>>& rules() const { return rules_; }

 private:
  WallTime from_{};
  WallTime to_{};
  std::map<std::string, Rules, std::less<>> rules_{};
  std::map<std::string, WallTime, std::less<>> ended_{};  ///< by id of the alert
};

}  // namespace etcdmon::insight
