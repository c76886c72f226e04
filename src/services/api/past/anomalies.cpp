#include "api/past/anomalies.hpp"

#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api {

void Anomalies::add_to(HttpRouter& router) {
  using auth::Action;
  using net::Request;
  const std::string path(kPath);
  router.add({"GET", path, Access::cluster(Action::kRead),
              "unusual values of a cluster, with the expected range"},
             this, &Anomalies::list);
  router.add({"POST", path + "/mute", Access::cluster(Action::kOperate),
              "stop reporting unusual values of a series"},
             [this](const Request& request, const PathParameters&, const Caller& caller) {
               return answered(change(request, caller, true));
             });
  router.add({"POST", path + "/unmute", Access::cluster(Action::kOperate),
              "report unusual values of a muted series again"},
             [this](const Request& request, const PathParameters&, const Caller& caller) {
               return answered(change(request, caller, false));
             });
}

net::Response Anomalies::list(const net::Request& request, const Caller& caller) const {
  std::string cluster;
  if (auto refused = choose_cluster(request, views_, caller, cluster)) return *std::move(refused);
  const auto range = range_parameters(request, clock_.now().wall);
  if (!range) return refusal(request, range.error());
  return json_response(200, service_.page(cluster, range->from, range->to));
}

net::Response Anomalies::change(const net::Request& request, const Caller& caller, bool mutes) {
  AnomalyService::Series series;
  if (auto refused = choose_cluster(request, views_, caller, series.cluster))
    return *std::move(refused);
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  series.metric = body->text("metric");
  series.member = body->text("member");
  if (series.metric.empty()) body->fail("metric: missing; GET /api/v1/anomalies lists the series");
  const auto duration = mutes ? body->duration("duration") : std::nullopt;
  if (const auto error = body->error()) return refusal(request, *error);
  const auto now = clock_.now().wall;
  const auto changed =
      mutes ? service_.mute(series, duration ? std::optional(now + *duration) : std::nullopt)
            : service_.unmute(series);
  if (!changed) return refusal(request, changed.error());
  return json_response(200, service_.page(series.cluster, now, now));
}

}  // namespace etcdmon::api
