// base/file_error.hpp: describes a failed operation on a file.
#pragma once

#include <filesystem>
#include <string_view>
#include <system_error>

#include "base/error.hpp"

namespace etcdmon {

/// "writing /a/b: No space left on device", with kResourceExhausted, kNotFound, kPermissionDenied
/// or kInternal.
Error file_error(std::string_view action, const std::filesystem::path& path, std::error_code error);

}  // namespace etcdmon
