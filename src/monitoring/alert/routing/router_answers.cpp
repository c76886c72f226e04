// What others read of the router: its alerts, and how channels are notified of them.
#include <algorithm>
#include <iterator>
#include <utility>

#include "alert/routing/notification_router.hpp"
#include "alert/routing/route_filter.hpp"

namespace etcdmon::alert {

const model::Alert* NotificationRouter::find_firing(std::string_view alert_id) const {
  const auto found = firing_.find(alert_id);
  return found == firing_.end() ? nullptr : &found->second.alert;
}

std::string NotificationRouter::incident_of(std::string_view alert_id) const {
  const auto* const alert = find_firing(alert_id);
  return alert == nullptr ? std::string() : alert->incident;
}

const IncidentRecord* NotificationRouter::record_of_alert(std::string_view alert_id) const {
  const auto* const alert = find_firing(alert_id);
  return alert == nullptr ? nullptr : incidents_.find_record(alert->incident);
}

std::vector<model::NotifiedAlert> NotificationRouter::firing_on(const std::string& channel) const {
  std::vector<model::NotifiedAlert> all;
  const auto filter = options_.filter_of(channel);
  for (const auto& [key, group] : groups_) {
    for (const auto& [id, entry] : group.entries) {
      const auto sent = entry.sent.find(channel);
      if (!entry.alert.resolved && sent != entry.sent.end() && sent->second.is_firing())
        entry.address(all.emplace_back(entry.alert), channel, filter);
    }
  }
  return all;
}

std::string NotificationRouter::muted_by(std::string_view alert_id, WallTime at) const {
  const auto found = firing_.find(alert_id);
  if (found == firing_.end()) return {};
  const auto& labels = *found->second.alert.labels;
  if (const auto silences = silences_.matching(labels, at); !silences.empty())
    return "silence " + silences.front()->id;
  if (const auto by = inhibitor_.inhibited_by(labels)) return "inhibited by " + *by;
  std::string reason;
  for (const auto* route : routes_for(options_.root, labels)) {
    reason = muted_by_route(*route, at);
    if (reason.empty()) return {};
  }
  return reason;
}

std::map<std::string, WallTime> NotificationRouter::notified(std::string_view alert_id) const {
  std::map<std::string, WallTime> channels;
  const auto found = firing_.find(alert_id);
  if (found == firing_.end()) return channels;
  for (const auto& key : found->second.groups) {
    for (const auto& [channel, sent] : groups_.at(key).entries.at(found->first).sent) {
      if (!sent.is_firing()) continue;
      auto& at = channels[channel];
      at = std::max(at, sent.at.wall);
    }
  }
  return channels;
}

NextMessages NotificationRouter::next_messages(std::string_view alert_id, Now now) const {
  NextMessages next;
  const auto found = firing_.find(alert_id);
  if (found == firing_.end()) return next;
  const auto make_earlier = [](std::optional<WallTime>& time, std::optional<WallTime> other) {
    if (other) time = std::min(time.value_or(*other), *other);
  };
  for (const auto& key : found->second.groups) {
    auto group = groups_.at(key);
    const auto contexts = contexts_of(group, now);
    std::erase_if(group.entries, [&](const auto& item) { return item.first != found->first; });
    const auto& route = route_named(group.route);
    const auto own = alert::next_messages(std::move(group), route, options_, now, contexts);
    make_earlier(next.reminder, own.reminder);
    make_earlier(next.escalation, own.escalation);
  }
  return next;
}

AlertRouting NotificationRouter::routing_of(std::string_view alert_id, WallTime at) const {
  AlertRouting routing;
  const auto found = firing_.find(alert_id);
  if (found == firing_.end()) return routing;
  const auto& alert = found->second.alert;
  for (const auto* silence : silences_.matching(*alert.labels, at))
    routing.silenced_by.push_back(silence->id);
  if (const auto by = inhibitor_.inhibited_by(*alert.labels)) routing.inhibited_by.push_back(*by);
  for (const auto& key : found->second.groups) {
    const auto& group = groups_.at(key);
    if (!group.entries.at(alert.id).handed_to.empty()) continue;
    const auto& route = route_named(group.route);
    auto channels = route.channels;
    if (group.escalated) std::ranges::copy(route.escalate_to, std::back_inserter(channels));
    for (auto& channel : channels) {
      if (!filter_on(route, channel, options_).accepts_firing(alert.severity)) continue;
      routing.targets.push_back({.channel = std::move(channel),
                                 .group = group.single_alert ? *alert.labels : group.labels,
                                 .muted_by = muting_times(options_, route, at)});
    }
  }
  return routing;
}

std::vector<NotificationRouter::OpenIncident> NotificationRouter::open_incidents(
    WallTime now) const {
  std::vector<OpenIncident> open;
  for (const auto& [key, group] : groups_) {
    OpenIncident incident{.dedup_key = {}, .channels = {}};
    std::set<std::string> channels;
    incident.acknowledged = std::ranges::any_of(
        group.entries, [](const auto& item) { return !item.second.alert.resolved; });
    for (const auto& [id, entry] : group.entries) {
      for (const auto& [channel, sent] : entry.sent) {
        if (sent.is_known()) channels.insert(channel);
      }
      if (entry.alert.resolved) continue;
      const auto ack = acknowledgements().find(id);
      const bool acknowledged = ack != acknowledgements().end() && ack->second.active(now);
      incident.acknowledged = incident.acknowledged && acknowledged;
      if (!acknowledged || !ack->second.until) continue;
      auto& until = incident.acknowledged_until;
      until = std::min(until.value_or(*ack->second.until), *ack->second.until);
    }
    if (channels.empty()) continue;
    if (!incident.acknowledged) incident.acknowledged_until.reset();
    incident.dedup_key = dedup_key_of(group);
    incident.channels.assign(channels.begin(), channels.end());
    open.push_back(std::move(incident));
  }
  return open;
}

}  // namespace etcdmon::alert
