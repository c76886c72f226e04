// backup/work_directory.hpp: a directory for unfinished snapshots, which one process uses at a
// time.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace etcdmon::backup {

/// Also prevents that two processes back up a cluster at the same time. The destructor deletes
/// unfinished files.
class WorkDirectory {
 public:
  /// Creates the directory, and deletes what a killed process has left there. nullopt: another
  /// process uses it. Errors: kPermissionDenied, kNotFound, kResourceExhausted.
  static Result<std::optional<WorkDirectory>> claim(const std::filesystem::path& path);

  WorkDirectory(WorkDirectory&& other) noexcept
      : path_(std::move(other.path_)), lock_(std::exchange(other.lock_, -1)) {}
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
  WorkDirectory(std::filesystem::path path, int lock) : path_(std::move(path)), lock_(lock) {}

  std::filesystem::path path_;
  int lock_ = -1;
};

/// Creates a directory, and missing parents, that only this user can read. Errors:
/// kPermissionDenied, also if another user created it in a directory for all users.
Result<void> make_private_directory(const std::filesystem::path& path);

/// What root creates in a directory of another user, such as the monitor's service, must belong to
/// that user, or the service could not read it. Does nothing for other users than root.
void give_to_owner_of_parent(const std::filesystem::path& path);

/// Replaces `path` at once, through a file in `work_directory`, and syncs it to the disk.
Result<void> write_atomically(const std::filesystem::path& path, std::string_view text,
                              const std::filesystem::path& work_directory);

}  // namespace etcdmon::backup
