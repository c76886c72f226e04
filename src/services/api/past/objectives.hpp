// api/past/objectives.hpp: /api/v1/objectives: service levels and error budgets of the clusters.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "api/view_source.hpp"
#include "model/incident.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class ObjectiveService {
 public:
  virtual ~ObjectiveService() = default;

  /// A JSON object; empty: there is no such cluster.
  virtual std::string objectives(std::string_view cluster) const = 0;
  /// Of the availability, now. nullopt: there is no such cluster, or nothing is measured.
  virtual std::optional<model::ErrorBudget> error_budget(std::string_view cluster) const = 0;
};

/// Lifetime: outlives the router that it was added to; so do the references.
class Objectives {
 public:
  Objectives(const ObjectiveService& service, const ViewSource& views)
      : service_(service), views_(views) {}

  void add_to(HttpRouter& router);

 private:
  net::Response list(const net::Request& request, const Caller& caller) const;

  const ObjectiveService& service_;
  const ViewSource& views_;
};

}  // namespace etcdmon::api
