#include "app/daemon/backups.hpp"

#include <chrono>
#include <utility>

#include "app/cluster_options.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"

namespace etcdmon::app {

backup::BackupTracker::Directories BackupHost::backup_directories() const {
  backup::BackupTracker::Directories directories;
  for (const auto& cluster : parts_.settings.clusters)
    directories[cluster.name] = cluster.backup_directory;
  return directories;
}

Result<std::string> BackupHost::configuration_of(const std::string& cluster) const {
  return child_configuration(parts_.settings, cluster);
}

model::ClusterViewPtr BackupHost::view(const std::string& cluster) const {
  const auto* const monitor = parts_.clusters.find(cluster);
  return monitor == nullptr ? nullptr : monitor->view();
}

const alert::EtcdAccess* BackupHost::access(const std::string& cluster) const {
  return parts_.clusters.access(cluster);
}

std::optional<archiver::NoticedLoss> BackupHost::loss(const std::string& cluster) const {
  const auto* const monitor = parts_.clusters.find(cluster);
  const auto lost = monitor == nullptr ? std::nullopt : monitor->data_loss();
  if (!lost) return std::nullopt;
  const auto now = SystemClock{}.now();
  const auto wall_time = [&now](SteadyTime time) -> WallTime {
    return now.wall - std::chrono::duration_cast<WallTime::duration>(now.steady - time);
  };
  archiver::NoticedLoss noticed{.noticed_at = wall_time(lost->noticed_at),
                                .revision = lost->revision};
  if (lost->intact_at) noticed.intact_at = wall_time(*lost->intact_at);
  return noticed;
}

void BackupHost::set_backup(const std::string& cluster, const model::BackupFacts& facts) {
  if (auto* const monitor = parts_.clusters.find(cluster)) monitor->set_backup(facts);
}

void BackupHost::set_backup_running(const std::string& cluster, bool is_running) {
  if (auto* const monitor = parts_.clusters.find(cluster))
    monitor->set_own_work(alert::OwnWork::kBackup, is_running);
}

void BackupHost::set_changes(const std::string& cluster,
                             const std::optional<model::ChangeLogFacts>& facts) {
  if (auto* const monitor = parts_.clusters.find(cluster)) monitor->set_changes(facts);
}

void BackupHost::set_lost_revision(const std::string& cluster, std::int64_t revision) {
  if (auto* const monitor = parts_.clusters.find(cluster)) monitor->set_lost_revision(revision);
}

void BackupHost::set_findings(const std::string& cluster, std::string_view rule,
                              std::vector<alert::Finding> findings) {
  if (auto* const monitor = parts_.clusters.find(cluster))
    monitor->set_findings(rule, std::move(findings));
}

void BackupHost::publish(const model::Event& event) {
  parts_.events.publish(event);
}

}  // namespace etcdmon::app
