// alert/words/headline/headline.hpp: says what a problem means for applications, in two sentences.
#pragma once

#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/headline.hpp"
#include "model/incident.hpp"

namespace etcdmon::alert {

struct Problem;  // alert/problem/problem.hpp

/// The headline of an alert in any state. `cluster` is nullptr if its view is not known.
model::Headline headline_of(const model::Alert& alert, const model::ClusterView* cluster);

/// What applications can no longer do while an alert of this rule fires. kNone for rules of users,
/// whose effect is not known.
model::Impact impact_of(std::string_view rule, std::string_view subject);

/// Whether the cluster accepts no writes while the problem of this rule lasts.
bool stops_writes(std::string_view rule);

/// Adds the problem of an alert that fires to what its incident means for applications.
void add_effect(const Problem& problem, model::IncidentEffect& effect);
/// An alert of this rule has been resolved. `until`: when its problem ended.
void end_effect(std::string_view rule, WallTime until, model::IncidentEffect& effect);

}  // namespace etcdmon::alert
