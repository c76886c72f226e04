#include "backup/volume.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "backup/changes/coverage.hpp"
#include "backup/restore/verification.hpp"
#include "backup/retention.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::size_t kAlwaysAllowedBackups = 2;

std::uint64_t excess_over(std::uint64_t bytes, std::uint64_t limit) {
  return bytes - std::min(bytes, limit);
}

// The files that may be deleted, in their order, and the free space after those that were chosen.
struct Releasable {
  std::deque<StoredSegment> segments{};
  std::deque<BackupRecord> backups{};
  std::uint64_t free_bytes = 0;
  ReleasedFiles released{};

  std::uint64_t capacity() const {
    auto bytes = free_bytes;
    for (const auto& segment : segments) bytes += segment.bytes;
    for (const auto& backup : backups) bytes += backup.file_bytes();
    return bytes;
  }

  // Requires that capacity() is enough.
  void release_until(std::uint64_t needed) {
    while (free_bytes < needed) {
      if (segments.empty() ||
          (!backups.empty() &&
           (backups.front().is_bad() || backups.front().taken_at < segments.front().name.until))) {
        free_bytes += backups.front().file_bytes();
        released.backups.push_back(std::move(backups.front()));
        backups.pop_front();
      } else {
        free_bytes += segments.front().bytes;
        released.segments.push_back(std::move(segments.front()));
        segments.pop_front();
      }
    }
    // A large backup may have made the smaller segments before it unnecessary.
    auto& taken = released.segments;
    for (; !taken.empty() && free_bytes - taken.back().bytes >= needed; taken.pop_back()) {
      free_bytes -= taken.back().bytes;
      segments.push_front(taken.back());
    }
  }
};

}  // namespace

SpaceRequest Volume::request(std::uint64_t bytes, const BackupSettings& settings) const {
  return {.bytes = bytes,
          .database_bytes = std::max(database_bytes, largest_database),
          .min_free = settings.min_free_space.value};
}

std::uint64_t space_to_take(const Volume& volume, const BackupSettings& settings) {
  std::uint64_t files = 1;
  if (volume.receives_snapshots && settings.compression != CompressionFormat::kNone) ++files;
  if (volume.receives_snapshots && settings.encryption.enabled) ++files;
  // A little more for the record, and for the growth while the snapshot is requested.
  return files * volume.database_bytes + volume.database_bytes / 20 + 64'000;
}

std::optional<std::uint64_t> space_for_backup(std::uint64_t capacity, const Volume& volume,
                                              const BackupSettings& settings) {
  const auto to_take = space_to_take(volume, settings);
  const bool is_verified_here = volume.receives_snapshots && settings.verify.enabled &&
                                (settings.scratch_directory.empty() || settings.encryption.enabled);
  const auto to_verify =
      to_take + (is_verified_here ? space_for_restore(volume.database_bytes) : 0);
  if (to_verify <= capacity) return to_verify;
  return to_take <= capacity ? std::optional(to_take) : std::nullopt;
}

SpaceBudget budget_of(const Volume& volume, const std::vector<BackupRecord>& backups,
                      std::uint64_t log_bytes, const BackupSettings& settings) {
  auto request = volume.request(0, settings);
  SpaceBudget budget{.floor = reserved_space(volume.disk, request)};
  auto capacity = volume.disk.available + log_bytes;
  for (const auto& backup : replaceable_backups(backups)) capacity += backup.file_bytes();
  const auto needed = space_for_backup(excess_over(capacity, budget.floor), volume, settings);
  budget.fits_backup = needed.has_value();
  request.is_growth = true;
  budget.reserve =
      std::max(reserved_space(volume.disk, request), budget.floor + needed.value_or(0));
  budget.max_log_bytes = log_bytes + excess_over(volume.disk.available, budget.reserve);
  return budget;
}

ReleasedFiles give_way(std::span<const StoredSegment> segments,
                       const std::vector<BackupRecord>& backups, const Volume& volume,
                       const BackupSettings& settings) {
  const auto replaceable = replaceable_backups(backups);
  Releasable files{.segments = {segments.begin(), segments.end()},
                   .backups = {replaceable.begin(), replaceable.end()},
                   .free_bytes = volume.disk.available};
  std::erase_if(files.segments,
                [last = last_segment(segments)](const auto& each) { return each.name == last; });
  std::ranges::sort(files.segments);
  const auto floor = reserved_space(volume.disk, volume.request(0, settings));
  const auto to_take = space_to_take(volume, settings);
  if (excess_over(files.capacity(), floor) < to_take) return {};
  files.release_until(floor + to_take);
  const auto extras = dispensable_backups(backups);
  std::erase_if(files.backups, [&extras](const BackupRecord& backup) {
    return std::ranges::count(extras, backup.name, &BackupRecord::name) == 0;
  });
  files.release_until(floor + space_for_backup(files.capacity() - floor, volume, settings).value());
  return std::move(files.released);
}

std::optional<BackupRecord> replaced_backup(const std::string& added,
                                            const std::vector<BackupRecord>& backups,
                                            std::uint64_t log_bytes, const Volume& volume,
                                            const BackupSettings& settings) {
  if (backups.size() <= kAlwaysAllowedBackups ||
      volume.disk.available >= budget_of(volume, backups, log_bytes, settings).reserve)
    return std::nullopt;
  for (auto& backup : replaceable_backups(backups))
    if (backup.name != added) return std::move(backup);
  return std::nullopt;
}

}  // namespace etcdmon::backup
