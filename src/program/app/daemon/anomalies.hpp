// app/daemon/anomalies.hpp: reports unusual values of all clusters.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/past/anomalies.hpp"
#include "app/daemon/insight.hpp"
#include "async/task_scope.hpp"
#include "insight/anomalies/cluster_anomalies.hpp"

namespace etcdmon::app {

/// Feeds the detectors with each published view, and keeps in state.db what they have learned. What
/// was measured while nothing was saved comes from the metrics history.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Anomalies final : public api::AnomalyService {
 public:
  explicit Anomalies(const Insight::Parts& parts);

  /// Applies the settings. Blocks while it loads what was learned about clusters that are new.
  /// Errors: those of StateStore::load().
  Result<void> reload();
  /// Saves what was learned.
  Task<> remove(std::string name);
  /// The same for all clusters.
  Task<> stop();
  void add(const model::ClusterView& view);

  std::string page(const std::string& cluster, std::optional<WallTime> from,
                   std::optional<WallTime> to) const override;
  Result<void> mute(const Series& series, std::optional<WallTime> until) override;
  Result<void> unmute(const Series& series) override;

 private:
  struct Cluster {
    insight::ClusterAnomalies anomalies;
    SteadyTime save_at{};
    std::set<std::string> saved{};  ///< keys of the records of its series
    std::unique_ptr<async::TaskScope> scope{};
  };

  /// `records`: sorted by key.
  void add_cluster(const std::string& name, const std::vector<store::Record>& records);
  Task<> learn_from_history(Cluster& cluster);
  Task<> learn_from_history(Cluster& cluster, const insight::WatchedMetric& metric);
  Task<std::vector<WallTime>> disturbances(std::string cluster, WallTime from);
  void save_series(Cluster& cluster);
  void save(const Cluster& cluster, const insight::AnomalyChanges& changes);
  /// Sets the findings of the rule Anomaly.
  void update_alerts(const Cluster& cluster) const;

  Insight::Parts parts_;
  SystemClock clock_;
  std::map<std::string, Cluster> clusters_;
};

}  // namespace etcdmon::app
