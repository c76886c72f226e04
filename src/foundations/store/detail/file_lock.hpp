// store/detail/file_lock.hpp: prevents two monitors from using the same directory.
#pragma once

#include <string>

#include "base/result.hpp"
#include "os/file.hpp"

namespace etcdmon::store::detail {

/// Creates an empty file that only the monitor's user can read, even if root runs this command. An
/// existing file is not opened, because closing it would release SQLite's locks.
void create_private(const std::string& path);

/// Defined only on Windows, where SQLite does not copy the permissions of a database to its log.
void make_sqlite_files_private();

/// The error for a monitor that finds the file at `path` locked.
Error used_by_another(const std::string& path);

/// Held until it is destroyed or the process ends.
class FileLock {
 public:
  /// Creates the file if it is missing. False: another process has the lock.
  /// Errors: kNotFound, kPermissionDenied, kUnavailable.
  Result<bool> take(const std::string& path);

 private:
  os::File file_;
};

}  // namespace etcdmon::store::detail
