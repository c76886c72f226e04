#include "api/past/objectives.hpp"

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

net::Response list_objectives(const net::Request& request, const Caller& caller,
                              const ObjectiveService& service,
                              const interfaces::ViewSource& views) {
  std::vector<std::string> clusters;
  if (auto unknown = requested_clusters(request, views, caller, clusters))
    return *std::move(unknown);
  JsonWriter out;
  out.begin_object().key("clusters").begin_array();
  for (const auto& cluster : clusters) {
    if (const auto found = service.objectives(cluster); !found.empty()) out.json(found);
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

}  // namespace

void add_objectives(HttpRouter& router, const ObjectiveService& service,
                    const interfaces::ViewSource& views) {
  router.add({"GET", "/api/v1/objectives", Access::optional_cluster(auth::Action::kRead),
              "availability and read latency, with their error budgets"},
             [&service, &views](const net::Request& request, const Caller& caller) {
               return list_objectives(request, caller, service, views);
             });
}

}  // namespace etcdmon::api
