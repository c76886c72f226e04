// standby/orphaned_alerts.hpp: resolves the alerts that a monitor has sent while it was cut off
// from its fleet.
//
// Such a monitor loses its state.db when it becomes a standby. It leaves the resolved notifications
// in PostgreSQL, and the active monitor sends them when the problem is over.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "store/fleet/ownership.hpp"
#include "store/fleet/state_copy.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::standby {

/// The resolved notifications that the channels are still owed.
std::vector<model::Notification> orphans_of(const store::UnsharedDeliveries& sent,
                                            alert::RoutingOptions routing, Now now);

enum class OrphanAction : std::uint8_t {
  kSend,
  kWait,  ///< the problem persists, or the notification would close another one
  kDrop,  ///< the active monitor has sent the same alerts, and will resolve them
};

/// What the active monitor does with each of them. `active`: the ids of its pending and firing
/// alerts.
std::vector<OrphanAction> decide_about_orphans(const std::vector<store::Orphan>& orphans,
                                               const alert::NotificationRouter& router,
                                               const std::set<std::string>& active, WallTime now);

/// The state of the active monitor.
struct SharedState {
  store::StateStore& store;
  store::StateWriter& writer;
  store::Ownership& fleet;
  /// Waits until all changes are in state.db and in PostgreSQL.
  std::function<Task<Result<void>>()> saved;
};

/// Runs on the active monitor of a fleet until it is cancelled. Lifetime: the arguments outlive it.
Task<> resolve_orphans(SharedState state, const alert::NotificationRouter& router);

}  // namespace etcdmon::standby
