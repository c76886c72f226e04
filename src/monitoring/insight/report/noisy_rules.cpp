// Rules with many alerts, and the setting that would have avoided most of them.
#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "insight/report/parts.hpp"

namespace etcdmon::insight {

using namespace std::chrono_literals;

namespace {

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

}  // namespace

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

}  // namespace etcdmon::insight
