#include "backup/storage.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "backup/ages.hpp"
#include "backup/changes/room.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/changes/volume.hpp"
#include "backup/compression.hpp"
#include "backup/data_loss.hpp"
#include "backup/encryption.hpp"
#include "backup/restore_plan.hpp"
#include "base/units.hpp"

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

// Without the list of segments, any backup may be one of Retention::bases. Older ones can begin
// only expired changes, so the backups do not fill the disk if the listing always fails.
std::set<std::string> possible_bases(std::vector<BackupRecord> backups,
                                     const BackupSettings& settings, WallTime now,
                                     const Uptime& uptime) {
  if (settings.retention().keep_daily == 0) return {};
  std::erase_if(backups, [](const auto& backup) { return backup.is_bad(); });
  const auto ages = ages_by_name(std::move(backups), now, uptime);
  auto oldest = settings.keep_for > Duration(0) ? Duration(settings.keep_for) : Duration::max();
  for (const auto& [name, age] : ages)
    if (age >= settings.changes.keep_for) oldest = std::min(oldest, age);
  std::set<std::string> names;
  for (const auto& [name, age] : ages)
    if (age <= oldest) names.insert(name);
  return names;
}

Retention retention_beside(const Coverage& coverage, const BackupSettings& settings) {
  auto retention = settings.retention();
  auto& in_log = retention.in_change_log.emplace();
  for (const auto& stretch : coverage.stretches) {
    for (const auto& backup : stretch.backups) in_log.insert(backup.name);
    if (stretch.is_restorable() && stretch.last > stretch.backups.front().revision)
      retention.bases.insert(retention.bases.begin(), stretch.backups.front().name);
  }
  return retention;
}

std::string listing_warning(const Error& error, std::size_t kept) {
  auto text = fmt::format("the change log cannot be listed: {}", error.message);
  if (kept > 0) {
    text +=
        fmt::format("; keeping {} expired backup{} that it may need", kept, kept == 1 ? "" : "s");
  }
  if (error.code == ErrorCode::kPermissionDenied)
    text += ". Grant access to it, or set `backup.changes.enabled` to false";
  return text;
}

}  // namespace

std::string describe_unreadable_records(const BackupStorage& storage) {
  const auto files = storage.unreadable_records();
  if (files.empty()) return {};
  const auto others = files.size() == 1 ? "" : fmt::format(" and {} more", files.size() - 1);
  return fmt::format("cannot read the record {}{} in {}", std::ranges::max(files), others,
                     storage.location());
}

bool is_named_like_record(std::string_view file) {
  return file.ends_with(".db.json") && file.find("Z-r") != std::string_view::npos;
}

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
  const auto segments = co_await changes.list();
  // If the log is off, its folder need not be accessible.
  const bool is_unknown = !segments && (settings.logs_changes() ||
                                        segments.error().code != ErrorCode::kPermissionDenied);
  std::optional<Error> failure;
  const auto known = segments.value_or(std::vector<StoredSegment>());
  auto retention = retention_beside(coverage_of(known, *backups), settings);
  if (is_unknown) retention.in_change_log.reset();
  Deletion deletion;
  auto outdated = expired_backups(*backups, retention, now, uptime);
  if (is_unknown) {
    const auto bases = possible_bases(*backups, settings, now, uptime);
    const auto kept =
        std::erase_if(outdated, [&bases](const auto& each) { return bases.contains(each.name); });
    deletion.warning = listing_warning(segments.error(), kept);
  }
  for (const auto& backup : outdated) {
    const auto removed = co_await storage.remove(backup);
    if (removed) {
      deletion.names.push_back(backup.name);
      std::erase(*backups, backup);
    } else if (!failure) {
      failure = removed.error();
    }
  }
  const auto coverage = coverage_of(known, *backups);
  std::set<StoredSegment> expired;
  for (auto& segment : expired_segments(coverage, *backups, settings.changes, now, uptime))
    expired.insert(std::move(segment));
  if (const auto unreadable = describe_unreadable_records(storage); unreadable.empty()) {
    for (auto& segment : segments_before_backups(coverage, *backups))
      expired.insert(std::move(segment));
  } else if (deletion.warning.empty()) {
    deletion.warning = unreadable +
                       ". A backup without a readable record is neither listed nor deleted: check "
                       "the record's owner, or delete both files";
  }
  for (const auto& segment : expired) {
    const auto removed = co_await changes.remove(segment.name);
    if (!removed) co_return failure.value_or(removed.error());
  }
  if (failure) co_return *std::move(failure);
  deletion.notice = clock_notice(*backups, now);
  co_return deletion;
}

Task<std::string> make_space(BackupStorage& storage, SegmentStore& changes, BackupSettings settings,
                             std::uint64_t database_bytes) {
  const auto free_bytes = storage.free_bytes();
  if (!free_bytes) co_return std::string();
  auto backups = co_await storage.list();
  const auto segments = co_await changes.list();
  if (!backups || !segments) co_return std::string();
  const auto released =
      give_way(*segments, *std::move(backups), *free_bytes, database_bytes, settings);
  std::uint64_t bytes = 0;
  for (const auto& segment : released.segments) {
    const auto removed = co_await changes.remove(segment.name);
    if (removed) bytes += segment.bytes;
  }
  for (const auto& backup : released.backups) {
    const auto removed = co_await storage.remove(backup);
    if (removed) bytes += backup.file_bytes();
  }
  if (bytes == 0) co_return std::string();
  co_return fmt::format(
      "{} had only {} free, so the oldest {} of the change log were deleted for this backup",
      storage.location(), human_bytes(*free_bytes), human_bytes(bytes));
}

}  // namespace etcdmon::backup
