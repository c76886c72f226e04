// alert/problem/incident/incident_cause.hpp: which of the recorded causes an incident shows. Pure.
#pragma once

#include <optional>
#include <span>

#include "model/alert.hpp"
#include "model/incident.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// The cause_of() its worst problem; nullopt: nothing was diagnosed. `records` may lack those that
/// began before `complete_since`, so a cause of that time that is stored with the incident counts
/// as a record.
std::optional<model::RecordedCause> recorded_cause_of(const model::Incident& incident,
                                                      std::span<const model::RecordedCause> records,
                                                      WallTime complete_since = WallTime::max());

/// Whether writes have begun to fail again since the cause ended. Nothing says that it has
/// returned.
bool is_of_earlier_outage(const model::RecordedCause& cause, const model::Incident& incident);

/// Its recorded cause. Without one, what its `first` alert states, or else what was observed during
/// its problem. `first` is nullptr if that alert has resolved.
model::IncidentAnalysis analysis_of(const model::Incident& incident, const model::Alert* first,
                                    std::span<const model::RecordedCause> records,
                                    WallTime complete_since);

}  // namespace etcdmon::alert
