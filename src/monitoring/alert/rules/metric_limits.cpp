#include "alert/rules/metric_limits.hpp"

namespace etcdmon::alert {

namespace {

bool limits_a_metric(const ActiveRule& active) {
  const auto& rule = *active.rule;
  return active.tuning.enabled && rule.measures() && rule.chart && rule.chart->factor != 0 &&
         rule.beyond == Rule::Beyond::kAbove && !rule.values.limit_follows;
}

}  // namespace

std::vector<MetricLimit> metric_limits(std::span<const ActiveRule> rules) {
  std::vector<MetricLimit> limits;
  for (const auto& active : rules) {
    if (!limits_a_metric(active)) continue;
    const auto& chart = *active.rule->chart;
    const bool is_share = chart.whole != model::Metric::kCount;
    for (std::size_t i = 0; i < kSeverities; ++i) {
      const auto limit = active.tuning.limits[i];
      if (!limit) continue;
      limits.push_back(
          {.metric = chart.metric,
           .severity = active.tuning.severity.value_or(static_cast<model::Severity>(i)),
           .above = *limit * chart.factor,
           .share_of = is_share ? std::optional(chart.whole) : std::nullopt,
           .rule = active.rule->name});
    }
  }
  return limits;
}

}  // namespace etcdmon::alert
