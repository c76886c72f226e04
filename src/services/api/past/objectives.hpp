// api/past/objectives.hpp: /api/v1/objectives: service levels and error budgets of the clusters.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "interfaces/view_source.hpp"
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

/// The references outlive the router.
void add_objectives(HttpRouter& router, const ObjectiveService& service,
                    const interfaces::ViewSource& views);

}  // namespace etcdmon::api
