#include "app/daemon/deletions.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "alert/advice/command.hpp"
#include "alert/rules/reported.hpp"
#include "app/daemon/backups.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/state_database.hpp"
#include "bench/spec.hpp"

namespace etcdmon::app {

namespace {

std::string path_flag(std::string_view name, const std::string& path) {
  std::error_code error;
  const auto absolute = std::filesystem::absolute(path, error);
  return fmt::format(" --{}={}", name, shell_word(error ? path : absolute.string()));
}

// With the flags by which `ctl` finds the cluster, its root login and its backups.
std::string ctl_for(const ClusterMonitor& monitor, const Settings& settings,
                    const std::string& config_file) {
  const auto& seen = monitor.view()->observation;
  if (seen.distribution == "demo") return "etcd-monitor demo ctl";
  auto access = monitor.access();
  const auto name = " --cluster-name=" + shell_word(monitor.name());
  // A cluster with the default name may come from flags instead of the file.
  if (!config_file.empty() && monitor.name() != ClusterSettings{}.name)
    return access.enter + "etcd-monitor ctl" + path_flag("config", config_file) + name;
  std::vector<std::string> urls;
  for (const auto& endpoint : seen.endpoints) urls.push_back(endpoint.url);
  access.user = access.root_user;
  auto command = alert::monitor_ctl(access, urls);
  if (!config_file.empty()) return command + path_flag("config", config_file) + name;
  if (settings.backup.directory.empty()) return command;
  return command + path_flag("backup-directory", settings.backup.directory) + name;
}

}  // namespace

Deletions::Deletions(const Parts& parts)
    : parts_(parts),
      tracker_({.executor = parts.executor,
                .host = *this,
                .views = parts.clusters,
                .connections = parts.access,
                .resolver = parts.clusters.resolver(),
                .store = parts.state.store(),
                .writer = parts.state.writer(),
                .logger = parts.logger}) {}

std::optional<double> Deletions::limit(const std::string& cluster) const {
  std::optional<double> lowest;
  for (const auto& status : parts_.clusters.rules(cluster)) {
    if (status.rule->rule->name != alert::kKeysDeleted) continue;
    for (const auto& each : status.rule->tuning.limits)
      if (each && (!lowest || *each < *lowest)) lowest = each;
  }
  return lowest;
}

bool Deletions::is_benchmarked(const std::string& cluster) const {
  return parts_.access.is_benchmarked(cluster);
}

std::string Deletions::benchmark_prefix() const {
  return bench::RunSpec{}.prefix;
}

deletions::BackupState Deletions::backups(const std::string& cluster) const {
  return parts_.backups.state(cluster);
}

bool Deletions::start_backup(const std::string& cluster, backup::Reason reason) {
  // A snapshot would block a defragmentation, and a repair takes its own before it compacts.
  if (!parts_.access.repair_in_progress(cluster).empty()) return false;
  return parts_.backups.save_deletion(cluster, reason);
}

model::Advice Deletions::ctl(const std::string& cluster, const std::string& arguments) const {
  const auto* const monitor = parts_.clusters.find(cluster);
  if (monitor == nullptr) return {};
  const auto& access = monitor->access();
  return {.host = access.enter.empty() ? access.monitor_host : std::string(),
          .command = ctl_for(*monitor, parts_.settings, parts_.config_file) + " " + arguments};
}

void Deletions::publish(const model::Event& event) {
  parts_.events.publish(event);
}

void Deletions::set_findings(const std::string& cluster, std::vector<alert::Finding> findings) {
  if (auto* const monitor = parts_.clusters.find(cluster))
    monitor->set_findings(alert::kKeysDeleted, std::move(findings));
}

}  // namespace etcdmon::app
