// recovery/undo/burst_text.hpp: describes bursts of changes, with the commands that undo them.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/bursts.hpp"

namespace etcdmon::recovery {

/// In the order in which to run them. Empty: the burst has only created Kubernetes objects, or keys
/// that it has deleted again. For keys that were created before a restore, it never offers only
/// their deletion: the user is probably looking for them.
std::vector<std::string> undo_commands(const PrintedCommands& commands, const KeyTarget& target,
                                       const Burst& burst);

/// `bursts`: the newest first. Of a long list, it describes the newest and the largest.
std::vector<std::string> describe_bursts(const PrintedCommands& commands, const KeyTarget& target,
                                         const std::vector<Burst>& bursts);

/// Brings back the missing keys from the end of the history that `commands` are for.
std::string undelete_removed_command(const PrintedCommands& commands, const KeyTarget& target);
/// `keys`: those that a restore has removed, sorted; not empty.
std::vector<std::string> describe_removed(const PrintedCommands& commands, const KeyTarget& target,
                                          const std::vector<std::string>& keys);

/// For a `revert` whose `flag` names a time within the burst. `remedy`: the flags that include it.
std::string describe_cut(const Burst& burst, std::string_view flag, std::string_view remedy);

/// Sentences that say what is not listed, and how to see it.
std::vector<std::string> describe_routine(const RoutineChanges& routine);

}  // namespace etcdmon::recovery
