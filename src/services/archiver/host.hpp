// archiver/host.hpp: what the backups need from the rest of the monitor.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "alert/words/command/access.hpp"
#include "archiver/restore_step.hpp"
#include "backup/backup_tracker.hpp"
#include "backup/settings.hpp"
#include "model/event.hpp"

namespace etcdmon::archiver {

/// A cluster that is being added or removed may be unknown to it. Nothing is set then.
///
/// Threads: the loop only.
class Host {
 public:
  virtual ~Host() = default;

  virtual const backup::BackupSettings& settings() const = 0;
  /// Has all configured clusters.
  virtual backup::BackupTracker::Directories backup_directories() const = 0;
  /// The configuration file of a child process, with the secrets.
  virtual Result<std::string> configuration_of(const std::string& cluster) const = 0;

  /// Null: the cluster is unknown.
  virtual model::ClusterViewPtr view(const std::string& cluster) const = 0;
  /// Null: the cluster is unknown.
  virtual const alert::EtcdAccess* access(const std::string& cluster) const = 0;
  /// nullopt: the cluster has not lost its data.
  virtual std::optional<NoticedLoss> loss(const std::string& cluster) const = 0;

  virtual void set_backup(const std::string& cluster, const model::BackupFacts& facts) = 0;
  /// Whether a snapshot is being downloaded, which may explain a slow cluster.
  virtual void set_backup_running(const std::string& cluster, bool is_running) = 0;
  virtual void set_changes(const std::string& cluster,
                           const std::optional<model::ChangeLogFacts>& facts) = 0;
  /// See backup::CaptureReport::lost_revision.
  virtual void set_lost_revision(const std::string& cluster, std::int64_t revision) = 0;
  virtual void set_findings(const std::string& cluster, std::string_view rule,
                            std::vector<alert::Finding> findings) = 0;
  virtual void publish(const model::Event& event) = 0;
};

}  // namespace etcdmon::archiver
