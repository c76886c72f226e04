// app/daemon/repairs.hpp: repairs clusters as far as their settings allow.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "api/cluster/repairs.hpp"
#include "app/settings.hpp"
#include "async/task_scope.hpp"
#include "etcd/member_connections.hpp"
#include "repair/request.hpp"
#include "repair/stop_switch.hpp"
#include "store/redis/redis_locks.hpp"

namespace etcdmon::app {

class Backups;
class ClusterAccess;
class EventPublisher;
class MonitoredClusters;
class Notifications;
class StateDatabase;

/// A repair::RepairLoop for each cluster, and the requests of the API.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Repairs final : public api::RepairService {
 public:
  struct Parts {
    Executor executor;
    MonitoredClusters& clusters;
    Notifications& notifications;
    StateDatabase& state;
    const ClusterAccess& access;
    const Settings& settings;
    Backups& backups;
    EventPublisher& events;
    Logger logger;
  };

  explicit Repairs(Parts parts);
  ~Repairs() override;

  /// Blocks while it loads the saved repairs. Errors: those of StateStore::load().
  Result<void> start();
  /// A step that runs is abandoned; etcd completes it.
  Task<> stop();
  /// Applies the settings, and begins with the clusters that are new. Errors: those of start().
  Result<void> reload();
  Task<> remove(std::string name);
  /// Finds out who fills a database before it is full, so that the first message can say it.
  void look_at_database(const model::ClusterView& view);

  std::vector<api::ClusterRepairs> repairs() const override;
  bool is_repairing(std::string_view cluster) const override;
  Result<repair::Plan> approve(std::string_view id, api::RepairDecision decision) override;
  Result<repair::Plan> reject(std::string_view id, api::RepairDecision decision) override;
  Result<repair::Plan> move_leader(std::string_view cluster, std::string_view member,
                                   std::string by, bool needs_keep_alive) override;
  void keep_alive(std::string_view cluster, std::string_view id) override;
  std::vector<api::ClusterPreview> preview() const override;
  Result<void> resume(std::string_view cluster, api::RepairDecision decision) override;
  Task<Result<void>> stop_all(bool is_stopped, api::RepairDecision decision) override;
  repair::StopState stop_state() const override { return stop_->state(); }

 private:
  class Cluster;

  /// Approves or rejects a repair.
  Result<repair::Plan> decide(repair::Request request);
  /// nullptr: there is none.
  Cluster* find(std::string_view name) const;
  void on_stop_changed(const repair::StopState& state);

  Parts parts_;
  SystemClock clock_;
  std::unique_ptr<store::RedisLocks> locks_;       ///< null: the queue is not in Redis
  std::unique_ptr<repair::SharedLock> stop_lock_;  ///< null, as `locks_`
  std::unique_ptr<repair::StopSwitch> stop_;
  std::vector<std::unique_ptr<Cluster>> clusters_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::app
