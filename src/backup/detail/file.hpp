// backup/detail/file.hpp: writes files, and describes what went wrong.
#pragma once

#include <filesystem>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::backup::detail {

/// `number` is a value of errno.
Error file_error(std::string_view action, const std::filesystem::path& path, int number);

/// False: errno has the reason.
bool write_all(int descriptor, std::string_view bytes);

}  // namespace etcdmon::backup::detail
