// cli/detail/backup_plan.hpp: the members that a restore creates, and how to check them.
#pragma once

#include <string>
#include <vector>

#include "backup/restore_plan.hpp"
#include "cli/detail/backup.hpp"

namespace etcdmon::cli {

struct CurrentMembers {
  std::vector<model::MemberEntry> members{};  ///< empty: unknown
  std::string etcd_version{};                 ///< the oldest that runs; empty: unknown
  std::int64_t revision = 0;                  ///< the highest one of a member; 0: unknown
  std::string note{};                         ///< where they come from, if no member answered
  std::string distribution{};                 ///< configured or found; empty: unknown
};

/// From --initial-cluster, else from a member that answers, else from the monitor that runs with
/// the same configuration file.
/// Errors: kInvalidArgument.
Result<CurrentMembers> find_members(const BackupRequest& request,
                                    const app::ClusterSettings& cluster);

/// The configuration file of this command, else its flags.
backup::CheckAccess access_for_check(const StartUp& start, const app::ClusterSettings& cluster);

}  // namespace etcdmon::cli
