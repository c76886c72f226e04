#include "insight/objectives/error_budget.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::insight {

namespace {

using std::chrono::duration;
using std::chrono::seconds;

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
    status.budget = static_cast<double>(counts.reads) * allowed(target);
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

}  // namespace etcdmon::insight
