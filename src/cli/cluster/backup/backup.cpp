#include "cli/cluster/backup/backup.hpp"

#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/state_directory.hpp"
#include "backup/bucket_storage.hpp"
#include "backup/directory_storage.hpp"
#include "backup/restore_plan.hpp"
#include "backup/work_directory.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/target/connection_hint.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"

namespace etcdmon::cli {

namespace {

// The root file system of a container is often read-only.
std::filesystem::path default_scratch_directory(const app::Settings& settings) {
  std::error_code missing;
  auto temporary = std::filesystem::temp_directory_path(missing);
  if (!missing && !os::check_writable(temporary)) return temporary;
  auto state = state_directory(settings);
  return state && !state->empty() ? std::filesystem::path(*std::move(state)) : temporary;
}

std::string local_work_directory(const BackupRequest& request, const std::string& cluster) {
  const auto& scratch = request.settings.backup.scratch_directory;
  const auto parent = scratch.empty() ? default_scratch_directory(request.settings)
                                      : std::filesystem::path(scratch);
  return (parent / ("etcd-monitor-backup-" + cluster)).string();
}

}  // namespace

Result<std::unique_ptr<backup::BackupStorage>> open_backup_storage(const BackupRequest& request,
                                                                   const std::string& cluster) {
  const auto& settings = request.settings.backup;
  if (!settings.is_configured()) {
    return Error{ErrorCode::kFailedPrecondition,
                 "no backup location is configured: add --backup-directory=DIR, or set "
                 "`backup.directory` in the configuration for scheduled backups"};
  }
  if (settings.s3.bucket.empty())
    return std::make_unique<backup::DirectoryStorage>(settings.directory, cluster);
  return std::make_unique<backup::BucketStorage>(
      request.loop.get_executor(),
      backup::BucketStorage::Options{.bucket = settings.s3,
                                     .cluster = cluster,
                                     .work_directory = local_work_directory(request, cluster)});
}

void warn_about_unreadable_records(const backup::BackupStorage& storage) {
  const auto unreadable = backup::describe_unreadable_records(storage);
  if (unreadable.empty()) return;
  print_warning(
      "{}. A backup without a readable record is left out: to restore it, pass the path of its "
      "snapshot to `backup restore-plan`",
      printable_line(unreadable));
}

std::string receiving_directory(const BackupRequest& request, const std::string& cluster,
                                const backup::BackupStorage& storage) {
  return request.settings.backup.encryption.enabled ? local_work_directory(request, cluster)
                                                    : storage.work_directory();
}

void remove_interrupted(const BackupRequest& request, const std::string& cluster,
                        const backup::BackupStorage& storage) {
  const auto& scratch = request.settings.backup.scratch_directory;
  if (!scratch.empty()) launcher::ScratchDir::remove_orphans(scratch);
  for (const auto& directory : {storage.work_directory(), local_work_directory(request, cluster)}) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory, ignored)) continue;
    launcher::ScratchDir::remove_orphans(directory);
    // Deletes the files, unless a backup is being made.
    (void)backup::WorkDirectory::claim(directory);
  }
}

std::string unpack_directory(const app::Settings& settings) {
  const auto& scratch = settings.backup.scratch_directory;
  // After a failure, that disk may be read-only.
  if (!scratch.empty() && backup::make_private_directory(scratch) && !os::check_writable(scratch))
    return scratch;
  std::error_code missing;
  const auto other = default_scratch_directory(settings);
  return other == std::filesystem::temp_directory_path(missing) ? std::string() : other.string();
}

// After a failure, the disk of the backups may be read-only.
Result<launcher::ScratchDir> make_fetch_scratch(const BackupRequest& request,
                                                const backup::BackupStorage& storage,
                                                std::string parent) {
  using launcher::ScratchDir;
  if (parent.empty()) parent = request.settings.backup.scratch_directory;
  if (parent.empty()) parent = storage.work_directory();
  if (backup::make_private_directory(parent)) {
    if (auto made = ScratchDir::make(parent, ScratchDir::Fate::kRemove)) return made;
  }
  return ScratchDir::make({}, ScratchDir::Fate::kRemove);
}

Result<launcher::ScratchDir> make_local_scratch(const app::Settings& settings) {
  const auto parent = unpack_directory(settings);
  return launcher::ScratchDir::make(parent.empty() ? os::large_temporary_directory() : parent,
                                    launcher::ScratchDir::Fate::kRemove);
}

Result<void> require_decrypted(const std::string& path) {
  if (!path.ends_with(".age")) return {};
  const auto copy = backup::shell_word("/var/tmp/" + std::filesystem::path(path).stem().string());
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} is encrypted. Decrypt it first: (umask 077 && age --decrypt "
                           "--identity KEY_FILE --output {} {})",
                           path, copy, backup::shell_word(path)),
               Cause::kLocal};
}

Error backup_timed_out(const backup::BackupStorage& storage) {
  const auto trouble = storage.trouble();
  return {ErrorCode::kDeadlineExceeded, fmt::format("took longer than `backup.timeout`{}{}",
                                                    trouble.empty() ? "" : ": ", trouble)};
}

Exit backup_failed(const std::string& cluster, const Error& error) {
  // The flags for etcd do not fix the connection to a bucket.
  const bool is_from_etcd = error.message.find("can send a snapshot") != std::string::npos ||
                            error.message.find("etcdserver: ") != std::string::npos ||
                            error.message.starts_with("auth: ");
  print_warning("{}: {}", cluster,
                is_from_etcd ? with_connection_hint(error.message) : error.message);
  return Exit::kFailed;
}

}  // namespace etcdmon::cli
