// api/cluster/what_if.hpp: GET /api/v1/cluster/whatif: what would still work if some members were
// down.
#pragma once

#include "api/http/http_router.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

/// `views` outlives the router.
void add_what_if(HttpRouter& router, const interfaces::ViewSource& views);

}  // namespace etcdmon::api
