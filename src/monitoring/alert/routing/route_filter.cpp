#include "alert/routing/route_filter.hpp"

#include <algorithm>

#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

namespace {

// A pattern such as ".*" matches the rule without asking for it.
bool names_deleted_namespaces(const promql::LabelMatcher& matcher) {
  using Op = promql::LabelMatcher::Op;
  return matcher.name() == "alertname" &&
         (matcher.op() == Op::kEqual || matcher.op() == Op::kMatches) &&
         matcher.value().find(kNamespaceDeleted) != std::string::npos;
}

// The name of a route begins with that of its parent.
bool asks_for_info(const Route& route, const Route& node, bool is_inherited) {
  if (!route.name.starts_with(node.name)) return false;
  const bool asks = is_inherited || std::ranges::any_of(node.matchers, names_deleted_namespaces);
  if (node.name == route.name) return asks;
  return std::ranges::any_of(node.routes,
                             [&](const Route& child) { return asks_for_info(route, child, asks); });
}

}  // namespace

ChannelFilter filter_on(const Route& route, const std::string& channel,
                        const RoutingOptions& options) {
  auto filter = options.filter_of(channel);
  if (!filter.keeps_incidents && asks_for_info(route, options.root, false))
    filter.min_severity = model::Severity::kInfo;
  return filter;
}

}  // namespace etcdmon::alert
