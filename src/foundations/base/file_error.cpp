#include "base/file_error.hpp"

#include <filesystem>
#include <string_view>
#include <system_error>

#include <fmt/format.h>

#include "os/error.hpp"

namespace etcdmon {

Error file_error(std::string_view action, const std::filesystem::path& path,
                 std::error_code error) {
  using std::errc;
  auto code = ErrorCode::kInternal;
  if (os::is_out_of_space(error)) code = ErrorCode::kResourceExhausted;
  if (error == errc::no_such_file_or_directory || error == errc::not_a_directory)
    code = ErrorCode::kNotFound;
  if (error == errc::permission_denied || error == errc::read_only_file_system ||
      error == errc::operation_not_permitted)
    code = ErrorCode::kPermissionDenied;
  return {code, fmt::format("{} {}: {}", action, path.string(), error.message()), Cause::kLocal};
}

}  // namespace etcdmon
