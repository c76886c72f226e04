#include "model/periods.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::model {

namespace {

const MetricDefinition& definition_of(Metric metric) {
  return metric_definitions()[static_cast<std::size_t>(metric)];
}

bool is_member_down(const MemberView& member) {
  return member.values.get(Metric::kUp) == 0.0;
}

bool is_latency_of_failures(const MemberView& member, Metric metric) {
  if (!member.reads_fail && !member.writes_fail) return false;
  const auto quantile = quantile_of(metric);
  if (!quantile) return false;
  const auto timed = quantile->timed;
  if (timed == Timed::kServerRead || timed == Timed::kProbeRead) return member.reads_fail;
  return member.writes_fail && (timed == Timed::kServerWrite || timed == Timed::kProbeWrite);
}

bool is_latency_of_own_link(const MemberView& member, Metric metric) {
  const auto quantile = member.has_lossy_link ? quantile_of(metric) : std::nullopt;
  return quantile && quantile->timed >= Timed::kProbeRead;
}

// The slowest member may have too few probes for a percentile, but its lower ones still count.
double with_lower_percentiles(Period period, std::span<const MemberView> members, Metric metric,
                              double total) {
  using enum Metric;
  for (const auto& [p50, p95, p99] : {std::array{kProbeReadP50, kProbeReadP95, kProbeReadP99},
                                      std::array{kProbeWriteP50, kProbeWriteP95, kProbeWriteP99}}) {
    if (metric != p95 && metric != p99) continue;
    for (const auto& member : members) {
      total = std::max({total, value_in(period, member, p50).value_or(0),
                        value_in(period, member, p95).value_or(0)});
    }
  }
  return total;
}

// The members' mean, weighted by how many requests each one served.
std::optional<double> weighted_by_requests(Period period, std::span<const MemberView> members,
                                           Metric metric) {
  double sum = 0;
  double requests = 0;
  std::optional<double> largest;
  for (const auto& member : members) {
    const auto value = value_in(period, member, metric);
    const auto rate = value_in(period, member, Metric::kRequestRate);
    if (!value || !rate) continue;
    largest = std::max(largest.value_or(0), *value);
    sum += *value * *rate;
    requests += *rate;
  }
  return requests > 0 ? std::optional(sum / requests) : largest;
}

}  // namespace

NowWindows now_windows(Duration scrape_interval) {
  return {.rates = 3 * scrape_interval,
          .quantiles = 6 * scrape_interval,
          .probes = std::max<Duration>(6 * scrape_interval, std::chrono::minutes(1))};
}

std::optional<double> value_in(Period period, const MemberView& member, Metric metric) {
  if (period == Period::kRules || metric == Metric::kUp) return member.values.get(metric);
  const auto& definition = definition_of(metric);
  if (definition.window == MetricWindow::kNone) {
    // Its last sizes still hold, but it has no clients, watchers or leader.
    const bool has_ended = definition.total == MetricTotal::kSum && is_member_down(member);
    return has_ended ? std::nullopt : member.values.get(metric);
  }
  if (is_member_down(member) || is_latency_of_failures(member, metric) ||
      is_latency_of_own_link(member, metric))
    return std::nullopt;
  if (!member.short_values) return member.values.get(metric);
  const auto& [now, last_interval] = *member.short_values;
  const auto& values = period == Period::kNow ? now : last_interval;
  // Without requests, 0 would deny an outage, and lower the average of the history's points.
  if (definition.total == MetricTotal::kWeightedByRequests &&
      values.get(Metric::kRequestRate) == 0.0 &&
      (period == Period::kLastInterval || member.writes_fail))
    return std::nullopt;
  return values.get(metric);
}

MetricValues values_in(Period period, const MemberView& member) {
  MetricValues values;
  for (const auto& each : metric_definitions())
    values.assign(each.metric, value_in(period, member, each.metric));
  return values;
}

std::optional<double> total_in(Period period, std::span<const MemberView> members, Metric metric) {
  const auto kind = definition_of(metric).total;
  if (kind == MetricTotal::kWeightedByRequests)
    return weighted_by_requests(period, members, metric);
  std::optional<double> total;
  for (const auto& member : members) {
    // Each step needs all totals for the rules.
    const auto value =
        period == Period::kRules ? member.values.get(metric) : value_in(period, member, metric);
    if (!value) continue;
    if (!total)
      total = value;
    else
      total = kind == MetricTotal::kSum ? *total + *value : std::max(*total, *value);
  }
  if (total && period != Period::kRules)
    return with_lower_percentiles(period, members, metric, *total);
  return total;
}

MetricValues totals_in(Period period, const ClusterView& view) {
  auto totals = view.metrics.totals;
  const bool lacks_member = std::ranges::any_of(view.members, is_member_down);
  for (const auto& each : metric_definitions()) {
    if (lacks_member || each.window != MetricWindow::kNone)
      totals.assign(each.metric, total_in(period, view.members, each.metric));
  }
  return totals;
}

}  // namespace etcdmon::model
