// insight/distinct_events.hpp: the event log with one event for each fact. Pure.
#pragma once

#include <vector>

#include "store/history/events.hpp"

namespace etcdmon::insight {

/// Several rules, and the alerts and alarms of several members, may report one problem. This keeps
/// the first event of its start, each rise of its severity, and one event for its end. Other events
/// are unchanged. `events` and the result have the newest first.
std::vector<store::EventLogEntry> distinct_events(std::vector<store::EventLogEntry> events);

}  // namespace etcdmon::insight
