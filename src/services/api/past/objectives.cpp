#include "api/past/objectives.hpp"

#include "api/http/cluster_parameter.hpp"
#include "api/http/json_writer.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api {

void Objectives::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/objectives", Access::optional_cluster(auth::Action::kRead),
              "availability and read latency, with their error budgets"},
             this, &Objectives::list);
}

net::Response Objectives::list(const net::Request& request, const Caller& caller) const {
  std::vector<std::string> clusters;
  if (auto unknown = requested_clusters(request, views_, caller, clusters))
    return *std::move(unknown);
  JsonWriter out;
  out.begin_object().key("clusters").begin_array();
  for (const auto& cluster : clusters) {
    if (const auto found = service_.objectives(cluster); !found.empty()) out.json(found);
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

}  // namespace etcdmon::api
