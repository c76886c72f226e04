// api/rest/pages.hpp: the JSON pages about one cluster, each a pure function of its view.
#pragma once

#include <span>
#include <string>

#include "base/json_writer.hpp"
#include "interfaces/view_source.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api::rest {

/// Unknown numbers are null, never 0. Ids are JSON numbers, each with a `…_hex` field. Times are
/// RFC 3339 in UTC; ages are relative to `timestamp`.

/// `healthy` is false if the cluster is unhealthy or its state is unknown; `state` distinguishes
/// the two.
std::string status_page(const model::ClusterView& view);
/// `db_full_at`, `disk_full_at`, `fd_limit_at`: part of the status and of the current metrics.
void write_forecasts(JsonWriter& json, const model::ClusterView& view);
/// The member `next`. `lead`: nullptr if there is nothing to do. `states_cause`: the answer has the
/// cause in a field of its own, so the step does not repeat it.
void write_next(JsonWriter& json, const model::Lead* lead, bool states_cause);
/// "null": it is not known.
std::string cause_json(const model::Diagnosis& cause);
std::string observations_json(const model::SideObservations& observations);
std::string members_page(const model::ClusterView& view);
std::string leader_page(const model::ClusterView& view);
std::string peers_page(const model::ClusterView& view);
std::string current_metrics_page(const model::ClusterView& view);
std::string latency_page(const model::ClusterView& view);
std::string alerts_page(const model::ClusterView& view);

/// A summary of the cluster, written as fields of the current object.
void write_summary(JsonWriter& json, const std::string& name, const model::ClusterView& view);
/// The rest of the summary, with times: they are computed for each view, so that a difference is
/// not a change.
void write_summary_times(JsonWriter& json, const model::ClusterView& view);
/// The summary and the headline without their times: differs if more than the time has changed.
std::string summary_state(const std::string& name, const model::ClusterView& view);
/// One summary for each cluster. Views may be null.
std::string clusters_page(std::span<const std::string> names,
                          std::span<const model::ClusterViewPtr> views);

/// The first health check of the cluster has completed.
bool is_ready(const model::ClusterViewPtr& view);
/// `ready` concerns all clusters; `names` and `views` are those that the caller may see.
std::string health_page(const interfaces::MonitorFacts& monitor, bool ready,
                        std::span<const std::string> names,
                        std::span<const model::ClusterViewPtr> views);

}  // namespace etcdmon::api::rest
