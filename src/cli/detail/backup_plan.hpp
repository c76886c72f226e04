// cli/detail/backup_plan.hpp: the data and the members of a restore, and how to check them.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "backup/database_file.hpp"
#include "backup/restore_plan.hpp"
#include "backup/source_member.hpp"
#include "cli/detail/backup.hpp"

namespace etcdmon::cli {

/// A member that still runs in a cluster without a quorum.
struct Survivor {
  std::string name{};                            ///< or its URL
  std::optional<backup::SourceMember> source{};  ///< nullopt: it does not give its status
};

struct CurrentMembers {
  std::vector<model::MemberEntry> members{};  ///< empty: unknown
  std::vector<model::MemberEntry> wanted{};   ///< from --initial-cluster
  std::string etcd_version{};                 ///< the oldest that runs; empty: unknown
  std::int64_t revision = 0;                  ///< the highest one of a member; 0: unknown
  std::string note{};                         ///< where they come from, if no member answered
  std::string distribution{};                 ///< configured or found; empty: unknown
  std::optional<Survivor> survivor{};         ///< the one with the newest data
};

/// From a member that answers, else from the monitor that runs with
/// the same configuration file.
/// Errors: kInvalidArgument.
Result<CurrentMembers> find_members(const BackupRequest& request,
                                    const app::ClusterSettings& cluster,
                                    const std::atomic<bool>& stop);

/// The configuration file of this command, else its flags.
backup::CheckAccess access_for_check(const StartUp& start, const app::ClusterSettings& cluster);

/// The data that a plan restores.
struct RestoreSource {
  backup::DatabaseFile contents{};  ///< of an encrypted backup, only the record is known
  std::string file{};               ///< local path; after `download` if there is one
  std::string download{};           ///< command
  bool is_copy = false;             ///< `file` was made for this plan
  bool is_survivor = false;         ///< it is a snapshot of CurrentMembers::survivor
  std::vector<std::string> notes{};
  std::vector<backup::BackupRecord> backups{};  ///< all stored ones, the newest first
};

/// The named backup or file. Without a name: a survivor with newer data than the backups, else the
/// newest backup that proves to be intact. `directory` gets the snapshot if it is not a plain local
/// file; empty: the plan downloads it.
/// Errors: kFailedPrecondition: the user must decide; kNotFound, kDataLoss, kCancelled.
Result<RestoreSource> choose_restore_source(const BackupRequest& request,
                                            const app::ClusterSettings& cluster,
                                            const CurrentMembers& current,
                                            const std::string& directory,
                                            const std::atomic<bool>& stop);

/// `backup fetch`: writes a snapshot to standard output.
int fetch_backup(const BackupRequest& request);

}  // namespace etcdmon::cli
