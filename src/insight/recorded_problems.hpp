// insight/recorded_problems.hpp: the problems of the past, from the event log. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "alert/headline/ranking.hpp"
#include "model/cluster_view.hpp"
#include "store/history/events.hpp"

namespace etcdmon::insight {

/// The types of events that recorded_problems() reads.
std::vector<std::string> problem_event_types();

/// One problem for each time that an alert above info fired, or that a member was lost too briefly
/// for an alert; the oldest first. `events` are those of one cluster, in any order.
///
/// `now` is the current view of that cluster, or nullptr. It has the ends that are not logged yet,
/// and the problems that have no alert yet. Summaries and severities are those of `as_of`.
std::vector<alert::Problem> recorded_problems(std::span<const store::EventLogEntry> events,
                                              const model::ClusterView* now,
                                              WallTime as_of = WallTime::max());

}  // namespace etcdmon::insight
