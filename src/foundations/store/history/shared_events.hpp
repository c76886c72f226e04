// store/history/shared_events.hpp: finds events that another monitor has already stored.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "store/history/events.hpp"

namespace etcdmon::store {

/// Several monitors of one cluster notice the same events, and may store them in one database. Each
/// stored event corresponds to one event of this monitor at most.
class SharedEvents {
 public:
  /// Monitors notice an event at times that differ by less than this.
  static constexpr std::chrono::seconds kApart{60};

  /// The events that no other monitor has stored. `stored`: those in the database that are less
  /// than kApart away from one of them. If `events` could not be stored, they may be passed again.
  std::vector<EventLogEntry> find_new(std::span<const EventLogEntry> events,
                                      std::span<const EventLogEntry> stored);

 private:
  /// Stored events, with the id of the same event at this monitor. Only the newest.
  std::map<std::int64_t, std::int64_t> known_;
};

}  // namespace etcdmon::store
