// insight/recorded_problems.hpp: the problems of the past, in the event log. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/problem/occurrences.hpp"
#include "model/cluster_view.hpp"
#include "store/history/events.hpp"

namespace etcdmon::insight {

/// The type of the event that has the whole record of a problem.
inline constexpr std::string_view kProblemEnded = "problem_ended";
/// `record` is a result of alert::ProblemBook::note().
store::EventLogEntry to_log_entry(const alert::Problem& record, const std::string& cluster);

/// The type of the event that has a blind spot. It is dated when the blind spot ended.
inline constexpr std::string_view kMonitoringResumed = "monitoring_resumed";
store::EventLogEntry to_log_entry(const alert::BlindSpot& blind_spot, const std::string& cluster);
/// nullopt: the event is of another type, or damaged.
std::optional<alert::BlindSpot> blind_spot_in(const store::EventLogEntry& event);

/// An event may stand for several leader changes. 1 for any other event.
int count_in(const store::EventLogEntry& event);

/// The types of events that recorded_problems() reads.
std::vector<std::string> problem_event_types();

/// The oldest first. `events` are those of one cluster, in any order. Releases up to 0.8.0 wrote no
/// records, so a problem without one is reconstructed from the events of its alert or its member.
///
/// `now` is the current view of that cluster, or nullptr. It has the records that are not logged
/// yet. Summaries and severities are those of `as_of`.
std::vector<alert::Problem> recorded_problems(std::span<const store::EventLogEntry> events,
                                              const model::ClusterView* now,
                                              WallTime as_of = WallTime::max());

}  // namespace etcdmon::insight
