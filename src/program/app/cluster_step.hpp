// app/cluster_step.hpp: the pure parts of a step of ClusterMonitor, which replays also run.
#pragma once

#include <chrono>

#include "alert/engine_state.hpp"
#include "collect/judge/judge.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::app {

/// How long alerts wait for the members after the start.
inline constexpr std::chrono::seconds kFirstAnswersTimeout{5};
/// After a restart or new connections: until windows of a minute are full again.
inline constexpr std::chrono::seconds kRestorePatience{90};

/// Whether the rules may be evaluated. `started`: when the monitoring of the cluster began.
bool is_ready_for_rules(const model::ClusterView& view, SteadyTime started);

/// What the judge remembers after a restart of the monitor that has restored these alerts.
collect::JudgeStatePtr judge_state_of(const alert::EngineState& alerts, Now now);

}  // namespace etcdmon::app
