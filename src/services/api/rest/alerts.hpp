// api/rest/alerts.hpp: alerts as JSON.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "alert/rules/rule.hpp"
#include "base/json_writer.hpp"
#include "model/cluster_view.hpp"
#include "model/conclusion.hpp"

namespace etcdmon::api::rest {

/// "seconds", "percent", "per_second" or empty.
std::string_view unit_name(alert::Unit unit);
/// The name of the metric whose chart shows what the rule measures; empty: there is none.
std::string_view metric_of(std::string_view rule);

/// Adds members to the object of an alert. May be empty.
using MoreMembers = std::function<void(JsonWriter&, const model::Alert&)>;

/// The members that say how a list shows the alert at this position of the view. `view`: nullptr
/// for an alert about the monitor.
void write_entry(JsonWriter& json, const model::ClusterView* view, std::size_t position);

/// `view` is the alert's cluster, from which some thresholds follow. Without it they are null.
void write_alert(JsonWriter& json, const model::Alert& alert,
                 const model::ClusterView* view = nullptr, const MoreMembers& more = {});

}  // namespace etcdmon::api::rest
