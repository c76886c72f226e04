// ctl/undelete/deletion_search.hpp: finds deletions in --file, or else in the cluster, its saved
// snapshots and the monitor's backups.
#pragma once

#include <string>

#include "ctl/commands/arguments.hpp"
#include "ctl/context/command_context.hpp"
#include "recovery/history/deleted_keys.hpp"

namespace etcdmon::ctl {

struct DeletionSearch {
  recovery::KeyHistory history{};
  std::string title{};  ///< of the history, for messages
  recovery::UndeleteTarget target{};
  recovery::DeletedKeys deleted{};  ///< empty with --rev
  bool is_complete = true;          ///< false: a backup could not be read
};

/// For `undelete` and `deletions`. Without --file, it saves a snapshot first. It says on standard
/// error which files it could not use.
Task<Parsed<DeletionSearch>> search_deletions(CommandContext& context, std::string command,
                                              const Request& request);

}  // namespace etcdmon::ctl
