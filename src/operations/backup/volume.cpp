#include "backup/volume.hpp"

#include <algorithm>
#include <limits>
#include <set>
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

std::uint64_t total_bytes(const StoredFiles& files) {
  std::uint64_t bytes = 0;
  for (const auto& backup : files.backups) bytes += backup.file_bytes();
  for (const auto& segment : files.segments) bytes += segment.bytes;
  return bytes;
}

// The backups without which some stored changes could not be restored.
std::set<std::string> bases_of_log(const Coverage& coverage) {
  std::set<std::string> names;
  for (const auto& stretch : coverage.stretches) {
    if (stretch.is_restorable() && stretch.last > stretch.backups.front().revision)
      names.insert(stretch.base_of(stretch.backups.front().revision)->name);
  }
  return names;
}

// All that may be deleted for a new backup, in that order.
StoredFiles spare_files(const StoredFiles& files) {
  const auto coverage = coverage_of(files.segments, files.backups);
  const auto bases = bases_of_log(coverage);
  const auto verified = last_verified_backup(files.backups);
  StoredFiles spare{.backups = replaceable_backups(files.backups)};
  std::erase_if(spare.backups, [&](const BackupRecord& backup) {
    return bases.contains(backup.name) && verified && backup.order_time() > verified->order_time();
  });
  std::ranges::stable_partition(
      spare.backups, [&bases](const BackupRecord& backup) { return !bases.contains(backup.name); });
  const auto last = last_segment(files.segments);
  for (const auto& stretch : coverage.stretches) {
    const auto kept = std::ranges::find_if(stretch.backups, [&spare](const BackupRecord& backup) {
      return std::ranges::count(spare.backups, backup.name, &BackupRecord::name) == 0;
    });
    for (const auto& segment : stretch.segments) {
      const bool is_needed = kept != stretch.backups.end()
                                 ? segment.name.last > kept->revision
                                 : verified && segment.name.until >= verified->taken_at;
      // The capture resumes from the last one.
      if (!is_needed && segment.name != last) spare.segments.push_back(segment);
    }
  }
  return spare;
}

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

std::uint64_t allowance_beside_kubelet(const DiskSpace& disk) {
  return disk.capacity / 100;
}

SpaceBudget budget_of(const Volume& volume, const std::vector<BackupRecord>& backups,
                      std::uint64_t log_bytes, const BackupSettings& settings) {
  const auto& disk = volume.disk;
  SpaceBudget budget{.floor = reserved_space(volume.request(0, settings))};
  auto capacity = disk.available;
  if (!volume.keeps_deleted) capacity += log_bytes + total_bytes({replaceable_backups(backups)});
  const auto needed = space_for_backup(excess_over(capacity, budget.floor), volume, settings);
  budget.fits_backup = needed.has_value();
  budget.reserve = budget.floor + needed.value_or(0);

  const auto for_kubelet = kubelet_reserve(disk, settings.min_free_space.value);
  const auto taken = volume.bytes_of_others + log_bytes + total_bytes({backups});
  const auto allowed = excess_over(allowance_beside_kubelet(disk), taken);
  budget.max_log_bytes =
      log_bytes + std::min(excess_over(disk.available, budget.reserve),
                           std::max(excess_over(disk.available, for_kubelet), allowed));
  if (allowed == 0) budget.reserve = std::max(budget.reserve, for_kubelet);
  return budget;
}

StoredFiles give_way(const StoredFiles& files, const Volume& volume,
                     const BackupSettings& settings) {
  const auto needed = reserved_space(volume.request(0, settings)) + space_to_take(volume, settings);
  auto missing = excess_over(needed, volume.disk.available);
  if (missing == 0 || volume.keeps_deleted) return {};
  const auto spare = spare_files(files);
  if (total_bytes(spare) < missing) return {};
  StoredFiles released;
  for (const auto& backup : spare.backups) {
    if (missing > 0) released.backups.push_back(backup);
    missing = excess_over(missing, backup.file_bytes());
  }
  for (const auto& segment : spare.segments) {
    if (missing > 0) released.segments.push_back(segment);
    missing = excess_over(missing, segment.bytes);
  }
  return released;
}

std::vector<BackupRecord> surplus_backups(const StoredFiles& files) {
  const auto bases = bases_of_log(coverage_of(files.segments, files.backups));
  auto surplus = replaceable_backups(files.backups);
  std::erase_if(surplus, [&bases](const auto& backup) { return bases.contains(backup.name); });
  const auto limit = files.backups.size() - std::min(files.backups.size(), kAlwaysAllowedBackups);
  surplus.resize(std::min(surplus.size(), limit));
  return surplus;
}

std::uint64_t room_on_volume(const StoredFiles& files, std::uint64_t log_bytes,
                             const Volume& volume, const BackupSettings& settings) {
  // Deleting old changes would not make room for new ones.
  if (volume.keeps_deleted) return std::numeric_limits<std::uint64_t>::max();
  return budget_of(volume, files.backups, log_bytes, settings).max_log_bytes +
         total_bytes({surplus_backups(files)});
}

std::optional<BackupRecord> replaced_backup(const std::string& added, const StoredFiles& files,
                                            const Volume& volume, const BackupSettings& settings) {
  const auto log_bytes = total_bytes({.segments = files.segments});
  if (volume.keeps_deleted ||
      volume.disk.available >= budget_of(volume, files.backups, log_bytes, settings).reserve)
    return std::nullopt;
  for (auto& backup : surplus_backups(files))
    if (backup.name != added) return std::move(backup);
  return std::nullopt;
}

}  // namespace etcdmon::backup
