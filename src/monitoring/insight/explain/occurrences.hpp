// insight/explain/occurrences.hpp: the problems and events of an explanation.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "insight/explain/explain.hpp"

namespace etcdmon::insight {

/// Sets `problems` and `earlier`.
void add_problems(const RecordedPast& past, Explanation& explanation);
/// Of the last kSearched, the oldest first. Repeated events become one occurrence.
std::vector<Occurrence> find_events(const RecordedPast& past);

/// Sentences as part of another one: "the disk of m1 is slow". `names`: those of the record that
/// has the text, which keep their capital.
std::string as_phrase(std::string text, std::span<const std::string> names);

}  // namespace etcdmon::insight
