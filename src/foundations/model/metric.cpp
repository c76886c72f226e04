#include "model/metric.hpp"

#include <algorithm>

namespace etcdmon::model {

namespace {

using enum MetricTotal;

constexpr std::array kMetrics = std::to_array<MetricDefinition>({
#define METRIC(metric, name, total, window, help) \
  {Metric::metric, name, total, MetricWindow::window, help},
#include "model/metrics.def"
});

}  // namespace

std::span<const MetricDefinition> metric_definitions() {
  return kMetrics;
}

std::string_view name_of(Metric metric) {
  return kMetrics.at(static_cast<std::size_t>(metric)).name;
}

std::optional<Metric> parse_metric(std::string_view name) {
  const auto found = std::ranges::find(kMetrics, name, &MetricDefinition::name);
  if (found == kMetrics.end()) return std::nullopt;
  return found->metric;
}

}  // namespace etcdmon::model
