// api/past/explain_log.hpp: POST /api/v1/explain-log: what lines of etcd's log mean.
#pragma once

#include "api/http/http_router.hpp"
#include "base/clock.hpp"

namespace etcdmon::api {

/// The lines are neither stored nor logged. `clock` outlives the router.
void add_explain_log(HttpRouter& router, const Clock& clock);

}  // namespace etcdmon::api
