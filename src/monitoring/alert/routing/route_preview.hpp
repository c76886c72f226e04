// alert/routing/route_preview.hpp: which channels a route notifies, without an alert that fires.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "alert/routing/route.hpp"

namespace etcdmon::alert {

struct RoutePreview {
  std::string route;                       ///< its name: "root/db-team"
  std::vector<std::string> matchers{};     ///< in addition to those of the routes above it
  std::vector<std::string> channels{};     ///< that are notified
  std::vector<std::string> too_low_for{};  ///< channels whose `min_severity` is higher
  std::vector<std::string> muted_by{};     ///< as muting_times()
  std::optional<Duration> escalate_after{};
  std::vector<std::string> escalate_to{};

  bool operator==(const RoutePreview&) const = default;
};

/// All routes, in the order of the tree, with the channels that they notify of critical alerts.
std::vector<RoutePreview> preview_routes(const RoutingOptions& options, WallTime at);
/// The routes of an alert with these labels. Without `severity`, it is critical.
std::vector<RoutePreview> preview_routes(const RoutingOptions& options,
                                         const promql::Labels& labels, WallTime at);

/// Each route once, with all channels. `a` and `b` are at the same time.
std::vector<RoutePreview> merge_routes(std::vector<RoutePreview> a,
                                       const std::vector<RoutePreview>& b);

/// The channels of the routes that are not muted, each once.
std::vector<std::string> notified_by(const std::vector<RoutePreview>& routes);

}  // namespace etcdmon::alert
