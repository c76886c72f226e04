// What others read of the router: its alerts, and how channels are notified of them.
#include <algorithm>
#include <utility>

#include "alert/routing/message.hpp"
#include "alert/routing/notification_router.hpp"
#include "alert/routing/reconcile.hpp"
#include "alert/routing/route_filter.hpp"

namespace etcdmon::alert {

namespace {

std::string describe_muting(const RoutingOptions& options, const Route& route, WallTime at) {
  const auto times = muting_times(options, route, at);
  if (times.empty()) return {};
  if (std::ranges::find(route.mute_times, times.front()) != route.mute_times.end())
    return "mute time " + times.front();
  return "outside the active times of " + route.name;
}

// nullopt: the channel does not get this alert in this group.
std::optional<Item> item_in(std::span<const RoutedProblem> problems, std::string_view alert_id) {
  for (const auto& problem : problems) {
    for (const auto& alert : problem.alerts) {
      if (alert.id() == alert_id && alert.placement == Placement::kHere)
        return Item{&problem, &alert};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<NotificationRouter::Found> NotificationRouter::find(std::string_view alert_id) const {
  const auto* const firing = index_.find_firing(alert_id);
  if (firing == nullptr) return std::nullopt;
  const auto& problem = problems_.at(firing->problem);
  return Found{firing, &problem, problem.record->find(alert_id)};
}

const model::Alert* NotificationRouter::find_firing(std::string_view alert_id) const {
  const auto* const firing = index_.find_firing(alert_id);
  return firing == nullptr ? nullptr : firing->alert.get();
}

std::string NotificationRouter::incident_of(std::string_view alert_id) const {
  const auto* const alert = find_firing(alert_id);
  return alert == nullptr ? std::string() : alert->incident;
}

const Acknowledgement* NotificationRouter::acknowledgement_for(const std::string& alert_id,
                                                               WallTime now) const {
  const auto found = find(alert_id);
  if (!found) return nullptr;
  const auto acknowledged =
      rules_.acknowledgements.covering(*found->problem->record, *found->report, problems_, now);
  return acknowledged ? acknowledged->first : nullptr;
}

std::vector<model::NotifiedAlert> NotificationRouter::firing_on(const std::string& channel) const {
  std::vector<model::NotifiedAlert> all;
  for (const auto& [id, problem] : problems_) {
    for (const auto& [reader, told] : problem.told) {
      if (reader.channel != channel || !told.is_shown()) continue;
      for (const auto& report : problem.record->reports) {
        const auto* const alert = find_firing(report.alert->id);
        if (alert == nullptr || told.find_open(alert->id) == nullptr) continue;
        const RoutedAlert routed{.report = &report, .labels = &*alert->labels};
        all.push_back(as_told({nullptr, &routed}, &told));
      }
    }
  }
  return all;
}

std::string NotificationRouter::muted_by(std::string_view alert_id, WallTime at) const {
  const auto* const firing = index_.find_firing(alert_id);
  if (firing == nullptr) return {};
  const auto& labels = *firing->alert->labels;
  if (const auto silences = rules_.silences.matching(labels, at); !silences.empty())
    return "silence " + silences.front()->id;
  if (const auto by = rules_.inhibitor.inhibited_by(labels)) return "inhibited by " + *by;
  std::string reason;
  for (const auto& group : firing->groups) {
    reason = describe_muting(options(), rules_.route_named(group->route), at);
    if (reason.empty()) return {};
  }
  return reason;
}

std::map<std::string, WallTime> NotificationRouter::notified(std::string_view alert_id) const {
  std::map<std::string, WallTime> channels;
  const auto found = find(alert_id);
  if (!found) return channels;
  // A later message may have said that the problem was over, or the problem may be worse now.
  const auto& report = *found->report;
  const auto impact =
      report.phase == Phase::kPresent ? report.impact_on_requests() : model::Impact::kNone;
  const auto add = [&](const NotifiedProblem& problem) {
    for (const auto& [reader, told] : problem.told) {
      if (told.is_shown() && told.impact() >= impact &&
          (reader.alert_id.empty() || reader.alert_id == alert_id))
        channels.try_emplace(reader.channel, told.at.wall);
    }
  };
  add(*found->problem);
  for (const auto& relation : report.relations) {
    const auto other = problems_.find({found->firing->problem.cluster, false, relation.key});
    if (other != problems_.end() && (relation.includes || relation.names)) add(other->second);
  }
  return channels;
}

NextMessages NotificationRouter::next_messages(std::string_view alert_id, Now now) const {
  NextMessages next;
  const auto* const firing = index_.find_firing(alert_id);
  if (firing == nullptr) return next;
  const auto make_earlier = [now](std::optional<WallTime>& time, std::optional<SteadyTime> other) {
    if (!other) return;
    const WallTime at = now.wall + std::max(Duration(0), *other - now.steady);
    time = std::min(time.value_or(at), at);
  };
  for (const auto& group : firing->groups) {
    const auto routing = routing_in(*group, now);
    make_earlier(next.escalation, routing.escalation_of(alert_id));
    for (const auto& channel : routing.targets()) {
      const auto policy = routing.policy_for(channel);
      const auto problems = routing.problems_for(policy);
      if (const auto item = item_in(problems, alert_id))
        make_earlier(next.reminder, reminder_of(*item, problems, policy, now));
    }
  }
  return next;
}

AlertRouting NotificationRouter::routing_of(std::string_view alert_id, WallTime at) const {
  AlertRouting routing;
  const auto found = find(alert_id);
  if (!found) return routing;
  const auto& alert = *found->firing->alert;
  for (const auto* silence : rules_.silences.matching(*alert.labels, at))
    routing.silenced_by.push_back(silence->id);
  if (const auto by = rules_.inhibitor.inhibited_by(*alert.labels))
    routing.inhibited_by.push_back(*by);
  for (const auto& group : found->firing->groups) {
    const auto& route = rules_.route_named(group->route);
    auto channels = route.channels;
    for (const auto& [reader, told] : found->problem->told) {
      if (told.is_escalated && told.is_shown() && told.is_open_in(*group) &&
          std::ranges::count(channels, reader.channel) == 0)
        channels.push_back(reader.channel);
    }
    for (auto& channel : channels) {
      if (!filter_on(route, channel, options()).accepts_firing(alert.severity)) continue;
      routing.targets.push_back({.channel = std::move(channel),
                                 .group = group->only_alert.empty() ? group->labels : *alert.labels,
                                 .muted_by = muting_times(options(), route, at)});
    }
  }
  return routing;
}

std::vector<NotificationRouter::OpenIncident> NotificationRouter::open_incidents(
    WallTime now) const {
  std::vector<OpenIncident> open;
  for (const auto& [key, members] : index_.groups()) {
    std::set<std::string> channels;
    std::vector<const Acknowledgement*> acknowledgements;  // of each alert that fires
    for (const auto& id : members.problems) {
      const auto problem = problems_.find(id);
      if (problem == problems_.end()) continue;
      bool is_known = false;
      for (const auto& [reader, told] : problem->second.told) {
        if (!told.is_known() || !told.is_open_in(*members.group)) continue;
        channels.insert(reader.channel);
        is_known = true;
      }
      for (const auto& report : problem->second.record->reports) {
        if (is_known && report.fires())
          acknowledgements.push_back(acknowledgement_for(report.alert->id, now));
      }
    }
    if (channels.empty()) continue;
    auto& incident = open.emplace_back(OpenIncident{
        .dedup_key = members.group->dedup_key(),
        .channels = {channels.begin(), channels.end()},
        .acknowledged =
            !acknowledgements.empty() && std::ranges::count(acknowledgements, nullptr) == 0});
    for (const auto* const each : acknowledgements) {
      auto& until = incident.acknowledged_until;
      if (incident.acknowledged && each->until)
        until = std::min(until.value_or(*each->until), *each->until);
    }
  }
  return open;
}

}  // namespace etcdmon::alert
