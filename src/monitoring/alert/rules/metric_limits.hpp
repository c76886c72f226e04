// alert/rules/metric_limits.hpp: the upper limits that the rules set on metrics. Pure.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

struct MetricLimit {
  model::Metric metric{};
  model::Severity severity = model::Severity::kInfo;
  double above = 0;  ///< in the unit of the metric, or a fraction of `share_of`
  std::optional<model::Metric> share_of{};
  std::string_view rule{};  ///< a built-in one
};

/// Of the enabled rules, in their order.
std::vector<MetricLimit> metric_limits(std::span<const ActiveRule> rules);

}  // namespace etcdmon::alert
