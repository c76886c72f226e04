#include "insight/objectives/error_budget.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/units.hpp"

namespace etcdmon::insight {

using std::chrono::duration;
using std::chrono::seconds;

namespace {

// With fewer reads, a single slow one would look like a trend.
constexpr std::int64_t kLeastReads = 20;
// The budget of a percentage is a number of reads only then.
constexpr std::int64_t kLeastReadsOfPeriod = 100;

double allowed(double target_percent) {
  return 1 - target_percent / 100;
}

// Unknown seconds use no budget: a restart of the monitor must not cause an alert.
double time_burn_rate(std::int64_t bad, duration<double> window, double target_percent) {
  return static_cast<double>(bad) / (window.count() * allowed(target_percent));
}

// Time without measurements uses no budget either.
std::optional<double> read_burn_rate(const LevelCounts& counts, std::int64_t slow,
                                     duration<double> window, double target_percent) {
  if (counts.reads < kLeastReads) return std::nullopt;
  const auto known = static_cast<double>(counts.good + counts.bad) / window.count();
  return std::min(known, 1.0) * static_cast<double>(slow) /
         (static_cast<double>(counts.reads) * allowed(target_percent));
}

LevelCounts last(const ServiceLevel& level, seconds window, WallTime now) {
  return level.counts(now - window, now + seconds(1), now);
}

// How fast problems that no alert has reported use up a budget.
struct Burn {
  double rate = 0;
  std::string what;
};

Burn unreported_outage(std::string_view cluster, const LevelCounts& counts, seconds window,
                       const ObjectiveSettings& objective) {
  return {
      .rate = time_burn_rate(counts.unreported_bad, window, objective.availability),
      .what = fmt::format("The cluster {} often loses quorum briefly: {} within {}.", cluster,
                          human_duration(seconds(counts.unreported_bad)), human_duration(window))};
}

Burn unreported_slowness(std::string_view cluster, const LevelCounts& counts, seconds window,
                         const ObjectiveSettings& objective) {
  return {
      .rate =
          read_burn_rate(counts, counts.unreported_slow, window, objective.fast_reads).value_or(0),
      .what = fmt::format("Reads from {} are often slow: {} of {} within {}.", cluster,
                          human_number(static_cast<double>(counts.unreported_slow)),
                          human_number(static_cast<double>(counts.reads)), human_duration(window))};
}

struct Objective {
  std::string_view name;
  Burn (*burn)(std::string_view cluster, const LevelCounts& counts, seconds window,
               const ObjectiveSettings& objective);
};
constexpr std::array<Objective, 2> kObjectives{
    {{"availability", &unreported_outage}, {"read latency", &unreported_slowness}}};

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

std::optional<double> BudgetStatus::left_percent() const {
  if (!actual_percent || budget <= 0) return std::nullopt;
  return 100 * (1 - used / budget);
}

BudgetStatus availability_budget(const ServiceLevel& level, const ObjectiveSettings& objective,
                                 WallTime now) {
  const auto target = objective.availability;
  const auto counts = last(level, objective.period, now);
  BudgetStatus status{.objective = "availability",
                      .target_percent = target,
                      .actual_percent = counts.quorum_percent(),
                      .writes_percent = counts.writes_percent()};
  status.budget = duration<double>(objective.period).count() * allowed(target);
  status.used = static_cast<double>(counts.without_writes());
  for (std::size_t i = 0; i < kBurnWindows.size(); ++i) {
    const seconds window = kBurnWindows.at(i).longer;
    status.burn_rates.at(i) =
        time_burn_rate(last(level, window, now).without_writes(), window, target);
  }
  return status;
}

BudgetStatus latency_budget(const ServiceLevel& level, const ObjectiveSettings& objective,
                            WallTime now) {
  const auto target = objective.fast_reads;
  const auto counts = last(level, objective.period, now);
  BudgetStatus status{.objective = "read latency",
                      .target_percent = target,
                      .actual_percent = counts.fast_percent()};
  if (counts.reads >= kLeastReadsOfPeriod)
    status.budget = counts.reads_expected_in(objective.period) * allowed(target);
  status.used = static_cast<double>(counts.slow);
  for (std::size_t i = 0; i < kBurnWindows.size(); ++i) {
    const seconds window = kBurnWindows.at(i).longer;
    const auto within = last(level, window, now);
    status.burn_rates.at(i) = read_burn_rate(within, within.slow, window, target);
  }
  return status;
}

std::vector<alert::Finding> find_burning_budgets(std::string_view cluster,
                                                 const ServiceLevel& level,
                                                 const ObjectiveSettings& objective, WallTime now) {
  std::vector<alert::Finding> findings;
  for (const auto& [name, burn] : kObjectives) {
    // The most severe windows come first.
    for (const auto& windows : kBurnWindows) {
      const auto burn_within = [&](seconds window) {
        return burn(cluster, last(level, window, now), window, objective);
      };
      const auto limit = windows.limit(objective.period);
      const auto longer = burn_within(windows.longer);
      if (longer.rate < limit || burn_within(windows.shorter).rate < limit) continue;
      const duration<double> lasts = objective.period / longer.rate;
      findings.push_back({.subject = std::string(name),
                          .severity = windows.severity,
                          .summary = fmt::format(
                              "{} At this rate, its error budget for {} will be used up in {}.",
                              longer.what, human_duration(objective.period), human_duration(lasts)),
                          .detail = "Each problem was too brief to trigger its own alert.",
                          .value = longer.rate,
                          .threshold = limit});
      break;
    }
  }
  return findings;
}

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
