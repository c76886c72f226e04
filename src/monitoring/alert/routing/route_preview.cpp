#include "alert/routing/route_preview.hpp"

#include <algorithm>

#include "alert/routing/route_filter.hpp"

namespace etcdmon::alert {

namespace {

using model::Severity;

void add_once(std::vector<std::string>& names, const std::string& name) {
  if (std::ranges::find(names, name) == names.end()) names.push_back(name);
}

Severity severity_in(const promql::Labels& labels) {
  const auto found = labels.find("severity");
  if (found != labels.end()) {
    for (const auto severity : {Severity::kInfo, Severity::kWarning})
      if (found->second == model::name_of(severity)) return severity;
  }
  return Severity::kCritical;
}

RoutePreview preview_of(const RoutingOptions& options, const Route& route, Severity severity,
                        WallTime at) {
  RoutePreview preview{.route = route.name, .muted_by = muting_times(options, route, at)};
  for (const auto& matcher : route.matchers) preview.matchers.push_back(matcher.text());
  for (const auto& channel : route.channels) {
    const auto filter = filter_on(route, channel, options);
    if (!filter.enabled) continue;
    (filter.accepts_firing(severity) ? preview.channels : preview.too_low_for).push_back(channel);
  }
  if (severity == Severity::kCritical && route.escalate_after) {
    preview.escalate_after = route.escalate_after;
    preview.escalate_to = route.escalate_to;
  }
  return preview;
}

void add_all(const RoutingOptions& options, const Route& route, WallTime at,
             std::vector<RoutePreview>& previews) {
  previews.push_back(preview_of(options, route, Severity::kCritical, at));
  for (const auto& child : route.routes) {
    if (!child.built_in) add_all(options, child, at, previews);
  }
}

}  // namespace

std::vector<RoutePreview> preview_routes(const RoutingOptions& options, WallTime at) {
  std::vector<RoutePreview> previews;
  add_all(options, options.root, at, previews);
  return previews;
}

std::vector<RoutePreview> preview_routes(const RoutingOptions& options,
                                         const promql::Labels& labels, WallTime at) {
  std::vector<RoutePreview> previews;
  for (const auto* route : routes_for(options.root, labels))
    previews.push_back(preview_of(options, *route, severity_in(labels), at));
  return previews;
}

std::vector<RoutePreview> merge_routes(std::vector<RoutePreview> a,
                                       const std::vector<RoutePreview>& b) {
  for (const auto& preview : b) {
    const auto known = std::ranges::find(a, preview.route, &RoutePreview::route);
    if (known == a.end()) {
      a.push_back(preview);
      continue;
    }
    for (const auto& channel : preview.channels) {
      add_once(known->channels, channel);
      std::erase(known->too_low_for, channel);
    }
    if (!known->escalate_after) {
      known->escalate_after = preview.escalate_after;
      known->escalate_to = preview.escalate_to;
    }
  }
  return a;
}

std::vector<std::string> notified_by(const std::vector<RoutePreview>& routes) {
  std::vector<std::string> channels;
  for (const auto& route : routes) {
    if (!route.muted_by.empty()) continue;
    for (const auto& channel : route.channels) add_once(channels, channel);
  }
  return channels;
}

}  // namespace etcdmon::alert
