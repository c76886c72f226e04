// backup/volume.hpp: how backups and the change log share the space that a disk grants them. The
// next backup comes first. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/segment_name.hpp"
#include "backup/record.hpp"
#include "backup/settings.hpp"
#include "base/disk_space.hpp"

namespace etcdmon::backup {

/// The disk of a cluster's backups. With a bucket: the disk on which they wait for the upload.
struct Volume {
  std::string directory{};
  DiskSpace disk{};
  std::uint64_t largest_database = 0;  ///< of the clusters that have backups there
  bool receives_snapshots = true;      ///< false: they arrive encrypted, from another disk
  std::uint64_t database_bytes = 0;    ///< of this cluster

  /// For files that need only stay above the floor.
  SpaceRequest request(std::uint64_t bytes, const BackupSettings& settings) const;
};

/// The most that a backup occupies while it is being taken.
std::uint64_t space_to_take(const Volume& volume, const BackupSettings& settings);
/// How much of `capacity` must stay free for the next backup: enough to take and verify it, or else
/// to take it. nullopt: it does not fit anyway.
std::optional<std::uint64_t> space_for_backup(std::uint64_t capacity, const Volume& volume,
                                              const BackupSettings& settings);

/// The figures that decide whether the files of a cluster may grow.
struct SpaceBudget {
  std::uint64_t floor = 0;
  /// Below this much free space, they stop growing: 10 % of the disk, or the floor plus the space
  /// for the next backup if that is more.
  std::uint64_t reserve = 0;
  std::uint64_t max_log_bytes = 0;  ///< never less than the log already has
  bool fits_backup = true;          ///< if necessary, in place of older files
};
SpaceBudget budget_of(const Volume& volume, const std::vector<BackupRecord>& backups,
                      std::uint64_t log_bytes, const BackupSettings& settings);

struct ReleasedFiles {
  std::vector<StoredSegment> segments{};
  std::vector<BackupRecord> backups{};
};
/// The oldest files that must go, so that a backup can be taken above the floor; none if that would
/// not be enough. For its verification, only the change log and its extra backups give way. The
/// last segment stays, since the capture resumes from it.
ReleasedFiles give_way(std::span<const StoredSegment> segments,
                       const std::vector<BackupRecord>& backups, const Volume& volume,
                       const BackupSettings& settings);

/// The backup that the new one named `added` replaces, because the files must stop growing. Two
/// backups are always kept.
std::optional<BackupRecord> replaced_backup(const std::string& added,
                                            const std::vector<BackupRecord>& backups,
                                            std::uint64_t log_bytes, const Volume& volume,
                                            const BackupSettings& settings);

}  // namespace etcdmon::backup
