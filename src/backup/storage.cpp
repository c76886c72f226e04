#include "backup/storage.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "backup/changes/room.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/compression.hpp"
#include "backup/data_loss.hpp"
#include "backup/encryption.hpp"
#include "backup/restore_plan.hpp"

namespace etcdmon::backup {

namespace {

Task<Result<void>> record_losses(BackupStorage& storage, std::vector<BackupRecord>& backups) {
  const auto losses = find_losses(backups);
  for (const auto& loss : losses) {
    auto& backup = *std::ranges::find(backups, loss.backup, &BackupRecord::name);
    if (!loss.is_lasting || !backup.loss_after.empty()) continue;
    backup.loss_after = loss.what;
    const auto saved = co_await storage.update(backup);
    if (!saved) co_return saved.error();
  }
  co_return Result<void>{};
}

}  // namespace

Task<Result<std::string>> unpack(BackupRecord record, std::string file, std::string directory) {
  if (!record.compression || record.encryption) co_return file;
  auto path = (std::filesystem::path(directory) / record.name).string();
  const auto unpacked = co_await decompress_file(std::move(record), std::move(file), path);
  if (!unpacked) co_return unpacked.error();
  co_return path;
}

// Without a pipe, since a POSIX shell ignores the failure of its first command.
std::string unpack_command(const BackupRecord& record, const std::string& file,
                           const std::string& path) {
  if (!record.compression)
    return record.encryption ? decrypt_command(*record.encryption, file, path) : std::string();
  if (!record.encryption) return fmt::format("gzip -dc {} >{}", shell_word(file), shell_word(path));
  const auto compressed = path + ".gz";
  return fmt::format("{} && gzip -df {}", decrypt_command(*record.encryption, file, compressed),
                     shell_word(compressed));
}

Task<Result<Deletion>> delete_expired(BackupStorage& storage, SegmentStore& changes,
                                      BackupSettings settings, WallTime now, Uptime uptime) {
  auto backups = co_await storage.list();
  if (!backups) co_return backups.error();
  // First, since the backup that shows a loss may be deleted now.
  const auto recorded = co_await record_losses(storage, *backups);
  if (!recorded) co_return recorded.error();
  // A change log that cannot be read must not let the backups fill the disk.
  const auto segments = co_await changes.list();
  std::optional<Error> failure;
  if (!segments) failure = segments.error();
  const auto known = segments.value_or(std::vector<StoredSegment>());
  auto retention = settings.retention();
  for (const auto& stretch : coverage_of(known, *backups).stretches) {
    if (stretch.is_restorable() && stretch.last > stretch.backups.front().revision)
      retention.bases.insert(retention.bases.begin(), stretch.backups.front().name);
  }
  Deletion deletion;
  for (const auto& backup : expired_backups(*backups, retention, now, uptime)) {
    const auto removed = co_await storage.remove(backup);
    if (removed) {
      deletion.names.push_back(backup.name);
      std::erase(*backups, backup);
    } else if (!failure) {
      failure = removed.error();
    }
  }
  const auto expired =
      expired_segments(coverage_of(known, *backups), *backups, settings.changes, now);
  for (const auto& segment : expired) {
    const auto removed = co_await changes.remove(segment.name);
    if (!removed) co_return failure.value_or(removed.error());
  }
  if (failure) co_return *std::move(failure);
  deletion.notice = clock_notice(*backups, now);
  co_return deletion;
}

}  // namespace etcdmon::backup
