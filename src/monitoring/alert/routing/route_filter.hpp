// alert/routing/route_filter.hpp: which alerts a channel receives through one route.
#pragma once

#include <string>

#include "alert/routing/route.hpp"

namespace etcdmon::alert {

/// RoutingOptions::filter_of(), unless the route or one above it names the rule NamespaceDeleted.
/// That rule has only info alerts, so such a route asks for them. A pager keeps its own filter.
ChannelFilter filter_on(const Route& route, const std::string& channel,
                        const RoutingOptions& options);

}  // namespace etcdmon::alert
