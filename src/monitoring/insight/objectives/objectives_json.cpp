#include "insight/objectives/objectives_json.hpp"

#include <algorithm>
#include <cmath>

#include <nlohmann/json.hpp>

#include "insight/objectives/error_budget.hpp"

namespace etcdmon::insight {

namespace {

using std::chrono::duration;
using std::chrono::seconds;
using Json = nlohmann::ordered_json;

// More digits would be noise.
Json rounded(const std::optional<double>& value) {
  constexpr double kDigits = 1e4;
  return value ? Json(std::round(*value * kDigits) / kDigits) : Json();
}

Json to_json(const BudgetStatus& budget, std::string_view name, std::string_view unit,
             const ObjectiveSettings& objective) {
  Json rates = Json::array();
  for (std::size_t i = 0; i < kBurnWindows.size(); ++i) {
    const auto& windows = kBurnWindows.at(i);
    rates.push_back({{"window_seconds", seconds(windows.longer).count()},
                     {"rate", rounded(budget.burn_rates.at(i))},
                     {"alert_from", rounded(windows.limit(objective.period))}});
  }
  const auto left = budget.left_percent();
  return {{"name", name},
          {"target_percent", budget.target_percent},
          {"actual_percent", rounded(budget.actual_percent)},
          {"writes_percent", rounded(budget.writes_percent)},
          {"unit", unit},
          {"budget", left ? rounded(budget.budget) : Json()},
          {"used", budget.used},
          {"left_percent", rounded(left)},
          {"burn_rates", std::move(rates)}};
}

Json days_of(const ServiceLevel& level, WallTime from, WallTime now) {
  Json days = Json::array();
  for (const auto& [start, counts] : level.days().between(from, now)) {
    const auto passed = std::min<duration<double>>(now - start, std::chrono::days(1));
    const auto known = static_cast<double>(counts.good + counts.bad);
    days.push_back({{"date", to_rfc3339(start).substr(0, 10)},
                    {"good_seconds", counts.good},
                    {"bad_seconds", counts.bad},
                    {"read_only_seconds", counts.read_only},
                    {"unknown_seconds", std::max(0.0, std::floor(passed.count() - known))},
                    {"reads", counts.reads},
                    {"slow_reads", counts.slow}});
  }
  return days;
}

}  // namespace

std::string objectives_json(std::string_view cluster, const ServiceLevel& level,
                            const ObjectiveSettings& objective, WallTime now) {
  const duration<double> read_limit = objective.read_latency;
  return Json{
      {"cluster", cluster},
      {"period_seconds", seconds(objective.period).count()},
      {"read_latency_seconds", read_limit.count()},
      {"objectives",
       {to_json(availability_budget(level, objective, now), "availability", "seconds", objective),
        to_json(latency_budget(level, objective, now), "read_latency", "reads", objective)}},
      {"days", days_of(level, now - objective.period, now)}}
      .dump();
}

}  // namespace etcdmon::insight
