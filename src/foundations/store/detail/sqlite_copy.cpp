#include "store/detail/sqlite_copy.hpp"

#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "os/file.hpp"
#include "store/detail/file_lock.hpp"

namespace etcdmon::store::detail {

Result<void> copy_to(Database& database, const std::string& path) {
  const auto next = path + ".new";
  std::error_code failure;
  std::filesystem::remove(next, failure);
  // SQLite keeps the permissions of an existing empty file. Others must not read it, because it
  // contains password hashes.
  create_private(next);
  std::string quoted;
  for (const char c : next) quoted += c == '\'' ? std::string("''") : std::string(1, c);
  if (auto copied = database.run(fmt::format("VACUUM INTO '{}'", quoted)); !copied) {
    // A part of a copy would fill the disk.
    std::filesystem::remove(next, failure);
    return copied;
  }
  // Without this, a power failure could destroy the old copy and the new one.
  failure = os::sync_file(next);
  if (!failure) failure = os::replace_file(next, path);
  if (!failure) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot write {}: {}", path, failure.message()), Cause::kLocal};
}

}  // namespace etcdmon::store::detail
