// insight/anomalies/testing/simulated_cluster.hpp: a cluster with ordinary noise, for tests and
// measurements.
#pragma once

#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "insight/anomalies/cluster_anomalies.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::insight::test {

/// Three members with a daily cycle of requests.
class SimulatedCluster {
 public:
  explicit SimulatedCluster(const AnomalySettings& settings = {}, std::uint32_t seed = 1)
      : anomalies("prod", settings), random_(seed) {
    for (int i = 1; i <= 3; ++i) {
      model::MemberFacts facts;
      facts.entry.id = MemberId{static_cast<std::uint64_t>(i)};
      facts.entry.name = "m" + std::to_string(i);
      view.observation.members.push_back(facts);
      view.assessment.members.push_back({.id = facts.entry.id,
                                         .name = facts.entry.name,
                                         .reach = model::Reach::kReachable,
                                         .state = model::usual_state(model::Reach::kReachable)});
      view.members.emplace_back().values.set(model::Metric::kProcessStartTime, 1e9);
    }
  }

  /// Calls `change` before each view, to replace values.
  template <class F>
  void run(Duration time, const F& change) {
    for (const auto end = now.wall + time; now.wall < end;) {
      now.wall += step;
      now.steady += step;
      view.observation.at = now;
      set_usual_values();
      change();
      auto changes = anomalies.add(view, is_benchmarked);
      for (auto& alert : changes.alerts) alerts.push_back(std::move(alert));
    }
  }
  void run(Duration time) {
    run(time, [] {});
  }
  void set(model::Metric metric, std::size_t member, double value) {
    view.members[member].values.set(metric, value);
  }

  std::size_t values() const {
    std::size_t count = 0;
    for (const auto& [key, series] : anomalies.series()) count += series.values();
    return count;
  }

  Now now{SteadyTime(std::chrono::hours(1000)), WallTime(std::chrono::seconds(1'760'000'000))};
  Duration step = ClusterAnomalies::kInterval;  ///< between two views
  model::ClusterView view;
  bool is_benchmarked = false;
  ClusterAnomalies anomalies;
  std::vector<Anomaly> alerts;

 private:
  double noisy(double value) { return value * std::exp(0.1 * normal_(random_)); }
  void set_usual_values() {
    const double hours =
        std::chrono::duration<double, std::ratio<3600>>(now.wall.time_since_epoch()).count();
    const double day = 1 + 0.3 * std::sin(hours * M_PI / 12);
    for (std::size_t i = 0; i < 3; ++i) {
      set(model::Metric::kWalFsyncP99, i, noisy(0.004));
      set(model::Metric::kProbeReadP50, i, noisy(0.002 * day));
      set(model::Metric::kPeerRttP99, i, noisy(0.001));
    }
    view.metrics.totals.set(model::Metric::kRequestRate, noisy(500 * day));
    view.metrics.totals.set(model::Metric::kErrorRatio, 0);
  }

  std::mt19937 random_;
  std::normal_distribution<double> normal_;
};

}  // namespace etcdmon::insight::test
