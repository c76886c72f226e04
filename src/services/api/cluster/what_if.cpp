#include "api/cluster/what_if.hpp"

#include "api/http/parameters.hpp"
#include "api/rest/what_if.hpp"

namespace etcdmon::api {

namespace {

net::Response what_if_response(const net::Request& request, const interfaces::ViewSource& views,
                               const std::string& cluster) {
  const auto down = list_parameter(request, "down");
  if (!down) return refusal(request, down.error());
  const auto view = views.view(cluster);
  model::ClusterView none_yet;
  none_yet.cluster = cluster;
  const auto& known = view ? *view : none_yet;
  const auto outlook = membership::what_if(known, *down);
  if (!outlook) return refusal(request, outlook.error());
  return json_response(200, rest::what_if_page(known, *outlook));
}

}  // namespace

void add_what_if(HttpRouter& router, const interfaces::ViewSource& views) {
  router.add({"GET", "/api/v1/cluster/whatif", Access::cluster(auth::Action::kRead),
              "what would still work if some members were down"},
             [&views](const net::Request& request, const RequestedCluster& cluster) {
               return what_if_response(request, views, cluster.name);
             });
}

}  // namespace etcdmon::api
