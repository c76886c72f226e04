// alert/routing/settings.hpp: the configuration section `alerts.routing`.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alert/routing/route.hpp"
#include "base/result.hpp"
#include "config/schema.hpp"

namespace etcdmon::alert {

/// The options of every route. Those that are not set are inherited from the route above.
struct RouteFields {
  std::string name;
  std::vector<std::string> match;     ///< conditions, which must all be met; empty: all alerts
  std::vector<std::string> channels;  ///< "none" alone: no channel
  std::vector<std::string> group_by;
  std::optional<std::chrono::milliseconds> group_wait;
  std::optional<std::chrono::milliseconds> group_interval;
  std::optional<std::chrono::milliseconds> repeat_interval;
  bool continue_matching = false;
  std::vector<std::string> mute_times;
  std::vector<std::string> active_times;
  std::optional<std::chrono::milliseconds> escalate_after;
  std::vector<std::string> escalate_to;

  std::vector<config::ValidationError> check() const;
};

/// A route with its routes below, for example one level each for severity, cluster and rule.
template <int LevelsBelow>
struct RouteSettings : RouteFields {
  std::vector<RouteSettings<LevelsBelow - 1>> routes;
  static const config::Schema& schema();
};
template <>
struct RouteSettings<0> : RouteFields {
  static const config::Schema& schema();
};

struct InhibitSettings {
  std::vector<std::string> source;
  std::vector<std::string> target;
  std::vector<std::string> equal;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// A named time: all conditions must be met.
struct MuteTimeSettings {
  std::string name;
  std::vector<std::string> times;
  std::vector<std::string> weekdays;
  std::vector<std::string> days_of_month;
  std::vector<std::string> months;
  bool local = false;
  std::string location;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct RoutingSettings {
  std::vector<std::string> channels;  ///< empty: every channel that is enabled
  std::vector<std::string> group_by{"alertname", "cluster"};
  std::chrono::milliseconds group_wait{0};
  std::chrono::milliseconds group_interval{30'000};
  std::chrono::milliseconds repeat_interval{std::chrono::hours(4)};
  std::chrono::milliseconds dedup_window{std::chrono::minutes(5)};
  std::vector<RouteSettings<2>> routes;
  bool default_inhibit_rules = true;
  std::vector<InhibitSettings> inhibit_rules;
  std::vector<MuteTimeSettings> mute_times;

  static const config::Schema& schema();
};

/// `channels` are all that exist, by name.
/// Errors: kInvalidArgument: a route names a channel that is not enabled or an unknown mute time,
/// or two routes of one level have the same name.
Result<RoutingOptions> routing_options(const RoutingSettings& settings,
                                       std::map<std::string, ChannelFilter> channels);

}  // namespace etcdmon::alert
