// api/alerts/metric_limits.hpp: GET /api/v1/metrics/limits: the limits that rules set on metrics.
#pragma once

#include <span>
#include <string>

#include "alert/rules/rule.hpp"

namespace etcdmon::api {

class HttpRouter;
class RuleSource;

/// The upper limits of the enabled rules, in the units of their metrics. The dashboard draws
/// them in its charts.
std::string metric_limits_page(std::span<const alert::ActiveRule> rules);

/// Lifetime: `rules` outlives the router.
void add_metric_limits(HttpRouter& router, const RuleSource& rules);

}  // namespace etcdmon::api
