// cli/cluster/backup/backup.hpp: the subcommands of `backup`.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "alert/words/command/own_command.hpp"
#include "app/settings.hpp"
#include "backup/archive.hpp"
#include "backup/changes/backlog.hpp"
#include "backup/changes/status.hpp"
#include "backup/jobs/member_access.hpp"
#include "backup/restore/current_members.hpp"
#include "backup/restore_plan.hpp"
#include "cli/command/command.hpp"

namespace etcdmon::cli {

/// The flags of `restore-plan`; empty: not given.
struct PlanRequest {
  std::optional<std::uint64_t> bump_revision{};
  std::string distribution{};
  std::vector<model::MemberEntry> members{};
  Words test_hosts{};  ///< of a rehearsal
  std::string scripts{};
  std::string run_with{};
  std::vector<config::FlagValue> given{};  ///< all flags of the command line
};

/// See backup::Capture::Options.
struct CaptureRequest {
  std::optional<backup::BacklogBasis> basis{};
  bool skips_backlog = false;
};

struct BackupRequest {
  const app::Settings& settings;
  std::vector<const app::ClusterSettings*> clusters{};
  std::string backup{};  ///< name in the storage, or path of a file; empty: the newest
  bool json = false;
  bool verifies = true;  ///< `now`: false leaves that to a later `verify`
  PlanRequest plan{};
  backup::Reason reason = backup::Reason::kNone;  ///< `now`
  const StartUp* start_up = nullptr;              ///< of the command
  std::optional<backup::PointInTime> point{};     ///< `extract` and `restore-plan`
  std::string file{};                             ///< `extract` and `fetch`
  CaptureRequest capture{};
  std::string command{};      ///< "extract"
  Duration max_age{0};        ///< `check`
  bool is_confirmed = false;  ///< `delete`
};

/// Prints warnings with the name of the cluster, and progress on a terminal.
backup::Job::Options job_options(const app::Settings& settings, const app::ClusterSettings& cluster,
                                 const std::atomic<bool>* stop = nullptr);
backup::MemberAccess member_access(const app::ClusterSettings& cluster);

struct RepeatedCommand {
  std::string text{};
  bool lacks_password = false;
};
/// The user's command for `backup`, without a password and the flags in `omitted`.
RepeatedCommand repeat_command(const BackupRequest& request, const std::string& cluster,
                               const std::string& backup, const Words& omitted);

/// Prints its text, or adds its item to `json`.
using ClusterWork =
    std::function<Result<Exit>(backup::Job&, const app::ClusterSettings&, nlohmann::json& json)>;
/// Runs a job for each cluster of the request, and prints their errors and their JSON. Returns the
/// worst exit code.
Exit for_each_cluster(const BackupRequest& request, const ClusterWork& work);

Result<Exit> list_backups(const BackupRequest& request);
Result<Exit> check_backups(const BackupRequest& request);
Result<Exit> make_backups(const BackupRequest& request);
/// Returns only if it cannot start; a signal ends the process.
Result<Exit> capture_changes(const BackupRequest& request);
Result<Exit> verify_backups(const BackupRequest& request);
Result<Exit> delete_backup(const BackupRequest& request);
Result<Exit> fetch_backup(const BackupRequest& request);
Result<Exit> extract_backup(const BackupRequest& request);
Result<Exit> print_restore_plan(const BackupRequest& request);

/// Prints an error of `backup`. Returns Exit::kFailed.
Exit backup_failed(const std::string& cluster, const Error& error);

/// From a member that answers, else from the monitor that runs with the same configuration file.
backup::CurrentMembers find_members(backup::Job& job, const BackupRequest& request,
                                    const app::ClusterSettings& cluster);
/// What only a running monitor knows about its change log.
struct LiveLog {
  std::optional<Duration> lag{};
  std::optional<backup::Stall> stall{};
};
/// Asks the monitor that runs with the same configuration file. Both are unknown if none answers.
LiveLog ask_about_log(const BackupRequest& request, const std::string& cluster);
/// How other commands get the settings of this one.
alert::Invocations invocations_like(const StartUp& start);
/// The configuration file and the flags of this command.
backup::CheckAccess access_for_check(const StartUp& start, const app::ClusterSettings& cluster,
                                     const backup::CurrentMembers& current);
/// See backup::ScriptOptions::monitor_flags.
std::optional<std::string> flags_for_monitor(const StartUp& start);

}  // namespace etcdmon::cli
