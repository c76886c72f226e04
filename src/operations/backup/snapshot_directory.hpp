// backup/snapshot_directory.hpp: finds the newest valid snapshot in a directory.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/data_age.hpp"
#include "model/cluster_view.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::backup {

struct DirectoryFile {
  std::string path;
  std::uintmax_t size = 0;
  WallTime changed;
};

struct DirectoryListing {
  std::vector<DirectoryFile> files{};  ///< newest first
  std::string trouble{};               ///< empty: all directories were read
  bool is_readable = true;             ///< the directory itself
};

/// Also searches subdirectories, because many backup jobs create one for each backup. Skips
/// unfinished files: hidden files and directories, and names with .part or .tmp.
DirectoryListing list_backup_directory(const std::filesystem::path& root);

/// Ignores files that are not databases, and reports those without a checksum as trouble. Verifies
/// each file once, and again only after it has changed.
///
/// Threads: one at a time; scan() blocks.
class SnapshotDirectory {
 public:
  explicit SnapshotDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  /// Skips files that changed within the last seconds, since they may still be written. The time
  /// of the result is that of its data: see NewestSnapshot.
  model::BackupFacts scan(WallTime now, const RevisionHistory& revisions = {});

  /// Time of the last valid snapshot, even if it was deleted since, or since when there is known to
  /// be none; nullopt before the first scan. A new process continues with the value of the last
  /// one.
  std::optional<WallTime> last_valid() const { return last_valid_; }
  void restore_last_valid(WallTime time) { last_valid_ = time; }

 private:
  struct Verified {
    std::uintmax_t size = 0;
    WallTime changed{};
    Result<snapshot::ScannedDatabase> database{};
  };

  /// Null: it is not known, and the scan has read too many files already.
  const Verified* verify(const DirectoryFile& file, int& reads);

  std::filesystem::path path_;
  std::map<std::string, Verified> verified_;  ///< by path
  std::optional<WallTime> last_valid_;
  model::BackupFacts last_result_;
};

}  // namespace etcdmon::backup
