// base/path_word.hpp: a path in a printed command.
#pragma once

#include <filesystem>
#include <string>

#include "base/shell_word.hpp"

namespace etcdmon {

/// Absolute, since the command may be pasted in another directory. An empty path stays empty.
inline std::string path_word(const std::string& path) {
  std::error_code error;
  const auto absolute = std::filesystem::absolute(path, error);
  return shell_word(error || path.empty() ? path : absolute.string());
}

}  // namespace etcdmon
