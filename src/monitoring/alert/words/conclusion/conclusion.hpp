// alert/words/conclusion/conclusion.hpp: everything that the outputs say about a cluster's
// problems. Pure.
#pragma once

#include <optional>
#include <span>

#include "alert/problem/incident/incident_book.hpp"
#include "alert/rules/metric_limits.hpp"
#include "alert/words/headline/ranked_view.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// `view` is complete except for its conclusion. `lead`: see choose_lead(). What has not
/// changed since `previous` is taken from there; nullptr: there is no earlier view.
/// `incidents` is nullptr if none are kept.
model::Conclusion conclude(const model::ClusterView& view, RankedView ranked,
                           std::optional<model::Lead> lead,
                           std::span<const MetricLimit> limits = {},
                           const model::ClusterView* previous = nullptr,
                           const IncidentBook* incidents = nullptr);

}  // namespace etcdmon::alert
