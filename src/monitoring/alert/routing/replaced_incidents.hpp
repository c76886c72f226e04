// alert/routing/replaced_incidents.hpp: closes an incident at a channel once its alert
// belongs to another one: release 0.1.0 opened one for each alert, and an alert can also move.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

class ReplacedIncidents {
 public:
  /// The alert of `entry` belongs to `incident` now, perhaps no longer to the one it was sent with.
  void note(const NotificationGroup& group, const GroupEntry& entry, const std::string& incident,
            const RoutingOptions& options);
  /// The messages that close them. They follow those that still wait with the same key.
  std::vector<model::Notification> take(const std::map<std::string, NotificationGroup>& groups,
                                        Now now);

 private:
  struct Closed {
    std::string dedup_key;
    std::vector<model::NotifiedAlert> alerts;
  };
  std::map<std::pair<std::string, std::string>, Closed> closed_;  ///< by group key and channel
};

}  // namespace etcdmon::alert
