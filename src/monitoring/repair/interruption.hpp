// repair/interruption.hpp: finds out what a step changed during which the monitor was stopped.
// Pure.
#pragma once

#include "base/clock.hpp"
#include "etcd/cluster_state.hpp"
#include "repair/plan.hpp"

namespace etcdmon::repair {

/// The record of a step that begins now, with what shows later whether etcd has done it. `state` is
/// the cluster before the step.
StepRecord record_step(Step step, const etcd::ClusterState& state, WallTime now);

/// The plan with the outcome of its open step, as the cluster shows it.
Plan with_outcome(Plan plan, const etcd::ClusterState& state, WallTime now);

}  // namespace etcdmon::repair
