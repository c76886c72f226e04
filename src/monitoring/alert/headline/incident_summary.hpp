// alert/headline/incident_summary.hpp: what an incident is about now, and its place in a list.
// Pure.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "alert/headline/problem.hpp"
#include "model/cluster_view.hpp"
#include "model/incident.hpp"

namespace etcdmon::alert {

struct IncidentSummary {
  model::Headline headline;
  /// The one that the headline names. It may have begun long after the incident's first sign, and
  /// may have ended before its other problems.
  Problem problem;
  /// False: the incident has ended, or its alerts only wait to resolve.
  bool has_active_problem = false;
};

/// Also after its end. `firing` has its firing alerts, and `others` the incidents during which
/// requests failed. `cluster` is nullptr if its view is not known.
IncidentSummary summary_of(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                           const model::ClusterView* cluster,
                           std::span<const model::Incident* const> others = {});

/// The positions of open incidents, in the order of the status: that of the worst problem first.
/// Informational ones follow, and those without an active problem come last.
std::vector<std::size_t> most_urgent_first(std::span<const IncidentSummary* const> incidents);

}  // namespace etcdmon::alert
