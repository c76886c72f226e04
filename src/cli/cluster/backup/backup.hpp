// cli/cluster/backup/backup.hpp: the subcommands of `backup`.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "backup/changes/backlog.hpp"
#include "backup/changes/point_in_time.hpp"
#include "backup/storage.hpp"
#include "cli/command/command.hpp"
#include "launcher/scratch_dir.hpp"

namespace etcdmon::cli {

/// The flags of `restore-plan`; empty: not given.
struct PlanRequest {
  std::optional<std::uint64_t> bump_revision{};
  std::string distribution{};
  std::vector<model::MemberEntry> members{};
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
  Loop& loop;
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
};

/// Errors: kFailedPrecondition: no place for backups is configured.
Result<std::unique_ptr<backup::BackupStorage>> open_backup_storage(const BackupRequest& request,
                                                                   const std::string& cluster);

/// Call it after BackupStorage::list(): a backup that was left out may be the newest one.
void warn_about_unreadable_records(const backup::BackupStorage& storage);

/// A local directory for snapshots that are not encrypted yet: that of the storage may be on
/// another machine.
std::string receiving_directory(const BackupRequest& request, const std::string& cluster,
                                const backup::BackupStorage& storage);

/// Deletes what killed processes have left on this machine: snapshots and restored data.
void remove_interrupted(const BackupRequest& request, const std::string& cluster,
                        const backup::BackupStorage& storage);

/// Restores a snapshot file, by default beside it. nullopt: interrupted.
std::optional<backup::Verification> verify_snapshot(const BackupRequest& request,
                                                    const app::ClusterSettings& cluster,
                                                    const backup::BackupRecord& record,
                                                    std::string file,
                                                    const std::atomic<bool>& stop);

/// For snapshot::UnpackOptions::directory.
std::string unpack_directory(const app::Settings& settings);

/// For BackupStorage::fetch(). `parent` empty: the usual place.
Result<launcher::ScratchDir> make_fetch_scratch(const BackupRequest& request,
                                                const backup::BackupStorage& storage,
                                                std::string parent);
/// For decrypted data: the directory of the backups may be on another machine.
Result<launcher::ScratchDir> make_local_scratch(const app::Settings& settings);

/// Errors: kInvalidArgument: the file is encrypted; the message has the command that decrypts it.
Result<void> require_decrypted(const std::string& path);

Result<Exit> list_backups(const BackupRequest& request);
Result<Exit> make_backups(const BackupRequest& request);
/// Returns only if it cannot start; a signal ends the process.
Result<Exit> capture_changes(const BackupRequest& request);
Result<Exit> verify_backups(const BackupRequest& request);
Result<Exit> extract_backup(const BackupRequest& request);
Result<Exit> print_restore_plan(const BackupRequest& request);

/// Also names why the storage did not work until then.
Error backup_timed_out(const backup::BackupStorage& storage);

/// Prints an error of `backup`. Returns Exit::kFailed.
Exit backup_failed(const std::string& cluster, const Error& error);

}  // namespace etcdmon::cli
