// evaluation/state.hpp: what is remembered between two evaluations of a cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alert/cause/alert_causes.hpp"
#include "alert/cause/cause_recorder.hpp"
#include "alert/engine/engine.hpp"
#include "alert/engine/live_source.hpp"
#include "alert/problem/record/restored_alerts.hpp"
#include "alert/rules/metric_limits.hpp"
#include "alert/words/command/access.hpp"
#include "collect/judge/judge.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::evaluation {

/// After a restart or new connections: until windows of a minute are full again.
inline constexpr std::chrono::seconds kRestorePatience{90};

struct State {
  explicit State(const std::string& cluster,
                 const std::vector<alert::ActiveRule>& rules = alert::default_rules(),
                 alert::EtcdAccess etcd_access = {},
                 const SharedValue<std::map<std::string, std::string>>& cluster_labels = {});

  /// From the next evaluation on.
  void set_rules(const std::vector<alert::ActiveRule>& rules);
  /// After a restart of the monitor, which saved these alerts. For some time, those that are not
  /// found do not resolve.
  void restore_alerts(alert::RestoredAlerts restored, Now now);
  /// After restore_alerts(), also if there are none. See alert::ProblemBook::restore().
  void restore_problems(alert::SavedProblems saved, std::optional<WallTime> watched_until, Now now);
  /// After the connections were replaced, so that no notification is repeated and no `for` starts
  /// again. `is_same_cluster`: false if the members must be found anew.
  void continue_from(State predecessor, bool is_same_cluster, Now now);

  collect::JudgeStatePtr judged = collect::make_judge_state();
  alert::Engine engine;
  alert::AlertCauses alert_causes;
  alert::EtcdAccess access;                                ///< for the commands in next steps
  SharedValue<std::map<std::string, std::string>> labels;  ///< of the cluster's configuration
  std::vector<alert::MetricLimit> limits;                  ///< of the engine's rules
  alert::LiveSource series;  ///< has the places of the series that users' rules select
  alert::CauseRecorder causes;
  alert::ProblemBook problems;
  /// nullopt: none are kept, as in a single check.
  std::optional<alert::IncidentBook> incidents{std::in_place};
  bool had_slow_disk = false;  ///< as in alert::Circumstances

  SteadyTime started{};  ///< when the monitoring began
  bool has_judged_health = false;
  model::ClusterViewPtr published;   ///< never null; version 0 before the first evaluation
  std::uint64_t versions_above = 0;  ///< the versions of all views are above it
};

}  // namespace etcdmon::evaluation
