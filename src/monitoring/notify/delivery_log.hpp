// notify/delivery_log.hpp: which channels have received the problems of the open incidents.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "alert/routing/notification_router.hpp"
#include "alert/rules/problem_key.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/notification.hpp"
#include "store/outbox.hpp"

namespace etcdmon::store {
class StateStore;
}

namespace etcdmon::notify {

enum class Delivery : std::uint8_t { kFailed, kReceived };

/// An index of the attempts that state.db records, so that a list of thousands of alerts needs no
/// query. The router knows what was queued; only this knows what arrived.
///
/// Threads: the loop only.
class DeliveryLog {
 public:
  /// `is_complete`: false if monitors share a queue, so that another one may deliver a message.
  explicit DeliveryLog(bool is_complete = true) : is_complete_(is_complete) {}

  void add(const model::Notification& notification, const store::Attempt& attempt);
  /// After a restart: reads the attempts for the alerts that fire. Blocks. Errors: those of
  /// StateStore::load().
  Result<void> load(store::StateStore& store, const alert::NotificationRouter& router);
  /// Drops the alerts that have resolved, once their incidents cannot be reopened.
  void forget_ended(const alert::NotificationRouter& router, WallTime now);

  /// By channel: the result of the messages that reported the problem of a firing alert during its
  /// incident, also under another rule. A channel to which none was sent is missing.
  std::map<std::string, Delivery> of(const model::Alert& alert,
                                     const model::Incident* incident) const;
  bool is_complete() const { return is_complete_; }

 private:
  struct Attempts {
    std::optional<WallTime> received_at{};  ///< of the newest message that arrived
    std::optional<WallTime> failed_at{};
  };
  struct Entry {
    alert::ProblemKey problem;
    std::string incident;  ///< its id
    std::map<std::string, Attempts> channels;
  };

  static void note(const store::Attempt& attempt, Entry& entry);

  bool is_complete_;
  std::map<std::string, Entry, std::less<>> alerts_;  ///< by id
};

}  // namespace etcdmon::notify
