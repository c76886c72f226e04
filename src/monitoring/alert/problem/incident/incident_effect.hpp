// alert/problem/incident/incident_effect.hpp: what an incident means for applications. Pure.
#pragma once

#include <string_view>

#include "alert/problem/problem.hpp"
#include "model/incident.hpp"

namespace etcdmon::alert {

/// Adds the problem of an alert that fires to what its incident means for applications.
void add_effect(const Problem& problem, model::IncidentEffect& effect);
/// An alert of this rule has been resolved. `until`: when its problem ended.
void end_effect(std::string_view rule, WallTime until, model::IncidentEffect& effect);

}  // namespace etcdmon::alert
