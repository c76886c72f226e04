#include "store/detail/file_lock.hpp"

#include <system_error>

#include <fmt/format.h>

#include "os/file.hpp"
#include "os/permissions.hpp"

namespace etcdmon::store::detail {

namespace {

Error lock_error(std::error_code error) {
  const auto code =
      error == std::errc::no_such_file_or_directory ? ErrorCode::kNotFound
      : error == std::errc::permission_denied || error == std::errc::operation_not_permitted
          ? ErrorCode::kPermissionDenied
          : ErrorCode::kUnavailable;
  return {code, error.message(), Cause::kLocal};
}

}  // namespace

void create_private(const std::string& path) {
  if (os::File::create_private(path, os::File::IfExists::kFail)) os::give_to_owner_of_parent(path);
}

Error used_by_another(const std::string& path) {
  return {ErrorCode::kFailedPrecondition,
          fmt::format("{} is in use by another process: two monitors cannot share a directory; set "
                      "storage.directory, or stop the other one",
                      path),
          Cause::kLocal};
}

Result<bool> FileLock::take(const std::string& path) {
  auto file = os::File::create_private(path, os::File::IfExists::kKeep);
  if (!file) return lock_error(file.error());
  os::give_to_owner_of_parent(path);
  const auto locked = file->try_lock(os::File::Lock::kExclusive);
  if (!locked) return lock_error(locked.error());
  if (*locked) file_ = std::move(*file);
  return *locked;
}

}  // namespace etcdmon::store::detail
