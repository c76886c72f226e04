#include "api/cluster/backups.hpp"

#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/json_writer.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"

namespace etcdmon::api {

void Backups::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/backups", Access::cluster(auth::Action::kRead),
              "backups, what a restore would lose, and how long it takes"},
             [this](const net::Request& request, const PathParameters&, const Caller& caller) {
               std::string cluster;
               if (auto refused = choose_cluster(request, views_, caller, cluster))
                 return answered(*std::move(refused));
               return answered(json_response(200, service_.page(cluster, clock_.now().wall)));
             });
  router.add({"POST", "/api/v1/backups", Access::cluster(auth::Action::kOperate), "back up now",
              HttpRouter::Changes::kNothingSaved},
             this, &Backups::start);
  router.add({"POST", "/api/v1/cluster/backup", Access::cluster(auth::Action::kOperate),
              "report a successful backup"},
             this, &Backups::answer);
}

net::Response Backups::start(const net::Request& request, const Caller& caller) {
  std::string cluster;
  if (auto refused = choose_cluster(request, views_, caller, cluster)) return *std::move(refused);
  if (const auto requested = service_.request_backup(cluster); !requested)
    return net::problem(409, net::reason_phrase(409), requested.error().message, request.path);
  return json_response(202, service_.page(cluster, clock_.now().wall));
}

Task<net::Response> Backups::answer(const net::Request& request, const Caller& caller) {
  std::string cluster;
  if (auto refused = choose_cluster(request, views_, caller, cluster))
    co_return *std::move(refused);
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  // `jq` gives null for a time that it did not find, which must not count as a backup made now.
  if (body->is_null("at")) body->fail("at: is null; set a time, or omit at");
  const auto now = clock_.now().wall;
  const auto at = body->time("at").value_or(now);
  if (at > now + std::chrono::minutes(1)) body->fail("at: must not be in the future");
  if (const auto error = body->error()) co_return refusal(request, *error);
  const auto saved = co_await service_.report(cluster, at);
  if (!saved) co_return refusal(request, saved.error());
  JsonWriter out;
  out.begin_object().member("cluster", cluster);
  rest::write_time(out, "last", at);
  out.end_object();
  co_return json_response(200, out.take());
}

}  // namespace etcdmon::api
