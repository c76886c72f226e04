// collect/judge/judge.hpp: the judgement of one cluster: a pure function of an observation and the
// remembered state.
#pragma once

#include <memory>
#include <vector>

#include "collect/monitoring_options.hpp"
#include "model/alert.hpp"
#include "model/event.hpp"
#include "model/known_cluster.hpp"
#include "model/observation.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// What is remembered between two judgements: counters, pending verdicts, the history of leaders.
/// Opaque: only the judgement reads it.
struct JudgeState;
struct JudgeStateDeleter {
  void operator()(JudgeState* state) const;
};
using JudgeStatePtr = std::unique_ptr<JudgeState, JudgeStateDeleter>;
JudgeStatePtr make_judge_state();
/// After a restart of the monitor: verdicts that take hours to confirm continue. `firing`: the
/// cluster's firing alerts before the restart.
JudgeStatePtr make_judge_state(const std::vector<model::Alert>& firing, Now now);

/// After a restart of the monitor: events have reported the start of this pending or firing alert's
/// problem, so they report only its end.
void restore_reported(JudgeState& state, const model::Alert& alert, Now now);

/// After a restart of the monitor: counts these changes by their wall times, oldest first.
void restore_leader_changes(JudgeState& state, std::vector<model::LeaderChange> changes, Now now);

/// After a restart of the monitor: changes of the members and of the data since then are reported.
void restore_known_cluster(JudgeState& state, const model::KnownCluster& known);
/// For the KnownCluster of the next start.
const std::vector<model::KnownCluster::Displaced>& displaced_clusters(const JudgeState& state);

struct Judgement {
  JudgeStatePtr state;
  model::Assessment assessment;
  std::vector<model::Event> events;  ///< what happened since the last judgement, oldest first
  /// The next pages of /metrics decide whether links are cut: scrape sooner than usual.
  bool needs_metrics_soon = false;
};

/// Pure: the same inputs give the same result; `observation.at` is the only clock. Cost is linear
/// in members, quadratic in peers; ≤ 50 µs for five members.
Judgement judge(JudgeStatePtr state, const model::Observation& observation,
                const MonitoringOptions& options);

}  // namespace etcdmon::collect
