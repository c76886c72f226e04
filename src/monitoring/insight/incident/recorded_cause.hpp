// insight/incident/recorded_cause.hpp: which of the recorded causes an incident shows.
#pragma once

#include <optional>
#include <span>

#include "model/incident.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::insight {

/// The alert::cause_of() its worst problem. The cause that is stored with the incident counts as a
/// record, since the event log may no longer have it. nullopt: nothing was diagnosed. Pure.
std::optional<model::RecordedCause> recorded_cause_of(
    const model::Incident& incident, std::span<const model::RecordedCause> records);

/// Whether writes have begun to fail again since the cause ended. Nothing says that it has
/// returned.
bool is_of_earlier_outage(const model::RecordedCause& cause, const model::Incident& incident);

/// When the stored cause ended, at the latest with the problem; nullopt: it is current.
std::optional<WallTime> end_of_cause(const model::Incident& incident);

}  // namespace etcdmon::insight
