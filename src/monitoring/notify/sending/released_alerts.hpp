// notify/sending/released_alerts.hpp: alerts about the monitor and its repairs as releases up to
// 0.3.0 stored them: outside of the router, in records of kind kMonitor.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alert/routing/group.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

/// An alert that was sent, and has not been resolved.
struct ReleasedAlert {
  std::string key;  ///< of its record
  model::Alert alert;
  std::set<std::string> channels;  ///< that were notified; empty: release 0.1.0 notified all
};

/// nullopt: the record contains something else.
std::optional<ReleasedAlert> parse_released_alert(const store::Record& record);

/// Adds the alert to the groups of its routes, as known to the channels that were notified. Returns
/// the keys of the groups that have changed.
std::set<std::string> add_to_groups(const ReleasedAlert& released,
                                    const alert::RoutingOptions& options, Now now,
                                    std::vector<alert::NotificationGroup>& groups);

}  // namespace etcdmon::notify
