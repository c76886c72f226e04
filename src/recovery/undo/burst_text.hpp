// recovery/undo/burst_text.hpp: describes bursts of changes, with the commands that undo them.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/bursts.hpp"

namespace etcdmon::recovery {

/// In the order in which to run them. Empty: the burst has only created Kubernetes objects, or keys
/// that it has deleted again.
std::vector<std::string> undo_commands(const PrintedCommands& commands, const KeyTarget& target,
                                       const Burst& burst);

/// `bursts`: the newest first. Of a long list, it describes the newest and the largest.
std::vector<std::string> describe_bursts(const PrintedCommands& commands, const KeyTarget& target,
                                         const std::vector<Burst>& bursts);

/// For a `revert` whose `flag` names a time within the burst. `remedy`: the flags that include it.
std::string describe_cut(const Burst& burst, std::string_view flag, std::string_view remedy);

/// Sentences that say what is not listed, and how to see it.
std::vector<std::string> describe_routine(const RoutineChanges& routine);

}  // namespace etcdmon::recovery
