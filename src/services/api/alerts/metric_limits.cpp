#include "api/alerts/metric_limits.hpp"

#include <vector>

#include "alert/rules/metric_limits.hpp"
#include "api/alerts/rules.hpp"
#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

std::string metric_limits_page(std::span<const alert::ActiveRule> rules) {
  JsonWriter out;
  out.begin_object().key("limits").begin_array();
  for (const auto& limit : alert::metric_limits(rules)) {
    out.begin_object().member("metric", name_of(limit.metric)).member("rule", limit.rule);
    out.member("severity", name_of(limit.severity)).member("above", limit.above);
    out.member_or_null("share_of", limit.share_of ? name_of(*limit.share_of) : std::string_view());
    out.end_object();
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
