// api/rest/maintenance.hpp: planned work as JSON.
#pragma once

#include "base/json_writer.hpp"
#include "model/cluster_view.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::api::rest {

/// The members of the current object. `view`: of its cluster; nullptr: unknown.
void write_maintenance(JsonWriter& json, const model::Maintenance& maintenance,
                       const model::ClusterView* view, WallTime now);

/// The status's `maintenance`: a summary of the one that runs, or null.
void write_planned_work(JsonWriter& json, const model::ClusterView& view);

}  // namespace etcdmon::api::rest
