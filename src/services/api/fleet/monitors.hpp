// api/fleet/monitors.hpp: GET /api/v1/monitors: the active monitor and its standbys.
#pragma once

#include <string_view>

#include "api/http/http_router.hpp"
#include "store/fleet/ownership.hpp"

namespace etcdmon::api {

/// Names the standby that has received a forwarded request.
inline constexpr std::string_view kStandbyHeader = "x-etcd-monitor-standby";

/// `fleet`: null: there is only this monitor. Lifetime: the references outlive the router.
void add_monitors(HttpRouter& router, const interfaces::ViewSource& views,
                  const store::Ownership* fleet);

}  // namespace etcdmon::api
