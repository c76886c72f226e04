#include "notify/notified_incident.hpp"

#include <algorithm>

namespace etcdmon::notify {

using model::NotifiedAlert;

namespace {

const std::string& incident_key(const NotifiedAlert& alert) {
  return alert.incident.empty() ? alert.id : alert.incident;
}

std::vector<NotifiedIncident> incidents_by(const std::string& (*key_of)(const NotifiedAlert&),
                                           const model::Notification& notification) {
  std::vector<NotifiedIncident> incidents;
  for (const auto& alert : notification.alerts) {
    const auto& key = key_of(alert);
    auto known = std::ranges::find(incidents, key, &NotifiedIncident::key);
    if (known == incidents.end()) known = incidents.insert(known, {.key = key, .alerts = {}});
    known->alerts.push_back(&alert);
  }
  // An update shows the present state; other messages begin with their news.
  if (notification.kind == model::NotificationKind::kUpdated) {
    std::ranges::stable_partition(incidents,
                                  [](const auto& incident) { return !incident.resolved(); });
  }
  return incidents;
}

}  // namespace

bool NotifiedIncident::resolved() const {
  return std::ranges::all_of(alerts, &NotifiedAlert::resolved);
}

bool NotifiedIncident::fires_elsewhere() const {
  return std::ranges::any_of(alerts, &NotifiedAlert::fires_elsewhere);
}

const NotifiedAlert& NotifiedIncident::cause() const {
  const auto firing = std::ranges::find(alerts, false, &NotifiedAlert::resolved);
  return firing == alerts.end() ? *alerts.front() : **firing;
}

model::Severity NotifiedIncident::severity() const {
  auto highest = model::Severity::kInfo;
  for (const auto* alert : alerts) {
    if (resolved() || !alert->resolved) highest = std::max(highest, alert->severity);
  }
  return highest;
}

WallTime NotifiedIncident::started_at() const {
  const auto first = std::ranges::min_element(alerts, {}, &NotifiedAlert::starts_at);
  return (*first)->starts_at;
}

std::vector<std::string> NotifiedIncident::acknowledged_by() const {
  std::vector<std::string> users;
  for (const auto* alert : alerts) {
    if (alert->resolved) continue;
    if (alert->acknowledged_by.empty()) return {};
    if (std::ranges::find(users, alert->acknowledged_by) == users.end())
      users.push_back(alert->acknowledged_by);
  }
  return users;
}

std::vector<NotifiedIncident> incidents_of(const model::Notification& notification) {
  return incidents_by(&incident_key, notification);
}

std::vector<NotifiedIncident> pages_of(const model::Notification& notification) {
  return incidents_by(&model::page_key, notification);
}

}  // namespace etcdmon::notify
