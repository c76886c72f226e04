// top/source.hpp: from the API's answers to what the screen shows.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/detail/pages.hpp"

namespace etcdmon::top {

ClusterData cluster_data(const Pages& pages);

/// In the order of the monitor's `urgency`, then by name.
std::vector<ClusterRow> cluster_rows(const openapi::Clusters& clusters);

Tone tone_of(model::Tone tone);

/// With the times in its texts.
model::Headline headline_at(const openapi::Headline& found, WallTime now);

/// kNone for information.
Tone tone_of_severity(const std::string& severity);

/// Whether the member does not work at all.
bool is_down(const openapi::Member& member);

/// The metric that stands for read latency: p99, or the median while the probes are too few.
const char* read_latency_metric(const openapi::CurrentMetrics& current);

/// The members, sorted by name: infra2 before infra10.
std::vector<MemberRow> member_rows(const Pages& pages);

}  // namespace etcdmon::top
