// app/cluster_step.hpp: the pure parts of a step of ClusterMonitor, which replays also run.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "alert/engine_state.hpp"
#include "alert/routing/silence.hpp"
#include "collect/judge/judge.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::app {

/// How long alerts wait for the members after the start.
inline constexpr std::chrono::seconds kFirstAnswersTimeout{5};
/// After a restart or new connections: until windows of a minute are full again.
inline constexpr std::chrono::seconds kRestorePatience{90};

/// Whether the rules may be evaluated. `started`: when the monitoring of the cluster began.
bool is_ready_for_rules(const model::ClusterView& view, SteadyTime started);

/// For collect::note_accepted_loss(). `acknowledgements`: of all clusters, by alert id.
std::optional<WallTime> loss_accepted_at(
    std::string_view cluster, const std::map<std::string, alert::Acknowledgement>& acknowledgements,
    WallTime now);

/// What the judge remembers after a restart of the monitor that has restored these alerts.
collect::JudgeStatePtr judge_state_of(const alert::EngineState& alerts, Now now);

}  // namespace etcdmon::app
