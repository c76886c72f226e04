// backup/space_release.hpp: deletes stored files for lack of disk space, and measures whether that
// helps.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/archive.hpp"

namespace etcdmon::backup {

/// Archive::volume() with what decides whether files are deleted there.
std::optional<Volume> inspect_volume(const Archive& archive, std::uint64_t database_bytes);

/// The only way in which backups are deleted for space. It deletes one at a time, and waits for the
/// space to appear. If it does not, as on a file system with snapshots, Volume::keeps_deleted is
/// set for all processes until the disk has gained that space.
///
/// Lifetime: the archive, which is a directory, must outlive it.
class SpaceRelease {
 public:
  struct Gauge {
    std::function<std::optional<DiskSpace>(const std::string&)> read = read_disk_space;
    /// A verification may still have a deleted file open, and some file systems free its space
    /// late.
    Duration patience = std::chrono::seconds(40);
  };

  SpaceRelease(Archive& archive, Volume volume, Gauge gauge);

  /// Deletes what give_way() chooses, which it asks again after each measurement.
  void make_room(StoredFiles files);
  /// False: the backup could not be deleted, or that has freed nothing.
  bool remove(const BackupRecord& backup);

  const std::vector<std::string>& deleted_backups() const { return backups_; }
  /// Names all that was deleted, if anything was. `purpose`: "this backup".
  void warn(std::string_view purpose) const;

 private:
  /// After files of that size were deleted. False: no space has appeared.
  bool await_space(std::uint64_t before, std::uint64_t bytes);
  /// Updates and returns the free space.
  std::uint64_t measure();

  Archive* archive_;
  Volume volume_;
  Gauge gauge_;
  DiskSpace at_start_;
  std::vector<std::string> backups_;
  std::optional<WallTime> changes_until_;
};

}  // namespace etcdmon::backup
