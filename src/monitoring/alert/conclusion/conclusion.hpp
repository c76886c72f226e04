// alert/conclusion/conclusion.hpp: everything that the outputs say about a cluster's problems.
// Pure.
#pragma once

#include <optional>

#include "alert/headline/ranked_view.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// `view` is complete except for its conclusion. `lead`: see choose_lead().
model::Conclusion conclude(const model::ClusterView& view, RankedView ranked,
                           std::optional<model::Lead> lead);

}  // namespace etcdmon::alert
