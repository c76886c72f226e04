#include "alert/routing/settings.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "config/time_zones.hpp"

namespace etcdmon::alert {

namespace {

using config::field;
using config::Schema;
using config::ValidationError;
using config::ValueError;
using namespace std::chrono_literals;

ValueError matcher_error(const std::string& text) {
  const auto matchers = promql::parse_matcher_list(text);
  return matchers ? std::nullopt : ValueError(matchers.error().message);
}

std::vector<config::Field> route_fields() {
  return {
      field("name", &RouteFields::name,
            "Identifies the route in messages and in state.db, so it should not change. Empty: the "
            "position in the list."),
      field("match", &RouteFields::match,
            "Conditions on the labels of an alert, for example severity=critical or "
            "rule=~\"Member.*\". All must be met. Labels are rule, cluster, severity, subject, "
            "instance, and those of clusters and user rules.")
          .rule(matcher_error),
      field(
          "channels", &RouteFields::channels,
          "Channels to notify. Empty: inherited from the parent route; just \"none\": no channel."),
      field("group_by", &RouteFields::group_by,
            "Alerts with the same values of these labels share a message. With just \"...\", each "
            "alert gets its own message."),
      field("group_wait", &RouteFields::group_wait,
            "Time to wait for more alerts before the first message of a group."),
      field(
          "group_interval", &RouteFields::group_interval,
          "Minimum time between messages for a group. An increase in severity is sent immediately.")
          .min(1s),
      field("repeat_interval", &RouteFields::repeat_interval,
            "Time between reminders for an unacknowledged alert.")
          .min(1min),
      field("continue", &RouteFields::continue_matching, "Also try the routes after this one."),
      field("mute_times", &RouteFields::mute_times,
            "Names of the time intervals during which messages are muted."),
      field("active_times", &RouteFields::active_times,
            "Names of the time intervals outside which messages are muted."),
      field("escalate_after", &RouteFields::escalate_after,
            "Notify `escalate_to` if a critical alert is not acknowledged within this time.")
          .min(1s),
      field("escalate_to", &RouteFields::escalate_to,
            "Additional channels to notify on escalation.")};
}

template <class T>
Schema route_schema() {
  auto fields = config::inherited<T, RouteFields>(route_fields());
  if constexpr (requires { &T::routes; })
    fields.push_back(field("routes", &T::routes, "Child routes for a subset of these alerts."));
  return Schema::of<T>("Alerts", std::move(fields));
}

}  // namespace

template <int Below>
const Schema& RouteSettings<Below>::schema() {
  static const auto kSchema = route_schema<RouteSettings<Below>>();
  return kSchema;
}
const Schema& RouteSettings<0>::schema() {
  static const auto kSchema = route_schema<RouteSettings<0>>();
  return kSchema;
}
template struct RouteSettings<1>;
template struct RouteSettings<2>;

std::vector<ValidationError> RouteFields::check() const {
  if (escalate_after.has_value() == !escalate_to.empty()) return {};
  return {{"escalate_after", "must be set together with `escalate_to`"}};
}

const Schema& InhibitSettings::schema() {
  using T = InhibitSettings;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field("source", &T::source, "While an alert that meets these conditions is firing …")
           .rule(matcher_error),
       field("target", &T::target, "… alerts that meet these conditions are muted …")
           .rule(matcher_error),
       field("equal", &T::equal, "… if they have the same values of these labels.")});
  return kSchema;
}

std::vector<ValidationError> InhibitSettings::check() const {
  std::vector<ValidationError> errors;
  if (source.empty()) errors.push_back({"source", "needs a condition"});
  if (target.empty()) errors.push_back({"target", "needs a condition"});
  return errors;
}

const Schema& MuteTimeSettings::schema() {
  using T = MuteTimeSettings;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field("name", &T::name, "Name that routes refer to."),
       field("times", &T::times, "Times of day, for example 22:00-06:00."),
       field("weekdays", &T::weekdays, "Days of the week, for example mon-fri or sunday."),
       field("days_of_month", &T::days_of_month, "Days of the month: 1, 1-7; -1 is the last one."),
       field("months", &T::months, "Months, for example 12 or june-august."),
       field("local", &T::local, "Use the time zone of the machine, not UTC."),
       field("location", &T::location,
             "Time zone of these times, for example Europe/Berlin. Empty: determined by `local`.")
           .rule(config::time_zone_error)});
  return kSchema;
}

namespace {

Result<TimeInterval> interval_of(const MuteTimeSettings& settings) {
  return TimeInterval::parse({.times = settings.times,
                              .weekdays = settings.weekdays,
                              .days_of_month = settings.days_of_month,
                              .months = settings.months,
                              .local = settings.local,
                              .location = settings.location});
}

}  // namespace

std::vector<ValidationError> MuteTimeSettings::check() const {
  std::vector<ValidationError> errors;
  if (name.empty()) errors.push_back({"name", "is required: routes refer to it"});
  if (const auto interval = interval_of(*this); !interval)
    errors.push_back({{}, interval.error().message});
  return errors;
}

const Schema& RoutingSettings::schema() {
  using T = RoutingSettings;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field("channels", &T::channels,
             "Default channels, for alerts that match no route. Empty: every enabled channel; "
             "just \"none\": no channel."),
       field("group_by", &T::group_by,
             "Alerts with the same values of these labels share a message. With just \"...\", each "
             "alert gets its own message."),
       field("group_wait", &T::group_wait,
             "Time to wait for more alerts before the first message of a group."),
       field("group_interval", &T::group_interval,
             "Minimum time between messages for a group. An increase in severity is sent "
             "immediately.")
           .min(1s),
       field("repeat_interval", &T::repeat_interval,
             "Time between reminders for an unacknowledged alert. Info alerts are not repeated.")
           .min(1min),
       field("dedup_window", &T::dedup_window,
             "If an alert fires again within this time of its last message, is not more "
             "severe and does not affect applications, the new message is held until this time "
             "has passed."),
       field("routes", &T::routes,
             "An alert belongs to the first route whose conditions it meets."),
       field("default_inhibit_rules", &T::default_inhibit_rules,
             "Mute the consequences of a lost quorum, slow reads on a member that is being "
             "defragmented, and alerts about members while the monitor itself has problems. This "
             "applies only where each alert is sent by itself: to Alertmanager, and on routes that "
             "group by \"...\"."),
       field("inhibit_rules", &T::inhibit_rules, "Additional inhibition rules."),
       field("mute_times", &T::mute_times,
             "Named time intervals, for `mute_times` and `active_times` of routes.")});
  return kSchema;
}

namespace {

// Users may write `rule` for the label `alertname`.
std::vector<std::string> to_labels(std::vector<std::string> names) {
  std::ranges::replace(names, std::string("rule"), std::string("alertname"));
  return names;
}

// Makes routes, and keeps the first error.
class RouteBuilder {
 public:
  RouteBuilder(const std::map<std::string, ChannelFilter>& channels,
               const std::vector<MuteTimeSettings>& times)
      : channels_(channels) {
    for (const auto& time : times) mute_times_.insert(time.name);
  }

  template <class T>
  std::vector<Route> make_routes(const Route& parent, const std::vector<T>& list) {
    std::vector<Route> made;
    std::set<std::string> names;
    for (const auto& settings : list) {
      auto route = make_route(parent, settings, made.size() + 1);
      if constexpr (requires { settings.routes; })
        route.routes = make_routes(route, settings.routes);
      if (!names.insert(route.name).second)
        fail(fmt::format("two routes have the name {}", route.name));
      made.push_back(std::move(route));
    }
    return made;
  }

  std::vector<std::string> check_channels(const std::vector<std::string>& names,
                                          const std::string& route) {
    if (names == std::vector<std::string>{"none"}) return {};
    for (const auto& name : names) {
      const auto channel = channels_.find(name);
      if (channel == channels_.end())
        fail(fmt::format("{}: there is no channel \"{}\"", route, name));
      else if (!channel->second.enabled)
        fail(fmt::format("{}: the channel \"{}\" is not enabled", route, name));
    }
    return names;
  }

  const std::optional<Error>& error() const { return error_; }

 private:
  void fail(std::string message) {
    if (!error_) error_ = Error{ErrorCode::kInvalidArgument, std::move(message)};
  }

  Route make_route(const Route& parent, const RouteFields& settings, std::size_t position) {
    Route route;
    route.name = fmt::format("{}/{}", parent.name,
                             settings.name.empty() ? std::to_string(position) : settings.name);
    const auto label = "route " + route.name;
    // The schema has checked the syntax.
    if (auto matchers = promql::parse_matchers(settings.match))
      route.matchers = *std::move(matchers);
    route.channels =
        settings.channels.empty() ? parent.channels : check_channels(settings.channels, label);
    route.group_by = settings.group_by.empty() ? parent.group_by : to_labels(settings.group_by);
    const auto value_or = [](const auto& value, Duration inherited) {
      return value ? Duration(*value) : inherited;
    };
    route.group_wait = value_or(settings.group_wait, parent.group_wait);
    route.group_interval = value_or(settings.group_interval, parent.group_interval);
    route.repeat_interval = value_or(settings.repeat_interval, parent.repeat_interval);
    route.continue_matching = settings.continue_matching;
    route.mute_times = check_times(settings.mute_times, label);
    route.active_times = check_times(settings.active_times, label);
    route.escalate_after = parent.escalate_after;
    route.escalate_to = parent.escalate_to;
    if (settings.escalate_after) {
      route.escalate_after = *settings.escalate_after;
      route.escalate_to = check_channels(settings.escalate_to, label);
    }
    return route;
  }

  std::vector<std::string> check_times(const std::vector<std::string>& names,
                                       const std::string& route) {
    for (const auto& name : names) {
      if (!mute_times_.contains(name))
        fail(fmt::format("{}: mute_times has no \"{}\"", route, name));
    }
    return names;
  }

  const std::map<std::string, ChannelFilter>& channels_;
  std::set<std::string> mute_times_;
  std::optional<Error> error_;
};

}  // namespace

Result<RoutingOptions> routing_options(const RoutingSettings& settings,
                                       std::map<std::string, ChannelFilter> channels) {
  RoutingOptions options;
  options.channels = std::move(channels);
  RouteBuilder builder(options.channels, settings.mute_times);
  auto& root = options.root;
  for (const auto& [name, filter] : options.channels) {
    if (settings.channels.empty() && filter.enabled) root.channels.push_back(name);
  }
  if (!settings.channels.empty())
    root.channels = builder.check_channels(settings.channels, "routing");
  root.group_by = to_labels(settings.group_by);
  root.group_wait = settings.group_wait;
  root.group_interval = settings.group_interval;
  root.repeat_interval = settings.repeat_interval;
  root.routes = builder.make_routes(root, settings.routes);
  if (builder.error()) return *builder.error();
  options.dedup_window = settings.dedup_window;
  if (!settings.default_inhibit_rules) options.inhibit.clear();
  for (const auto& rule : settings.inhibit_rules) {
    ETCDMON_TRY(auto source, promql::parse_matchers(rule.source));
    ETCDMON_TRY(auto target, promql::parse_matchers(rule.target));
    options.inhibit.push_back({std::move(source), std::move(target), to_labels(rule.equal)});
  }
  for (const auto& time : settings.mute_times) {
    ETCDMON_TRY(auto interval, interval_of(time));
    options.mute_times.push_back({time.name, {std::move(interval)}});
  }
  return options;
}

}  // namespace etcdmon::alert
