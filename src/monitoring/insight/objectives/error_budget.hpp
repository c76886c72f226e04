// insight/objectives/error_budget.hpp: how much of its error budgets a cluster has used, and how
// fast.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule.hpp"
#include "insight/objectives/service_level.hpp"
#include "insight/objectives/settings.hpp"
#include "model/verdict.hpp"

namespace etcdmon::insight {

/// A budget that is used up this fast over both windows is worth an alert. The short window ends
/// the alert soon after the cause.
struct BurnWindows {
  std::chrono::minutes longer;
  std::chrono::minutes shorter;
  double budget_share;  ///< part of the budget that is used up within the longer window
  model::Severity severity;

  /// The burn rate at which that happens; 1: the budget lasts exactly for its period.
  double limit(std::chrono::hours period) const {
    return budget_share * std::chrono::duration<double>(period) / longer;
  }
};
/// The windows of Google's SRE workbook, as https://github.com/slok/sloth has them in
/// internal/alert/windows/google-30d.yaml.
inline constexpr std::array<BurnWindows, 3> kBurnWindows{
    {{std::chrono::hours(1), std::chrono::minutes(5), 0.02, model::Severity::kWarning},
     {std::chrono::hours(6), std::chrono::minutes(30), 0.05, model::Severity::kWarning},
     {std::chrono::hours(72), std::chrono::hours(6), 0.10, model::Severity::kInfo}}};

/// Of one objective over its period.
struct BudgetStatus {
  std::string_view objective;  ///< "availability", "read latency"
  double target_percent = 0;
  std::optional<double> actual_percent;  ///< nullopt: nothing is known
  /// Only of the availability, whose budget it decides. `actual_percent` is the time with quorum.
  std::optional<double> writes_percent{};
  /// Seconds without writes, or reads; may be exceeded.
  double budget = 0;
  double used = 0;
  /// By the longer windows of kBurnWindows. nullopt: too few reads.
  std::array<std::optional<double>, kBurnWindows.size()> burn_rates{};

  /// Negative if more than the budget was used; nullopt: unknown.
  std::optional<double> left_percent() const;
};

BudgetStatus availability_budget(const ServiceLevel& level, const ObjectiveSettings& objective,
                                 WallTime now);
BudgetStatus latency_budget(const ServiceLevel& level, const ObjectiveSettings& objective,
                            WallTime now);

/// For the rule ErrorBudget: budgets that are used up too fast by problems that no other alert has
/// reported.
std::vector<alert::Finding> find_burning_budgets(std::string_view cluster,
                                                 const ServiceLevel& level,
                                                 const ObjectiveSettings& objective, WallTime now);

/// For the API: an object with the budgets and the days of the period.
std::string objectives_json(std::string_view cluster, const ServiceLevel& level,
                            const ObjectiveSettings& objective, WallTime now);

}  // namespace etcdmon::insight
