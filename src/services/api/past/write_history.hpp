// api/past/write_history.hpp: GET /api/v1/writes: which keys were written in a period.
#pragma once

#include "api/http/http_router.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "prefixes/writes/write_source.hpp"

namespace etcdmon::api {

/// `?cluster=&from=&to=&under=`. Like notifications, it names groups, namespaces and writers to
/// everyone who may see the cluster. Whole keys need the permission `keys`.
///
/// Lifetime: outlives the router that it was added to; so do the references.
class WriteHistory {
 public:
  WriteHistory(const prefixes::WriteSource& source, const interfaces::ViewSource& views,
               const Clock& clock)
      : source_(source), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> answer(const net::Request& request, const Caller& caller) const;

  const prefixes::WriteSource& source_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
