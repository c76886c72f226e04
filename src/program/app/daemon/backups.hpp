// app/daemon/backups.hpp: connects the loop of backups with the settings, the clusters and the
// events.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/settings.hpp"
#include "archiver/backup_loop.hpp"

namespace etcdmon::app {

class EventPublisher;
class MonitoredClusters;

/// Threads:  the loop only.
/// Lifetime: the references outlive it.
class BackupHost : public archiver::Host {
 public:
  struct Parts {
    const Settings& settings;
    MonitoredClusters& clusters;
    store::StateStore& store;
    EventPublisher& events;
  };

  explicit BackupHost(const Parts& parts) : parts_(parts) {}

  const backup::BackupSettings& settings() const override { return parts_.settings.backup; }
  backup::BackupTracker::Directories backup_directories() const override;
  Result<std::string> configuration_of(const std::string& cluster) const override;
  model::ClusterViewPtr view(const std::string& cluster) const override;
  const alert::EtcdAccess* access(const std::string& cluster) const override;
  std::optional<archiver::NoticedLoss> loss(const std::string& cluster) const override;
  void set_backup(const std::string& cluster, const model::BackupFacts& facts) override;
  void set_backup_running(const std::string& cluster, bool is_running) override;
  void set_changes(const std::string& cluster,
                   const std::optional<model::ChangeLogFacts>& facts) override;
  void set_lost_revision(const std::string& cluster, std::int64_t revision) override;
  void set_findings(const std::string& cluster, std::string_view rule,
                    std::vector<alert::Finding> findings) override;
  void publish(const model::Event& event) override;

 private:
  Parts parts_;
};

/// The loop, with the host that must outlive it.
class Backups final : private BackupHost, public archiver::BackupLoop {
 public:
  using BackupHost::Parts;

  Backups(Executor executor, const Parts& parts, const Logger& logger)
      : BackupHost(parts), BackupLoop(executor, *this, parts.store, logger) {}
};

}  // namespace etcdmon::app
