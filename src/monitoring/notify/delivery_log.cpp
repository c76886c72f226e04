#include "notify/delivery_log.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "alert/rules/rule.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

void DeliveryLog::note(const store::Attempt& attempt, Entry& entry) {
  auto& known = entry.channels[attempt.channel];
  auto& at = attempt.outcome == "delivered" ? known.received_at : known.failed_at;
  at = std::max(at, std::optional(attempt.at));
}

void DeliveryLog::add(const model::Notification& notification, const store::Attempt& attempt) {
  for (const auto& alert : notification.alerts) {
    if (!alert.resolved) {
      auto& entry = alerts_[alert.id];
      entry.problem = alert::key_of(alert.rule, alert.subject);
      entry.incident = alert.incident_id;
      note(attempt, entry);
    } else if (const auto known = alerts_.find(alert.id);
               known != alerts_.end() && attempt.outcome == "delivered" && !alert.fires_elsewhere) {
      // If the problem returns, this channel does not know that yet.
      known->second.channels.erase(attempt.channel);
    }
  }
}

Result<void> DeliveryLog::load(store::StateStore& store, const alert::NotificationRouter& router) {
  std::vector<std::string> ids;
  for (const auto* const incident : router.incidents().all()) {
    if (!incident->ended_at)
      ids.insert(ids.end(), incident->alerts.begin(), incident->alerts.end());
  }
  std::set<std::string> found;
  for (const auto& id : ids) {
    const auto* const firing = router.find_firing(id);
    // One message may have thousands of alerts of a user's rule.
    if (firing == nullptr || (found.contains(id) && alert::find_rule(firing->rule) == nullptr))
      continue;
    ETCDMON_TRY(const auto attempts, store.load_attempts({.about = id}));
    for (const auto& attempt : attempts) {
      for (const auto& alert_id : attempt.alerts) {
        const auto* const alert = router.find_firing(alert_id);
        if (alert == nullptr) continue;
        found.insert(alert_id);
        const Entry first{alert::key_of(alert->rule, alert->subject), alert->incident, {}};
        note(attempt, alerts_.try_emplace(alert_id, first).first->second);
      }
    }
  }
  return {};
}

void DeliveryLog::forget_ended(const alert::NotificationRouter& router, WallTime now) {
  std::erase_if(alerts_, [&router, now](const auto& item) {
    if (router.find_firing(item.first) != nullptr) return false;
    const auto* const incident = router.incidents().find(item.second.incident);
    return incident == nullptr ||
           (incident->ended_at && now - *incident->ended_at > alert::kIncidentReopens);
  });
}

std::map<std::string, Delivery> DeliveryLog::of(const model::Alert& alert,
                                                const model::Incident* incident) const {
  const auto since = std::min(alert.firing_since.value_or(alert.pending_since),
                              incident == nullptr ? WallTime::max() : incident->started_at);
  const auto problem = alert::key_of(alert.rule, alert.subject);
  std::map<std::string, Delivery> results;
  const auto add_results = [&](const std::string& id) {
    const auto found = alerts_.find(id);
    if (found == alerts_.end()) return;
    const auto& entry = found->second;
    if (entry.problem != problem) return;
    for (const auto& [channel, attempts] : entry.channels) {
      if (attempts.received_at >= since)
        results[channel] = Delivery::kReceived;
      else if (attempts.failed_at >= since)
        results.emplace(channel, Delivery::kFailed);
    }
  };
  add_results(alert.id);
  if (incident != nullptr) std::ranges::for_each(incident->alerts, add_results);
  return results;
}

}  // namespace etcdmon::notify
