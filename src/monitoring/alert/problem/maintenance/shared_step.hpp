// alert/problem/maintenance/shared_step.hpp: one next step for a cluster and its planned work.
// Pure.
#pragma once

#include "base/clock.hpp"
#include "model/conclusion.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// If a problem that the work does not expect holds it up, the step of that problem replaces the
/// planned ones. `lead`: of the cluster.
void yield_to_problem(const model::Lead& lead, WallTime now, model::Maintenance& maintenance);

/// A member that is stopped as planned is started when the work on it is done, and not at once.
void yield_to_plan(const model::Maintenance& maintenance, WallTime now, model::Lead& lead);

}  // namespace etcdmon::alert
