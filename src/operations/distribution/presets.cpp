#include "distribution/presets.hpp"

#include <algorithm>
#include <array>

#include "distribution/detail/known.hpp"

namespace etcdmon::distribution {

std::span<const Preset> presets() {
  // RKE2 configures etcd with the code of k3s, which is in pkg/etcd/etcd.go there.
  constexpr std::string_view kRancherMetrics = "http://{host}:2381/metrics";
  constexpr std::chrono::seconds kRancherElection{5};
  static constexpr std::array kKopsClusters{LocalCluster{"main", "https://127.0.0.1:4001"},
                                            LocalCluster{"events", "https://127.0.0.1:4002"}};
  static const std::array kPresets{
      Preset{.run_by = &detail::kubeadm(), .pod_component = "etcd", .may_be_external = true},
      // The metrics are those of the whole k3s process, including the API server.
      Preset{.run_by = &detail::k3s(),
             .metrics_url = kRancherMetrics,
             .max_metrics_size = Bytes{64U << 20U},
             .election_timeout = kRancherElection},
      Preset{.run_by = &detail::rke2(),
             .metrics_url = kRancherMetrics,
             .election_timeout = kRancherElection},
      Preset{.run_by = &detail::talos(), .metrics_url = "https://{host}:2383/metrics"},
      Preset{.run_by = &detail::openshift(),
             .metrics_url = "https://{host}:9978/metrics",
             .service_url = "https://etcd.openshift-etcd.svc:2379",
             .assigns_user = true},
      Preset{.run_by = &detail::kops(), .local_clusters = kKopsClusters}};
  return kPresets;
}

const Preset* find_preset(std::string_view name) {
  const auto known = presets();
  const auto found =
      std::ranges::find(known, name, [](const Preset& each) { return each.run_by->name; });
  return found == known.end() ? nullptr : &*found;
}

}  // namespace etcdmon::distribution
