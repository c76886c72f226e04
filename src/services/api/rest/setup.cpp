#include "api/rest/setup.hpp"

#include <utility>

#include <fmt/format.h>

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/rest_api.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

constexpr std::size_t kMaxDigests = 256;

std::string_view backup_mode(const SetupFacts& facts) {
  if (!facts.has_backup_location) return "off";
  return facts.schedules_backups ? "scheduled" : "on_request";
}

Task<net::Response> compare_setup(const net::Request& request, SetupService& service,
                                  bool was_scraped) {
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  auto digests = body->texts("digests");
  if (digests.size() > kMaxDigests)
    body->fail(fmt::format("digests: must not have more than {} entries", kMaxDigests));
  const bool tests_servers = body->boolean("test_servers").value_or(false);
  if (const auto error = body->error()) co_return refusal(request, *error);
  std::vector<ServerTest> servers;
  if (tests_servers) servers = co_await service.test_servers();
  const auto facts = service.facts();
  std::erase_if(digests, [&facts](const std::string& one) { return facts.digests.contains(one); });
  JsonWriter out;
  out.begin_object().member_or_null("file", facts.file).member("different", digests);
  out.member("pid", facts.pid).member("uses_proxy", facts.uses_proxy);
  out.member("backups", backup_mode(facts)).member("verifies_backups", facts.verifies_backups);
  out.member("has_routes", facts.has_routes).member("unmet_routes", facts.unmet_routes);
  out.member("was_scraped", was_scraped);
  out.key("servers").begin_array();
  for (const auto& [server, error] : servers)
    out.begin_object().member("server", server).member_or_null("error", error).end_object();
  co_return json_response(200, out.end_array().end_object().take());
}

Task<net::Response> test_permissions(const net::Request& request, std::string cluster,
                                     SetupService& service) {
  const auto features = co_await service.permissions(cluster);
  if (!features) co_return refusal(request, features.error());
  JsonWriter out;
  out.begin_object().member("cluster", cluster).key("features").begin_array();
  for (const auto& each : *features) {
    out.begin_object().member("feature", each.feature).member("required", each.is_required);
    out.member_or_null("user", each.user).member("allowed", each.is_allowed);
    out.member_or_null("why", each.why).member_or_null("remedy", each.remedy).end_object();
  }
  co_return json_response(200, out.end_array().end_object().take());
}

}  // namespace

void add_setup(RestApi& api, SetupService& service) {
  auto& router = api.router();
  router.add({"POST", "/api/v1/setup", Access::monitor(auth::Action::kOperate),
              "compare a configuration with the one in effect", HttpRouter::Changes::kNothingSaved},
             [&api, &service](const net::Request& request) {
               return compare_setup(request, service, api.was_scraped());
             });
  router.add({"POST", "/api/v1/cluster/permissions", Access::cluster(auth::Action::kOperate),
              "test whether etcd allows what is configured", HttpRouter::Changes::kNothingSaved},
             [&service](const net::Request& request, RequestedCluster cluster) {
               return test_permissions(request, std::move(cluster.name), service);
             });
}

}  // namespace etcdmon::api
