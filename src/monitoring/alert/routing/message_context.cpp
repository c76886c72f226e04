// How a message relates to the other alerts and pages of its cluster, and to the previous message.
#include <algorithm>
#include <utility>

#include "alert/headline/headline.hpp"
#include "alert/routing/notification_router.hpp"
#include "alert/routing/route_filter.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

using model::Severity;

const PreviousMessage* NotificationRouter::previous_message(const std::string& cluster,
                                                            const std::string& channel) const {
  const auto found = previous_messages_.find({cluster, channel});
  return found == previous_messages_.end() ? nullptr : &found->second;
}

void NotificationRouter::relate_to_previous(model::Notification& message) {
  name_remaining_problems(message);
  std::set<std::string> clusters;
  for (const auto& alert : message.alerts) clusters.insert(alert.cluster);
  for (const auto& cluster : clusters) {
    const auto alerts = alerts_of(cluster);
    const auto* const previous = previous_message(cluster, message.channel);
    // The alert of an outage is kept for some minutes after its end.
    const bool has_just_recovered = previous != nullptr && previous->had_outage() &&
                                    std::ranges::any_of(alerts, [](const ClusterAlert& one) {
                                      return stops_writes(one.entry->alert.rule);
                                    });
    for (auto& alert : message.alerts) {
      if (has_just_recovered && alert.cluster == cluster) mention_recovery(alert);
    }
    // Updates do not notify anyone.
    if (message.kind != model::NotificationKind::kUpdated)
      previous_messages_.insert_or_assign({cluster, message.channel},
                                          PreviousMessage(alerts, message.created_at));
  }
}

// A message about an end says what remains of its incident. Of the other incidents of the cluster,
// it names lost members and what applications notice, if the channel knows them or they are muted.
void NotificationRouter::name_remaining_problems(model::Notification& message) const {
  const auto& end = message.alerts.front();
  if (!end.resolved || find_rule(end.rule) == nullptr) return;
  std::vector<const model::NotifiedAlert*> remaining;
  const auto alerts = alerts_of(end.cluster);
  for (const auto& other : alerts) {
    const auto& alert = other.entry->alert;
    if (!other.is_found() || alert.severity == Severity::kInfo ||
        fades_until(alerts, alert, message.created_at))
      continue;
    const auto problem = notified_problem_of(alert);
    // It begins to fade only when the alert of its cause resolves, which may be seconds later.
    const auto is_ending_cause = [&problem](const ClusterAlert& cause) {
      return !cause.entry->alert.resolved && cause.evidence == model::Evidence::kEnding &&
             fades_after(notified_problem_of(cause.entry->alert), problem);
    };
    if (std::ranges::any_of(alerts, is_ending_cause)) continue;
    const bool matters = alert.incident == end.incident || kinds::kLostMember.has(problem.kind) ||
                         problem.impact > model::Impact::kNone;
    if (matters &&
        (other.entry->is_known_to(message.channel) || !is_sent_to(*other.group, alert, message)))
      remaining.push_back(&alert);
  }
  message.remains = describe_remaining(std::move(remaining),
                                       previous_message(end.cluster, message.channel), &end);
}

// The alerts of an incident may reach one pager through several groups.
void NotificationRouter::address(model::Notification& message, const RingingAlerts& ringing) {
  const auto filter = options_.filter_of(message.channel);
  if (!filter.keeps_incidents) return;
  std::set<std::string> keys{message.group_key};
  std::set<std::string> clusters;
  for (const auto& alert : message.alerts) {
    if (find_rule(alert.rule) != nullptr) clusters.insert(alert.cluster);
    if (const auto firing = firing_.find(alert.id); firing != firing_.end())
      keys.insert(firing->second.groups.begin(), firing->second.groups.end());
  }
  for (const auto& cluster : clusters) {
    if (const auto found = groups_by_cluster_.find(cluster); found != groups_by_cluster_.end())
      keys.insert(found->second.keys.begin(), found->second.keys.end());
  }
  std::vector<NotificationGroup*> related;
  for (const auto& key : keys) {
    if (const auto group = groups_.find(key); group != groups_.end())
      related.push_back(&group->second);
  }
  changed_groups_.merge(pages_.assign(message, ringing, related, filter));
}

// Whether the group would send the alert to the channel of the message.
bool NotificationRouter::is_sent_to(const NotificationGroup& group,
                                    const model::NotifiedAlert& alert,
                                    const model::Notification& message) const {
  const auto& route = route_named(group.route);
  return std::ranges::count(route.channels, message.channel) > 0 &&
         filter_on(route, message.channel, options_).accepts_firing(alert.severity) &&
         muted_by_route(route, message.created_at).empty() &&
         !is_muted_by_user(alert.labels, message.created_at);
}

}  // namespace etcdmon::alert
