#include "alert/routing/monitor_routes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/engine/engine_state.hpp"
#include "alert/rules/about_monitor.hpp"

namespace etcdmon::alert {

using model::Severity;

namespace {

promql::LabelMatcher label_is(const char* name, std::string_view value) {
  return promql::LabelMatcher::make(name, promql::LabelMatcher::Op::kEqual, std::string(value))
      .value();
}

promql::LabelMatcher is_from_monitor() {
  std::vector<std::string_view> names;
  for (const auto& rules : {catalogue(), rules_about_monitor()}) {
    for (const auto& rule : rules) {
      if (rule.from_monitor) names.push_back(rule.name);
    }
  }
  return promql::LabelMatcher::make("alertname", promql::LabelMatcher::Op::kMatches,
                                    fmt::format("{}", fmt::join(names, "|")))
      .value();
}

// Each alert has its own message, so there is nothing to wait for.
Route default_route(const RoutingOptions& options, Severity severity) {
  return {.name = fmt::format("root/(monitor, {})", name_of(severity)),
          .group_by = {"..."},
          .group_interval = std::chrono::seconds(1),
          .repeat_interval = options.root.repeat_interval,
          .built_in = true};
}

std::vector<std::string> default_channels(const RoutingOptions& options, Severity severity,
                                          const std::set<std::string>& except) {
  std::vector<std::string> channels;
  std::vector<std::string> pagers;
  for (const auto& [channel, filter] : options.channels) {
    if (except.contains(channel) || !filter.accepts_firing(severity)) continue;
    const bool is_last_resort = filter.keeps_incidents && severity != Severity::kCritical;
    (is_last_resort ? pagers : channels).push_back(channel);
  }
  return channels.empty() ? pagers : channels;
}

// Its children are the configured routes of the alert, without the channels that fail. A channel
// that refuses only some recipients can tell the others itself. While the channel works, the route
// only keeps the last alert until its end is sent, and that goes to whoever received the alert.
Route route_around(const std::string& channel, const RoutingOptions& options,
                   const std::set<std::string>& failing) {
  const auto severity = severity_if_broken(options.filter_of(channel));
  auto around = default_route(options, severity);
  if (failing.contains(channel)) around.channels = default_channels(options, severity, failing);
  around.name = fmt::format("root/(without {})", channel);
  around.matchers = {label_is("alertname", kChannelBroken), label_is("channel", channel),
                     label_is("refused", "")};
  const promql::Labels labels{{"alertname", std::string(kChannelBroken)},
                              {"channel", channel},
                              {"cluster", std::string(kThisMonitor)},
                              {"instance", instance_label(kThisMonitor, channel)},
                              {"severity", std::string(name_of(severity))},
                              {"subject", channel}};
  const auto fails = [&](const std::string& name) {
    return name == channel || failing.contains(name);
  };
  const auto accepts = [&](const std::string& name) {
    return options.filter_of(name).accepts_firing(severity);
  };
  bool lost_channel = false;
  bool has_channel = false;
  for (const auto* const configured : routes_for(options.root, labels)) {
    if (configured == &options.root) continue;
    auto& route = around.routes.emplace_back(*configured);
    route.name += fmt::format("/(without {})", channel);
    route.routes.clear();
    route.matchers.clear();
    route.continue_matching = true;
    lost_channel = std::erase_if(route.channels, fails) > 0 || lost_channel;
    std::erase_if(route.escalate_to, fails);
    has_channel = has_channel || std::ranges::any_of(route.channels, accepts);
  }
  if (lost_channel && !has_channel) around.routes.front().channels = around.channels;
  return around;
}

}  // namespace

Severity severity_if_broken(const ChannelFilter& channel) {
  return channel.keeps_incidents || channel.keeps_groups ? Severity::kCritical : Severity::kWarning;
}

RoutingOptions with_monitor_routes(RoutingOptions options, const std::set<std::string>& failing) {
  std::vector<Route> first;
  for (const auto& [channel, filter] : options.channels)
    first.push_back(route_around(channel, options, failing));
  auto& routes = options.root.routes;
  routes.insert(routes.begin(), first.begin(), first.end());
  for (const auto severity : {Severity::kCritical, Severity::kWarning}) {
    auto& route = routes.emplace_back(default_route(options, severity));
    route.channels = default_channels(options, severity, {});
    route.matchers = {label_is("severity", name_of(severity)), is_from_monitor()};
  }
  return options;
}

}  // namespace etcdmon::alert
