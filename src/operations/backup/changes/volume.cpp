#include "backup/changes/volume.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "backup/changes/coverage.hpp"
#include "backup/restore/verification.hpp"
#include "backup/retention.hpp"

namespace etcdmon::backup {

std::optional<std::uint64_t> space_for_backup(std::uint64_t capacity, std::uint64_t database_bytes,
                                              const BackupSettings& settings) {
  // A snapshot that is going to be encrypted is received and verified elsewhere.
  const bool is_worked_on = !settings.encryption.enabled;
  const bool has_two_files = is_worked_on && settings.compression != CompressionFormat::kNone;
  // A little more for the record, and for the growth while the snapshot is requested.
  const auto to_take = (has_two_files ? 2 : 1) * database_bytes + database_bytes / 20 + 64'000;
  const bool is_verified_here =
      is_worked_on && settings.verify.enabled && settings.scratch_directory.empty();
  const auto to_verify = to_take + (is_verified_here ? space_for_restore(database_bytes) : 0);
  if (to_verify <= capacity) return to_verify;
  return to_take <= capacity ? std::optional(to_take) : std::nullopt;
}

std::uint64_t space_for_changes(std::optional<std::uint64_t> capacity, std::uint64_t database_bytes,
                                const BackupSettings& settings) {
  constexpr auto kNoLimit = std::numeric_limits<std::uint64_t>::max();
  if (!capacity) return kNoLimit;
  const auto reserved = space_for_backup(*capacity, database_bytes, settings);
  return reserved ? *capacity - *reserved : kNoLimit;
}

ReleasedFiles give_way(std::span<const StoredSegment> segments, std::vector<BackupRecord> backups,
                       std::uint64_t free_bytes, std::uint64_t database_bytes,
                       const BackupSettings& settings) {
  std::vector<StoredSegment> older(segments.begin(), segments.end());
  std::erase_if(older,
                [last = last_segment(segments)](const auto& each) { return each.name == last; });
  std::ranges::sort(older);
  auto extras = dispensable_backups(std::move(backups));
  auto capacity = free_bytes;
  for (const auto& segment : older) capacity += segment.bytes;
  for (const auto& extra : extras) capacity += extra.file_bytes();
  const auto needed = space_for_backup(capacity, database_bytes, settings).value_or(0);
  ReleasedFiles released;
  for (auto segment = older.begin(); free_bytes < needed;) {
    if (segment == older.end() ||
        (!extras.empty() && extras.back().taken_at < segment->name.until)) {
      free_bytes += extras.back().file_bytes();
      released.backups.push_back(std::move(extras.back()));
      extras.pop_back();
    } else {
      free_bytes += segment->bytes;
      released.segments.push_back(*segment++);
    }
  }
  return released;
}

}  // namespace etcdmon::backup
