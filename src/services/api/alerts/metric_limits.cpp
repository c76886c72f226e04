#include "api/alerts/metric_limits.hpp"

#include <vector>

#include "api/alerts/rules.hpp"
#include "api/http/json_writer.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api {

namespace {

bool limits_a_metric(const alert::ActiveRule& active) {
  const auto& rule = *active.rule;
  return active.tuning.enabled && rule.measures() && rule.chart && rule.chart->factor != 0 &&
         rule.beyond == alert::Rule::Beyond::kAbove && !rule.values.limit_follows;
}

void write_metric_limits(JsonWriter& out, const alert::ActiveRule& active) {
  const auto& chart = *active.rule->chart;
  const bool is_share = chart.whole != model::Metric::kCount;
  for (std::size_t i = 0; i < alert::kSeverities; ++i) {
    const auto limit = active.tuning.limits[i];
    if (!limit) continue;
    const auto severity = active.tuning.severity.value_or(static_cast<model::Severity>(i));
    out.begin_object().member("metric", name_of(chart.metric)).member("rule", active.rule->name);
    out.member("severity", name_of(severity)).member("above", *limit * chart.factor);
    out.member_or_null("share_of", is_share ? name_of(chart.whole) : std::string_view());
    out.end_object();
  }
}

}  // namespace

std::string metric_limits_page(std::span<const alert::ActiveRule> rules) {
  JsonWriter out;
  out.begin_object().key("limits").begin_array();
  for (const auto& rule : rules) {
    if (limits_a_metric(rule)) write_metric_limits(out, rule);
  }
  out.end_array().end_object();
  return out.take();
}

void add_metric_limits(HttpRouter& router, const RuleSource& rules) {
  router.add({"GET", "/api/v1/metrics/limits", Access::cluster(auth::Action::kRead),
              "limits that the alert rules set on metrics"},
             [&rules](const RequestedCluster& cluster) {
               std::vector<alert::ActiveRule> active;
               for (const auto& status : rules.rules(cluster.name)) active.push_back(*status.rule);
               return json_response(200, metric_limits_page(active));
             });
}

}  // namespace etcdmon::api
