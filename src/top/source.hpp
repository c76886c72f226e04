// top/source.hpp: from the API's answers to what the screen shows.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/detail/pages.hpp"

namespace etcdmon::top {

ClusterData cluster_data(const Pages& pages);

/// The clusters with problems come first.
std::vector<ClusterRow> cluster_rows(const nlohmann::json& clusters);

/// kNone for information.
Tone tone_of_severity(const std::string& severity);

/// Whether the member (of /cluster/members) does not work at all.
bool is_down(const nlohmann::json& member);

/// The members, sorted by name: infra2 before infra10.
std::vector<MemberRow> member_rows(const Pages& pages);

}  // namespace etcdmon::top
