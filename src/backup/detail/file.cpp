#include "backup/detail/file.hpp"

#include <cerrno>
#include <cstring>
#include <unistd.h>

#include <fmt/format.h>

namespace etcdmon::backup::detail {

Error file_error(std::string_view action, const std::filesystem::path& path, int number) {
  auto code = ErrorCode::kInternal;
  if (number == ENOSPC || number == EDQUOT) code = ErrorCode::kResourceExhausted;
  if (number == ENOENT || number == ENOTDIR) code = ErrorCode::kNotFound;
  if (number == EACCES || number == EROFS || number == EPERM) code = ErrorCode::kPermissionDenied;
  return {code, fmt::format("{} {}: {}", action, path.string(), std::strerror(number)),
          Cause::kLocal};
}

bool write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

}  // namespace etcdmon::backup::detail
