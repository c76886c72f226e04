// api/alerts/alert_routes.hpp: which channels are notified of an alert, and by which route.
#pragma once

#include <vector>

#include "alert/routing/notification_router.hpp"
#include "alert/routing/route_preview.hpp"
#include "api/http/http_router.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

/// The members `channels` and `routes` of the current object.
void write_routes(JsonWriter& out, const std::vector<alert::RoutePreview>& routes);

/// `?labels=alertname=NoLeader,severity=critical`; without it, the response has all routes.
net::Response show_routes(const net::Request& request, const alert::NotificationRouter& alerts,
                          WallTime now);

}  // namespace etcdmon::api
