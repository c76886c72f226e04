// api/access/audit.hpp: GET /api/v1/audit: the audit log, for administrators.
#pragma once

#include "api/http/http_router.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

/// `store` outlives the router.
void add_audit(HttpRouter& router, store::StateStore& store);

}  // namespace etcdmon::api
