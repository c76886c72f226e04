// app/single_run.hpp: how `check` gets the monitor's judgement within seconds. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/engine/engine.hpp"
#include "collect/monitoring_options.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::app {

/// A run of an ordinary ClusterMonitor. When is_complete(), its last step uses final_rules(), so
/// that pending alerts fire as they would if the present state lasted.
class SingleRun {
 public:
  /// How long a value that changes quickly must exceed its limit. It is read again in this time.
  static constexpr std::chrono::seconds kConfirmation{6};

  SingleRun(std::vector<alert::ActiveRule> rules, SteadyTime started);

  /// The options for the collector.
  static collect::MonitoringOptions monitoring_for(collect::MonitoringOptions configured);

  /// Whether waiting any longer would add nothing. Call it with each new view.
  bool is_complete(const model::ClusterView& view, SteadyTime now);
  /// When to stop waiting if the user has set no timeout: `usual` after the start. A slow
  /// connection, login or scrape delays the first sign of a fault, so the time to confirm that
  /// sign is added, up to `usual` again.
  SteadyTime default_deadline(Duration usual) const;
  /// The configured rules with shorter waits. `view`: the newest one.
  std::vector<alert::ActiveRule> final_rules(const model::ClusterView& view) const;
  const std::vector<alert::ActiveRule>& rules() const { return rules_; }

 private:
  bool awaits_confirmation(const model::ClusterView& view) const;

  std::vector<alert::ActiveRule> rules_;
  SteadyTime started_;
  std::optional<SteadyTime> first_settled_;
  SteadyTime doubts_end_;  ///< when the judge will have decided about all members in doubt
  SteadyTime signs_end_;   ///< when the last unconfirmed sign of a fault no longer counts
};

using alert::Gap;
std::string_view name_of(Gap gap);  ///< "data", "history", …

struct UncheckedRule {
  std::string name;
  Gap gap = Gap::kHistory;

  bool operator==(const UncheckedRule&) const = default;
};

/// The enabled rules that do not fire, although they might in a running monitor. `rules` and `view`
/// are those after the last step.
std::vector<UncheckedRule> unchecked_rules(std::span<const alert::RuleStatus> rules,
                                           const model::ClusterView& view);

/// The voters of a healthy cluster whose read latency the rules need, and do not have yet. Without
/// those that do not allow the read.
std::vector<std::string> members_without_latency(std::span<const alert::ActiveRule> rules,
                                                 const model::ClusterView& view);

/// The warnings and critical alerts whose problem exists now, the most severe first.
std::vector<model::AlertPtr> current_alerts(const model::ClusterView& view);

}  // namespace etcdmon::app
