// backup/volume.hpp: how backups and the change log share the space that a disk grants them. The
// next backup comes first. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/catalogue.hpp"
#include "backup/settings.hpp"
#include "base/disk_space.hpp"

namespace etcdmon::backup {

inline constexpr std::string_view kNothingFreed =
    "The last deletion did not free any space, probably because the file system has snapshots, so "
    "nothing more is deleted for space";

/// The disk of a cluster's backups. With a bucket: the disk on which they wait for the upload.
struct Volume {
  std::string directory{};
  DiskSpace disk{};
  std::uint64_t largest_database = 0;  ///< of the clusters that have backups there
  bool receives_snapshots = true;      ///< false: they arrive encrypted, from another disk
  std::uint64_t database_bytes = 0;    ///< of this cluster
  /// That the files of other clusters take in the directory. Only known on a kubelet's disk.
  std::uint64_t bytes_of_others = 0;
  /// A deletion has freed no space, as on a file system with snapshots. See SpaceRelease.
  bool keeps_deleted = false;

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
  /// Below this much free space, they stop growing: the floor plus the space for the next backup,
  /// or kubelet_reserve() once they take more than allowance_beside_kubelet().
  std::uint64_t reserve = 0;
  std::uint64_t max_log_bytes = 0;  ///< beside these backups; never less than the log already has
  bool fits_backup = true;          ///< if necessary, in place of older files
};
SpaceBudget budget_of(const Volume& volume, const std::vector<BackupRecord>& backups,
                      std::uint64_t log_bytes, const BackupSettings& settings);
/// Giving up less than this would not keep a kubelet from evicting pods.
std::uint64_t allowance_beside_kubelet(const DiskSpace& disk);

/// The files that must go, so that a backup can be taken above the floor; none if that would not be
/// enough. Backups go first, in their order, and then the oldest segments. The last verified backup
/// and the change log since then stay.
StoredFiles give_way(const StoredFiles& files, const Volume& volume,
                     const BackupSettings& settings);

/// The backups that newer files may replace, in that order. Two backups always stay, and so do
/// those that the change log needs.
std::vector<BackupRecord> surplus_backups(const StoredFiles& files);
/// SpaceBudget::max_log_bytes, if the surplus_backups() give way to the log.
std::uint64_t room_on_volume(const StoredFiles& files, std::uint64_t log_bytes,
                             const Volume& volume, const BackupSettings& settings);

/// The backup that newer files replace, because the files must stop growing. It is never the one
/// named `added`.
std::optional<BackupRecord> replaced_backup(const std::string& added, const StoredFiles& files,
                                            const Volume& volume, const BackupSettings& settings);

}  // namespace etcdmon::backup
