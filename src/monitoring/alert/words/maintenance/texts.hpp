// alert/words/maintenance/texts.hpp: what planned work means for applications, in sentences. Pure.
#pragma once

#include <string>

#include "model/cluster_view.hpp"
#include "model/headline.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// Whether the next member may be stopped. nullopt: all are done, or nothing makes it safe.
std::optional<model::Headline> headline_of(const model::NextStop& next);

/// Of a maintenance in any state.
model::Headline headline_of(const model::Maintenance& maintenance, WallTime now);

/// Counts the firing warning and critical alerts, except those whose problem has ended.
std::ptrdiff_t count_serious_alerts(const model::ClusterView& view);
/// Why a maintenance may start now: "3 of 3 members are up, no alert needs attention, and the
/// newest backup is 25 min old."
std::string describe_start(const model::ClusterView& view);

}  // namespace etcdmon::alert
