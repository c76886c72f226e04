// distribution/presets.hpp: the ports, certificates and timeouts of Kubernetes distributions. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string_view>

#include "base/units.hpp"
#include "distribution/distribution.hpp"

namespace etcdmon::distribution {

/// Where a member listens for clients on its own host.
inline constexpr std::string_view kLoopbackUrl = "https://127.0.0.1:2379";

/// One of several etcd clusters on the same hosts.
struct LocalCluster {
  std::string_view name;
  std::string_view url;
};

/// How a distribution sets up etcd unless its user changes that. These values are the defaults of
/// a cluster with this `distribution`, and the Helm chart's files/distributions.yaml is generated
/// from them. An empty value means that the distribution keeps etcd's default, or has none.
struct Preset {
  const Distribution* run_by;
  /// As in the option of that name. Needed where the client port serves only gRPC.
  std::string_view metrics_url{};
  std::optional<Bytes> max_metrics_size{};
  std::optional<std::chrono::milliseconds> election_timeout{};
  std::span<const LocalCluster> local_clusters{};
  /// The URL of a Service for the members, which the distribution creates.
  std::string_view service_url{};
  /// The label `component` of the members' pods in kube-system.
  std::string_view pod_component{};
  /// Its certificates are also used for an etcd outside of Kubernetes, so they do not prove how
  /// etcd is run.
  bool may_be_external = false;
  /// The platform chooses the user of each pod.
  bool assigns_user = false;
};

std::span<const Preset> presets();
/// Null if the distribution with this name has none.
const Preset* find_preset(std::string_view name);

}  // namespace etcdmon::distribution
