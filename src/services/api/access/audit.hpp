// api/access/audit.hpp: GET /api/v1/audit: the audit log, for administrators.
#pragma once

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

/// Lifetime: outlives the router that it was added to; so does the store.
class Audit {
 public:
  explicit Audit(store::StateStore& store) : store_(store) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> list(const net::Request& request);

  store::StateStore& store_;
};

}  // namespace etcdmon::api
