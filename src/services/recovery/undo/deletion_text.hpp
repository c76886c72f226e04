// recovery/undo/deletion_text.hpp: describes deletions, with the commands that undo them. Pure.
#pragma once

#include <string>
#include <vector>

#include "recovery/history/deleted_keys.hpp"

namespace etcdmon::recovery {

/// The last moment before the deletion, so that `revert --to` with it brings back every key.
std::optional<ChangeTime> printed_time(const Deletion& deletion);

std::string undelete_command(const PrintedCommands& commands, const KeyTarget& target,
                             const Deletion& deletion);

/// `deletions`: oldest first. Of a long list, it describes the newest and the largest.
std::vector<std::string> describe_deletions(const PrintedCommands& commands,
                                            const KeyTarget& target,
                                            std::vector<const Deletion*> deletions);

/// The commands that print the previous values of overwritten keys.
std::vector<std::string> describe_overwrites(const KeyHistory& history, const DeletedKeys& deleted);

}  // namespace etcdmon::recovery
