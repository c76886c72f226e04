#include "api/http/cluster_parameter.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

std::string clusters_field(const std::vector<std::string>& names) {
  return "\"clusters\":" + JsonWriter().value(names).take();
}

}  // namespace

std::string_view cluster_of(const net::Request& request, const std::vector<std::string>& names) {
  if (const auto wanted = request.parameter("cluster")) return *wanted;
  return names.size() == 1 ? std::string_view(names.front()) : std::string_view();
}

std::optional<net::Response> choose_cluster(const net::Request& request,
                                            const interfaces::ViewSource& source,
                                            const Caller& caller, std::string& name) {
  if (source.clusters().empty())
    return net::problem(404, "no cluster is configured: add one to `clusters`");
  const auto wanted = request.parameter("cluster");
  if (const auto only = cluster_of(request, source.clusters()); !wanted && !only.empty()) {
    name = only;
    return std::nullopt;
  }
  const auto names = caller.listed(source.clusters());
  const auto known = fmt::format("{}", fmt::join(names, ", "));
  if (!wanted) {
    return net::problem(400, "Cluster required",
                        fmt::format("add ?cluster=NAME; clusters: {}", known), request.path,
                        clusters_field(names));
  }
  if (std::ranges::find(names, *wanted) == names.end()) {
    return net::problem(404, "Unknown cluster",
                        fmt::format("there is no cluster \"{}\"; clusters: {}", *wanted, known),
                        request.path, clusters_field(names));
  }
  name = *wanted;
  return std::nullopt;
}

std::optional<net::Response> requested_clusters(const net::Request& request,
                                                const interfaces::ViewSource& views,
                                                const Caller& caller,
                                                std::vector<std::string>& clusters) {
  if (request.parameter("cluster"))
    return choose_cluster(request, views, caller, clusters.emplace_back());
  clusters = caller.visible(views.clusters());
  return std::nullopt;
}

}  // namespace etcdmon::api
