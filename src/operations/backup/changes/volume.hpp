// backup/changes/volume.hpp: how the change log shares a directory's volume with the backups. The
// next backup comes first. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "backup/changes/segment_name.hpp"
#include "backup/record.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

/// How much of `capacity` must stay free for the next backup: enough to take and verify it, or else
/// to take it. nullopt: it does not fit anyway, so giving way would only lose the changes.
std::optional<std::uint64_t> space_for_backup(std::uint64_t capacity, std::uint64_t database_bytes,
                                              const BackupSettings& settings);

/// What that leaves for the log; the largest number: there is no limit. `capacity`: the size of its
/// segments and the free space; nullopt: unknown.
std::uint64_t space_for_changes(std::optional<std::uint64_t> capacity, std::uint64_t database_bytes,
                                const BackupSettings& settings);

struct ReleasedFiles {
  std::vector<StoredSegment> segments{};
  std::vector<BackupRecord> backups{};
};
/// The oldest segments and extra backups that must go, so that a backup can be taken now. The last
/// segment stays, since the capture resumes from it.
ReleasedFiles give_way(std::span<const StoredSegment> segments, std::vector<BackupRecord> backups,
                       std::uint64_t free_bytes, std::uint64_t database_bytes,
                       const BackupSettings& settings);

}  // namespace etcdmon::backup
