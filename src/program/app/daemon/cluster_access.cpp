#include "app/daemon/cluster_access.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "api/cluster/repairs.hpp"
#include "app/cluster_options.hpp"
#include "app/daemon/backups.hpp"
#include "benchmarks/run.hpp"

namespace etcdmon::app {

Result<etcd::ClusterConnectionOptions> ClusterAccess::connection_options(
    const std::string& cluster) const {
  const auto found = std::ranges::find(settings_.clusters, cluster, &ClusterSettings::name);
  if (found == settings_.clusters.end())
    return Error{ErrorCode::kNotFound, fmt::format("unknown cluster \"{}\"", cluster)};
  auto configured = *found;
  // With discovery by SRV records, the members that were found.
  if (const auto view = views_.view(cluster); view && configured.endpoints.empty()) {
    for (const auto& member : view->observation.members)
      if (!member.endpoint.empty()) configured.endpoints.push_back(member.endpoint);
  }
  etcd::ClusterConnectionOptions options{.dial_timeout = configured.dial_timeout};
  ETCDMON_TRY(options.endpoints, endpoints_of(configured));
  if (options.endpoints.empty())
    return Error{ErrorCode::kUnavailable, "no cluster members have been discovered yet"};
  if (std::ranges::any_of(options.endpoints, &net::Endpoint::tls)) {
    ETCDMON_TRY(options.tls, net::TlsContext::client(configured.tls));
  }
  if (!configured.user.empty())
    options.tokens = etcd::make_token_source({configured.user, configured.password});
  return options;
}

Result<etcd::ClusterConnectionOptions> ClusterAccess::privileged_connection_options(
    const std::string& cluster) const {
  ETCDMON_TRY(auto options, connection_options(cluster));
  const auto configured = std::ranges::find(settings_.clusters, cluster, &ClusterSettings::name);
  const auto& login = configured->privileged;
  if (!login.user.empty()) options.tokens = etcd::make_token_source({login.user, login.password});
  return options;
}

bool ClusterAccess::is_benchmarked(const std::string& cluster) const {
  if (workers_.benchmarks == nullptr) return false;
  return std::ranges::any_of(workers_.benchmarks->runs(), [&](const benchmarks::BenchmarkRun* run) {
    return run->state == benchmarks::BenchmarkRun::State::kRunning &&
           run->parameters.cluster == cluster;
  });
}

bool ClusterAccess::is_repaired(const std::string& cluster) const {
  return workers_.repairs != nullptr && workers_.repairs->is_repairing(cluster);
}

// A member that is defragmented waits for the end of its snapshots.
std::string ClusterAccess::work_besides_repairs(const std::string& cluster) const {
  if (workers_.backups != nullptr && workers_.backups->is_running(cluster))
    return "a backup is being taken or verified";
  return is_benchmarked(cluster) ? "a benchmark is running" : "";
}

std::string ClusterAccess::work_in_progress(const std::string& cluster) const {
  return is_repaired(cluster) ? "a repair is running" : work_besides_repairs(cluster);
}

std::string ClusterAccess::repair_in_progress(const std::string& cluster) const {
  return is_repaired(cluster) ? "A repair is running" : "";
}

}  // namespace etcdmon::app
