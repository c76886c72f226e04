#include "api/cluster/backups.hpp"

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

net::Response start_backup(const net::Request& request, const std::string& cluster,
                           BackupService& service, const Clock& clock) {
  if (const auto requested = service.request_backup(cluster); !requested)
    return net::problem(409, net::reason_phrase(409), requested.error().message, request.path);
  return json_response(202, service.page(cluster, clock.now().wall));
}

Task<net::Response> report_backup(const net::Request& request, std::string cluster,
                                  BackupService& service, const Clock& clock) {
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  // `jq` gives null for a time that it did not find, which must not count as a backup made now.
  if (body->is_null("at")) body->fail("at: is null; set a time, or omit at");
  const auto now = clock.now().wall;
  const auto at = body->time("at").value_or(now);
  if (at > now + std::chrono::minutes(1)) body->fail("at: must not be in the future");
  if (const auto error = body->error()) co_return refusal(request, *error);
  const auto saved = co_await service.report(cluster, at);
  if (!saved) co_return refusal(request, saved.error());
  JsonWriter out;
  out.begin_object().member("cluster", cluster);
  rest::write_time(out, "last", at);
  out.end_object();
  co_return json_response(200, out.take());
}

}  // namespace

void add_backups(HttpRouter& router, BackupService& service, const Clock& clock) {
  router.add({"GET", "/api/v1/backups", Access::cluster(auth::Action::kRead),
              "backups, what a restore would lose, and how long it takes"},
             [&service, &clock](const RequestedCluster& cluster) {
               return json_response(200, service.page(cluster.name, clock.now().wall));
             });
  router.add({"POST", "/api/v1/backups", Access::cluster(auth::Action::kOperate), "back up now",
              HttpRouter::Changes::kNothingSaved},
             [&service, &clock](const net::Request& request, const RequestedCluster& cluster) {
               return start_backup(request, cluster.name, service, clock);
             });
  router.add({"POST", "/api/v1/cluster/backup", Access::cluster(auth::Action::kOperate),
              "report a successful backup"},
             [&service, &clock](const net::Request& request, RequestedCluster cluster) {
               return report_backup(request, std::move(cluster.name), service, clock);
             });
}

}  // namespace etcdmon::api
