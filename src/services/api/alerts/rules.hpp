// api/alerts/rules.hpp: GET /api/v1/rules: the alert rules and their state.
#pragma once

#include <string>
#include <vector>

#include "alert/engine/engine.hpp"
#include "api/http/http_router.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class RuleSource {
 public:
  virtual ~RuleSource() = default;
  /// The rules of one cluster, in their order. Valid until another task of the loop runs.
  virtual std::vector<alert::RuleStatus> rules(std::string_view cluster) const = 0;
};

/// `?cluster=NAME`; by default the rules of all clusters.
///
/// The references outlive the router.
void add_rules(HttpRouter& router, const RuleSource& rules, const interfaces::ViewSource& views);

}  // namespace etcdmon::api
