// app/daemon/forecasts.hpp: predicts for every cluster when it reaches its limits.
#pragma once

#include <map>
#include <string>

#include "app/daemon/insight.hpp"
#include "async/task_scope.hpp"
#include "insight/forecast/cluster_past.hpp"

namespace etcdmon::app {

/// Updates the forecasts of all clusters every minute, from the stored history of four weeks and
/// the published views. Each view may correct them.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Forecasts {
 public:
  explicit Forecasts(const Insight::Parts& parts);

  void start();
  Task<> stop();
  void add(const model::ClusterView& view);

 private:
  struct Cluster {
    insight::ClusterPast past;
    insight::RecentGrowth recent;
    model::Forecasts from_past;
    WallTime first_at{};       ///< of the first view
    SteadyTime next_at{};      ///< when another view is used
    bool has_history = false;  ///< the stored values were added
  };

  Task<> run();
  Task<> update(std::string name);
  void publish(const std::string& name, const Cluster& cluster) const;
  Task<Result<insight::StoredPast>> load(std::string name, WallTime to);

  Insight::Parts parts_;
  std::map<std::string, Cluster> clusters_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::app
