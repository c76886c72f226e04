// alert/words/conclusion/urgency.hpp: the order of clusters, and of the alerts of one cluster.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// Higher for the worse tone, then for the cluster that can lose fewer members, then for the older
/// problem. All healthy clusters have the same. A double represents it exactly.
std::int64_t urgency_of(const model::Headline& headline, const model::QuorumAssessment& quorum);

/// See Conclusion::alert_ranks. Firing alerts come first, then those that a maintenance expects,
/// then pending ones. The alerts of an incident stay together, behind its worst present problem.
std::vector<std::size_t> rank_alerts(const model::ClusterView& view,
                                     const model::AlertEntries& entries);

/// The incident of the first alert that has one; empty: none has. `ranks`: see rank_alerts().
std::string incident_of_first_alert(const model::ClusterView& view,
                                    std::span<const std::size_t> ranks);

}  // namespace etcdmon::alert
