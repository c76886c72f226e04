// alert/routing/monitor_routes.hpp: the built-in routes of alerts about the monitor and its
// repairs.
#pragma once

#include <set>
#include <string>

#include "alert/routing/route.hpp"

namespace etcdmon::alert {

/// Of ChannelBroken. Critical for pagers, and for programs, which may notify a pager.
model::Severity severity_if_broken(const ChannelFilter& channel);

/// Adds routes for the rules with Rule::from_monitor:
///
/// - If no configured route matches, their alerts go to all enabled channels. Pagers receive a
///   warning only if there is no other channel.
/// - ChannelBroken goes neither to its own channel nor to those in `failing`. If that leaves its
///   configured routes without a channel, it is sent as if none had matched.
RoutingOptions with_monitor_routes(RoutingOptions options, const std::set<std::string>& failing);

}  // namespace etcdmon::alert
