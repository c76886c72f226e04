// app/daemon/deletions.hpp: connects the tracker of deletions with rules, events and backups.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "recovery/notices/deletion_tracker.hpp"

namespace etcdmon::app {

class Backups;
class ClusterAccess;
class EventPublisher;
class MonitoredClusters;
class StateDatabase;

/// Threads:  the loop only.
/// Lifetime: as DeletionTracker.
class Deletions final : private recovery::DeletionHost {
 public:
  struct Parts {
    Executor executor;
    const Settings& settings;
    MonitoredClusters& clusters;
    const ClusterAccess& access;
    Backups& backups;
    StateDatabase& state;
    EventPublisher& events;
    Logger logger;
  };

  explicit Deletions(const Parts& parts);

  recovery::DeletionTracker& tracker() { return tracker_; }

 private:
  std::optional<double> limit(const std::string& cluster) const override;
  bool is_benchmarked(const std::string& cluster) const override;
  std::string benchmark_prefix() const override;
  recovery::BackupState backups(const std::string& cluster) const override;
  void store_changes(const std::string& cluster) override;
  bool start_backup(const std::string& cluster, backup::Reason reason) override;
  model::Advice ctl(const std::string& cluster, model::Command command) const override;
  void publish(const model::Event& event) override;
  void set_findings(const std::string& cluster, std::string_view rule,
                    std::vector<alert::Finding> findings) override;

  Parts parts_;
  recovery::DeletionTracker tracker_;
};

}  // namespace etcdmon::app
