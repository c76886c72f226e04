// alert/headline/slow_members.hpp: what the monitor's own requests show about overloaded members.
#pragma once

#include <string_view>

#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// A sentence about the impact; empty: no member is slow. An overloaded member has no finding while
/// it happens to answer, and its alert needs a minute.
std::string_view describe_slow_members(const model::ClusterView& cluster);

/// Whether a member that misses pulses may still serve applications, which wait longer.
bool may_only_be_slow(const model::ClusterView& cluster, std::string_view member);

}  // namespace etcdmon::alert
