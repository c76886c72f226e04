// api/cluster/maintenance.hpp: endpoints for planned work, in which members are stopped one after
// the other.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/alerts/alerting.hpp"
#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "interfaces/maintenance_service.hpp"
#include "interfaces/view_source.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::api {

using interfaces::MaintenanceService;
using interfaces::NewMaintenance;

/// Changes need the same permission as silences. The author is the authenticated caller.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do the references.
class MaintenanceEndpoints {
 public:
  static constexpr std::string_view kPath = "/api/v1/maintenance";

  MaintenanceEndpoints(MaintenanceService& service, AlertService& alerts,
                       const interfaces::ViewSource& views, const Clock& clock)
      : service_(service), alerts_(alerts), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  net::Response list(const net::Request& request, const Caller& caller) const;
  net::Response show(const net::Request& request, const Caller& caller, std::string_view id) const;
  Task<net::Response> create(const net::Request& request, const Caller& caller);
  /// The answer to `?dry_run=true`.
  Task<net::Response> show_plan(const net::Request& request, NewMaintenance wanted) const;
  net::Response extend(const net::Request& request, const Caller& caller, std::string_view id);
  net::Response end(const net::Request& request, const Caller& caller, std::string_view id);

  /// nullopt: the caller knows none with this id.
  std::optional<model::Maintenance> find(const Caller& caller, std::string_view id) const;
  static net::Response unknown(const net::Request& request, std::string_view id);
  /// 404 or 403, unless the caller may change the maintenance with this id.
  std::optional<net::Response> refuse_change(const net::Request& request, const Caller& caller,
                                             std::string_view id) const;
  net::Response answer_with(const net::Request& request,
                            const Result<model::Maintenance>& changed) const;
  std::string to_json(const model::Maintenance& maintenance) const;

  MaintenanceService& service_;
  AlertService& alerts_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
