#include "app/cluster_options.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "backup/recorded_retention.hpp"
#include "config/describe.hpp"

namespace etcdmon::app {

alert::Thresholds to_thresholds(const ThresholdSettings& settings) {
  return {.max_latency = settings.max_latency,
          .max_db_size = settings.max_db_size,
          .min_available_nodes = static_cast<int>(settings.min_available_nodes),
          .max_leader_changes = static_cast<int>(settings.max_leader_changes)};
}

Result<ClusterOptions> cluster_options(const Settings& settings, const ClusterSettings& cluster,
                                       std::vector<std::string>& warnings) {
  ClusterOptions out;
  auto& collect = out.collect;
  collect.cluster = cluster.name;
  collect.endpoints = cluster.endpoints;
  collect.discovery_srv = cluster.discovery_srv;
  collect.discovery_srv_name = cluster.discovery_srv_name;
  collect.credentials = {cluster.user, cluster.password};
  collect.privileged = {cluster.privileged.user, cluster.privileged.password};
  collect.dial_timeout = cluster.dial_timeout;
  collect.monitoring = static_cast<const collect::MonitoringOptions&>(settings.monitoring);
  collect.metrics_url = cluster.metrics_url;
  collect.node_exporter_url = cluster.node_exporter_url;
  collect.data_dir = cluster.data_dir;
  collect.distribution = cluster.distribution;
  collect.known = cluster.known;
  out.labels = cluster.labels;
  out.thresholds = to_thresholds(thresholds_of(settings, cluster));
  out.rules = alert::tuned_rules(out.thresholds, settings.alerts.rules, cluster.rules,
                                 settings.alerts.file_rules);

  collect.plain_by_default = !wants_tls(cluster.tls);
  // Members may advertise https although only plain endpoints are configured; creating the context
  // is cheap.
  auto tls = net::TlsContext::client(cluster.tls);
  if (!tls) return with_context(std::move(tls).error(), fmt::format("cluster {}", cluster.name));
  collect.tls = std::move(*tls);
  if (cluster.tls.insecure_skip_verify) {
    warnings.push_back(
        fmt::format("cluster {}: server certificates are not verified (insecure_skip_tls_verify): "
                    "an attacker on the network can read and change the traffic",
                    cluster.name));
  }
  return out;
}

Result<std::vector<net::Endpoint>> endpoints_of(const ClusterSettings& cluster) {
  std::vector<net::Endpoint> endpoints;
  for (const auto& url : cluster.endpoints) {
    ETCDMON_TRY(auto endpoint, net::parse_endpoint(url));
    if (!endpoint.scheme_given) {
      endpoint.tls = wants_tls(cluster.tls);
      endpoint.scheme_given = true;
    }
    endpoints.push_back(std::move(endpoint));
  }
  return endpoints;
}

Result<std::string> child_configuration(const Settings& settings, const std::string& cluster) {
  const auto found = std::ranges::find(settings.clusters, cluster, &ClusterSettings::name);
  if (found == settings.clusters.end())
    return Error{ErrorCode::kNotFound, fmt::format("unknown cluster \"{}\"", cluster)};
  Settings selected;
  selected.clusters = {*found};
  selected.benchmark = settings.benchmark;
  selected.backup = settings.backup;
  selected.storage.directory = settings.storage.directory;
  auto dumped = config::dump(selected, config::Secrets::kShown);
  for (auto& section : dumped.children)
    if (section.key == "backup") backup::omit_unstated_retention(settings.backup, section);
  return config::to_yaml(dumped);
}

}  // namespace etcdmon::app
