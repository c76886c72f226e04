// app/daemon/monitored_clusters.hpp: all clusters that this process monitors.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/alerts/rules.hpp"
#include "app/cluster_monitor.hpp"
#include "app/settings.hpp"
#include "async/blocking_pool.hpp"
#include "async/task_scope.hpp"
#include "interfaces/view_source.hpp"
#include "model/cluster_view.hpp"
#include "model/known_cluster.hpp"
#include "notify/heartbeat/cluster_status.hpp"
#include "os/huge_pages.hpp"
#include "store/state_store.hpp"

namespace etcdmon::app {

class Notifications;
class StateDatabase;

/// Moves the heap of a monitor of many members into huge pages.
///
/// The system may search for free memory, so the pages are moved by a thread of their own. It is
/// started only for large heaps: smaller ones gain nothing, and huge pages take more memory.
///
/// Threads:  the loop only.
/// Lifetime: that of BlockingPool.
class LargeHeap {
 public:
  /// Until it is cancelled.
  Task<> run();

 private:
  std::shared_ptr<os::HugePages> pages_ = std::make_shared<os::HugePages>();
  std::optional<async::BlockingPool> pool_;
};

/// Decides when the members and the revision of a cluster are saved.
///
/// Threads: one owner.
class ClusterMemory {
 public:
  using Displaced = std::vector<model::KnownCluster::Displaced>;

  /// The change of state.db: at once for other members or addresses, else every five minutes if the
  /// revision has changed.
  std::optional<store::Change> update(const model::ClusterView& view, const Displaced& displaced);
  /// When the monitor stops, so that it notices a rollback of the last minutes too.
  std::optional<store::Change> finish(const model::ClusterView& view, const Displaced& displaced);
  void forget(const std::string& cluster) { saved_.erase(cluster); }

 private:
  struct Saved {
    model::KnownCluster cluster;
    SteadyTime at;
    std::optional<SteadyTime> health_check;  ///< the last one that was looked at
  };

  std::optional<store::Change> save(const model::ClusterView& view, const Displaced& displaced,
                                    Duration revision_every);

  std::map<std::string, Saved> saved_;
};

/// Owns one ClusterMonitor for each cluster of the configuration, and what they share.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
// lint: allow(members): what all clusters share
class MonitoredClusters final : public interfaces::ViewSource, public api::RuleSource {
 public:
  using MakeListener = std::function<ClusterMonitor::Listener(const std::string& cluster)>;
  using OptionsByName = std::map<std::string, ClusterOptions>;

  struct Parts {
    Executor executor;
    const Settings& settings;
    Notifications& notifications;
    MakeListener make_listener;
    std::shared_ptr<const alert::Invocations> invocations;
  };

  MonitoredClusters(Parts parts, const Logger& logger);

  /// Creates the configured clusters that do not exist yet, with the members, alerts and leader
  /// changes that were saved. After start(), they run at once. Blocks. Errors: kDataLoss.
  Result<void> add_new(OptionsByName options);
  void start();
  Task<> stop();
  /// Ends the alerts of the cluster, and no longer watches it.
  Task<> remove(std::string name);

  /// Reads certificates. Adds what an operator should know to `warnings`. Errors: kInvalidArgument.
  Result<OptionsByName> load_options(const Settings& settings,
                                     std::vector<std::string>& warnings) const;
  /// Applies new rules and thresholds to all clusters. Those in `reconnect` also get new
  /// connections to their members, and keep their state.
  Task<> reload(const OptionsByName& options, const std::set<std::string>& reconnect);

  /// Null: there is no such cluster. Valid until the next reload() or remove().
  ClusterMonitor* find(std::string_view name) const;
  /// For the heartbeat.
  std::vector<notify::ClusterStatus> statuses();
  net::Resolver& resolver() { return resolver_; }

  const std::vector<std::string>& clusters() const override { return names_; }
  model::ClusterViewPtr view(std::string_view cluster) const override;
  std::vector<model::ClusterViewPtr> views() const override;
  std::vector<alert::RuleStatus> rules(std::string_view cluster) const override;
  const alert::EtcdAccess* access(std::string_view cluster) const override;
  interfaces::MonitorFacts monitor() const override;

 private:
  void start(ClusterMonitor& cluster);
  /// Puts the clusters into the order of the configuration.
  void index();

  Executor executor_;
  const Settings& settings_;
  Notifications& notifications_;
  StateDatabase& state_;
  MakeListener make_listener_;
  std::shared_ptr<alert::Invocations> invocations_;  ///< follows the number of clusters
  Logger logger_;
  Now started_;
  net::Resolver resolver_;
  collect::Schedule schedule_;
  std::shared_ptr<collect::LinePool> line_pool_;
  std::vector<std::string> names_;
  std::vector<std::unique_ptr<ClusterMonitor>> clusters_;
  std::map<std::string, std::size_t, std::less<>> positions_;  ///< in clusters_, by name
  notify::ClusterStatusTracker status_tracker_;
  LargeHeap heap_;
  ClusterMemory memory_;
  bool runs_ = false;
  std::uint64_t last_removed_version_ = 0;  ///< a cluster may be added again
  async::TaskScope scope_;
};

}  // namespace etcdmon::app
