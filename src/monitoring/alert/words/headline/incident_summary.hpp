// alert/words/headline/incident_summary.hpp: words an incident for which the evaluation has nothing
// to choose. Pure.
#pragma once

#include <span>

#include "model/cluster_view.hpp"
#include "model/incident.hpp"

namespace etcdmon::alert {

/// For an incident that has ended, or that Conclusion::incidents lacks. `alert`: the one that fires
/// in it, or nullptr. `cluster` is nullptr if its view is not known. `others` has at least the
/// incidents during which requests failed.
model::IncidentSummary summary_of(const model::Incident& incident,
                                  const model::Alert* alert = nullptr,
                                  const model::ClusterView* cluster = nullptr,
                                  std::span<const model::Incident* const> others = {});

}  // namespace etcdmon::alert
