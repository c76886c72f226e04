// recovery/history/timeline_text.hpp: how commands name the history from before a restore. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "backup/catalogue.hpp"

namespace etcdmon::recovery {

/// The value of --history that selects the timeline.
std::string history_argument(const backup::Timeline& timeline);
/// "the history before a restore, from TIME to TIME".
std::string title_of(const backup::Timeline& timeline);
/// A line for each timeline that a command has not searched, with the flag that does.
std::vector<std::string> describe_unsearched(std::span<const backup::Timeline> timelines);
/// For a --history that is in none of the `stored` timelines.
Error no_timeline_at(WallTime time, std::span<const backup::Timeline> stored);

}  // namespace etcdmon::recovery
