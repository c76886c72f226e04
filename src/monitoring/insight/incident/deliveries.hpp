// insight/incident/deliveries.hpp: the messages about an incident, as entries of its timeline.
#pragma once

#include <vector>

#include "insight/incident/timeline.hpp"

namespace etcdmon::insight {

/// One entry for each message that was delivered, with all of its channels, and one for each time
/// that a channel missed messages. Reminders after the first one are counted. Pure.
std::vector<TimelineEntry> deliveries_of(const model::Incident& incident, const IncidentLogs& logs);

}  // namespace etcdmon::insight
