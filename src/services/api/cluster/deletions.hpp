// api/cluster/deletions.hpp: GET /api/v1/kv/deletions: the deletions that the monitor has noticed.
#pragma once

#include "api/http/http_router.hpp"
#include "interfaces/deletion_source.hpp"

namespace etcdmon::api {

using interfaces::DeletionSource;

/// `source` outlives the router.
void add_deletions(HttpRouter& router, const DeletionSource& source);

}  // namespace etcdmon::api
