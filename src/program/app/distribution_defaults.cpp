#include "app/distribution_defaults.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "distribution/local_member.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::app {

namespace {

bool is_set_by_user(const config::Loader& loader, const std::string& path) {
  return !loader.origin_of(path).source.empty();
}

}  // namespace

void use_local_member(const config::ReadFile& read_file, const config::Loader& loader,
                      Settings& settings) {
  const auto found = distribution::find_local_member(read_file).value_or(
      std::optional<distribution::LocalMember>());
  if (!found) return;
  auto& cluster = settings.clusters.front();
  if (!wants_tls(cluster.tls)) {
    cluster.tls.ca_file = found->ca_file;
    cluster.tls.cert_file = found->cert_file;
    cluster.tls.key_file = found->key_file;
  }
  if (cluster.distribution.empty()) cluster.distribution = found->distribution;
  if (found->election_timeout && !is_set_by_user(loader, "monitoring.election_timeout"))
    settings.monitoring.election_timeout = *found->election_timeout;
}

void use_presets(const config::Loader& loader, Settings& settings) {
  auto& monitoring = settings.monitoring;
  // All clusters share one election timeout. A longer one would delay the alerts of the others.
  auto shortest = std::chrono::milliseconds::max();
  auto largest = monitoring.max_body;
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    auto& cluster = settings.clusters[i];
    const auto* const found = distribution::find_preset(cluster.distribution);
    const auto preset = found != nullptr ? *found : distribution::Preset{.run_by = nullptr};
    shortest = std::min(shortest, preset.election_timeout.value_or(monitoring.election_timeout));
    largest = std::max(largest, preset.max_metrics_size.value_or(largest));
    if (!is_set_by_user(loader, fmt::format("clusters[{}].metrics_url", i)) &&
        !is_set_by_user(loader, "etcd.metrics_url"))
      cluster.metrics_url = preset.metrics_url;
  }
  if (!is_set_by_user(loader, "monitoring.election_timeout"))
    monitoring.election_timeout = shortest;
  if (!is_set_by_user(loader, "monitoring.max_body")) monitoring.max_body = largest;
}

}  // namespace etcdmon::app
