// api/alerts/losses.hpp: /api/v1/losses: lost data, and the decision to give it up.
#pragma once

#include "api/alerts/incident_sources.hpp"
#include "api/http/http_router.hpp"

namespace etcdmon::api {

/// `sources` outlives the router.
void add_losses(HttpRouter& router, const IncidentSources& sources);

}  // namespace etcdmon::api
