#include "alert/routing/group_routing.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "alert/routing/route_filter.hpp"

namespace etcdmon::alert {

namespace {

// Mute times and silences end without an event.
constexpr std::chrono::seconds kRecheckMuted{15};
// Long enough to close forgotten pages by hand. Afterwards, keys agree again with those of other
// monitors.
constexpr std::chrono::days kAvoidForgottenKeys{7};

bool has_channel(const std::vector<std::string>& channels, const std::string& channel) {
  return std::ranges::find(channels, channel) != channels.end();
}

void add_channel(const std::string& channel, std::vector<std::string>& channels) {
  if (!has_channel(channels, channel)) channels.push_back(channel);
}

void make_earlier(std::optional<SteadyTime>& time, std::optional<SteadyTime> other) {
  if (other) time = std::min(time.value_or(*other), *other);
}

void index_routes(const Route& route, std::map<std::string, const Route*>& routes) {
  routes.emplace(route.name, &route);
  for (const auto& child : route.routes) index_routes(child, routes);
}

}  // namespace

void RoutingRules::configure(RoutingOptions configured) {
  options = std::move(configured);
  inhibitor = Inhibitor(options.inhibit);
  routes_.clear();
  index_routes(options.root, routes_);
}

const Route& RoutingRules::route_named(const std::string& name) const {
  const auto found = routes_.find(name);
  return found == routes_.end() ? options.root : *found->second;
}

GroupRouting::GroupRouting(const GroupIndex::Members& members, const GroupIndex& index,
                           const NotifiedProblems& problems, const RoutingRules& rules, Now now)
    : members_(members), rules_(rules), route_(rules.route_named(members.group->route)), now_(now) {
  const std::string* cluster = nullptr;
  for (const auto& id : members.problems) {
    if (id.is_of_user) {
      if (const auto found = problems.find(id); found != problems.end())
        add(found->second, index, problems);
    } else if (cluster == nullptr || *cluster != id.cluster) {
      cluster = &id.cluster;
      for (const auto& [key, notified] : built_in_of(problems, id.cluster))
        add(notified, index, problems);
    }
  }
  const auto takes_critical = [this](const std::string& channel) {
    return rules_.options.filter_of(channel).accepts_firing(model::Severity::kCritical);
  };
  if (!route_.escalate_after || is_escalated_ ||
      std::ranges::none_of(route_.escalate_to, takes_critical))
    return;
  for (const auto& problem : problems_) {
    for (const auto& alert : problem.alerts)
      make_earlier(escalation_, escalation_of(problem, alert));
  }
}

void GroupRouting::add(const NotifiedProblem& notified, const GroupIndex& index,
                       const NotifiedProblems& problems) {
  auto& problem = problems_.emplace_back(Problem{&notified, {}});
  const auto& record = *notified.record;
  for (const auto& report : record.reports) {
    auto& alert = problem.alerts.emplace_back(Alert{&report});
    if (!report.fires()) continue;
    alert.firing = index.find_firing(report.alert->id);
    if (alert.firing == nullptr) continue;
    const auto& labels = *alert.firing->alert->labels;
    alert.is_inhibited = rules_.inhibitor.inhibited_by(labels).has_value();
    alert.is_muted =
        !rules_.silences.matching(labels, now_.wall).empty() ||
        (alert.is_inhibited && rules_.inhibitor.inhibited_by(labels, Inhibitor::Rules::kOfUser));
    alert.acknowledged = rules_.acknowledgements.covering(record, report, problems, now_.wall);
  }
  for (const auto& [reader, told] : notified.told)
    is_escalated_ |= told.is_escalated && told.is_shown() && told.is_open_in(*members_.group);
}

bool GroupRouting::is_here(const Alert& alert) const {
  return alert.firing != nullptr && std::ranges::count(alert.firing->groups, members_.group) > 0;
}

// It counts from when the alert is critical and the channels of the route know it.
std::optional<SteadyTime> GroupRouting::escalation_of(const Problem& problem,
                                                      const Alert& alert) const {
  const auto& report = *alert.report;
  if (!is_here(alert) || report.stage.severity != model::Severity::kCritical ||
      report.phase != Phase::kPresent || report.fades(now_.wall) || alert.is_muted ||
      alert.acknowledged || !muting_times(rules_.options, route_, now_.wall).empty())
    return std::nullopt;
  std::optional<WallTime> told_since;
  WallTime acknowledged_at{};  // for an earlier outage
  for (const auto& [reader, told] : problem.notified->told) {
    if (told.is_shown() && has_channel(route_.channels, reader.channel))
      told_since = std::min(told_since.value_or(told.since), told.since);
    if (problem.notified->record->returned_at > told.acknowledged_at)
      acknowledged_at = std::max(acknowledged_at, told.acknowledged_at);
  }
  if (!told_since && !route_.channels.empty()) return std::nullopt;
  const auto since =
      std::max({told_since.value_or(WallTime::min()), report.severity_since, acknowledged_at});
  return now_.steady - std::max(now_.wall - since, Duration(0)) + *route_.escalate_after;
}

std::optional<SteadyTime> GroupRouting::escalation_of(std::string_view alert_id) const {
  if (!escalation_) return std::nullopt;
  for (const auto& problem : problems_) {
    for (const auto& alert : problem.alerts) {
      if (alert.report->alert->id == alert_id) return escalation_of(problem, alert);
    }
  }
  return std::nullopt;
}

std::vector<std::string> GroupRouting::targets() const {
  std::vector<std::string> all;
  for (const auto& channel : route_.channels) add_channel(channel, all);
  if (is_escalated_ || (escalation_ && *escalation_ <= now_.steady)) {
    for (const auto& channel : route_.escalate_to) add_channel(channel, all);
  }
  return all;
}

std::vector<std::string> GroupRouting::channels() const {
  auto all = targets();
  for (const auto& problem : problems_) {
    for (const auto& [reader, told] : problem.notified->told) {
      if (told.is_in(*members_.group)) add_channel(reader.channel, all);
    }
  }
  return all;
}

Policy GroupRouting::policy_for(const std::string& channel) const {
  Policy policy{.channel = channel,
                .filter = filter_on(route_, channel, rules_.options),
                .group = members_.group,
                .route = &route_,
                .dedup_window = rules_.options.dedup_window,
                .first_message_at = members_.since + route_.group_wait,
                .escalates = escalation_ && *escalation_ <= now_.steady};
  policy.is_escalation_target =
      (policy.escalates || is_escalated_) && has_channel(route_.escalate_to, channel);
  if (policy.filter.shares_keys) policy.page_suffix = "-" + policy.filter.destination;
  if (const auto& lost = rules_.state_lost_at; lost && now_.wall < *lost + kAvoidForgottenKeys) {
    const auto since = std::chrono::floor<std::chrono::seconds>(*lost);
    policy.page_suffix += fmt::format("-{}", since.time_since_epoch().count());
  }
  return policy;
}

// Of several routes to one channel, the first that is not muted takes the alert. An escalation
// takes it in any case.
Placement GroupRouting::placement_of(const Alert& alert, const Policy& policy,
                                     bool& is_alone) const {
  auto placement = Placement::kNone;
  if (alert.firing == nullptr) return placement;
  const bool is_escalation = policy.is_escalation_target && is_here(alert);
  for (const auto& group : alert.firing->groups) {
    const bool is_own = group == members_.group;
    const auto& route = is_own ? route_ : rules_.route_named(group->route);
    if (is_escalation ? !is_own : !has_channel(route.channels, policy.channel)) continue;
    const auto severity = alert.report->stage.severity;
    if (!(is_own ? policy.filter.accepts_firing(severity)
                 : filter_on(route, policy.channel, rules_.options).accepts_firing(severity)))
      continue;
    // A pager has one page for each problem in any case.
    const bool takes_each = policy.filter.takes_each_alert() || !group->only_alert.empty();
    is_alone = takes_each && !policy.is_pager();
    if (!alert.is_muted && !(takes_each && alert.is_inhibited) &&
        muting_times(rules_.options, route, now_.wall).empty())
      return is_own ? Placement::kHere : Placement::kElsewhere;
    placement = Placement::kMuted;
  }
  return placement;
}

std::vector<RoutedProblem> GroupRouting::problems_for(const Policy& policy) const {
  const auto was_muted = [this](const model::Alert& alert) {
    const auto at = alert.firing_since.value_or(now_.wall);
    return !rules_.silences.matching(*alert.labels, at).empty() ||
           !muting_times(rules_.options, route_, at).empty();
  };
  std::vector<RoutedProblem> routed;
  routed.reserve(problems_.size());
  ReaderId reader{policy.channel};
  for (const auto& [notified, alerts] : problems_) {
    const auto told_to = [&reader, &all = notified->told](const std::string& alert_id) {
      reader.alert_id = alert_id;
      const auto found = all.find(reader);
      return found == all.end() ? nullptr : &found->second;
    };
    RoutedProblem whole{.record = notified->record.get(), .told = told_to({})};
    for (const auto& alert : alerts) {
      const auto& own = alert.firing == nullptr ? alert.report->alert : alert.firing->alert;
      bool is_alone = false;
      RoutedAlert one{.report = alert.report,
                      .labels = &*own->labels,
                      .placement = placement_of(alert, policy, is_alone),
                      .acknowledged = alert.acknowledged,
                      .was_muted = alert.report->phase == Phase::kEnding && was_muted(*own)};
      // An alert stays with what the channel was told, also if its route has changed.
      const auto* const told = told_to(own->id);
      if (told != nullptr && told->find_open(own->id) != nullptr) is_alone = true;
      if (whole.told != nullptr && whole.told->find_open(own->id) != nullptr) is_alone = false;
      const auto add_to = [&one](RoutedProblem& problem, bool takes_it) {
        problem.alerts.push_back(one);
        if (!takes_it) problem.alerts.back().placement = Placement::kNone;
      };
      if (is_alone || told != nullptr)
        add_to(routed.emplace_back(RoutedProblem{whole.record, told, {}, true}), is_alone);
      if (!is_alone || whole.told != nullptr) add_to(whole, !is_alone);
    }
    if (!whole.alerts.empty()) routed.push_back(std::move(whole));
  }
  return routed;
}

std::optional<SteadyTime> GroupRouting::next_due() const {
  std::optional<SteadyTime> due;
  if (escalation_ > now_.steady) due = escalation_;
  const bool is_route_muted = !muting_times(rules_.options, route_, now_.wall).empty();
  for (const auto& problem : problems_) {
    for (const auto& alert : problem.alerts) {
      if (!is_here(alert)) continue;
      // A route before this one may be muted later, and leave the alert to this one.
      const bool has_other_route =
          alert.firing->groups.size() > 1 && !rules_.options.mute_times.empty();
      if (alert.is_muted || is_route_muted || has_other_route)
        make_earlier(due, now_.steady + kRecheckMuted);
      // Failing requests do not wait for that check.
      if (alert.is_muted && alert.report->impact_on_requests() > model::Impact::kSlow) {
        for (const auto* silence :
             rules_.silences.matching(*alert.firing->alert->labels, now_.wall))
          make_earlier(due, now_.steady + (silence->ends_at - now_.wall));
      }
      if (alert.acknowledged && alert.acknowledged->until)
        make_earlier(due, now_.steady + (*alert.acknowledged->until - now_.wall));
    }
  }
  return due;
}

}  // namespace etcdmon::alert
