// app/daemon/insight.hpp: the parts that need more than the present state of a cluster.
#pragma once

#include <memory>

#include "app/settings.hpp"
#include "async/task.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api {
struct InsightServices;
}
namespace etcdmon::net {
class OutboundTransport;
}
namespace etcdmon::prefixes {
class GrowthFindings;
class KeyCounter;
class WriteSampler;
}  // namespace etcdmon::prefixes
namespace etcdmon::store {
class HistoryRecorder;
}

namespace etcdmon::app {

class Anomalies;
class Backups;
class ClusterAccess;
class EventPublisher;
class Forecasts;
class MonitoredClusters;
class Notifications;
class StateDatabase;
class Objectives;
class Reports;

/// Starts, feeds and stops the parts that learn from the past of the clusters.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Insight {
 public:
  /// What they use of the monitor. Everything outlives them.
  struct Parts {
    Executor executor;
    const Settings& settings;
    MonitoredClusters& clusters;
    const ClusterAccess& access;
    Notifications& notifications;
    StateDatabase& state;
    store::HistoryRecorder& history;
    metrics::Registry& registry;
    net::OutboundTransport& outbound;
    EventPublisher& events;
    const Backups& backups;
    Logger logger;
  };

  explicit Insight(const Parts& parts);
  ~Insight();
  Insight(const Insight&) = delete;
  Insight& operator=(const Insight&) = delete;

  /// Blocks while it loads saved state. Errors: those of StateStore::load().
  Result<void> start();
  Task<> stop();
  /// Applies changed settings, and begins with the clusters that are new. Errors: those of start().
  Result<void> reload();
  Task<> remove(std::string cluster);

  /// Each published view of a cluster.
  void add(const model::ClusterView& view);

  /// For the API.
  api::InsightServices services();

 private:
  std::unique_ptr<Objectives> objectives_;
  std::unique_ptr<Reports> reports_;
  std::unique_ptr<Anomalies> anomalies_;
  std::unique_ptr<prefixes::GrowthFindings> growth_;
  std::unique_ptr<prefixes::KeyCounter> key_counter_;
  std::unique_ptr<prefixes::WriteSampler> write_sampler_;
  std::unique_ptr<Forecasts> forecasts_;
};

}  // namespace etcdmon::app
