#include "api/access/access.hpp"

#include <string_view>

#include "api/http/cluster_parameter.hpp"

namespace etcdmon::api {

namespace {

// The cluster on which the permission is required; empty: all clusters; nullopt: any one cluster.
std::optional<std::string_view> required_cluster(Access::Scope scope, const net::Request& request,
                                                 const std::vector<std::string>& clusters) {
  const auto named = request.parameter("cluster");
  switch (scope) {
    case Access::Scope::kMonitor:
      return "";
    case Access::Scope::kCluster: {
      // If the request has to name a cluster and does not, the handler responds with their names.
      const auto cluster = cluster_of(request, clusters);
      return named || !cluster.empty() ? std::optional(cluster) : std::nullopt;
    }
    case Access::Scope::kOptionalCluster:
      return named && !named->empty() ? named : std::nullopt;
    case Access::Scope::kPublic:
    case Access::Scope::kAnyCluster:
      break;
  }
  return std::nullopt;
}

}  // namespace

std::optional<auth::Action> missing_permission(const Access& access, const net::Request& request,
                                               const Caller& caller,
                                               const std::vector<std::string>& clusters) {
  if (access.scope == Access::Scope::kPublic) return std::nullopt;
  if (access.has_public_part && caller.sees_public_part()) return std::nullopt;
  const auto cluster = required_cluster(access.scope, request, clusters);
  const auto may = [&](auth::Action action) {
    return cluster ? caller.may(action, *cluster) : caller.may_somewhere(action, clusters);
  };
  if (!may(access.action)) return access.action;
  // Every response about a cluster reveals something of it.
  if (access.scope == Access::Scope::kCluster && !may(auth::Action::kRead))
    return auth::Action::kRead;
  return std::nullopt;
}

}  // namespace etcdmon::api
