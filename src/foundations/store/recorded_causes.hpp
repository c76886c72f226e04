// store/recorded_causes.hpp: the record of diagnoses: in the event log, and in state.db until they
// have ended.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/recorded_cause.hpp"
#include "store/history/events.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// For EventLogEntry::detail. The event of the end has the whole record too.
std::string to_event_detail(const model::RecordedCause& cause);
/// The record in an event of cause_event_types(); nullopt: it has none.
std::optional<model::RecordedCause> cause_of_event(const EventLogEntry& event);
/// The types of the events that make up the record.
std::vector<std::string> cause_event_types();
/// The causes that overlap a period, the oldest first. `current` is ClusterView::causes: any other
/// cause without an end is no longer found, and ended at an unknown time.
std::vector<model::RecordedCause> causes_in(std::span<const EventLogEntry> events,
                                            std::span<const model::RecordedCause> current,
                                            WallTime from, WallTime to);

/// Replaces the causes of the cluster that a successor continues or ends.
Change save_open_causes(const std::string& cluster, std::span<const model::RecordedCause> causes);
/// By cluster. Blocks. Errors: those of StateStore::load().
Result<std::map<std::string, std::vector<model::RecordedCause>>> load_open_causes(
    StateStore& store);

}  // namespace etcdmon::store
