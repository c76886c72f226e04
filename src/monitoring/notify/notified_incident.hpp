// notify/notified_incident.hpp: the incidents that a notification reports: pure.
#pragma once

#include <string>
#include <vector>

#include "model/notification.hpp"

namespace etcdmon::notify {

struct NotifiedIncident {
  /// NotifiedAlert::incident. Alerts of release 0.1.0 have none and are an incident each, under
  /// their id.
  std::string key;
  std::vector<const model::NotifiedAlert*> alerts;  ///< the cause first; never empty

  bool resolved() const;
  /// Its first alert, which names the message, has ended, but others fire.
  bool begins_with_end() const { return alerts.front()->resolved && !resolved(); }
  /// One of its alerts fires in another group of the same channel, which keeps the incident open.
  bool fires_elsewhere() const;
  /// The alert that names the incident: the first one that fires, or the first one.
  const model::NotifiedAlert& cause() const;
  /// The highest of the firing alerts; of all alerts if none fires.
  model::Severity severity() const;
  WallTime started_at() const;
  /// The users who acknowledged it; empty while one of its firing alerts is not acknowledged.
  std::vector<std::string> acknowledged_by() const;
};

/// In the order of their alerts; in updates the open ones first. They refer to `notification`.
std::vector<NotifiedIncident> incidents_of(const model::Notification& notification);
/// The same for pagers, by NotifiedAlert::page.
std::vector<NotifiedIncident> pages_of(const model::Notification& notification);

}  // namespace etcdmon::notify
