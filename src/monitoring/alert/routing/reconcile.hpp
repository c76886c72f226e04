// alert/routing/reconcile.hpp: compares the recorded problems with what a channel has been told.
// It never replays changes, so its result does not depend on the order of events. Pure.
#pragma once

#include <optional>
#include <span>

#include "alert/routing/reader.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

struct Reconciled {
  std::optional<model::Notification> message;
  Reader::Changes told;  ///< must be saved with the message; nullopt: nothing any more
  std::optional<SteadyTime> next_due;  ///< if nothing changes; nullopt: never
};

/// `problems`: those of the policy's group, and all built-in ones of their clusters.
Reconciled reconcile(std::span<const RoutedProblem> problems, const Policy& policy, Now now);

/// When the channel is reminded of this alert; nullopt: it is not.
std::optional<SteadyTime> reminder_of(Item item, std::span<const RoutedProblem> problems,
                                      const Policy& policy, Now now);

}  // namespace etcdmon::alert
