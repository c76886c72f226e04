#include "api/past/anomalies.hpp"

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api {

namespace {

net::Response list_anomalies(const net::Request& request, const std::string& cluster,
                             const AnomalyService& service, const Clock& clock) {
  const auto range = range_parameters(request, clock.now().wall);
  if (!range) return refusal(request, range.error());
  return json_response(200, service.page(cluster, range->from, range->to));
}

net::Response change_muting(const net::Request& request, AnomalyService::Series series, bool mutes,
                            AnomalyService& service, const Clock& clock) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  series.metric = body->text("metric");
  series.member = body->text("member");
  if (series.metric.empty()) body->fail("metric: missing; GET /api/v1/anomalies lists the series");
  const auto duration = mutes ? body->duration("duration") : std::nullopt;
  if (const auto error = body->error()) return refusal(request, *error);
  const auto now = clock.now().wall;
  const auto changed =
      mutes ? service.mute(series, duration ? std::optional(now + *duration) : std::nullopt)
            : service.unmute(series);
  if (!changed) return refusal(request, changed.error());
  return json_response(200, service.page(series.cluster, now, now));
}

}  // namespace

void add_anomalies(HttpRouter& router, AnomalyService& service, const Clock& clock) {
  using auth::Action;
  const std::string path = "/api/v1/anomalies";
  const auto change = [&service, &clock](bool mutes) {
    return [&service, &clock, mutes](const net::Request& request, RequestedCluster cluster) {
      return change_muting(request, {.cluster = std::move(cluster.name), .metric = {}}, mutes,
                           service, clock);
    };
  };
  router.add({"GET", path, Access::cluster(Action::kRead),
              "unusual values of a cluster, with the expected range"},
             [&service, &clock](const net::Request& request, const RequestedCluster& cluster) {
               return list_anomalies(request, cluster.name, service, clock);
             });
  router.add({"POST", path + "/mute", Access::cluster(Action::kOperate),
              "stop reporting unusual values of a series"},
             change(true));
  router.add({"POST", path + "/unmute", Access::cluster(Action::kOperate),
              "report unusual values of a muted series again"},
             change(false));
}

}  // namespace etcdmon::api
