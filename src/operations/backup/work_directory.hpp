// backup/work_directory.hpp: a directory for unfinished snapshots, which one process uses at a
// time.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "os/file.hpp"

namespace etcdmon::backup {

/// Also prevents that two processes back up a cluster at the same time. The destructor deletes
/// unfinished files.
class WorkDirectory {
 public:
  /// Creates the directory, and deletes what a killed process has left there. nullopt: another
  /// process uses it. Errors: kPermissionDenied, kNotFound, kResourceExhausted;
  /// kFailedPrecondition: a user has created the directory, and keeps a snapshot there.
  static Result<std::optional<WorkDirectory>> claim(const std::filesystem::path& path);

  WorkDirectory(WorkDirectory&&) noexcept = default;
  WorkDirectory& operator=(WorkDirectory&& other) noexcept {
    std::swap(path_, other.path_);
    std::swap(lock_, other.lock_);
    return *this;
  }
  ~WorkDirectory();

  /// For the snapshot that is being received.
  std::string snapshot() const { return (path_ / "snapshot.db").string(); }
  std::string compressed_snapshot() const { return (path_ / "snapshot.db.gz").string(); }
  std::string encrypted_snapshot() const { return (path_ / "snapshot.db.age").string(); }

 private:
  WorkDirectory(std::filesystem::path path, os::File lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  std::filesystem::path path_;
  os::File lock_;
};

/// Whether `directory` has a file with the name of an unfinished snapshot.
bool has_snapshot_file(const std::filesystem::path& directory);

/// Creates a directory, and missing parents, that only this user can read. Errors:
/// kPermissionDenied, also if another user created it in a directory for all users.
Result<void> make_private_directory(const std::filesystem::path& path);

/// Replaces `path` at once, through a file in `work_directory`, and syncs it to the disk.
Result<void> write_atomically(const std::filesystem::path& path, std::string_view text,
                              const std::filesystem::path& work_directory);

}  // namespace etcdmon::backup
