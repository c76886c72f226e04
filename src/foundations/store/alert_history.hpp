// store/alert_history.hpp: records what happened to alerts and their notifications.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "model/alert.hpp"
#include "model/notification.hpp"
#include "store/history/events.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// Records every transition of an alert and every attempt to deliver a notification in two places:
/// in state.db, which answers for single alerts even if PostgreSQL is unavailable, and in the event
/// log, which has them among the events of the clusters.
class AlertHistory {
 public:
  /// `change`: what is saved together with the event; null: nothing.
  using LogEvent = std::function<void(EventLogEntry, Change* change)>;

  using OnAttempt = std::function<void(const model::Notification&, const Attempt&)>;

  /// Without `log_event`, only state.db is written. `on_attempt` gets each recorded attempt.
  explicit AlertHistory(LogEvent log_event = {}, OnAttempt on_attempt = {})
      : log_event_(std::move(log_event)), on_attempt_(std::move(on_attempt)) {}

  /// Adds the transitions to `change`.
  void record(const std::vector<model::AlertEvent>& transitions, Change& change) const;
  /// Adds the attempt to `settlement`.
  void record(const model::Notification& notification, Attempt attempt,
              Settlement& settlement) const;

 private:
  LogEvent log_event_;
  OnAttempt on_attempt_;
};

}  // namespace etcdmon::store
