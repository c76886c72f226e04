// notify/sending/released_alerts.hpp: alerts about the monitor and its repairs as releases up to
// 0.3.0 stored them: outside of the router, in records of kind kMonitor.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "model/alert.hpp"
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

}  // namespace etcdmon::notify
