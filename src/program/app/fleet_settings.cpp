#include "app/fleet_settings.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>

#include <fmt/format.h>

#include "app/invocations.hpp"
#include "app/state_directory.hpp"
#include "async/call_within.hpp"
#include "base/stable_hash.hpp"
#include "base/version.hpp"
#include "config/describe.hpp"
#include "os/machine.hpp"
#include "os/paths.hpp"

namespace etcdmon::app {

namespace {

std::vector<std::string> names_of_clusters(const Settings& settings) {
  std::vector<std::string> names;
  for (const auto& cluster : settings.clusters) names.push_back(cluster.name);
  return names;
}

}  // namespace

store::MonitorFacts monitor_facts(const Settings& settings) {
  auto shared = settings;
  // These may differ between the machines.
  shared.storage.directory.clear();
  shared.api.host.clear();
  shared.api.port = 0;
  shared.logging = {};
  auto clusters = names_of_clusters(settings);
  std::ranges::sort(clusters);
  clusters.resize(std::min(clusters.size(), store::MonitorFacts::kMaxClusters));
  return {.host = os::host_name(),
          .version = std::string(version()),
          .format = store::state_format(),
          .configuration = stable_hash(config::to_yaml(config::dump(shared))),
          .directory = state_path(settings).value_or(std::string()),
          .clusters = std::move(clusters)};
}

std::vector<std::string> member_addresses(const Settings& settings) {
  std::vector<std::string> all;
  for (const auto& cluster : settings.clusters) {
    all.insert(all.end(), cluster.endpoints.begin(), cluster.endpoints.end());
    if (!cluster.endpoints.empty()) continue;
    for (const auto& member : cluster.known.members)
      all.insert(all.end(), member.client_urls.begin(), member.client_urls.end());
  }
  return all;
}

Result<standby::Standby::Options> standby_options(const Settings& settings) {
  ETCDMON_TRY(auto path, state_path(settings));
  ETCDMON_TRY(auto routing, settings.alerts.routes());
  return standby::Standby::Options{
      .fleet = settings.fleet.name,
      .postgres = store::postgres_options(settings.storage.postgres, settings.fleet),
      .path = std::move(path),
      .facts = monitor_facts(settings),
      .clusters = names_of_clusters(settings),
      .addresses = member_addresses(settings),
      .api = settings.api,
      .external_url = settings.alerts.external_url,
      .enter_container = command_to_enter_container(),
      .routing = std::move(routing)};
}

std::vector<std::string> fleet_warnings(const Settings& settings) {
  const auto& backup = settings.backup;
  if (!settings.fleet.enabled || backup.directory.empty() || !backup.s3.bucket.empty()) return {};
  // A share that hangs must not delay the start.
  const auto is_shared = [directory = backup.directory] {
    return os::is_on_network_disk(directory);
  };
  if (async::call_within(std::chrono::seconds(1), is_shared).value_or(true)) return {};
  return {
      fmt::format("backup.directory: {} is on a local disk, so a standby that takes over will not "
                  "have the backups. Use backup.s3, or a directory that all monitors share",
                  backup.directory)};
}

}  // namespace etcdmon::app
