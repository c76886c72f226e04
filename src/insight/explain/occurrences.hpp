// insight/explain/occurrences.hpp: the unusual values and the events of an explanation.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "insight/explain/explain.hpp"

namespace etcdmon::insight {

/// The most unusual first. Members that deviate alike become one occurrence.
std::vector<Occurrence> find_deviations(const RecordedPast& past, WallTime searched_from);
/// Requests that fail or are slow again, up to the time in question, after they were usual at some
/// time since `after`. Values that cover minutes stay high for a while, which does not count.
std::optional<Occurrence> find_new_deviation(const RecordedPast& past, WallTime searched_from,
                                             WallTime after);
/// The last alert about failing requests that began between `after`, the end of a cause, and the
/// time in question.
std::optional<Occurrence> find_pending_problem(const RecordedPast& past, WallTime after);
/// Of the last kSearched, the oldest first. Repeated events become one occurrence.
std::vector<Occurrence> find_events(const RecordedPast& past);

/// Sentences as part of another one: "the disk of m1 is slow".
std::string as_phrase(std::string text);

}  // namespace etcdmon::insight
