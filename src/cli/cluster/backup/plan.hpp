// cli/cluster/backup/plan.hpp: the data and the members of a restore, and how to check them.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "alert/advice/own_command.hpp"
#include "backup/restore/current_members.hpp"
#include "backup/restore/source.hpp"
#include "backup/restore_plan.hpp"
#include "cli/cluster/backup/backup.hpp"

namespace etcdmon::cli {

/// From a member that answers, else from the monitor that runs with
/// the same configuration file.
backup::CurrentMembers find_members(const BackupRequest& request,
                                    const app::ClusterSettings& cluster,
                                    const std::atomic<bool>& stop);

/// How other commands get the settings of this one.
alert::Invocations invocations_like(const StartUp& start);

/// The configuration file and the flags of this command.
backup::CheckAccess access_for_check(const StartUp& start, const app::ClusterSettings& cluster);

/// See backup::ScriptOptions::monitor_flags.
std::optional<std::string> flags_for_monitor(const StartUp& start);

/// The requested point in time, or the named backup or file. Without either: a survivor with newer
/// data than the backups, else the newest backup that proves to be intact. `directory` gets the
/// snapshot if it is not a plain local file; empty: the plan downloads it. Errors:
/// kFailedPrecondition: the user must decide; kNotFound, kDataLoss, kCancelled.
Result<backup::RestoreSource> choose_restore_source(const BackupRequest& request,
                                                    const app::ClusterSettings& cluster,
                                                    const backup::CurrentMembers& current,
                                                    const std::string& directory,
                                                    const std::atomic<bool>& stop);

/// The same for `request.point`. The state is extracted even without a `directory`, since the plan
/// needs its hash and its keys.
Result<backup::RestoreSource> extract_restore_source(const BackupRequest& request,
                                                     const std::string& cluster,
                                                     const std::string& directory,
                                                     const std::atomic<bool>& stop);

/// In the local zone, and in milliseconds like the times of backups and segments. The time of a
/// mass deletion is thus just before its first change.
std::string plan_time(WallTime time);

/// The lines of backup::offer_later_state(), if `source` is a stored backup.
std::vector<std::string> offer_less_loss(const BackupRequest& request, const std::string& cluster,
                                         const backup::RestoreSource& source,
                                         const std::string& command, const std::atomic<bool>& stop);

/// `backup fetch`: writes a snapshot to a file or to standard output.
Result<Exit> fetch_backup(const BackupRequest& request);

}  // namespace etcdmon::cli
