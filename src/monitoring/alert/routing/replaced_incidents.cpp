#include "alert/routing/replaced_incidents.hpp"

namespace etcdmon::alert {

void ReplacedIncidents::note(const NotificationGroup& group, const GroupEntry& entry,
                             const std::string& incident, const RoutingOptions& options) {
  if (entry.alert.resolved || entry.incident() == incident) return;
  for (const auto& [channel, sent] : entry.sent) {
    if (!sent.is_known() || !options.filter_of(channel).keeps_incidents) continue;
    auto& closed = closed_[{group.key, channel}];
    closed.dedup_key = dedup_key_of(group);
    closed.alerts.push_back(entry.alert);
  }
}

std::vector<model::Notification> ReplacedIncidents::take(
    const std::map<std::string, NotificationGroup>& groups, Now now) {
  std::vector<model::Notification> messages;
  for (auto& [where, closed] : std::exchange(closed_, {})) {
    const auto& [group_key, channel] = where;
    auto& message = messages.emplace_back();
    message.channel = channel;
    message.group_key = group_key;
    message.dedup_key = closed.dedup_key;
    message.kind = model::NotificationKind::kUpdated;
    message.created_at = now.wall;
    // It may replace a message that still waits, so it has everything that fires.
    if (const auto group = groups.find(group_key); group != groups.end()) {
      for (const auto& [id, entry] : group->second.entries) {
        if (!entry.alert.resolved && entry.is_known_to(channel))
          message.alerts.push_back(entry.alert);
      }
    }
    if (message.alerts.empty()) message.status = model::NotificationStatus::kResolved;
    for (auto& alert : closed.alerts) {
      alert.resolved = true;
      alert.ends_at = now.wall;
      message.alerts.push_back(std::move(alert));
    }
  }
  return messages;
}

}  // namespace etcdmon::alert
