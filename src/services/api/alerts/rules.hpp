// api/alerts/rules.hpp: GET /api/v1/rules: the alert rules and their state.
#pragma once

#include <string>
#include <vector>

#include "alert/engine.hpp"
#include "api/http/http_router.hpp"
#include "api/view_source.hpp"
#include "async/task.hpp"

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
/// Lifetime: outlives the router that it was added to; so do `rules` and `views`.
class Rules {
 public:
  Rules(const RuleSource& rules, const ViewSource& views) : rules_(rules), views_(views) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> answer(const net::Request& request, const Caller& caller) const;

  const RuleSource& rules_;
  const ViewSource& views_;
};

}  // namespace etcdmon::api
